package exec

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// skipWorse scans a label in place of the scan that follows it, and leaves out the nodes that sort after the last row that is kept.
//
// It visits the nodes in bands of their first sort key, the best band first, and stops once the sort needs nothing worse. In the order of
// the ids, "ORDER BY m.created DESC LIMIT 20" would find every message better than all before it.
type skipWorse struct {
	through
	into             *sorted
	label, key, slot int
	descending       bool
}

func (c *compiler) skipWorse(o *plan.SkipWorse) stage {
	label := c.label(o.Scan.Label)
	key := c.key(o.Key)
	return func(next operator, p *pipe) operator {
		return &skipWorse{through{next}, p.sorted, label, key, o.Scan.Node.Symbol.Slot, o.Descending}
	}
}

// band is a range of the first sort key: worse than after, and not worse than upTo. A null leaves that end open. The first band also has
// all that is no number, so rows with equal keys share a band, and keep their order.
type band struct{ after, upTo value.Value }

// keyColumn has the first sort key of the nodes with a label.
type keyColumn struct {
	label  graph.Label
	key    graph.PropertyKey
	column *graph.Column
}

func (o *skipWorse) push(r *run) error {
	g := r.graph()
	label, known := r.label(o.label)
	key, used := r.key(o.key)
	if g.Tracked() || r.draft != nil || !known || !used {
		return o.next.push(r)
	}
	s := keyColumn{label, key, g.Columns().Column(label, key, graph.AsNumbers)}
	ends, err := o.bandEnds(r, s)
	if err != nil {
		return err
	}
	var b band
	for _, b.upTo = range append(ends, value.Null) {
		if err := o.scan(r, s, b); err != nil || b.upTo.IsNull() {
			return err
		}
		if int64(len(o.into.rows)) > o.into.most {
			if err := o.into.cut(r); err != nil {
				return err
			}
		}
		if bound, bounded := o.into.bound(); bounded && !o.worse(bound, b.upTo) {
			break
		}
		b.after = b.upTo
	}
	return nil
}

// The ends of the bands come from about sampledKeys keys. Each band has bandGrowth times the nodes of the one before.
const sampledKeys, bandGrowth = 512, 8

// bandEnds returns keys from the best to the worst. The first band probably has enough rows, unless conditions drop many of them.
func (o *skipWorse) bandEnds(r *run, s keyColumn) (ends []value.Value, err error) {
	if err := o.into.evaluateLimit(r); err != nil || o.into.most <= 0 {
		return nil, err
	}
	every := 1 + int(r.graph().LabelCount(s.label)/sampledKeys)
	sample := make([]value.Value, 0, sampledKeys)
	row := 0
	for segments := r.graph().Segments(s.label); segments.Next(); row -= segments.Rows() {
		cells, err := s.column.Cells(&segments, r.step)
		if err != nil {
			return nil, err
		}
		for ; row < segments.Rows(); row += every {
			if key, found := numberAt(cells, row); found && isOrderedNumber(key) {
				sample = append(sample, key)
			}
		}
	}
	slices.SortFunc(sample, value.Compare)
	if o.descending {
		slices.Reverse(sample)
	}
	for rank := 2 + o.into.most*3/2/int64(every); rank < int64(len(sample)/2); rank *= bandGrowth {
		if len(ends) == 0 || o.worse(sample[rank], ends[len(ends)-1]) {
			ends = append(ends, sample[rank])
		}
	}
	return ends, nil
}

// scan passes on the nodes of a band that may be needed.
func (o *skipWorse) scan(r *run, s keyColumn, b band) error {
	afterScan := o.next.(interface{ following() operator }).following()
	for segments := r.graph().Segments(s.label); segments.Next(); {
		cells, err := s.column.Cells(&segments, r.step)
		if err != nil {
			return err
		}
		for row := o.nextCandidate(cells, 0, b); row < segments.Rows(); row = o.nextCandidate(cells, row+1, b) {
			if err := r.step(); err != nil {
				return err
			}
			node := segments.Node(uint16(row))
			if key, found := numberAt(cells, row); b != (band{}) {
				if !found {
					key = r.nodes.Property(node, s.key)
				}
				if !o.inBand(key, b) {
					continue
				}
			}
			r.row[o.slot] = value.Node(node)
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

// numberAt returns the number in a row, if the cells have it.
func numberAt(cells *graph.Cells, row int) (number value.Value, found bool) {
	switch {
	case cells == nil || cells.Missing != nil && cells.Missing[row]:
	case cells.Integers != nil:
		return value.Int(cells.Integers[row]), true
	case cells.Floats != nil:
		return value.Float(cells.Floats[row]), true
	}
	return value.Null, false
}

func isOrderedNumber(v value.Value) bool {
	number, isNumber := v.Number()
	return isNumber && !math.IsNaN(number)
}

func (o *skipWorse) inBand(key value.Value, b band) bool {
	if !isOrderedNumber(key) {
		return b.after.IsNull()
	}
	return (b.after.IsNull() || o.worse(key, b.after)) && (b.upTo.IsNull() || !o.worse(key, b.upTo))
}

// worse reports whether a key sorts after another.
func (o *skipWorse) worse(key, other value.Value) bool {
	if o.descending {
		key, other = other, key
	}
	return value.Compare(key, other) > 0
}

// nextCandidate returns the first row from one on that is not surely worse than the band or the last row that is kept. It compares numbers
// of the same kind only.
func (o *skipWorse) nextCandidate(cells *graph.Cells, row int, b band) int {
	bound, bounded := o.into.bound()
	if !b.upTo.IsNull() && (!bounded || o.worse(bound, b.upTo)) {
		bound = b.upTo
	}
	switch {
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
