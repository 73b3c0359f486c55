package vector

import "sync"

// scratch is working memory that writes and searches use again.
type scratch struct {
	vector, spare []float32
	row           []int8
	wide, home    []int16
	products      [pageSize]int32
	table         []byte
	order         []reach
	found         [minRoom]candidate
	bounds        [minRoom]float64
	exact         []float32
	previous      []float32
}

var scratches = sync.Pool{New: func() any { return new(scratch) }}

// borrow returns working memory for rows of a size. The caller puts it back into scratches.
func borrow(size int) *scratch {
	s := scratches.Get().(*scratch)
	if cap(s.vector) < size {
		s.vector = make([]float32, size)
		s.spare = make([]float32, size)
		s.home = make([]int16, size)
		s.row = make([]int8, size)
		s.wide = make([]int16, size)
		s.table = make([]byte, 4*size)
	}
	s.vector = s.vector[:size]
	s.spare = s.spare[:size]
	s.row = s.row[:size]
	s.wide = s.wide[:size]
	s.home = s.home[:size]
	s.table = s.table[:4*size]
	return s
}
