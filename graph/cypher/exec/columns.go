package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// minColumnNodes is the number of nodes from which columns pay.
	minColumnNodes = 64
	// cellsPerStep is how many cells of a column count as one step of work.
	cellsPerStep = 32
)

// everyRow lists the rows of a full segment.
var everyRow = func() (rows [graph.SegmentSize]uint16) {
	for i := range rows {
		rows[i] = uint16(i)
	}
	return rows
}()

// columnScan aggregates the nodes with a label a segment at a time: each filter thins out the rows, then each row gets its
// group, then each aggregate takes all of them. Whatever has no usable cells in a segment is evaluated there row by row.
type columnScan struct {
	run      *run
	into     *aggregate
	label    graph.Label
	slot     int
	segments graph.Segments
	filters  []columnFilter
	grouper  memo
	calls    []columnCall
	known    int   // number of groups that calls know
	held     int64 // by memos

	all, present selection // scratch
}

// selection has room for some rows of a segment, and a result for each.
type selection struct {
	rows    [graph.SegmentSize]uint16
	results [graph.SegmentSize]int32
}

// columnCall is the input of one aggregate.
type columnCall struct {
	plan.ColumnArgument
	numbers lazyColumn
	states  fn.Bulk
}

// lazyColumn is a column that is asked for on first use.
type lazyColumn struct {
	key    string
	column *graph.Column
}

func (c *compiler) readColumns(o *plan.ReadColumns) stage {
	label := c.label(o.Scan.Label)
	operands := make([]eval, len(o.Filters))
	for i, f := range o.Filters {
		operands[i] = c.optionalExpr(f.Operand)
	}
	return func(next operator, p *pipe) operator {
		into := p.aggregate
		return &pushFunc{through{next}, func(r *run) error {
			g := r.graph()
			id, known := r.label(label)
			if g.Tracked() || !known || g.LabelCount(id) < minColumnNodes {
				return next.push(r)
			}
			s := &columnScan{run: r, into: into, label: id, slot: o.Scan.Node.Symbol.Slot, segments: g.Segments(id)}
			s.filters, s.grouper = columnFilters(o.Filters, operands, next), newMemo(o.Groups, into.groupOf)
			for _, argument := range o.Arguments {
				s.calls = append(s.calls, columnCall{ColumnArgument: argument, numbers: lazyColumn{key: argument.Key}})
			}
			return s.scan()
		}}
	}
}

func (s *columnScan) scan() error {
	for s.segments.Next() {
		if err := s.segment(); err != nil {
			return err
		}
	}
	s.run.release(s.held)
	return nil
}

func (s *columnScan) segment() (err error) {
	rows := append(s.all.rows[:0], everyRow[:s.segments.Rows()]...)
	for i := range s.filters {
		if rows, err = s.filters[i].keep(s, rows); err != nil || len(rows) == 0 {
			return err
		}
	}
	groups := s.all.results[:len(rows)]
	if err := s.grouper.results(s, rows, groups); err != nil {
		return err
	}
	for ; s.known < s.into.groups.count(); s.known++ {
		for i := range s.calls {
			s.calls[i].states.Append(s.into.state(int32(s.known), i))
		}
	}
	for i := range s.calls {
		if err := s.add(i, rows, groups); err != nil {
			return err
		}
	}
	return nil
}

// add adds rows to one aggregate.
func (s *columnScan) add(call int, rows []uint16, groups []int32) error {
	c := &s.calls[call]
	if c.Rows {
		c.states.Count(groups)
		return s.run.steps(len(rows) / cellsPerStep)
	}
	if c.Key == "" || !c.states.Counts() && !c.states.Adds() {
		return s.addEach(call, rows, groups)
	}
	cells, err := s.cells(&c.numbers, graph.AsNumbers)
	if err != nil {
		return err
	}
	if cells == nil {
		return s.addEach(call, rows, groups)
	}
	if cells.Missing != nil {
		rows, groups = s.present.without(cells.Missing, rows, groups)
	}
	switch {
	case c.states.Counts():
		c.states.Count(groups)
	case cells.Integers != nil:
		err = c.states.AddIntegers(groups, rows, cells.Integers)
	case cells.Floats != nil:
		err = c.states.AddFloats(groups, rows, cells.Floats)
	default:
		return s.addEach(call, rows, groups)
	}
	if err != nil {
		return convertError(s.into.shared.calls[call].at, err)
	}
	return nil
}

func (s *columnScan) addEach(call int, rows []uint16, groups []int32) error {
	for i, row := range rows {
		if err := s.visit(row); err != nil {
			return err
		}
		if err := s.into.add(s.run, &s.into.shared.calls[call], s.into.state(groups[i], call)); err != nil {
			return err
		}
	}
	return nil
}

// visit makes a row of the segment the current row of the run.
func (s *columnScan) visit(row uint16) error {
	s.run.row[s.slot] = value.Node(s.segments.Node(row))
	return s.run.step()
}

// cells returns a column's cells for the segment, or nil, and counts the work of reading them.
func (s *columnScan) cells(c *lazyColumn, form graph.ColumnForm) (*graph.Cells, error) {
	if c.column == nil {
		key, known := s.run.graph().PropertyKey(c.key)
		if !known {
			return nil, nil
		}
		c.column = s.run.graph().Columns().Column(s.label, key, form)
	}
	if err := s.run.steps(s.segments.Rows() / cellsPerStep); err != nil {
		return nil, err
	}
	return c.column.Cells(&s.segments, s.run.step)
}

// without selects the rows that are not missing, with their results.
func (s *selection) without(missing []bool, rows []uint16, results []int32) ([]uint16, []int32) {
	n := 0
	for i, row := range rows {
		s.rows[n] = row
		s.results[n] = results[i]
		if !missing[row] {
			n++
		}
	}
	return s.rows[:n], s.results[:n]
}
