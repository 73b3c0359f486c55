package forward

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/value"
)

// largeParameters is the size in bytes from which encoding parameters is accounted for and scheduled like a query.
const largeParameters = 16 << 10

// EncodeParameters returns the canonical encoding of a map. nil is encoded as the empty map.
func EncodeParameters(m *value.Map) []byte {
	if m == nil {
		m = value.NewMap(nil, nil)
	}
	return value.AppendEncoded(make([]byte, 0, value.EncodedLen(value.MapOf(m))), value.MapOf(m))
}

// EncodeCounted is EncodeParameters with accounting. Large parameters add twice their encoded size to load: once for the encoding and
// once for its copy in transit.
func EncodeCounted(parameters *value.Map, load *running.Load) (encoded []byte, err error) {
	if value.MapOf(parameters).Spread() < largeParameters {
		return EncodeParameters(parameters), nil
	}
	var size int64
	if err := load.RunUninterrupted(func() { size = int64(value.EncodedLen(value.MapOf(parameters))) }); err != nil {
		return nil, err
	}
	if err := load.Grow(2 * size); err != nil {
		return nil, err
	}
	err = load.RunUninterrupted(func() { encoded = EncodeParameters(parameters) })
	return encoded, err
}

// decodedBytes estimates the memory per decoded value, including the smaller slice that it was copied from when its list grew.
// A string additionally takes as much as its encoding.
const decodedBytes = 56

// DecodeParameters decodes the parameters of a forwarded request, and adds their memory to load.
func DecodeParameters(encoded []byte, load *running.Load) (*value.Map, error) {
	defer load.Yield()
	if err := load.Grow(2 * int64(len(encoded))); err != nil {
		return nil, err
	}
	v, rest, err := value.DecodeWith(encoded, func() error {
		if err := load.Grow(value.LookEvery * decodedBytes); err != nil {
			return err
		}
		return load.Pace()
	})
	if err != nil && !errors.Is(err, value.ErrEncoding) {
		return nil, err
	}
	if err != nil || len(rest) > 0 || v.Kind() != value.KindMap {
		return nil, fmt.Errorf("decode forwarded parameters: %w", errors.Join(err, errors.New("not a map")))
	}
	return v.Map(), nil
}

// EncodeMetadata encodes the client's metadata for a request. It returns nil if there is none.
func EncodeMetadata(m *value.Map) []byte {
	if m.Len() == 0 {
		return nil
	}
	return EncodeParameters(m)
}

// DecodeMetadata reverses EncodeMetadata. Metadata is only informational, so anything but a valid map yields nil.
func DecodeMetadata(encoded []byte) *value.Map {
	if v, rest, err := value.Decode(encoded); err == nil && len(rest) == 0 && v.Kind() == value.KindMap {
		return v.Map()
	}
	return nil
}
