package graph

import (
	"math/bits"
	"slices"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// idPage is a page of things by id, which its spine can split, merge and remove. All ids of a block are on one page.
type idPage[P any] interface {
	*P
	// blockBits returns log2 of the ids in a block, which is also the most that a page holds. The receiver may be nil.
	blockBits() uint8
	header() (l *layout, token *uint64)
	empty() bool
	// load returns how much of a page's capacity is taken.
	load() int
	// appendIDs appends the ids that are in use, in ascending order.
	appendIDs(ids []uint64) []uint64
	// fill gives a page with only a header what other pages have for its ids, which are given.
	fill(ids []uint64, from []*P)
	// share prepares a copy of the struct for a new owner.
	share()
	// trim frees memory that an owned page no longer needs.
	trim()
	// memory returns what the page holds besides itself and its layout.
	memory() uint64
}

// pageBytes returns all memory of a page.
func pageBytes[P any, Page idPage[P]](p Page) uint64 {
	l, _ := p.header()
	return inmemory.HeapSizeFor[P]() + inmemory.HeapSize(uint64(len(l.offsets))) + p.memory()
}

// ownPage returns a page for writing that has a slot for an id, that slot, and the page's branch. A slot that is left unused may be
// gone after the next call. The caller adds changes of the page's memory to the spine.
func ownPage[P any, Page idPage[P]](s *spine[P], id, token uint64) (Page, uint64, *branch) {
	blockBits := Page(nil).blockBits()
	for block := id >> blockBits; ; {
		at := ownPath(&s.radix, block, token)
		p := Page((*P)(at.entries[at.entry(block)]))
		if p == nil {
			addPage(s, newPage[P, Page](layout{first: block << blockBits}, nil, nil, token))
			continue
		}
		l, owner := p.header()
		slot := l.slot(id)
		if slot >= 1<<blockBits {
			makeRoom[P, Page](s, at, id, token)
			continue
		}
		if *owner != token {
			s.bytes -= p.memory()
			p = new(*p)
			_, owner = p.header()
			*owner = token
			p.share()
			s.bytes += p.memory()
			at.replace(at.entry(block), unsafe.Pointer(p))
		}
		return p, slot, at.branch
	}
}

func newPage[P any, Page idPage[P]](l layout, ids []uint64, from []*P, token uint64) Page {
	p := Page(new(P))
	own, owner := p.header()
	*own, *owner = l, token
	p.fill(ids, from)
	return p
}

// repacked returns a page with slots for some ascending ids, and with what other pages have for them.
func repacked[P any, Page idPage[P]](ids []uint64, token uint64, from ...*P) Page {
	return newPage[P, Page](layoutOf(ids, Page(nil).blockBits()), ids, from, token)
}

// blocksOf returns the first and the last block of a page.
func blocksOf[P any, Page idPage[P]](p Page) (first, last uint64) {
	l, _ := p.header()
	return l.first >> p.blockBits(), l.last(p.blockBits()) >> p.blockBits()
}

// addPage adds a new page, whose blocks no other covers, on the lowest level that it fits. It returns the page's branch.
func addPage[P any, Page idPage[P]](s *spine[P], p Page) *branch {
	first, last := blocksOf(p)
	l, token := p.header()
	if l.dense() && first > s.tail {
		if s.root != nil {
			ownPath(&s.radix, s.tail, *token) // compaction has spared it so far
		}
		s.tail = first
	}
	at := extendPath(&s.radix, first, last, *token)
	putPage(s, at, p)
	return at.branch
}

// putPage puts a page into the entries for its blocks, which are empty.
func putPage[P any, Page idPage[P]](s *spine[P], at position, p Page) {
	first, last := blocksOf(p)
	for i := at.entry(first); i <= at.entry(last); i++ {
		at.entries[i] = unsafe.Pointer(p)
	}
	s.bytes = s.bytes + pageBytes(p)
	s.pages++
}

// takePage removes and returns the page in an entry.
func takePage[P any, Page idPage[P]](s *spine[P], at position, i uint64) Page {
	p := Page((*P)(at.entries[i]))
	at.replace(i, nil)
	s.bytes = s.bytes - pageBytes(p)
	s.pages--
	return p
}

// makeRoom replaces the page that covers an id but has no slot for it: by one with that slot or, if it is full, by narrower ones.
func makeRoom[P any, Page idPage[P]](s *spine[P], at position, id, token uint64) {
	blockBits := Page(nil).blockBits()
	p := takePage[P, Page](s, at, at.entry(id>>blockBits))
	ids := p.appendIDs(make([]uint64, 0, p.load()+1))
	if p.load() < 1<<blockBits {
		i, _ := slices.BinarySearch(ids, id)
		putPage(s, at, repacked[P, Page](slices.Insert(ids, i, id), token, p))
		return
	}
	cut := splitPoint(ids, blockBits)
	if cut > 0 {
		addPage(s, repacked[P, Page](ids[:cut], token, p))
	}
	addPage(s, repacked[P, Page](ids[cut:], token, p))
}

// splitPoint returns the position nearest to the middle of some ids at which they pass from one entry to the next, in the lowest
// branch that can hold them all. It is 0 if they are of one block.
func splitPoint(ids []uint64, blockBits uint8) (cut int) {
	level := max(bits.Len64((ids[0]^ids[len(ids)-1])>>blockBits)-1, 0) / fanBits
	shift := int(blockBits) + level*fanBits
	for i := 1; i < len(ids); i++ {
		if ids[i]>>shift != ids[i-1]>>shift && min(i, len(ids)-i) > min(cut, len(ids)-cut) {
			cut = i
		}
	}
	return cut
}
