package fulltext

import (
	"math/bits"
	"slices"
)

const (
	idBytes = 8
	// A set becomes a bitmap once that has at most so many words for each id that its list has room for.
	bitmapWordsPerID = 4
	// radixFrom is the number of ids from which they are sorted by digits of radixBits.
	radixFrom, radixBits = 512, 11
)

// idSet collects entities, and then returns them by rising ids. It is a list, or a bitmap where that is hardly larger, so its
// time and memory follow the number of ids and not their values.
type idSet struct {
	meter *meter
	// The ids are among those of a number of entities, from first to first+span. Both forms hold distances from first.
	first, span uint64
	entities    int

	bitmap []uint64
	list   []uint64
	// recent has a distance, plus one, by its hash. It keeps most repetitions out of a long list.
	recent []uint64
}

// newIDSet returns an empty set for some of the entities of a list.
func newIDSet(entities *list, m *meter) *idSet {
	first, last := entities.ends()
	return &idSet{meter: m, first: first, span: last - first, entities: int(entities.count)}
}

// add adds the ids of a block, unless the search has ended.
func (s *idSet) add(ids []uint64) {
	if s.bitmap == nil && len(s.list)+len(ids) > cap(s.list) && !s.grow() {
		return
	}
	for _, id := range ids {
		if at := id - s.first; s.bitmap != nil {
			s.bitmap[at/64] |= 1 << (at % 64)
		} else if seen := &s.recent[at*oddMultiplier>>32&uint64(len(s.recent)-1)]; *seen != at+1 {
			*seen, s.list = at+1, append(s.list, at)
		}
	}
}

// oddMultiplier spreads a small number over 64 bits.
const oddMultiplier = 0x9e3779b97f4a7c15

// grow makes room for a block of ids. It returns false if the meter refuses.
func (s *idSet) grow() bool {
	if len(s.list) >= 2*max(s.entities, blockSize) { // at least half are repetitions
		s.sort()
		return s.meter.err == nil
	}
	room := max(2*cap(s.list), blockSize)
	if words := s.span/64 + 1; words <= uint64(bitmapWordsPerID*room) {
		if !s.meter.take(int(words) * idBytes) {
			return false
		}
		s.bitmap = make([]uint64, words)
		for _, at := range s.list {
			s.bitmap[at/64] |= 1 << (at % 64)
		}
		s.list, s.recent = nil, nil
		return true
	}
	if !s.meter.take((room - cap(s.list)) * 2 * idBytes) {
		return false
	}
	s.list, s.recent = append(make([]uint64, 0, room), s.list...), make([]uint64, room)
	return true
}

// sort sorts the list and removes repetitions. It must precede seek.
func (s *idSet) sort() {
	if len(s.list) < radixFrom {
		slices.Sort(s.list)
	} else {
		for shift := 0; shift < bits.Len64(s.span); shift += radixBits {
			if !s.meter.take(0) {
				s.list = s.list[:0]
			}
			s.sortByDigit(shift)
		}
		clear(s.recent)
	}
	s.list = slices.Compact(s.list)
}

// sortByDigit is one pass of a radix sort, for which list and recent exchange their memory.
func (s *idSet) sortByDigit(shift int) {
	var starts [1 << radixBits]int
	for _, at := range s.list {
		starts[at>>shift%(1<<radixBits)]++
	}
	sum := 0
	for digit, n := range &starts {
		starts[digit], sum = sum, sum+n
	}
	sorted := s.recent[:len(s.list)]
	for _, at := range s.list {
		start := &starts[at>>shift%(1<<radixBits)]
		sorted[*start] = at
		*start++
	}
	s.list, s.recent = sorted, s.list[:cap(s.list)]
}

// seek returns the first entity with at least id, or end. id must not fall from call to call.
func (s *idSet) seek(id uint64) uint64 {
	at := max(id, s.first) - s.first
	for ; len(s.list) > 0; s.list = s.list[1:] {
		if s.list[0] >= at {
			return s.first + s.list[0]
		}
	}
	for ; at/64 < uint64(len(s.bitmap)); at = at/64*64 + 64 {
		if rest := s.bitmap[at/64] >> (at % 64); rest != 0 {
			return s.first + at + uint64(bits.TrailingZeros64(rest))
		}
	}
	return end
}
