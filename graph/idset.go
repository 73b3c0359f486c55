package graph

import (
	"math/bits"
	"slices"
)

const (
	setBits  = 9 // log2 of the slots in a bit page
	setSize  = 1 << setBits
	setWords = setSize / 64
	// maxMergedMembers is the most members with which a dense page is merged. With more, its bits are smaller than a list by far.
	maxMergedMembers = setSize / 4
)

// bitPage says which of its ids are in a set.
type bitPage struct {
	layout
	words [setWords]uint64
	token uint64
}

func (p *bitPage) members() (n int) {
	for _, word := range &p.words {
		n += bits.OnesCount64(word)
	}
	return n
}

func (p *bitPage) blockBits() uint8           { return setBits }
func (p *bitPage) header() (*layout, *uint64) { return &p.layout, &p.token }
func (p *bitPage) empty() bool                { return p.words == [setWords]uint64{} }
func (p *bitPage) share()                     {}
func (p *bitPage) trim()                      {}
func (p *bitPage) memory() uint64             { return 0 }

func (p *bitPage) load() int {
	if n := p.members(); n <= maxMergedMembers || !p.dense() {
		return n
	}
	return setSize
}

func (p *bitPage) appendIDs(ids []uint64) []uint64 {
	for i, word := range &p.words {
		ids = p.appendMarked(ids, uint64(i)<<6, word)
	}
	return ids
}

// fill makes all ids members: a page gets a slot only for a member, or for an id that is about to become one.
func (p *bitPage) fill(ids []uint64, _ []*bitPage) {
	for i, id := range ids {
		slot := uint64(i)
		if p.dense() {
			slot = id - p.first
		}
		p.words[slot>>6] |= 1 << (slot & 63)
	}
}

// idSet is a persistent, ordered set of ids that knows its size.
type idSet struct {
	count uint64
	pages spine[bitPage]
}

// has reports whether id is in the set, which may be nil.
func (s *idSet) has(id uint64) bool {
	if s == nil {
		return false
	}
	p := pageAt(&s.pages, id>>setBits)
	if p == nil {
		return false
	}
	slot := p.slot(id)
	return slot < setSize && p.words[slot>>6]>>(slot&63)&1 != 0
}

// add adds id, which must not be in the set.
func (s *idSet) add(id, token uint64) {
	p, slot, _ := ownPage(&s.pages, id, token)
	p.words[slot>>6] |= 1 << (slot & 63)
	s.count++
}

// remove removes id, which must be in the set.
func (s *idSet) remove(id, token uint64) {
	p, slot, _ := ownPage(&s.pages, id, token)
	p.words[slot>>6] &^= 1 << (slot & 63)
	s.count--
}

// pageFrom is spine.next for a scan, which sees no id twice although the set of a draft may be compacted between two pages.
func (s *idSet) pageFrom(block uint64) (*bitPage, uint64) {
	p, after := pageFrom(&s.pages, block)
	if p == nil || p.first>>setBits >= block {
		return p, after
	}
	ids := p.appendIDs(nil)
	if seen, _ := slices.BinarySearch(ids, block<<setBits); seen < len(ids) {
		return repacked(ids[seen:], 0, p), after
	}
	return pageFrom(&s.pages, after)
}

// setCursor iterates over an idSet in ascending order.
type setCursor struct {
	set   *idSet
	page  *bitPage
	after uint64 // the block at which to continue
	word  uint64 // index of the current word
	rest  uint64
}

func (c *setCursor) next() (uint64, bool) {
	for c.rest == 0 {
		if c.page != nil && c.word+1 < setWords {
			c.word++
		} else if !c.nextPage() {
			return 0, false
		}
		c.rest = c.page.words[c.word]
	}
	slot := c.word<<6 + uint64(bits.TrailingZeros64(c.rest))
	c.rest &= c.rest - 1
	return c.page.id(slot), true
}

// nextPage moves to the next page.
func (c *setCursor) nextPage() bool {
	if c.set == nil {
		return false
	}
	c.word = 0
	c.page, c.after = c.set.pageFrom(c.after)
	if c.page == nil {
		c.set = nil
	}
	return c.page != nil
}
