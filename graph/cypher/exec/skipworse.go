package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// skipWorse scans a label in place of the scan that follows it, and leaves out the nodes that sort after the last row that is kept.
type skipWorse struct {
	through
	into             *sorted
	label, key, slot int
	descending       bool
}

func (c *compiler) skipWorse(o *plan.SkipWorse) stage {
	label, key := c.label(o.Scan.Label), c.key(o.Key)
	return func(next operator, p *pipe) operator {
		return &skipWorse{through{next}, p.sorted, label, key, o.Scan.Node.Symbol.Slot, o.Descending}
	}
}

func (o *skipWorse) push(r *run) error {
	g := r.graph()
	label, known := r.label(o.label)
	key, used := r.key(o.key)
	if g.Tracked() || r.draft != nil || !known || !used {
		return o.next.push(r)
	}
	afterScan := o.next.(interface{ following() operator }).following()
	column := g.Columns().Column(label, key, graph.AsNumbers)
	for segments := g.Segments(label); segments.Next(); {
		var cells *graph.Cells
		if _, bounded := o.into.bound(); bounded {
			var err error
			if cells, err = column.Cells(&segments, r.step); err != nil {
				return err
			}
		}
		for row := o.nextCandidate(cells, 0); row < segments.Rows(); row = o.nextCandidate(cells, row+1) {
			if err := r.step(); err != nil {
				return err
			}
			r.row[o.slot] = value.Node(segments.Node(uint16(row)))
			if err := r.pass(afterScan); err != nil {
				return err
			}
		}
		if err := r.steps(segments.Rows() / cellsPerStep); err != nil {
			return err
		}
	}
	return nil
}

// nextCandidate returns the first row from one on that is not surely worse. It compares numbers of the same kind only.
func (o *skipWorse) nextCandidate(cells *graph.Cells, row int) int {
	switch bound, _ := o.into.bound(); {
	case cells == nil:
	case cells.Integers != nil && bound.Kind() == value.KindInt:
		return skipBeyond(cells.Integers, cells.Missing, row, bound.Int(), o.descending)
	case cells.Floats != nil && bound.Kind() == value.KindFloat:
		return skipBeyond(cells.Floats, cells.Missing, row, bound.Float(), o.descending)
	}
	return row
}

func skipBeyond[N int64 | float64](numbers []N, missing []bool, row int, bound N, descending bool) int {
	for row < len(numbers) && beyond(numbers[row], bound, descending) && (missing == nil || !missing[row]) {
		row++
	}
	return row
}

func beyond[N int64 | float64](n, bound N, descending bool) bool {
	if descending {
		return n < bound
	}
	return n > bound
}

// bound returns the first key of the last row that is needed, once rows have been cut.
func (o *sorted) bound() (value.Value, bool) {
	if !o.full || o.most == 0 {
		return value.Null, false
	}
	return o.rows[o.most-1][0], true
}
