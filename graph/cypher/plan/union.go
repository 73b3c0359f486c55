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
	// Relationship is set instead of Node if the parts find relationships. A TakeRelationship follows.
	Relationship *bind.Relationship
}

// Symbol returns the symbol that the parts bind.
func (o *DistinctNodes) Symbol() *bind.Symbol {
	return step{node: o.Node, relationship: o.Relationship}.symbol()
}

func (o *DistinctNodes) line() string {
	return map[bool]string{true: "DistinctNodes ", false: "DistinctRelationships "}[o.Node != nil] + name(o.Symbol())
}

const (
	// maxAlternatives bounds the look-ups of a union, and maxNestedUnions the unions in one.
	maxAlternatives, maxNestedUnions = 64, 8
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

// cheapestUnion keeps the cheapest of the unions that it is offered, if that costs less than it did at first.
type cheapestUnion struct {
	of   indexed
	best Op
	cost float64
}

// try offers a union. find returns the look-up of an alternative, or nil, and its rows.
func (u *cheapestUnion) try(alternatives int, find func(i int) (Op, float64)) {
	if alternatives < 2 || alternatives > maxAlternatives {
		return
	}
	op := &DistinctNodes{Node: u.of.node, Relationship: u.of.relationship}
	total := float64(unionOverhead)
	for i := 0; i < alternatives && total < u.cost; i++ {
		part, rows := find(i)
		if part == nil {
			return
		}
		op.Parts = append(op.Parts, Pipeline{part})
		total += unionFactor * max(rows, 1)
	}
	if total < u.cost {
		u.best, u.cost = op, total
	}
}

// tryConditions offers the union for each OR.
func (u *cheapestUnion) tryConditions(o *ordering, find func(alternative ast.Expr) (Op, float64)) {
	for _, c := range o.filters {
		if c.expr != nil && !c.drawn {
			alternatives := disjuncts(c.expr)
			u.try(len(alternatives), func(i int) (Op, float64) { return find(alternatives[i]) })
		}
	}
}

func (o *ordering) mayUnite(limit float64) bool {
	return o.rules.has(RuleUnionSeek) && !o.alternative && limit > unionOverhead && len(o.filters) <= maxWeighed
}

// unionSeek returns the cheapest union of look-ups that finds all candidates for a node, if it costs less than a limit.
func (o *ordering) unionSeek(node *bind.Node, limit float64) (Op, float64) {
	if !o.mayUnite(limit) {
		return nil, limit
	}
	u := cheapestUnion{of: ofNode(node), cost: limit}
	for i, e := range node.Labels {
		names, _ := ast.Disjunction(e)
		u.try(len(names), func(j int) (Op, float64) {
			return o.forOneOf(i + len(names)).access(&bind.Node{Symbol: node.Symbol, Labels: []ast.LabelExpr{&ast.LabelName{Name: names[j]}}})
		})
	}
	u.tryConditions(o, func(alternative ast.Expr) (Op, float64) {
		labelled := *node
		labelled.Labels = append(o.testedLabels(alternative, node), node.Labels...)
		return o.under(alternative).access(&labelled)
	})
	return u.best, u.cost
}

// relationshipSeek returns the look-up, or the union of them, that replaces a scan of count relationships; or nil. scan may be nil.
func (o *ordering) relationshipSeek(scan *TypeScan, count float64) (Op, float64) {
	if scan == nil || !o.rules.has(RuleRelationshipIndex) {
		return nil, 0
	}
	r := scan.Relationship
	u := cheapestUnion{of: ofRelationship(r), cost: count}
	if len(scan.Types) == 1 {
		if op, rows := o.index(u.of, scan.Types[0], count); op != nil {
			u.best, u.cost = op, rows
		}
	}
	if !o.mayUnite(u.cost) {
		return u.best, u.cost
	}
	u.try(len(scan.Types), func(i int) (Op, float64) {
		one := *r
		one.Types = anyLabel(scan.Types[i : i+1])
		return o.forOneOf(len(scan.Types)).cheapestRelationshipAccess(&one)
	})
	u.tryConditions(o, func(alternative ast.Expr) (Op, float64) { return o.under(alternative).cheapestRelationshipAccess(r) })
	return u.best, u.cost
}

// forOneOf returns an ordering for one of several labels or types. If they are few, each may have a union of its own.
func (o *ordering) forOneOf(names int) *ordering {
	one := o.alone(o.filters)
	one.alternative = names > maxNestedUnions
	return one
}

// under returns an ordering whose only condition is one alternative of an OR.
func (o *ordering) under(alternative ast.Expr) *ordering {
	one := o.alone(nil)
	one.conditions(o.comparisons(alternative))
	return one
}

// alone returns an ordering that finds one alternative under some conditions.
func (o *ordering) alone(filters []*condition) *ordering {
	one := *o
	one.filters = filters
	one.alternative = true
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
