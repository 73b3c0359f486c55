package graph

import (
	"encoding/binary"
	"math/bits"

	"github.com/hivellm/nexus/graph/internal/heapsize"
)

// nodePage holds pageSize nodes.
type nodePage struct {
	token   uint64
	live    uint32
	records packed
}

// ownNodePage returns the page of a node for writing.
func ownNodePage(s *spine[nodePage], id NodeID, token uint64) *nodePage {
	at := pageSlot(s, uint64(id)>>pageBits, token)
	switch p := *at; {
	case p == nil:
		*at = &nodePage{token: token}
		s.bytes += heapsize.For[nodePage]()
	case p.token != token:
		owned := *p
		owned.token = token
		s.bytes -= owned.records.memory()
		owned.records.share()
		s.bytes += owned.records.memory()
		*at = &owned
	}
	return *at
}

// relationshipPage holds pageSize relationships.
type relationshipPage struct {
	token      uint64
	properties *packed // nil until one has any; owned with the page
	// high has the bits from 32 up of each start and end. It is nil until one has any, and owned with the page.
	high *[pageSize][2]uint16
	live uint32
	// links has for each slot the type in 2 bytes, and the low 4 bytes of start and end.
	links [pageSize * linkBytes]byte
}

const linkBytes = 10

func (p *relationshipPage) link(slot uint64) Relationship {
	at := (*[linkBytes]byte)(p.links[(slot&pageMask)*linkBytes:])
	r := Relationship{Type(binary.LittleEndian.Uint16(at[:])), NodeID(binary.LittleEndian.Uint32(at[2:])), NodeID(binary.LittleEndian.Uint32(at[6:]))}
	if p.high != nil {
		high := p.high[slot&pageMask]
		r.Start, r.End = r.Start|NodeID(high[0])<<32, r.End|NodeID(high[1])<<32
	}
	return r
}

func (p *relationshipPage) setLink(slot uint64, r Relationship) {
	at := p.links[slot*linkBytes:]
	binary.LittleEndian.PutUint16(at, uint16(r.Type))
	binary.LittleEndian.PutUint32(at[2:], uint32(r.Start))
	binary.LittleEndian.PutUint32(at[6:], uint32(r.End))
	if p.high == nil && (r.Start|r.End)>>32 != 0 {
		p.high = new([pageSize][2]uint16)
	}
	if p.high != nil {
		p.high[slot] = [2]uint16{uint16(r.Start >> 32), uint16(r.End >> 32)}
	}
}

// propertiesAt returns the encoded properties of a slot, or nil if it has none.
func (p *relationshipPage) propertiesAt(slot uint64) []byte {
	if p.properties == nil {
		return nil
	}
	return p.properties.at(slot)
}

// setProperties stores the encoded properties of a slot.
func (p *relationshipPage) setProperties(slot uint64, properties []byte) {
	if p.properties == nil {
		if len(properties) == 0 {
			return
		}
		p.properties = &packed{}
	}
	p.properties.set(slot, properties)
	if slot == pageMask {
		p.properties.trim()
	}
}

// memory returns what the page holds besides itself.
func (p *relationshipPage) memory() (bytes uint64) {
	if p.properties != nil {
		bytes = heapsize.For[packed]() + p.properties.memory()
	}
	if p.high != nil {
		bytes += heapsize.For[[pageSize][2]uint16]()
	}
	return bytes
}

// ownRelationshipPage returns the page of a relationship for writing.
func ownRelationshipPage(s *spine[relationshipPage], id RelationshipID, token uint64) *relationshipPage {
	at := pageSlot(s, uint64(id)>>pageBits, token)
	switch p := *at; {
	case p == nil:
		*at = &relationshipPage{token: token}
		s.bytes += heapsize.For[relationshipPage]()
	case p.token != token:
		owned := *p
		owned.token = token
		if p.properties != nil {
			owned.properties = new(*p.properties)
			owned.properties.share()
			s.bytes += owned.memory() - p.memory()
		}
		if p.high != nil {
			owned.high = new(*p.high)
		}
		*at = &owned
	}
	return *at
}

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

// table is a persistent vector of small items. Missing items are zero.
type table[T any] struct{ pages spine[tablePage[T]] }

func (t *table[T]) at(i uint64) *T {
	p := t.pages.page(i >> tableBits)
	if p == nil {
		return nil
	}
	return &p.items[i&tableMask]
}

// ownItem returns an item for writing. It must not be used after the next freeze.
func ownItem[T any](t *table[T], i, token uint64) *T {
	at := pageSlot(&t.pages, i>>tableBits, token)
	switch p := *at; {
	case p == nil:
		*at = &tablePage[T]{token: token}
		t.pages.bytes += heapsize.For[tablePage[T]]()
	case p.token != token:
		owned := *p
		owned.token = token
		*at = &owned
	}
	return &(*at).items[i&tableMask]
}

const (
	setWords = 16
	setBits  = 10 // log2 of the ids in a bit page
)

// bitPage says which of 1024 ids are in a set.
type bitPage struct {
	token uint64
	words [setWords]uint64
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
	p := s.pages.page(id >> setBits)
	return p != nil && p.words[id>>6&(setWords-1)]>>(id&63)&1 != 0
}

// add adds id, which must not be in the set.
func (s *idSet) add(id, token uint64) {
	s.own(id, token).words[id>>6&(setWords-1)] |= 1 << (id & 63)
	s.count++
}

// remove removes id, which must be in the set.
func (s *idSet) remove(id, token uint64) {
	s.own(id, token).words[id>>6&(setWords-1)] &^= 1 << (id & 63)
	s.count--
}

func (s *idSet) own(id, token uint64) *bitPage {
	at := pageSlot(&s.pages, id>>setBits, token)
	switch p := *at; {
	case p == nil:
		*at = &bitPage{token: token}
		s.pages.bytes += heapsize.For[bitPage]()
	case p.token != token:
		owned := *p
		owned.token = token
		*at = &owned
	}
	return *at
}

// setCursor iterates over an idSet in ascending order.
type setCursor struct {
	set  *idSet
	page *bitPage
	at   uint64 // number of the page
	word uint64 // index of the current word
	rest uint64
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
	bit := uint64(bits.TrailingZeros64(c.rest))
	c.rest &= c.rest - 1
	return c.at<<setBits + c.word<<6 + bit, true
}

// nextPage moves to the next page.
func (c *setCursor) nextPage() bool {
	if c.set == nil {
		return false
	}
	from := c.at
	if c.page != nil {
		from++
	}
	c.at, c.page = c.set.pages.next(from)
	c.word = 0
	if c.page == nil {
		c.set = nil
		return false
	}
	return true
}
