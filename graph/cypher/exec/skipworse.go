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
	column := g.Column(label, key, graph.AsNumbers)
	for segments := g.Segments(label); segments.Next(); {
		var cells *graph.Cells
		if _, bounded := o.into.bound(); bounded {
			var err error
			if cells, err = column.Cells(&segments, r.step); err != nil {
				return err
			}
		}
		for row := range uint16(segments.Rows()) {
			if cells != nil && o.isWorse(cells, row) {
				continue
			}
			if err := r.step(); err != nil {
				return err
			}
			r.row[o.slot] = value.Node(segments.Node(row))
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

// isWorse compares numbers of the same kind only.
func (o *skipWorse) isWorse(cells *graph.Cells, row uint16) bool {
	switch bound, _ := o.into.bound(); {
	case cells.Missing != nil && cells.Missing[row]:
	case cells.Integers != nil && bound.Kind() == value.KindInt:
		return beyond(cells.Integers[row], bound.Int(), o.descending)
	case cells.Floats != nil && bound.Kind() == value.KindFloat:
		return beyond(cells.Floats[row], bound.Float(), o.descending)
	}
	return false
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
