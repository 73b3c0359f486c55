package fulltext

import (
	"math/bits"
	"slices"
)

const (
	idBytes = 8
	// A set becomes a bitmap once that has at most so many words for each id that its list would have room for.
	bitmapWordsPerID = 4
	// radixFrom is the number of ids from which they are sorted by digits of at most radixBits.
	radixFrom, radixBits = 64, 12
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
	// recent has a distance, plus one, by its hash. It keeps most repetitions out of a list with a large part of the entities.
	recent []uint64
}

// newIDSet returns an empty set for some of the entities of a list.
func newIDSet(entities *list, m *meter) *idSet {
	first, last := entities.ends()
	return &idSet{meter: m, first: first, span: last - first, entities: int(entities.count)}
}

// add adds ids for which reserve has made room.
func (s *idSet) add(ids []uint64) {
	for _, id := range ids {
		switch at := id - s.first; {
		case s.bitmap != nil:
			s.bitmap[at/64] |= 1 << (at % 64)
		case s.recent == nil:
			s.list = append(s.list, at)
		default:
			if seen := &s.recent[at*oddMultiplier>>32*uint64(len(s.recent))>>32]; *seen != at+1 {
				*seen = at + 1
				s.list = append(s.list, at)
			}
		}
	}
}

// oddMultiplier spreads a small number over 64 bits.
const oddMultiplier = 0x9e3779b97f4a7c15

// reserve makes room for the n entities of a word. It returns false if the meter refuses.
func (s *idSet) reserve(n int) bool {
	if s.bitmap != nil || len(s.list)+n <= cap(s.list) {
		return true
	}
	if cap(s.list) >= 2*s.entities { // without repetitions, half of it is free
		s.sort()
		return s.meter.err == nil
	}
	room := max(2*cap(s.list), len(s.list)+n+n/2, blockSize)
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
	s.list = append(make([]uint64, 0, room), s.list...)
	if room > s.entities {
		s.recent = make([]uint64, room)
	}
	return true
}

// sort sorts the list and removes repetitions. It must precede seek.
func (s *idSet) sort() {
	if len(s.list) < radixFrom {
		slices.Sort(s.list)
	} else {
		s.radixSort()
	}
	s.list = slices.Compact(s.list)
}

// radixSort leaves an empty list if the search has ended.
func (s *idSet) radixSort() {
	from, to := s.list, s.recent
	if to == nil {
		to = make([]uint64, len(from))
	}
	length := bits.Len64(s.span | 1)
	most := min(radixBits, bits.Len(uint(len(from)))+1)
	passes := (length + most - 1) / most
	width := (length + passes - 1) / passes
	for pass := range passes {
		if !s.meter.take(0) {
			from = nil
		}
		sortByDigit(to, from, uint(pass*width), 1<<width-1)
		from, to = to[:len(from)], from
	}
	s.list = append(s.list[:0], from...)
	clear(s.recent)
}

// sortByDigit is one pass of a radix sort.
func sortByDigit(to, from []uint64, shift uint, mask uint64) {
	var starts [1 << radixBits]uint32
	// spares the checks in the loops
	shift = shift % 64
	mask = mask % (1 << radixBits)
	for _, at := range from {
		starts[at>>shift&mask]++
	}
	sum := uint32(0)
	for digit, n := range starts[:mask+1] {
		starts[digit], sum = sum, sum+n
	}
	for _, at := range from {
		start := &starts[at>>shift&mask]
		to[*start] = at
		*start++
	}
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
