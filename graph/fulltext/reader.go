package fulltext

import (
	"encoding/binary"
	"math"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// end is the id after the last entity.
const end = math.MaxUint64

// reader iterates over the postings of a word, a block at a time.
type reader struct {
	meter  *meter
	blocks btree.Tree[uint64, *block]
	tail   *block // the block after blocks
	packed block  // the tail of packed postings
	limit  *bound
	block  *block // the current one
	at     int
	id     uint64 // the current entity, or end
	next   btree.Cursor[uint64, *block]

	ids         [blockSize]uint64
	frequencies [blockSize]uint32
	lengths     [blockSize]uint32

	// placeIndex is the posting at whose positions place points.
	place, placeIndex int
}

var readerBytes = int(inmemory.HeapSizeFor[reader]())

// open sets a reader before the first posting. It can be used again.
func (r *reader) open(p postings, m *meter) {
	if r.meter == nil {
		m.take(readerBytes)
	}
	r.meter = m
	r.block = nil
	r.id = 0
	if p.list == nil {
		r.packed = unpack(p.small)
		r.tail = &r.packed
		r.limit = &r.packed.bound
		r.blocks = btree.Tree[uint64, *block]{}
		r.next = btree.Cursor[uint64, *block]{}
		return
	}
	r.blocks = p.list.blocks
	r.tail = p.list.tail
	r.limit = &p.list.bound
	r.next = btree.From(&r.blocks, 0)
}

// started reports whether the reader is at an entity, or at the end.
func (r *reader) started() bool { return r.block != nil || r.id == end }

// seek moves to the first entity with at least id and returns it. It never moves backwards.
func (r *reader) seek(id uint64) uint64 {
	if r.block == nil || id > r.block.last {
		if !r.find(id) {
			r.id = end
			return end
		}
		r.decode()
	}
	for r.ids[r.at] < id {
		r.at++
	}
	r.id = r.ids[r.at]
	return r.id
}

// find sets the block that has the first entity with at least id, without reading it. It must be after the current one.
func (r *reader) find(id uint64) bool {
	if r.id == end || !r.meter.poll() {
		return false
	}
	if r.block == r.tail {
		return false
	}
	if _, b, ok := btree.Next(&r.next); ok {
		if b.last < id {
			before := btree.Below(&r.blocks, id+1)
			var from uint64
			from, b, _ = btree.Previous(&before)
			r.next = btree.From(&r.blocks, from+1)
		}
		if b.last < id {
			_, b, ok = btree.Next(&r.next)
		}
		if ok {
			r.block = b
			return true
		}
	}
	r.block = r.tail
	return r.tail != nil && r.tail.last >= id
}

// decode reads the heads of the block.
func (r *reader) decode() {
	r.at = 0
	r.place = 0
	r.placeIndex = 0
	id := uint64(0)
	at := 0
	data := r.block.heads
	for i := range r.block.count {
		if at+2 < len(data) && data[at]|data[at+1]|data[at+2] < 0x80 {
			id += uint64(data[at])
			r.ids[i] = id
			r.frequencies[i] = uint32(data[at+1])
			r.lengths[i] = uint32(data[at+2])
			at += 3
			continue
		}
		// as between most ids that lie apart
		distance := uint64(data[at]&0x7f) | uint64(data[at+1])<<7
		n := 2
		if data[at] < 0x80 || data[at+1] >= 0x80 {
			distance, n = binary.Uvarint(data[at:])
		}
		id += distance
		if data[at+n]|data[at+n+1] < 0x80 {
			r.ids[i] = id
			r.frequencies[i] = uint32(data[at+n])
			r.lengths[i] = uint32(data[at+n+1])
			at += n + 2
			continue
		}
		frequency, m := binary.Uvarint(data[at+n:])
		length, o := binary.Uvarint(data[at+n+m:])
		r.ids[i] = id
		r.frequencies[i] = uint32(frequency)
		r.lengths[i] = uint32(length)
		at += n + m + o
	}
}

// positions appends the positions of the current posting to dst.
func (r *reader) positions(dst []uint32) []uint32 {
	before := 0
	for ; r.placeIndex < r.at; r.placeIndex++ {
		before += int(r.frequencies[r.placeIndex])
	}
	r.place = skip(r.block.places, r.place, before)
	position := uint32(0)
	at := r.place
	for range r.frequencies[r.at] {
		distance, n := binary.Uvarint(r.block.places[at:])
		at += n
		position += uint32(distance)
		dst = append(dst, position)
	}
	return dst
}
