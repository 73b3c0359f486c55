package exec

import (
	"math/bits"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// maxMemoBits is how many bits the codes of a memo's properties may have together.
const maxMemoBits = 14

// memo evaluates something that depends only on some properties of a node once for each combination of their codes, during one
// scan. It does so on the first row that has the combination, with the same closures as without columns, so it need not know
// what a value means.
type memo struct {
	evaluate func(r *run) (int32, error) // its results are not negative
	inputs   []memoInput
	off      bool    // every row is evaluated
	table    []int32 // 1 + the result by the combined codes; 0 if it is not known yet
	combined []uint16
}

type memoInput struct {
	lazyColumn
	bits  int
	codes []uint16 // of the current segment
}

// noCodes are the combined codes of no properties.
var noCodes [graph.SegmentSize]uint16

func newMemo(d plan.Dependence, evaluate func(r *run) (int32, error)) memo {
	m := memo{evaluate: evaluate, off: d.Other, inputs: make([]memoInput, len(d.Keys))}
	for i, key := range d.Keys {
		m.inputs[i].key = key
	}
	return m
}

// results sets the result of each row.
func (m *memo) results(s *columnScan, rows []uint16, results []int32) error {
	codes, err := m.codes(s)
	for i := 0; i < len(rows) && err == nil; i++ {
		if codes != nil {
			i += recall(m.table, codes, rows[i:], results[i:])
			if i == len(rows) {
				return s.run.step()
			}
		}
		if err = s.visit(rows[i]); err == nil {
			before := s.run.built
			results[i], err = m.evaluate(s.run)
			s.run.built = before
		}
		if codes != nil {
			m.table[codes[rows[i]]] = results[i] + 1
		}
	}
	return err
}

// recall sets results until one is not known, and returns how many it has set.
func recall(table []int32, codes, rows []uint16, results []int32) int {
	results = results[:len(rows)]
	for i, row := range rows {
		known := table[codes[row]]
		if known == 0 {
			return i
		}
		results[i] = known - 1
	}
	return len(rows)
}

// codes returns the place in the table for each row of the segment, or nil if they have none.
func (m *memo) codes(s *columnScan) ([]uint16, error) {
	if m.off {
		return nil, nil
	}
	width := 0
	for i := range m.inputs {
		in := &m.inputs[i]
		cells, err := s.cells(&in.lazyColumn, graph.AsCodes)
		if cells == nil || cells.Codes == nil {
			return nil, err
		}
		in.codes = cells.Codes
		in.bits = max(in.bits, bits.Len16(cells.MaxCode))
		width += in.bits
	}
	m.off = width > maxMemoBits || !m.resize(s, 1<<width)
	if m.off {
		return nil, nil
	}
	return m.combine(), nil
}

// resize starts with an empty table if codes have become wider. It returns false if the run has no memory to spare.
func (m *memo) resize(s *columnScan, size int) bool {
	if more := int64(4 * (size - len(m.table))); more > 0 {
		if !s.run.tryHold(more) {
			return false
		}
		m.table = make([]int32, size)
		s.held += more
	}
	return true
}

func (m *memo) combine() []uint16 {
	switch len(m.inputs) {
	case 0:
		return noCodes[:]
	case 1:
		return m.inputs[0].codes
	}
	combined := append(m.combined[:0], m.inputs[0].codes...)
	for _, in := range m.inputs[1:] {
		for row, code := range in.codes {
			combined[row] = combined[row]<<in.bits | code
		}
	}
	m.combined = combined
	return combined
}
