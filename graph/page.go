package graph

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// entityPage is what pages of nodes and of relationships have in common.
type entityPage struct {
	token uint64
	layout
	live uint32 // by slot
}

// uses reports whether a result of slot stands for an entity.
func (p *entityPage) uses(slot uint64) bool { return slot < pageSize && p.live>>slot&1 != 0 }

func (p *entityPage) header() (*layout, *uint64) { return &p.layout, &p.token }
func (p *entityPage) empty() bool                { return p.live == 0 }
func (p *entityPage) load() int                  { return bits.OnesCount32(p.live) }

func (p *entityPage) appendIDs(ids []uint64) []uint64 { return p.appendMarked(ids, 0, uint64(p.live)) }

// nodePage holds up to pageSize nodes.
type nodePage struct {
	entityPage
	records packed
}

func (p *nodePage) blockBits() uint8 { return pageBits }
func (p *nodePage) share()           { p.records.share() }
func (p *nodePage) trim()            { p.records.trim() }
func (p *nodePage) memory() uint64   { return p.records.memory() }

func (p *nodePage) fill(_ []uint64, pages []*nodePage) {
	if len(pages) == 0 {
		return
	}
	var records [pageSize]recordPlace
	for _, q := range pages {
		q.eachMoved(q.live, &p.layout, func(from, to uint64) { records[to], p.live = recordPlace{&q.records, from}, p.live|1<<to })
	}
	p.records.setAll(&records)
}

// relationshipPage holds up to pageSize relationships.
type relationshipPage struct {
	entityPage
	// links has for each slot the type in 2 bytes, and start and end in idBytes each. It is owned with the page.
	links      []byte
	idBytes    uint8
	properties *packed // nil while none has any; owned with the page
}

// minLinkIDBytes makes a link at least a word, so that each id can be read as one.
const minLinkIDBytes = 3

func (p *relationshipPage) linkBytes() uint64 { return 2 + 2*uint64(p.idBytes) }

func (p *relationshipPage) link(slot uint64) Relationship {
	size := p.linkBytes()
	shift := shiftFor(int(p.idBytes)) & 63
	head := binary.LittleEndian.Uint64(p.links[slot*size:])
	tail := binary.LittleEndian.Uint64(p.links[slot*size+size-8:])
	return Relationship{Type(uint16(head)), NodeID(head >> 16 << shift >> shift), NodeID(tail >> shift)}
}

func (p *relationshipPage) setLink(slot uint64, r Relationship) {
	if width := uint8(max(minLinkIDBytes, (bits.Len64(uint64(r.Start|r.End))+7)/8)); width > p.idBytes {
		p.widen(width)
	}
	var link [16]byte
	binary.LittleEndian.PutUint64(link[:], uint64(r.Type)|uint64(r.Start)<<16)
	binary.LittleEndian.PutUint64(link[2+p.idBytes:], uint64(r.End))
	copy(p.links[slot*p.linkBytes():], link[:p.linkBytes()])
}

func (p *relationshipPage) widen(idBytes uint8) {
	old := *p
	p.idBytes = idBytes
	p.links = make([]byte, p.slots(pageBits)*p.linkBytes())
	old.eachMoved(old.live, &p.layout, func(from, to uint64) { p.setLink(to, old.link(from)) })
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
		p.properties.seal()
	}
}

func (p *relationshipPage) blockBits() uint8 { return pageBits }

func (p *relationshipPage) share() {
	p.links = slices.Clone(p.links)
	if p.properties != nil {
		p.properties = new(*p.properties)
		p.properties.share()
	}
}

func (p *relationshipPage) trim() {
	switch {
	case p.properties == nil:
	case p.properties.length == [pageSize]uint16{}:
		p.properties = nil
	default:
		p.properties.trim()
	}
}

func (p *relationshipPage) memory() uint64 {
	bytes := inmemory.HeapSize(uint64(len(p.links)))
	if p.properties != nil {
		bytes += inmemory.HeapSizeFor[packed]() + p.properties.memory()
	}
	return bytes
}

func (p *relationshipPage) fill(_ []uint64, pages []*relationshipPage) {
	var properties [pageSize]recordPlace
	for _, q := range pages {
		q.eachMoved(q.live, &p.layout, func(from, to uint64) {
			p.setLink(to, q.link(from))
			p.live |= 1 << to
			properties[to] = recordPlace{q.properties, from}
			if q.propertiesAt(from) != nil && p.properties == nil {
				p.properties = &packed{}
			}
		})
	}
	if p.properties != nil {
		p.properties.setAll(&properties)
	}
}
