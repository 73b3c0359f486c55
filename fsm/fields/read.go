package fields

import (
	"io"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// expect checks the msgpack code of the next value.
func (f *Codec) expect(what string, ok func(byte) bool) bool {
	if f.err != nil {
		return false
	}
	code, err := f.decoder.PeekCode()
	if err != nil {
		f.Fail(err)
		return false
	}
	if !ok(code) {
		f.Fail(Malformed("msgpack code 0x%02x instead of %s", code, what))
		return false
	}
	return true
}

func isUint(c byte) bool { return c <= 0x7f || (c >= msgpcode.Uint8 && c <= msgpcode.Uint64) }

func isInt(c byte) bool {
	return msgpcode.IsFixedNum(c) || (c >= msgpcode.Uint8 && c <= msgpcode.Int64)
}

func isBool(c byte) bool { return c == msgpcode.True || c == msgpcode.False }

func isArray(c byte) bool {
	return msgpcode.IsFixedArray(c) || c == msgpcode.Array16 || c == msgpcode.Array32
}

func (f *Codec) readUint() uint64 {
	if !f.expect("an unsigned integer", isUint) {
		return 0
	}
	v, err := f.decoder.DecodeUint64()
	f.Fail(err)
	return v
}

func (f *Codec) readInt() int64 {
	if !f.expect("an integer", isInt) {
		return 0
	}
	v, err := f.decoder.DecodeInt64()
	f.Fail(err)
	return v
}

func (f *Codec) readBool() bool {
	if !f.expect("a boolean", isBool) {
		return false
	}
	v, err := f.decoder.DecodeBool()
	f.Fail(err)
	return v
}

func (f *Codec) readText(limit int) string {
	if !f.expect("a string", msgpcode.IsString) {
		return ""
	}
	raw := f.readRaw(limit)
	if !utf8.Valid(raw) {
		f.Fail(Malformed("a string that is not UTF-8"))
		return ""
	}
	return string(raw)
}

func (f *Codec) readBytes(limit int) []byte {
	if !f.expect("a byte string", msgpcode.IsBin) {
		return nil
	}
	return f.readRaw(limit)
}

// readRaw returns a part of the data.
func (f *Codec) readRaw(limit int) []byte {
	length, err := f.decoder.DecodeBytesLen()
	switch {
	case err != nil:
		f.Fail(err)
		return nil
	case length < 0 || length > limit || length > f.source.Len():
		f.Fail(Malformed("%d bytes, but at most %d are allowed", length, min(limit, f.source.Len())))
		return nil
	case length == 0:
		return nil
	}
	end, err := f.source.Seek(int64(length), io.SeekCurrent) // the decoder reads no further than it must
	f.Fail(err)
	return f.data[int(end)-length : end : end]
}

func (f *Codec) readLength(limit int) int {
	if !f.expect("an array", isArray) {
		return 0
	}
	length, err := f.decoder.DecodeArrayLen()
	switch {
	case err != nil:
		f.Fail(err)
		return 0
	case length < 0 || length > limit || length > f.source.Len():
		f.Fail(Malformed("an array of %d elements, but at most %d are allowed", length, min(limit, f.source.Len())))
		return 0
	}
	return length
}
