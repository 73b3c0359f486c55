package graph

import (
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// Ids are grouped into blocks of equal size. A spine is a persistent radix tree that finds a page by the number of a block. An
// entry of a branch is empty, a branch or a page. Where ids are dense, each block has a page on the lowest level. Where they are
// sparse, a page stands in several consecutive entries of one branch, on any level (docs/specs/reclaiming.md).
//
// Branches and pages have the token of the mutation that created them. A mutation changes those with its own token in place and
// copies all others. Tokens increase from version to version, so no other version can reach one with the same token. Spines and
// tables have no methods, also no promoted ones, for the reason that package btree gives.

const (
	fanBits = 4
	fan     = 1 << fanBits
)

type branch struct {
	// inner marks the entries that are branches, and dirty those that were written since the last compaction.
	inner, dirty uint16
	// entries are untyped, since an array for each type would double what every write copies.
	entries [fan]unsafe.Pointer
	token   uint64
	// edition, in a spine of nodes, is at least that of the last write to any block whose path ends here. Unlike a token it differs
	// between two drafts on one base.
	edition uint64
}

// child returns the branch in an entry, or nil.
func (b *branch) child(i uint64) *branch {
	if b.inner>>i&1 == 0 {
		return nil
	}
	return (*branch)(b.entries[i])
}

// position is a branch with its place in the tree.
type position struct {
	*branch
	first uint64 // block
	shift uint8  // log2 of the blocks in an entry
}

func (at position) entry(block uint64) uint64 { return block >> at.shift & (fan - 1) }

func (at position) covers(block uint64) bool { return (block-at.first)>>at.shift < fan }

// below returns the position of the branch in an entry. Its branch is nil if there is none.
func (at position) below(i uint64) position {
	return position{at.child(i), at.first + i<<at.shift, at.shift - fanBits}
}

// radix is a spine without the type of its pages.
type radix struct {
	root  *branch
	bytes uint64 // of branches and pages, and of the pages' content if their owner adds it
	tail  uint64 // the highest block that has had a page of its own
	pages uint32
	shift uint8 // of the root
}

// spine is a persistent map from blocks to pages. The zero spine is empty.
type spine[P any] struct{ radix }

// pageAt returns the page that has whatever exists of a block, or nil.
func pageAt[P any](s *spine[P], block uint64) *P { return (*P)(findPage(&s.radix, block)) }

// pageFrom returns the first page from a block on, or nil, and the block at which to continue.
func pageFrom[P any](s *spine[P], block uint64) (*P, uint64) {
	p, after := rootOf(&s.radix).next(block)
	return (*P)(p), after
}

func rootOf(r *radix) position { return position{r.root, 0, r.shift} }

func findPage(r *radix, block uint64) unsafe.Pointer {
	b, shift := r.root, r.shift&63
	for i := block >> shift; b != nil && i < fan; i = block >> shift & (fan - 1) {
		if shift == 0 || b.inner>>i&1 == 0 {
			return b.entries[i]
		}
		b = (*branch)(b.entries[i])
		shift = (shift - fanBits) & 63
	}
	return nil
}

func (at position) next(block uint64) (unsafe.Pointer, uint64) {
	for i := (max(block, at.first) - at.first) >> at.shift; at.branch != nil && i < fan; i++ {
		if below := at.below(i); below.branch != nil {
			if p, after := below.next(block); p != nil {
				return p, after
			}
		} else if p := at.entries[i]; p != nil {
			for i < fan && at.entries[i] == p {
				i++
			}
			return p, at.first + i<<at.shift
		}
	}
	return nil, 0
}

// latestEdition returns the highest edition of the blocks from first to last.
func (at position) latestEdition(first, last uint64) (edition uint64) {
	if at.inner == 0 {
		return at.edition
	}
	for i := at.entry(max(first, at.first)); i < fan && at.first+i<<at.shift <= last; i++ {
		if below := at.below(i); below.branch != nil {
			edition = max(edition, below.latestEdition(first, last))
		} else {
			edition = max(edition, at.edition)
		}
	}
	return edition
}

func ownBranch(b *branch, token uint64) *branch {
	if b.token != token {
		b = new(*b)
		b.token = token
	}
	return b
}

// ownPath makes the existing path to a block writable, marks it dirty, and returns its last branch.
func ownPath(r *radix, block, token uint64) position {
	if r.root == nil {
		r.root = &branch{token: token}
		r.bytes += inmemory.HeapSizeFor[branch]()
		for block>>r.shift >= fan {
			r.shift += fanBits
		}
	}
	for r.root = ownBranch(r.root, token); block>>r.shift >= fan; r.shift += fanBits {
		r.root = &branch{token: token, inner: 1, dirty: 1, entries: [fan]unsafe.Pointer{unsafe.Pointer(r.root)}}
		r.bytes += inmemory.HeapSizeFor[branch]()
	}
	for at := rootOf(r); ; {
		i := at.entry(block)
		at.dirty |= 1 << i
		below := at.below(i)
		if below.branch == nil {
			return at
		}
		if below.token != token {
			below.branch = ownBranch(below.branch, token)
			at.entries[i] = unsafe.Pointer(below.branch)
		}
		at = below
	}
}

// extendPath is ownPath for blocks that no page covers. It adds branches for as long as first and last are in one entry.
func extendPath(r *radix, first, last, token uint64) position {
	at := ownPath(r, last, token)
	for at.shift > 0 && at.entry(first) == at.entry(last) {
		i := at.entry(last)
		at.entries[i] = unsafe.Pointer(&branch{token: token, edition: at.edition})
		at.inner |= 1 << i
		r.bytes += inmemory.HeapSizeFor[branch]()
		at = at.below(i)
		at.dirty = 1 << at.entry(last)
	}
	return at
}

// touchBlock makes the next compaction look at the page of a block, if there is one.
func touchBlock(r *radix, block, token uint64) {
	if findPage(r, block) != nil {
		ownPath(r, block, token)
	}
}

// replace puts a page, or nil, into all entries of another, one of which is i.
func (b *branch) replace(i uint64, p unsafe.Pointer) {
	old := b.entries[i]
	for i > 0 && b.entries[i-1] == old {
		i--
	}
	for ; i < fan && b.entries[i] == old; i++ {
		b.entries[i] = p
	}
}

// peerBranch returns the tree's branch at the position of another tree's, or nil.
func peerBranch(r *radix, of position) *branch {
	at := rootOf(r)
	if at.shift < of.shift || !at.covers(of.first) {
		return nil
	}
	for at.branch != nil && at.shift > of.shift {
		at = at.below(at.entry(of.first))
	}
	return at.branch
}

// eachUnshared visits the pages that another tree does not have in the same place, until visit returns false. It returns whether
// all calls returned true.
func (at position) eachUnshared(other *radix, visit func(unsafe.Pointer) bool) bool {
	peer := peerBranch(other, at)
	if at.branch == nil || at.branch == peer {
		return true
	}
	for i, p := range at.entries {
		switch below := at.below(uint64(i)); {
		case p == nil || peer != nil && peer.entries[i] == p || i > 0 && at.entries[i-1] == p:
		case below.branch != nil && !below.eachUnshared(other, visit), below.branch == nil && !visit(p):
			return false
		}
	}
	return true
}
