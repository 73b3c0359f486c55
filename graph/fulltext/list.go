package fulltext

import (
	"encoding/binary"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// A block with fewer postings is merged with a neighbour if both together have at most mostMerged.
const (
	fewest     = blockSize / 2
	mostMerged = blockSize * 7 / 8
)

// list has the postings of a word in blocks. Most writes change only the tail.
type list struct {
	token    uint64
	count    uint64
	bytes    uint64 // the memory of the blocks
	bound    bound  // that of its postings, and of the last removals
	removals uint32 // since bound was computed
	// blocks has all blocks but the last one, by lower bounds of their ids. That of the first block is 0.
	blocks btree.Tree[uint64, *block]
	// tail is the last block, with its lower bound. It is nil only if there are no postings.
	tail *block
	from uint64
}

// newList returns a list with a copy of a block.
func newList(b *block, token uint64) *list {
	tail := &block{token: token, last: b.last, count: b.count, bound: b.bound}
	tail.heads = append(make([]byte, 0, len(b.heads)+2*room), b.heads...)
	tail.places = append(make([]byte, 0, len(b.places)+room), b.places...)
	return &list{token: token, count: uint64(b.count), bytes: tail.size(), bound: b.bound, tail: tail}
}

func (l *list) postings() postings { return postings{count: l.count, list: l} }

// size returns the memory of the list.
func (l *list) size() uint64 {
	size := inmemory.HeapSizeFor[list]() + l.bytes
	if btree.Len(&l.blocks) > 0 {
		size += btree.BytesOf[uint64, *block](btree.Len(&l.blocks))
	}
	return size
}

// pack appends the postings as in a page. It returns false if they take more than limit bytes.
func (l *list) pack(dst []byte, limit int) ([]byte, bool) {
	if btree.Len(&l.blocks) > 0 {
		return dst, false
	}
	return l.tail.pack(dst, limit)
}

func (l *list) own(token uint64) *list {
	if l.token == token {
		return l
	}
	owned := *l
	owned.token = token
	return &owned
}

// at returns the block that would contain id, and its lower bound.
func (l *list) at(id uint64) (uint64, *block) {
	if id >= l.from {
		return l.from, l.tail
	}
	cursor := btree.Below(&l.blocks, id+1)
	from, b, _ := btree.Previous(&cursor)
	return from, b
}

// ends returns the lowest and the highest id; zeros for an empty list.
func (l *list) ends() (first, last uint64) {
	if l.tail == nil {
		return 0, 0
	}
	_, b := l.at(0)
	first, _ = binary.Uvarint(b.heads)
	return first, l.tail.last
}

// lastOfBlocks returns the highest id in n blocks, from the one that contains id.
func (l *list) lastOfBlocks(id uint64, n int) uint64 {
	from, _ := l.at(id)
	blocks := btree.From(&l.blocks, from)
	for _, b, ok := btree.Next(&blocks); ok; _, b, ok = btree.Next(&blocks) {
		n--
		if n == 0 {
			return b.last
		}
	}
	return l.tail.last
}

// set replaces the block with a lower bound.
func (l *list) set(from uint64, b *block, token uint64) {
	if from == l.from {
		l.tail = b
	} else {
		btree.Set(&l.blocks, from, b, token)
	}
}

// add adds a posting. The entity must not have one.
func (l *list) add(p posting, token uint64) {
	l.count++
	l.bound.add(uint32(len(p.positions)), p.length)
	from, found := l.at(p.id)
	switch {
	case found == nil:
		l.tail = newBlock(p, token)
		l.bytes += l.tail.size()
		return
	case found.count == blockSize && found == l.tail && p.id > found.last:
		btree.Set(&l.blocks, from, found, token)
		l.tail = newBlock(p, token)
		l.from = p.id
		l.bytes += l.tail.size()
		return
	}
	l.bytes -= found.size()
	b := found.own(token)
	if b != found {
		l.set(from, b, token)
	}
	if b.count < blockSize {
		b.put(p)
	} else {
		l.split(from, b, p, token)
	}
	if b.count == blockSize {
		b.clip()
	}
	l.bytes += b.size()
}

// split splits a full block and adds a posting to its half.
func (l *list) split(from uint64, b *block, p posting, token uint64) {
	right, first := b.split(token)
	if p.id > first {
		right.put(p)
	} else {
		b.put(p)
	}
	l.bytes += right.size()
	if from == l.from {
		btree.Set(&l.blocks, from, b, token)
		l.tail, l.from = right, first
	} else {
		btree.Set(&l.blocks, first, right, token)
	}
}

// remove removes the posting of an entity and reports whether it was there.
func (l *list) remove(id, token uint64) bool {
	from, found := l.at(id)
	if found == nil {
		return false
	}
	before := found.size()
	b := found.own(token)
	if !b.remove(id) {
		return false
	}
	b.heads, b.places = trim(b.heads), trim(b.places)
	l.bytes += b.size() - before
	l.count--
	if l.count == 0 {
		*l = list{token: l.token}
		return true
	}
	if b != found {
		l.set(from, b, token)
	}
	if b.count < fewest && btree.Len(&l.blocks) > 0 {
		l.shrink(from, b, token)
	}
	l.removals++
	if uint64(l.removals) > btree.Len(&l.blocks) {
		l.limit()
	}
	return true
}

// limit sets the bound anew, so that searches do not reckon with the scores of removed postings. It visits each block, which
// one removal pays for.
func (l *list) limit() {
	l.bound = l.tail.bound
	l.removals = 0
	if btree.Len(&l.blocks) == 0 {
		return
	}
	blocks := btree.From(&l.blocks, 0)
	for _, b, ok := btree.Next(&blocks); ok; _, b, ok = btree.Next(&blocks) {
		l.bound.include(b.bound)
	}
}

// shrink merges a block that has few postings, or none, with a neighbour.
func (l *list) shrink(from uint64, b *block, token uint64) {
	next, right := l.from, l.tail
	if after, ok := btree.After(&l.blocks, from); ok {
		next = after
		right, _ = btree.Get(&l.blocks, after)
	}
	before := btree.Below(&l.blocks, from)
	previous, left, hasPrevious := btree.Previous(&before)
	switch {
	case from != l.from && (b.count == 0 || b.count+right.count <= mostMerged):
		l.merge(from, b, next, right, token)
	case hasPrevious && (b.count == 0 || left.count+b.count <= mostMerged):
		l.merge(previous, left, from, b, token)
	}
}

// merge joins two blocks that follow each other.
func (l *list) merge(from uint64, left *block, next uint64, right *block, token uint64) {
	l.bytes -= left.size() + right.size()
	joined := left.own(token)
	joined.join(right)
	joined.clip()
	l.bytes += joined.size()
	if next == l.from {
		btree.Remove(&l.blocks, from, token)
		l.tail, l.from = joined, from
	} else {
		btree.Remove(&l.blocks, next, token)
		btree.Set(&l.blocks, from, joined, token)
	}
}
