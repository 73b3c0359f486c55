package peer

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/vmihailenco/msgpack/v5"
)

// This file encodes the messages between nodes: as msgpack, with structs as arrays of their fields in order. Stored
// records use field names instead, and not this code.
//
// A message must never get another field, because nodes of the previous release refuse an array of another length. New
// fields go into a second struct after the message ([Extended]), which is encoded with field names. A node that does not
// know it reads only the first part. A node that knows more than the sender finds no second struct, or fewer names, and gets
// zero values.

// Extended is a message with fields that were added later.
type Extended interface {
	// Extension returns a pointer to the struct with the added fields. The message itself omits them (`msgpack:"-"`).
	Extension() any
}

// usualBytes is room for a forwarded query or its summary.
const usualBytes = 256

// Marshal encodes v, which is a pointer to a struct or a plain value.
func Marshal(v any) ([]byte, error) {
	buffer := bytes.NewBuffer(make([]byte, 0, usualBytes))
	encoder := msgpack.GetEncoder()
	defer msgpack.PutEncoder(encoder)
	encoder.Reset(buffer)
	encoder.UseArrayEncodedStructs(true)
	encoder.UseCompactInts(true)
	if err := encoder.Encode(v); err != nil {
		return nil, fmt.Errorf("encode %T: %w", v, err)
	}
	if extended, ok := v.(Extended); ok {
		encoder.UseArrayEncodedStructs(false)
		encoder.SetOmitEmpty(true)
		if err := encoder.Encode(extended.Extension()); err != nil {
			return nil, fmt.Errorf("encode the extension of %T: %w", v, err)
		}
	}
	return buffer.Bytes(), nil
}

// Unmarshal decodes into v what Marshal has encoded.
func Unmarshal(encoded []byte, v any) error {
	decoder := msgpack.GetDecoder()
	decoder.Reset(bytes.NewReader(encoded))
	err := decoder.Decode(v)
	if extended, ok := v.(Extended); ok && err == nil {
		if err = decoder.Decode(extended.Extension()); errors.Is(err, io.EOF) {
			err = nil // the sender does not know the extension
		}
	}
	if err != nil {
		return fmt.Errorf("decode %T: %w", v, err) // the decoder is not reused: a wrong length may have grown its buffer
	}
	msgpack.PutDecoder(decoder)
	return nil
}
