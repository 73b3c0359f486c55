// Package packstream reads and writes PackStream, the encoding of values in the Bolt protocol.
//
// append.go writes each kind in its shortest form; reader.go reads values from untrusted bytes, with limits on their depth and
// memory; value.go converts between PackStream and Cypher's values.
//
// It knows nothing of messages, connections or graphs. Nodes, relationships and paths are written by api/codec/answer.
package packstream

import (
	"encoding/binary"
	"math"
)

// Markers. A tiny form has its size, up to 15, in the low four bits.
const (
	tinyString = 0x80
	tinyList   = 0x90
	tinyMap    = 0xA0
	tinyStruct = 0xB0

	markNull    = 0xC0
	markFloat   = 0xC1
	markFalse   = 0xC2
	markTrue    = 0xC3
	markInt8    = 0xC8
	markInt16   = 0xC9
	markInt32   = 0xCA
	markInt64   = 0xCB
	markBytes8  = 0xCC // and the two that follow, for lengths of 16 and 32 bits
	markString8 = 0xD0
	markList8   = 0xD4
	markMap8    = 0xD8
)

// appendNull appends null.
func appendNull(dst []byte) []byte { return append(dst, markNull) }

// AppendBool appends a boolean.
func AppendBool(dst []byte, b bool) []byte {
	if b {
		return append(dst, markTrue)
	}
	return append(dst, markFalse)
}

// AppendInt appends an integer.
func AppendInt(dst []byte, n int64) []byte {
	switch {
	case n >= -16 && n <= math.MaxInt8:
		return append(dst, byte(n))
	case n >= math.MinInt8 && n <= math.MaxInt8:
		return append(dst, markInt8, byte(n))
	case n >= math.MinInt16 && n <= math.MaxInt16:
		return binary.BigEndian.AppendUint16(append(dst, markInt16), uint16(n))
	case n >= math.MinInt32 && n <= math.MaxInt32:
		return binary.BigEndian.AppendUint32(append(dst, markInt32), uint32(n))
	}
	return binary.BigEndian.AppendUint64(append(dst, markInt64), uint64(n))
}

// AppendFloat appends a float.
func AppendFloat(dst []byte, f float64) []byte {
	return binary.BigEndian.AppendUint64(append(dst, markFloat), math.Float64bits(f))
}

// AppendString appends a string.
func AppendString(dst []byte, s string) []byte {
	return append(appendSize(dst, tinyString, markString8, len(s)), s...)
}

// appendBytes appends a byte array.
func appendBytes(dst, b []byte) []byte { return append(appendLong(dst, markBytes8, len(b)), b...) }

// AppendListSize begins a list of n values.
func AppendListSize(dst []byte, n int) []byte { return appendSize(dst, tinyList, markList8, n) }

// AppendMapSize begins a map of n pairs of a string and a value.
func AppendMapSize(dst []byte, n int) []byte { return appendSize(dst, tinyMap, markMap8, n) }

// AppendStruct begins a structure of up to 15 fields.
func AppendStruct(dst []byte, tag byte, fields int) []byte {
	return append(dst, tinyStruct|byte(fields), tag)
}

func appendSize(dst []byte, tiny, mark8 byte, n int) []byte {
	if n < 16 {
		return append(dst, tiny|byte(n))
	}
	return appendLong(dst, mark8, n)
}

func appendLong(dst []byte, mark8 byte, n int) []byte {
	switch {
	case n <= math.MaxUint8:
		return append(dst, mark8, byte(n))
	case n <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(dst, mark8+1), uint16(n))
	}
	return binary.BigEndian.AppendUint32(append(dst, mark8+2), uint32(n))
}
