package graph

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/heapsize"
)

// Paged tables: a spine finds a page by its number in three steps and copies what it writes. Every part has the token
// of the mutation that created it. A mutation changes parts with its own token in place and copies all others. Tokens
// increase from version to version, so no other version can reach a part with the same token. A write copies one part
// on each level. Parts are small, which makes small writes cheap but the top level longer. Writes are functions, for the
// reason that package btree gives.

const (
	fanBits = 4
	fan     = 1 << fanBits
)

type branch[P any] struct {
	token   uint64
	edition uint64 // of the records, in a spine of nodes. Unlike a token it differs between two drafts on one base
	pages   [fan]*P
}

type middle[P any] struct {
	token    uint64
	branches [fan]*branch[P]
}

// spine is a persistent vector of pages. The zero spine is empty.
type spine[P any] struct {
	token uint64
	bytes uint64 // of all parts and pages, and of the pages' content if their owner adds it
	top   []*middle[P]
}

// page returns page i, or nil if it does not exist.
func (s *spine[P]) page(i uint64) *P {
	t := i >> (2 * fanBits)
	if t >= uint64(len(s.top)) {
		return nil
	}
	m := s.top[t]
	if m == nil {
		return nil
	}
	b := m.branches[i>>fanBits&(fan-1)]
	if b == nil {
		return nil
	}
	return b.pages[i&(fan-1)]
}

// branch returns branch i, which must exist.
func (s *spine[P]) branch(i uint64) *branch[P] { return s.top[i>>fanBits].branches[i&(fan-1)] }

// pageSlot returns the place of page i, and makes the path to it writable for token. The page itself may be nil or belong
// to another token.
func pageSlot[P any](s *spine[P], i, token uint64) **P {
	t := i >> (2 * fanBits)
	if s.token != token || t >= uint64(len(s.top)) {
		ownTop(s, int(t)+1, token)
	}
	m := s.top[t]
	if m == nil {
		m = &middle[P]{token: token}
		s.top[t] = m
		s.bytes += heapsize.For[middle[P]]()
	} else if m.token != token {
		owned := *m
		owned.token = token
		m = &owned
		s.top[t] = m
	}
	at := &m.branches[i>>fanBits&(fan-1)]
	if *at == nil {
		*at = &branch[P]{token: token}
		s.bytes += heapsize.For[branch[P]]()
	} else if (*at).token != token {
		owned := **at
		owned.token = token
		*at = &owned
	}
	return &(*at).pages[i&(fan-1)]
}

func ownTop[P any](s *spine[P], size int, token uint64) {
	s.bytes += uint64(max(size-len(s.top), 0)) * uint64(unsafe.Sizeof(s.top[0]))
	if s.token != token {
		top := make([]*middle[P], max(size, len(s.top)))
		copy(top, s.top)
		s.top, s.token = top, token
		return
	}
	for len(s.top) < size {
		s.top = append(s.top, nil)
	}
}

// next returns the first page whose number is at least i, or nil.
func (s *spine[P]) next(i uint64) (uint64, *P) {
	if p := s.page(i); p != nil {
		return i, p
	}
	for t := i >> (2 * fanBits); t < uint64(len(s.top)); t++ {
		if m := s.top[t]; m != nil {
			if at, p := m.next(t<<(2*fanBits), i); p != nil {
				return at, p
			}
		}
	}
	return 0, nil
}

// next returns the part's first page whose number is at least i. first is the number of the part's first page.
func (m *middle[P]) next(first, i uint64) (uint64, *P) {
	for k := range uint64(fan) {
		from := first + k<<fanBits
		b := m.branches[k]
		if b == nil || from+fan <= i {
			continue
		}
		for j := range uint64(fan) {
			if p := b.pages[j]; p != nil && from+j >= i {
				return from + j, p
			}
		}
	}
	return 0, nil
}
