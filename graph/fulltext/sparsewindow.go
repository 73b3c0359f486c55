package fulltext

import (
	"math/bits"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

const (
	// A sparse window covers so many blocks of the index's entities, whatever their ids.
	sparseBlocks   = 8
	sparseEntities = sparseBlocks * blockSize
	bucketBits     = 12
)

// sparseWindow is a window for ids that lie far apart. A bucket stands for many ids, and has a sorted chain of those that were found.
type sparseWindow struct {
	from, last uint64
	shift      int // from an id's distance to its bucket
	rest       int // as in window
	found      [1 << bucketBits / 64]uint64
	heads      [1 << bucketBits]uint16
	// entries begins with the end of all chains, whose id is above all others.
	entries [1 + sparseEntities]sparseEntry
	used    uint16
	// left has the entries from the current one on, by their ids. It is a part of order.
	left  []uint16
	order [sparseEntities]uint16
}

type sparseEntry struct {
	id    uint64
	score float64
	next  uint16
}

// next moves to the first entity with at least id. It returns nil if there is none.
func (w *sparseWindow) next(id uint64) *sparseEntry {
	for ; len(w.left) > 0; w.left = w.left[1:] {
		if e := &w.entries[w.left[0]]; e.id >= id {
			return e
		}
	}
	return nil
}

// fillSparse is fill for the entities from the current one to last, which are at most sparseEntities.
func (s *wordsScorer) fillSparse(words []*wordScorer, last uint64) {
	if s.sparse == nil {
		words[0].meter.take(int(inmemory.HeapSizeFor[sparseWindow]()))
		s.sparse = new(sparseWindow)
		s.sparse.entries[0].id = end
	}
	w := s.sparse
	w.from = s.at
	w.last = last
	w.rest = s.needed
	w.used = 0
	w.shift = max(0, bits.Len64(last-s.at)-bucketBits)
	for _, word := range words {
		w.add(word, s.grid)
	}
	w.drainBuckets()
}

// add adds the scores of a word, and moves it to the first entity after the window.
func (w *sparseWindow) add(s *wordScorer, g grid) {
	var link *uint16 // ids rise, so a word walks each chain once
	for bucket := uint64(end); s.id <= w.last; {
		if own := (s.id - w.from) >> w.shift; own != bucket {
			bucket, link = own, &w.heads[own]
			w.found[own/64] |= 1 << (own % 64)
		}
		for w.entries[*link].id < s.id {
			link = &w.entries[*link].next
		}
		if e := &w.entries[*link]; e.id == s.id {
			e.score += g.round(s.score())
		} else {
			w.used++
			w.entries[w.used] = sparseEntry{s.id, g.round(s.score()), *link}
			*link = w.used
		}
		if s.at+1 < s.block.count {
			s.at++
			s.id = s.ids[s.at]
		} else {
			s.seek(s.id + 1)
		}
	}
}

// drainBuckets puts the entries in order, and empties the buckets for the next window.
func (w *sparseWindow) drainBuckets() {
	order := w.order[:0]
	for i, found := range w.found {
		for ; found != 0; found &= found - 1 {
			head := &w.heads[i*64+bits.TrailingZeros64(found)]
			for at := *head; at != 0; at = w.entries[at].next {
				order = append(order, at)
			}
			*head = 0
		}
	}
	clear(w.found[:])
	w.left = order
}
