package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// columnFilter is a filter of a columnScan.
type columnFilter struct {
	verdicts memo // 1 for a row that passes, else 0
	// operand is not nil if the filter compares a property with it. That needs no values that repeat.
	operand  eval
	operator ast.Operator
	numbers  lazyColumn
}

// The outcomes of comparing two numbers.
const (
	unordered = iota // one is NaN
	below
	above
	alike
)

// passing has a 1 for the outcomes that make a comparison true.
var passing = [...][4]int{
	ast.OpEqual: {alike: 1}, ast.OpNotEqual: {unordered: 1, below: 1, above: 1},
	ast.OpLess: {below: 1}, ast.OpLessEqual: {below: 1, alike: 1},
	ast.OpGreater: {above: 1}, ast.OpGreaterEqual: {above: 1, alike: 1},
}

// maxExact is the integer up to which all are floats too.
const maxExact = 1 << 53

// columnFilters takes the conditions of the gates that follow a scan.
func columnFilters(planned []plan.ColumnFilter, operands []eval, scan operator) []columnFilter {
	filters := make([]columnFilter, len(planned))
	op := scan.(interface{ following() operator }).following()
	for i, f := range planned {
		g := op.(*gate)
		filters[i] = columnFilter{verdicts: newMemo(f.Dependence, g.verdict), operand: operands[i], operator: f.Operator}
		if f.Operand != nil {
			filters[i].numbers.key = f.Keys[0]
		}
		op = g.next
	}
	return filters
}

func (o *gate) verdict(r *run) (int32, error) {
	if ok, err := o.holds(r); !ok {
		return 0, err
	}
	return 1, nil
}

// keep returns the rows that pass, in the place of rows.
func (f *columnFilter) keep(s *columnScan, rows []uint16) ([]uint16, error) {
	if kept, err := f.compare(s, rows); kept != nil || err != nil {
		return kept, err
	}
	verdicts := s.all.results[:len(rows)]
	n := int32(0)
	if err := f.verdicts.results(s, rows, verdicts); err != nil {
		return nil, err
	}
	for i, row := range rows {
		rows[n] = row
		n += verdicts[i]
	}
	return rows[:n], nil
}

// compare is keep for a comparison of numbers that the processor makes exactly. It returns nil for anything else.
func (f *columnFilter) compare(s *columnScan, rows []uint16) ([]uint16, error) {
	if f.operand == nil {
		return nil, nil
	}
	v, err := f.operand(s.run)
	x, isNumber := v.Number()
	if err != nil || !isNumber {
		return nil, err
	}
	switch cells, err := s.cells(&f.numbers, graph.AsNumbers); {
	case cells == nil:
		return nil, err
	case cells.Integers != nil && v.Kind() == value.KindInt:
		return keepCompared(rows, cells.Integers, cells.Missing, v.Int(), &passing[f.operator]), nil
	case cells.Floats != nil && (v.Kind() == value.KindFloat || -maxExact < x && x < maxExact):
		return keepCompared(rows, cells.Floats, cells.Missing, x, &passing[f.operator]), nil
	}
	return nil, nil
}

func keepCompared[N int64 | float64](rows []uint16, numbers []N, missing []bool, with N, passes *[4]int) []uint16 {
	n := 0
	for _, row := range rows {
		if missing == nil || !missing[row] {
			rows[n] = row
			n += passes[oneIf(numbers[row] <= with)*below|oneIf(numbers[row] >= with)*above]
		}
	}
	return rows[:n]
}

// oneIf compiles to no branch, which the data would make hard to predict.
func oneIf(holds bool) int {
	if holds {
		return 1
	}
	return 0
}
