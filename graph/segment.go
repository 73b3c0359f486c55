package graph

import "math/bits"

// SegmentSize is the most rows in a segment, which is one page of a label's set.
const SegmentSize = setSize

// Segments iterates over the nodes with a label, a segment at a time. The rows of a segment are its nodes with the label, in
// the order of their ids. It is for one goroutine.
type Segments struct {
	graph  *Graph
	set    *idSet
	page   *bitPage
	after  uint64 // the block at which to continue
	rows   int
	listed bool // slots is that of the current segment
	slots  [SegmentSize]uint16
}

// Segments returns the segments that have nodes with a label. Nothing that is read through them is recorded, so the version
// must not be tracked.
func (g *Graph) Segments(l Label) Segments {
	g.mustBeUntracked()
	return Segments{graph: g, set: itemAt(&g.labelSets, uint64(l))}
}

func (g *Graph) mustBeUntracked() {
	if g.reads != nil {
		panic("graph: a read in bulk would be missing from the read set")
	}
}

// Next moves to the next segment and reports whether there is one.
func (s *Segments) Next() bool {
	for s.rows, s.listed = 0, false; s.rows == 0 && s.set != nil; {
		page, after := s.set.pageFrom(s.after)
		if page == nil {
			return false
		}
		s.page = page
		s.after = after
		s.rows = page.members()
	}
	return s.rows > 0
}

// Rows returns the number of rows of the current segment.
func (s *Segments) Rows() int { return s.rows }

// Node returns the node in a row of the current segment.
func (s *Segments) Node(row uint16) NodeID {
	if !s.listed {
		s.list()
	}
	return NodeID(s.page.id(uint64(s.slots[row])))
}

func (s *Segments) list() {
	row := 0
	for i, word := range &s.page.words {
		for ; word != 0; word &= word - 1 {
			s.slots[row] = uint16(i<<6 + bits.TrailingZeros64(word))
			row++
		}
	}
	s.listed = true
}

// first returns the id that identifies the current segment.
func (s *Segments) first() uint64 { return s.page.first }

// segmentEdition is equal for segments with the same first id, in two versions of a database, only if they have the same records.
type segmentEdition struct{ last, written uint64 }

func (s *Segments) edition() segmentEdition {
	last := s.page.last(setBits)
	return segmentEdition{last, rootOf(&s.graph.nodes.radix).latestEdition(s.first()>>pageBits, last>>pageBits)}
}

// encoded fills values with one property of each row, nil where it is missing. It calls pause for each.
func (s *Segments) encoded(values [][]byte, key PropertyKey, pause func() error) error {
	for row := range values {
		if err := pause(); err != nil {
			return err
		}
		values[row], _ = s.graph.findProperty(NodeEntity, uint64(s.Node(uint16(row))), key)
	}
	return nil
}
