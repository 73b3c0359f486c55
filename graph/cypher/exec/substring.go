package exec

import (
	"math/bits"
	"slices"
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
)

// longString is the length from which a function's result may not keep a much longer argument in memory.
const longString = 512

// detachParts copies a result with parts of a long string, since the run is charged only for the parts. A string is copied when its
// length falls below a power of two, so that cutting a little off again and again stays linear.
func (r *run) detachParts(v value.Value, whole string) (value.Value, error) {
	if v.Kind() == value.KindString && bits.Len(uint(len(v.Str()))) == bits.Len(uint(len(whole))) || !hasPartOf(v, whole) {
		return v, nil
	}
	if err := r.Charge(v.Spread()); err != nil {
		return value.Null, err
	}
	return v.Detach(), nil
}

// hasPartOf reports whether a value shares memory with a string.
func hasPartOf(v value.Value, whole string) bool {
	switch v.Kind() {
	case value.KindString:
		return uintptr(unsafe.Pointer(unsafe.StringData(v.Str())))-uintptr(unsafe.Pointer(unsafe.StringData(whole))) < uintptr(len(whole))
	case value.KindList:
		return v.Packed() == nil && slices.ContainsFunc(v.List(), func(item value.Value) bool { return hasPartOf(item, whole) })
	case value.KindMap:
		for i := range v.Map().Len() {
			if _, item := v.Map().At(i); hasPartOf(item, whole) {
				return true
			}
		}
	}
	return false
}
