package graph

import "math/bits"

// SegmentSize is the number of consecutive node ids in a segment: those of one branch of the spine.
const SegmentSize = 1 << segmentBits

const (
	segmentBits  = pageBits + fanBits
	segmentWords = SegmentSize / 64
)

// Segments iterates over the nodes with a label, a segment at a time. The rows of a segment are its nodes with the label, in
// the order of their ids. It is for one goroutine.
type Segments struct {
	graph   *Graph
	set     *idSet
	next    uint64 // number of the segment after the current one
	members []uint64
	rows    int
	listed  bool // offsets is that of the current segment
	offsets [SegmentSize]uint16
}

// Segments returns the segments that have nodes with a label. Nothing that is read through them is recorded, so the version
// must not be tracked.
func (g *Graph) Segments(l Label) Segments {
	g.mustBeUntracked()
	return Segments{graph: g, set: g.labelSets.at(uint64(l))}
}

func (g *Graph) mustBeUntracked() {
	if g.reads != nil {
		panic("graph: a read in bulk would be missing from the read set")
	}
}

// Next moves to the next segment and reports whether there is one.
func (s *Segments) Next() bool {
	const perPage = setWords / segmentWords
	for s.rows, s.listed = 0, false; s.rows == 0 && s.set != nil; s.next++ {
		number, page := s.set.pages.next(s.next / perPage)
		if page == nil {
			return false
		}
		s.next = max(s.next, number*perPage)
		s.members = page.words[s.next%perPage*segmentWords:][:segmentWords]
		for _, word := range s.members {
			s.rows += bits.OnesCount64(word)
		}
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
	return NodeID(s.number()<<segmentBits + uint64(s.offsets[row]))
}

func (s *Segments) list() {
	row := 0
	for i, word := range s.members {
		for ; word != 0; word &= word - 1 {
			s.offsets[row] = uint16(i<<6 + bits.TrailingZeros64(word))
			row++
		}
	}
	s.listed = true
}

func (s *Segments) number() uint64 { return s.next - 1 }

// edition returns a number that is equal in two versions of a database only if the segment has the same records in both.
func (s *Segments) edition() uint64 { return s.graph.nodes.branch(s.number()).edition }

// encoded fills values with one property of each row, nil where it is missing. It calls pause for each.
func (s *Segments) encoded(values [][]byte, key PropertyKey, pause func() error) error {
	for row := range values {
		if err := pause(); err != nil {
			return err
		}
		values[row] = findProperty(nodeProperties(s.graph.nodeRecord(s.Node(uint16(row)))), key)
	}
	return nil
}
