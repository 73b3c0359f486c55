package plan

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// DistinctNodes passes on each node once that any of its parts finds. The parts are the look-ups for the alternatives of a
// condition, or the pattern of a semi-join.
type DistinctNodes struct {
	Node  *bind.Node
	Parts []Pipeline
}

func (o *DistinctNodes) line() string { return "DistinctNodes " + name(o.Node.Symbol) }

const (
	// maxAlternatives bounds the look-ups of a union.
	maxAlternatives = 64
	// unionFactor is the cost of a node of a union relative to one of a scan, and unionOverhead that of the union itself.
	unionFactor, unionOverhead = 2, 32
)

// disjuncts splits a condition at its ORs.
func disjuncts(e ast.Expr) []ast.Expr {
	if b, ok := e.(*ast.Binary); ok && b.Operator == ast.OpOr {
		return append(disjuncts(b.Left), disjuncts(b.Right)...)
	}
	return []ast.Expr{e}
}

// unionSeek returns the cheapest union of look-ups that finds all candidates for a node, if it costs less than a limit.
func (o *ordering) unionSeek(node *bind.Node, limit float64) (best Op, cost float64) {
	if !o.rules.has(RuleUnionSeek) || o.alternative || limit <= unionOverhead || len(o.filters) > maxWeighed {
		return nil, limit
	}
	cost = limit
	try := func(alternatives int, find func(i int) (Op, float64)) {
		if alternatives < 2 || alternatives > maxAlternatives {
			return
		}
		op, total := &DistinctNodes{Node: node}, float64(unionOverhead)
		for i := 0; i < alternatives && total < cost; i++ {
			part, rows := find(i)
			op.Parts, total = append(op.Parts, Pipeline{part}), total+unionFactor*max(rows, 1)
		}
		if total < cost {
			best, cost = op, total
		}
	}
	for _, e := range node.Labels {
		names, _ := ast.Disjunction(e)
		try(len(names), func(i int) (Op, float64) {
			return o.alone(o.filters).access(&bind.Node{Symbol: node.Symbol, Labels: []ast.LabelExpr{&ast.LabelName{Name: names[i]}}})
		})
	}
	for _, c := range o.filters {
		if c.expr == nil || c.drawn {
			continue
		}
		alternatives := disjuncts(c.expr)
		try(len(alternatives), func(i int) (Op, float64) {
			one, labelled := o.alone(nil), *node
			one.conditions(conjuncts(alternatives[i]))
			labelled.Labels = append(o.testedLabels(alternatives[i], node), node.Labels...)
			return one.access(&labelled)
		})
	}
	return best, cost
}

// alone returns an ordering that finds one alternative under some conditions.
func (o *ordering) alone(filters []*condition) *ordering {
	one := *o
	one.filters, one.alternative = filters, true
	return &one
}

// testedLabels returns what a condition such as n:Person requires of a node.
func (o *ordering) testedLabels(e ast.Expr, node *bind.Node) (list []ast.LabelExpr) {
	for _, term := range conjuncts(e) {
		if test, ok := term.(*ast.LabelTest); ok && len(ast.DynamicLabels(test.Labels)) == 0 {
			if v, ok := test.Target.(*ast.Variable); ok && o.ref(v) == node.Symbol {
				list = append(list, test.Labels)
			}
		}
	}
	return list
}

// listedIDs returns the known list that a condition wants id(x) or elementId(x) to be in, or nil.
func (o *ordering) listedIDs(x *bind.Symbol) (list ast.Expr, element bool) {
	if !o.rules.has(RuleUnionSeek) {
		return nil, false
	}
	for _, c := range o.filters {
		if b, ok := c.expr.(*ast.Binary); ok && b.Operator == ast.OpIn && !c.drawn {
			if element, ok := o.isID(b.Left, x); ok && o.computable(b.Right) {
				return b.Right, element
			}
		}
	}
	return nil, false
}
