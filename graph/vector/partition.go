package vector

import (
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// maxMembers is the number of vectors at which a partition is split; one with fewer than minMembers is given up when a
// vector is removed and its neighbours have room.
const (
	maxMembers = 384
	minMembers = maxMembers / 8
)

// member is a vector as the index has it.
type member struct {
	code
	row []int8
}

// partition holds vectors that are near its centre, packed without gaps.
type partition struct {
	token  uint64
	n      int
	radius float32 // an upper bound of the distance between the centre and a member
	blocks []*block
}

func (p *partition) own(token uint64) *partition {
	if p.token == token {
		return p
	}
	owned := *p
	owned.token = token
	owned.blocks = slices.Clone(p.blocks)
	return &owned
}

// ownBlock returns the block of a member for writing.
func (p *partition) ownBlock(i int) *block {
	b := p.blocks[i/slots].own(p.token)
	p.blocks[i/slots] = b
	return b
}

func (p *partition) id(i int) uint64 { return p.blocks[i/slots].id(i % slots) }

func (p *partition) member(i, size int) member {
	b := p.blocks[i/slots]
	return member{b.code(i % slots), b.row(i%slots, size)}
}

// find returns the position of an entity that is a member.
func (p *partition) find(id uint64) int {
	for i, b := range p.blocks {
		if slot := b.find(id, min(slots, p.n-i*slots)); slot >= 0 {
			return i*slots + slot
		}
	}
	panic("vector: a partition lacks one of its vectors")
}

// add adds a vector to a partition that the token of the write owns.
func (p *partition) add(id uint64, m member, centre member) {
	if p.n%slots == 0 {
		p.blocks = append(p.blocks, newBlock(len(m.row), p.token))
	}
	r := p.ownBlock(p.n).set(p.n%slots, id, m, centre)
	p.radius = max(p.radius, r.radius(m.error))
	p.n++
}

// remove removes the member at i and puts the last one there.
func (p *partition) remove(i, size int) {
	last := p.n - 1
	if i != last {
		p.ownBlock(i).move(i%slots, p.blocks[last/slots], last%slots, size)
	}
	p.n = last
	if last%group == 0 {
		if last%slots == 0 {
			p.blocks = slices.Delete(p.blocks, last/slots, last/slots+1)
		} else {
			p.ownBlock(last).drop(last % slots / group)
		}
	}
}

// memory returns the heap memory of a partition with n members.
func memory(n, size int) uint64 {
	blocks := uint64((n + slots - 1) / slots)
	rows := uint64((n + group - 1) / group)
	return inmemory.HeapSizeFor[partition]() + inmemory.HeapSize(8*blocks) + blocks*blockBytes(size) + rows*groupBytes(size)
}
