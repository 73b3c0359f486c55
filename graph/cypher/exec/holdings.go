package exec

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
)

// holdings counts the bytes of the values in the rows that an operator keeps. A large value that several rows share counts once.
type holdings struct {
	// counted has the large values so far. Their rows keep them alive, so no address is used again.
	counted map[identity]struct{}
	begun   bool
	made    int64 // run.made at the row before
}

// identity is the memory of a value, which never changes.
type identity struct {
	address unsafe.Pointer
	bytes   int64
}

const (
	// minShared is the weight from which a value is looked up, and identityBytes what that entry takes.
	minShared, identityBytes = 512, 32
)

// add returns the bytes that a row adds: own for its values, and nested for what is inside their lists and maps. That is often
// shared too, as in a parameter, so a row counts no more of it than the run has built since the row before. The first row counts
// none: it was within the limit when it was built.
func (h *holdings) add(r *run, row []value.Value) (own, nested int64) {
	for _, v := range row {
		bytes := weight(v)
		if bytes >= minShared {
			if !h.isNew(identity{addressOf(v), bytes}) {
				own += valueBytes
				continue
			}
			own += identityBytes
		}
		own += bytes
		if h.begun && (v.Kind() == value.KindList || v.Kind() == value.KindMap) {
			nested += max(0, v.Spread()-bytes)
		}
	}
	fresh := r.made - h.made
	h.begun, h.made = true, r.made
	return own, min(nested, max(fresh, 0))
}

func (h *holdings) isNew(id identity) bool {
	if h.counted == nil {
		h.counted = map[identity]struct{}{}
	}
	before := len(h.counted)
	h.counted[id] = struct{}{}
	return len(h.counted) > before
}

// addressOf returns the memory of a value that is larger than its slot.
func addressOf(v value.Value) unsafe.Pointer {
	switch v.Kind() {
	case value.KindString:
		return unsafe.Pointer(unsafe.StringData(v.Str()))
	case value.KindBytes:
		return unsafe.Pointer(unsafe.SliceData(v.Bytes()))
	case value.KindList:
		if floats := v.Packed(); floats != nil {
			return unsafe.Pointer(unsafe.SliceData(floats))
		}
		return unsafe.Pointer(unsafe.SliceData(v.List()))
	case value.KindMap:
		return unsafe.Pointer(v.Map())
	case value.KindPath:
		return unsafe.Pointer(v.Path())
	}
	return unsafe.Pointer(v.Vector())
}
