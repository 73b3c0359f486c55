package gossip

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// metaFormat is the first byte of an encoded Meta.
const metaFormat = 1

// maxFieldBytes bounds each field of a Meta, so that all fit into the 512 bytes that memberlist allows.
const maxFieldBytes = 100

// Meta is a node's description of itself.
type Meta struct {
	Name    string // the name that the operator gave it
	Peer    string // host:port of its peer channel
	HTTP    string // host:port of its HTTP API
	Version string
	Bolt    string // host:port at which clients speak Bolt; "" for none
}

// firstFields is how many texts every release sends.
const firstFields = 4

// fields lists the texts in wire order. New ones are appended; readers ignore those that they do not know.
func (m *Meta) fields() []*string {
	return []*string{&m.Name, &m.Peer, &m.HTTP, &m.Version, &m.Bolt}
}

// encode returns an error if a text is too long.
func (m Meta) encode() ([]byte, error) {
	out := []byte{metaFormat}
	for _, field := range m.fields() {
		if len(*field) > maxFieldBytes {
			return nil, fmt.Errorf("gossip: %q is longer than %d bytes", *field, maxFieldBytes)
		}
		out = binary.AppendUvarint(out, uint64(len(*field)))
		out = append(out, *field...)
	}
	return out, nil
}

var errMeta = errors.New("gossip: malformed node description")

func decodeMeta(encoded []byte) (Meta, error) {
	var meta Meta
	if len(encoded) == 0 || encoded[0] != metaFormat {
		return meta, errMeta
	}
	rest := encoded[1:]
	for i, field := range meta.fields() {
		if i >= firstFields && len(rest) == 0 {
			break
		}
		size, used := binary.Uvarint(rest)
		if used <= 0 || size > maxFieldBytes || uint64(len(rest)-used) < size {
			return Meta{}, errMeta
		}
		*field = string(rest[used : used+int(size)])
		rest = rest[used+int(size):]
	}
	return meta, nil
}
