package retention

import "sort"

// markBytes is the distance between two marks, of which there are thus 16 bytes for each MiB of log.
const markBytes = 1 << 20

// mark is the offset at which an entry ends, among all bytes that were ever appended.
type mark struct {
	index  uint64
	offset int64
}

// sizes estimates where entries lie in the log. The last mark is the log's end.
type sizes struct{ marks []mark }

func (s *sizes) end() mark {
	if len(s.marks) == 0 {
		return mark{}
	}
	return s.marks[len(s.marks)-1]
}

// add records the entries first to last, which replace any from first on.
func (s *sizes) add(first, last uint64, sizeBytes int64) {
	if len(s.marks) == 0 || first != s.end().index+1 {
		before := mark{first - 1, s.offset(first - 1)}
		s.marks = append(s.marks[:s.search(first-1)], before)
	}
	next := mark{last, s.end().offset + sizeBytes}
	if n := len(s.marks); n > 1 && next.offset-s.marks[n-2].offset <= markBytes {
		s.marks = s.marks[:n-1]
	}
	s.marks = append(s.marks, next)
}

// forget drops the marks that are not needed for the entries from first on.
func (s *sizes) forget(first uint64) { s.marks = s.marks[max(0, s.search(first)-1):] }

// after returns the size of the entries after an index.
func (s *sizes) after(index uint64) int64 { return s.end().offset - s.offset(index) }

func (s *sizes) offset(index uint64) int64 {
	i := s.search(index)
	switch i {
	case len(s.marks):
		return s.end().offset
	case 0:
		return s.marks[0].offset
	}
	low := s.marks[i-1]
	high := s.marks[i]
	return low.offset + int64(float64(high.offset-low.offset)*float64(index-low.index)/float64(high.index-low.index))
}

// search returns the position of the first mark at or after an index.
func (s *sizes) search(index uint64) int {
	return sort.Search(len(s.marks), func(i int) bool { return s.marks[i].index >= index })
}
