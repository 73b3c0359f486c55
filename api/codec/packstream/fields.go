package packstream

import (
	"bytes"

	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxRequestFields is the most fields of a request.
	maxRequestFields = 3
	// maxRepeatedBytes is the largest message that Fields remembers.
	maxRepeatedBytes = 2 << 10
	// maxRepeatedSpread bounds the memory of the values that it remembers: one byte can decode to dozens.
	maxRepeatedSpread = 4 << 10
)

// Fields reads the fields of message after message. One that has the same bytes as in the message before is not decoded again.
type Fields struct {
	encoded [maxRequestFields][]byte
	values  [maxRequestFields]value.Value
}

// Read reads a message to its end. The slice is valid until the next call. The message must never change.
func (f *Fields) Read(r *Reader, count int) (_ []value.Value, err error) {
	if len(r.bytes) > maxRepeatedBytes {
		f = new(Fields)
	}
	for i := 0; i < count && err == nil; i++ {
		from := r.bytes
		if rest, same := bytes.CutPrefix(from, f.encoded[i]); same && f.encoded[i] != nil { // no encoding begins with another
			r.bytes = rest
			continue
		}
		f.values[i], err = r.Value()
		f.encoded[i] = from[:len(from)-len(r.bytes)]
	}
	if err == nil {
		err = r.End()
	}
	if err != nil {
		*f = Fields{}
	}
	spread := int64(0)
	for _, v := range f.values {
		spread += v.Spread()
	}
	if spread > maxRepeatedSpread {
		values := f.values
		*f = Fields{}
		return values[:count], nil
	}
	return f.values[:count], err
}
