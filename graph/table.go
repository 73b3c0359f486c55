package graph

import (
	"math/bits"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

const (
	tableBits = 3 // log2 of the items in a page
	tableSize = 1 << tableBits
	tableMask = tableSize - 1
)

// tablePage holds tableSize small items by dense id.
type tablePage[T any] struct {
	token uint64
	items [tableSize]T
}

// table is a persistent vector of small items. Missing items are zero. All its pages are on the lowest level.
type table[T any] struct{ pages spine[tablePage[T]] }

func itemAt[T any](t *table[T], i uint64) *T {
	p := pageAt(&t.pages, i>>tableBits)
	if p == nil {
		return nil
	}
	return &p.items[i&tableMask]
}

// ownItem returns an item for writing. It must not be used after the next freeze.
func ownItem[T any](t *table[T], i, token uint64) *T {
	block := i >> tableBits
	entry := &extendPath(&t.pages.radix, block, block, token).entries[block%fan]
	p := (*tablePage[T])(*entry)
	switch {
	case p == nil:
		p = new(tablePage[T])
		t.pages.bytes += inmemory.HeapSizeFor[tablePage[T]]()
	case p.token != token:
		p = new(*p)
	default:
		return &p.items[i&tableMask]
	}
	p.token = token
	*entry = unsafe.Pointer(p)
	return &p.items[i&tableMask]
}

// compactTable calls visit, unless it is nil, for the items of the pages that were written. It removes those pages whose items are
// all zero afterwards.
func compactTable[T comparable](t *table[T], visit func(*T)) {
	if root := t.pages.root; root != nil && root.dirty != 0 && compactItems(t, root, visit) {
		*t = table[T]{}
	}
}

// compactItems reports whether it has left the branch empty.
func compactItems[T comparable](t *table[T], b *branch, visit func(*T)) (emptied bool) {
	for ; b.dirty != 0; b.dirty &= b.dirty - 1 {
		i := uint64(bits.TrailingZeros16(b.dirty))
		if child := b.child(i); child != nil {
			if !compactItems(t, child, visit) {
				continue
			}
			t.pages.bytes -= inmemory.HeapSizeFor[branch]()
		} else {
			if visitItems((*tablePage[T])(b.entries[i]), visit) {
				continue
			}
			t.pages.bytes -= inmemory.HeapSizeFor[tablePage[T]]()
		}
		b.entries[i] = nil
		b.inner = b.inner &^ (1 << i)
		emptied = b.entries == [fan]unsafe.Pointer{}
	}
	return emptied
}

// visitItems reports whether the page is still in use.
func visitItems[T comparable](p *tablePage[T], visit func(*T)) bool {
	for i := 0; visit != nil && i < tableSize; i++ {
		visit(&p.items[i])
	}
	return p.items != [tableSize]T{}
}
