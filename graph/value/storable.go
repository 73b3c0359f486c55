package value

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
)

// Limits of properties (R7).
const (
	// MaxPropertyBytes bounds the encoded size of a property.
	MaxPropertyBytes = 1 << 20
)

// NotStorableError says that a value cannot be stored as a property.
type NotStorableError struct {
	// Kind is the kind that cannot be stored, of the value itself or of an item in a list.
	Kind Kind
	// Size is set if the kind can be stored but the value is too large, in bytes.
	Size int
}

// Error implements error.
func (e *NotStorableError) Error() string {
	if e.Size > 0 {
		return fmt.Sprintf("a property value of %d bytes exceeds the limit of %d", e.Size, MaxPropertyBytes)
	}
	if e.Kind == KindVector {
		return "a list of vectors cannot be stored as a property"
	}
	return fmt.Sprintf("a value of type %s cannot be stored as a property", e.Kind)
}

// Storable returns a *NotStorableError if a value cannot be a property: maps, entities, paths, lists that contain them
// or null, vectors or other lists, and values that are too large. Null can be stored: it removes the property.
func Storable(v Value) error {
	if v.Packed() != nil {
		return nil
	}
	if v.kind == KindList {
		for _, item := range v.List() {
			if item.kind == KindVector || !scalar(item.kind) {
				return &NotStorableError{Kind: item.kind}
			}
		}
	} else if v.kind != KindNull && !scalar(v.kind) {
		return &NotStorableError{Kind: v.kind}
	}
	if size := EncodedLen(v); size > MaxPropertyBytes {
		return &NotStorableError{Kind: v.kind, Size: size}
	}
	return nil
}

// Stored returns the value that a property holds. A list of integers and floats becomes a list of floats: programs in
// JavaScript and others write 1.0 as 1. It stays as it is if that would change an integer.
func Stored(v Value) Value {
	if v.kind != KindList || v.Packed() != nil {
		return v
	}
	ints, floats := 0, 0
	for _, item := range v.List() {
		switch item.kind {
		case KindInt:
			if !isExactFloat(item) {
				return v
			}
			ints++
		case KindFloat:
			floats++
		default:
			return v
		}
	}
	if ints == 0 || floats == 0 {
		return v
	}
	list := make([]Value, len(v.List()))
	for i, item := range v.List() {
		list[i] = item
		if item.kind == KindInt {
			list[i] = Float(float64(item.Int()))
		}
	}
	return List(list)
}

// isExactFloat reports whether a float can hold an integer.
func isExactFloat(n Value) bool { return Equivalent(n, Float(float64(n.Int()))) }

// AppendStoredFloats does the work of Stored, Storable and AppendEncoded in one pass if v is an embedding: a list of 16 to
// 65 535 numbers that are not all integers. Otherwise it returns false.
func AppendStoredFloats(dst []byte, v Value) ([]byte, bool) {
	if v.Packed() != nil {
		return AppendEncoded(dst, v), true
	}
	if v.kind != KindList || v.number < 16 || v.number > math.MaxUint16 ||
		!slices.ContainsFunc(v.List(), func(item Value) bool { return item.kind == KindFloat }) {
		return dst, false
	}
	list := v.List()
	stored := binary.BigEndian.AppendUint16(append(slices.Grow(dst, 3+9*len(list)), 0xdc), uint16(len(list)))
	for i := range list {
		bits := list[i].number
		if kind := list[i].kind; kind == KindInt && isExactFloat(list[i]) {
			bits = math.Float64bits(float64(int64(bits)))
		} else if kind != KindFloat {
			return dst, false
		}
		stored = binary.BigEndian.AppendUint64(append(stored, 0xcb), bits)
	}
	return stored, true
}

func scalar(k Kind) bool {
	switch k {
	case KindBool, KindInt, KindFloat, KindString, KindBytes, KindDate, KindLocalTime, KindTime, KindLocalDateTime,
		KindDateTime, KindDuration, KindPoint, KindVector:
		return true
	}
	return false
}
