package tagged

import (
	"encoding/binary"
	"math"

	"github.com/vmihailenco/msgpack/v5/msgpcode"

	"github.com/hivellm/nexus/graph/value"
)

// The beginning of each type of value: but for Null, a map of one entry and its key.
const (
	tagNull  = "\xa4Null"
	tagBool  = "\x81\xa4Bool"
	tagInt   = "\x81\xa3Int"
	tagFloat = "\x81\xa5Float"
	tagBytes = "\x81\xa5Bytes"
	tagStr   = "\x81\xa3Str"
	tagArray = "\x81\xa5Array"
	tagMap   = "\x81\xa3Map"
)

// Writer appends to Bytes.
type Writer struct {
	Bytes []byte
	// Has, unless it is nil, reports whether Bytes may reach a length. If not, values are cut short, so that what will be refused
	// costs little, and Bytes are of no use.
	Has func(length int) bool
	// Entity turns a node, relationship or path into a map. It may be nil if there are none.
	Entity func(value.Value) value.Value
}

func (w *Writer) fits(more int) bool { return w.Has == nil || w.Has(len(w.Bytes)+more) }

// Ok begins the response to a request; one value must follow.
func (w *Writer) Ok(id uint32) { w.response(id, "Ok") }

// Err writes the response to a request that failed.
func (w *Writer) Err(id uint32, message string) {
	w.response(id, "Err")
	w.text(message)
}

func (w *Writer) response(id uint32, result string) {
	w.raw("\x82\xa2id")
	w.sized(msgpcode.Uint32, id)
	w.raw("\xa6result\x81")
	w.text(result)
}

// Value writes a value. Times, points and vectors have the form that they have in JSON.
func (w *Writer) Value(v value.Value) {
	switch v.Kind() {
	case value.KindNull:
		w.raw(tagNull)
	case value.KindBool:
		w.boolean(v.Bool())
	case value.KindInt:
		w.integer(v.Int())
	case value.KindFloat:
		w.raw(tagFloat)
		w.Bytes = binary.BigEndian.AppendUint64(append(w.Bytes, msgpcode.Double), math.Float64bits(v.Float()))
	case value.KindString:
		if w.fits(len(v.Str())) {
			w.raw(tagStr)
			w.text(v.Str())
		}
	case value.KindBytes:
		w.raw(tagBytes)
		w.sized(msgpcode.Bin32, uint32(len(v.Bytes())))
		w.Bytes = append(w.Bytes, v.Bytes()...)
	case value.KindList:
		w.List(v.List())
	case value.KindMap:
		w.Map(v.Map().Len())
		for i := 0; i < v.Map().Len() && w.fits(0); i++ {
			key, item := v.Map().At(i)
			w.Key(key)
			w.Value(item)
		}
	case value.KindNode, value.KindRelationship, value.KindPath:
		w.Value(w.Entity(v))
	default:
		plain, _ := value.FromJSON(value.AppendJSON(nil, v)) // it reads what it wrote
		w.Value(plain)
	}
}

// List writes a list.
func (w *Writer) List(items []value.Value) {
	w.raw(tagArray)
	w.array(len(items))
	for i := 0; i < len(items) && w.fits(0); i++ {
		w.Value(items[i])
	}
}

// BeginList begins a list whose length is not known yet, and returns a mark for EndList.
func (w *Writer) BeginList() (mark int) {
	w.raw(tagArray)
	w.sized(msgpcode.Array32, 0)
	return len(w.Bytes) - 4
}

// EndList sets the length of a list.
func (w *Writer) EndList(mark, length int) {
	binary.BigEndian.PutUint32(w.Bytes[mark:], uint32(length))
}

// Map begins a map; a Key and a value must follow for each entry.
func (w *Writer) Map(entries int) {
	w.raw(tagMap)
	w.array(entries)
}

// Key begins an entry of a map.
func (w *Writer) Key(key string) {
	w.array(2)
	w.raw(tagStr)
	w.text(key)
}

func (w *Writer) boolean(b bool) {
	w.raw(tagBool)
	code := msgpcode.False
	if b {
		code = msgpcode.True
	}
	w.Bytes = append(w.Bytes, code)
}

func (w *Writer) integer(n int64) {
	w.raw(tagInt)
	switch {
	case n >= -32 && n <= math.MaxInt8:
		w.Bytes = append(w.Bytes, byte(n))
	case n == int64(int32(n)):
		w.sized(msgpcode.Int32, uint32(n))
	default:
		w.Bytes = binary.BigEndian.AppendUint64(append(w.Bytes, msgpcode.Int64), uint64(n))
	}
}

func (w *Writer) text(s string) {
	if len(s) <= int(msgpcode.FixedStrMask) {
		w.Bytes = append(w.Bytes, msgpcode.FixedStrLow|byte(len(s)))
	} else {
		w.sized(msgpcode.Str32, uint32(len(s)))
	}
	w.raw(s)
}

func (w *Writer) array(length int) {
	if length <= int(msgpcode.FixedArrayMask) {
		w.Bytes = append(w.Bytes, msgpcode.FixedArrayLow|byte(length))
	} else {
		w.sized(msgpcode.Array32, uint32(length))
	}
}

func (w *Writer) sized(code byte, n uint32) {
	w.Bytes = binary.BigEndian.AppendUint32(append(w.Bytes, code), n)
}

func (w *Writer) raw(s string) { w.Bytes = append(w.Bytes, s...) }
