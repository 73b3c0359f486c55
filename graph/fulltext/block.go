package fulltext

import (
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// blockSize is the maximum number of postings in a block.
const blockSize = 128

// posting is what the index knows about a word in one field of an entity.
type posting struct {
	id        uint64
	length    uint32   // the number of words in the field
	positions []uint32 // where the word is, rising; not empty, unless the list has no positions
}

// block has neighbouring postings of a word, sorted by id.
type block struct {
	token uint64
	last  uint64 // the highest id
	count int
	bound bound
	// heads has for each posting the distance to the id before (to 0 for the first), the frequency and the length.
	heads []byte
	// places has the positions of all postings one after another, each as the distance to the one before.
	places []byte
}

// room is what a copied block can grow by without another copy.
const room = 16

func (b *block) own(token uint64) *block {
	if b.token == token {
		return b
	}
	owned := *b
	owned.token = token
	owned.heads = append(make([]byte, 0, len(b.heads)+room), b.heads...)
	owned.places = append(make([]byte, 0, len(b.places)+room), b.places...)
	return &owned
}

func newBlock(p posting, token uint64) *block {
	b := &block{token: token}
	b.push(p)
	return b
}

// size returns the memory of the block.
func (b *block) size() uint64 {
	return inmemory.HeapSizeFor[block]() + uint64(cap(b.heads)+cap(b.places))
}

// put adds a posting. Its id must be new.
func (b *block) put(p posting) {
	if b.count == 0 || p.id > b.last {
		b.push(p)
	} else {
		b.insert(p)
	}
}

// push adds a posting with an id above all others.
func (b *block) push(p posting) {
	b.heads = appendHead(grow(b.heads, 3*binary.MaxVarintLen32), p.id-b.last, p)
	b.places = appendPlaces(grow(b.places, len(p.positions)), p.positions)
	b.last = p.id
	b.count++
	b.bound.add(uint32(len(p.positions)), p.length)
}

// grow makes room for n more bytes, and for few beyond them: there are many small blocks.
func grow(data []byte, n int) []byte {
	if cap(data)-len(data) >= n {
		return data
	}
	size := int(inmemory.HeapSize(uint64(len(data) + n + len(data)/4)))
	return append(make([]byte, 0, size), data...)
}

// clip frees the room of a block that is not expected to grow.
func (b *block) clip() { b.heads, b.places = fit(b.heads), fit(b.places) }

func fit(data []byte) []byte {
	if inmemory.HeapSize(uint64(len(data))) == uint64(cap(data)) {
		return data
	}
	return append(make([]byte, 0, len(data)), data...)
}

// trim frees the room that removals have left, once it is more than grow would make.
func trim(data []byte) []byte {
	if cap(data) <= len(data)+len(data)/2+3*room {
		return data
	}
	return append(make([]byte, 0, len(data)+room), data...)
}

func appendHead(dst []byte, distance uint64, p posting) []byte {
	dst = binary.AppendUvarint(dst, distance)
	dst = binary.AppendUvarint(dst, uint64(len(p.positions)))
	return binary.AppendUvarint(dst, uint64(p.length))
}

func appendPlaces(dst []byte, positions []uint32) []byte {
	before := uint32(0)
	for _, position := range positions {
		dst = binary.AppendUvarint(dst, uint64(position-before))
		before = position
	}
	return dst
}

// spot is a place between two postings of a block, and the posting after it, if there is one.
type spot struct {
	before       uint64 // the id before it
	head, place  int    // the offsets of the posting after it
	id           uint64
	distanceEnd  int // where the distance of its id ends
	headEnd      int
	placeEnd     int
	postingAfter bool
}

// find returns the spot before the first posting with at least id.
func (b *block) find(id uint64) spot {
	s := spot{}
	frequencies := 0
	for s.headEnd < len(b.heads) {
		s.head = s.headEnd
		distance, n := binary.Uvarint(b.heads[s.head:])
		s.distanceEnd = s.head + n
		frequency, m := binary.Uvarint(b.heads[s.distanceEnd:])
		_, l := binary.Uvarint(b.heads[s.distanceEnd+m:])
		s.headEnd = s.distanceEnd + m + l
		s.id = s.before + distance
		if s.id >= id {
			s.postingAfter = true
			s.place = skip(b.places, 0, frequencies)
			s.placeEnd = skip(b.places, s.place, int(frequency))
			return s
		}
		frequencies += int(frequency)
		s.before = s.id
	}
	s.head = len(b.heads)
	s.place = len(b.places)
	return s
}

// skip returns the offset after n numbers.
func skip(data []byte, at, n int) int {
	for ; n > 0; at++ {
		if data[at] < 0x80 {
			n--
		}
	}
	return at
}

// insert adds a posting below the last one. Its id must be new.
func (b *block) insert(p posting) {
	s := b.find(p.id)
	var buffer [4 * binary.MaxVarintLen64]byte
	head := appendHead(buffer[:0], p.id-s.before, p)
	head = binary.AppendUvarint(head, s.id-p.id)
	b.heads = slices.Replace(b.heads, s.head, s.distanceEnd, head...)
	b.places = slices.Insert(b.places, s.place, appendPlaces(nil, p.positions)...)
	b.count++
	b.bound.add(uint32(len(p.positions)), p.length)
}

// remove removes the posting of an entity and reports whether it was there.
func (b *block) remove(id uint64) bool {
	s := b.find(id)
	if !s.postingAfter || s.id != id {
		return false
	}
	frequency, n := binary.Uvarint(b.heads[s.distanceEnd:])
	length, _ := binary.Uvarint(b.heads[s.distanceEnd+n:])
	b.places = slices.Delete(b.places, s.place, s.placeEnd)
	b.count--
	if s.headEnd == len(b.heads) {
		b.heads = b.heads[:s.head]
		b.last = s.before
	} else {
		distance, n := binary.Uvarint(b.heads[s.headEnd:])
		var buffer [binary.MaxVarintLen64]byte
		b.heads = slices.Replace(b.heads, s.head, s.headEnd+n, binary.AppendUvarint(buffer[:0], id-s.before+distance)...)
	}
	if b.bound.restsOn(uint32(frequency), uint32(length)) && !b.hasLike(frequency, length) {
		b.limit()
	}
	return true
}

// hasLike reports whether a posting has the given frequency and length.
func (b *block) hasLike(frequency, length uint64) bool {
	for at := 0; at < len(b.heads); {
		at = skip(b.heads, at, 1)
		f, n := binary.Uvarint(b.heads[at:])
		l, m := binary.Uvarint(b.heads[at+n:])
		at += n + m
		if f == frequency && l == length {
			return true
		}
	}
	return false
}

// limit sets the bound anew.
func (b *block) limit() {
	b.bound = bound{}
	for at := 0; at < len(b.heads); {
		at = skip(b.heads, at, 1)
		frequency, n := binary.Uvarint(b.heads[at:])
		length, m := binary.Uvarint(b.heads[at+n:])
		at += n + m
		b.bound.add(uint32(frequency), uint32(length))
	}
}

// split moves the upper half to a new block and returns it with its lowest id.
func (b *block) split(token uint64) (right *block, first uint64) {
	s := b.find(b.middle())
	right = &block{token: token, last: b.last, count: b.count - b.count/2}
	right.heads = binary.AppendUvarint(make([]byte, 0, len(b.heads)-s.head+room), s.id)
	right.heads = append(right.heads, b.heads[s.distanceEnd:]...)
	right.places = append(make([]byte, 0, len(b.places)-s.place+room), b.places[s.place:]...)
	b.heads = b.heads[:s.head]
	b.places = b.places[:s.place]
	b.last = s.before
	b.count = b.count / 2
	b.clip()
	b.limit()
	right.limit()
	return right, s.id
}

// middle returns the id of the posting in the middle.
func (b *block) middle() uint64 {
	id, at := uint64(0), 0
	for range b.count/2 + 1 {
		distance, _ := binary.Uvarint(b.heads[at:])
		id += distance
		at = skip(b.heads, at, 3)
	}
	return id
}

// join appends the postings of the block that follows.
func (b *block) join(right *block) {
	if right.count == 0 {
		return
	}
	first, n := binary.Uvarint(right.heads)
	b.heads = binary.AppendUvarint(b.heads, first-b.last)
	b.heads = append(b.heads, right.heads[n:]...)
	b.places = append(b.places, right.places...)
	b.last = right.last
	b.count += right.count
	b.limit()
}
