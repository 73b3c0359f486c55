package plan

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// bounds returns the range that the conditions give for a property.
func (o *ordering) bounds(symbol *bind.Symbol, key string) (from, to *Bound) {
	for _, c := range o.filters {
		if b, ok := c.expr.(*ast.Binary); ok && b.Operator != ast.OpEqual {
			low, high := o.boundsIn(b, property{symbol, key}, o.normalizes() && !c.drawn)
			from = o.bothBounds(low, from)
			to = o.bothBounds(high, to)
		}
	}
	return from, to
}

// bothBounds joins two bounds on one side, of which either may be nil.
func (p *planner) bothBounds(later, earlier *Bound) *Bound {
	if later == nil || earlier == nil || !p.mayOmitWork(RuleIndexRange) {
		return cmp.Or(later, earlier)
	}
	return &Bound{Value: later.Value, Inclusive: later.Inclusive, Also: earlier}
}

// boundsIn returns the range of one comparison with a known value. With implied it also finds that of a page's cursor:
// `x < $x OR x = $x AND y < $y`, or `[x, y] < [$x, $y]`.
func (o *ordering) boundsIn(e ast.Expr, of property, implied bool) (from, to *Bound) {
	b, ok := e.(*ast.Binary)
	if !ok {
		return nil, nil
	}
	if implied && (b.Operator == ast.OpAnd || b.Operator == ast.OpOr) {
		from, to = o.boundsIn(b.Left, of, true)
		low, high := o.boundsIn(b.Right, of, true)
		if b.Operator == ast.OpAnd {
			return cmp.Or(from, low), cmp.Or(to, high)
		}
		return o.commonBound(from, low), o.commonBound(to, high)
	}
	operator := b.Operator
	left := b.Left
	value := b.Right
	lists := implied && firstItem(left) != nil && firstItem(value) != nil
	if lists {
		left = firstItem(left)
		value = firstItem(value)
	}
	if o.isProperty(value, of.symbol, of.key) {
		operator, left, value = mirror(operator), value, left
	}
	if !o.isProperty(left, of.symbol, of.key) || !o.computable(value) {
		return nil, nil
	}
	bound := &Bound{Value: value, Inclusive: lists || operator != ast.OpLess && operator != ast.OpGreater}
	switch operator {
	case ast.OpLess, ast.OpLessEqual:
		return nil, bound
	case ast.OpGreater, ast.OpGreaterEqual:
		return bound, nil
	case ast.OpEqual:
		return bound, bound
	}
	return nil, nil
}

// commonBound returns the bound that holds where either of two does, or nil.
func (p *planner) commonBound(a, b *Bound) *Bound {
	if a == nil || b == nil || ast.String(a.Value) != ast.String(b.Value) || !slices.Equal(p.used(a.Value, nil), p.used(b.Value, nil)) {
		return nil
	}
	return &Bound{Value: a.Value, Inclusive: a.Inclusive || b.Inclusive}
}

func firstItem(e ast.Expr) ast.Expr {
	if list, ok := e.(*ast.ListLiteral); ok && len(list.Items) > 0 {
		return list.Items[0]
	}
	return nil
}

func mirror(o ast.Operator) ast.Operator {
	switch o {
	case ast.OpLess:
		return ast.OpGreater
	case ast.OpLessEqual:
		return ast.OpGreaterEqual
	case ast.OpGreater:
		return ast.OpLess
	case ast.OpGreaterEqual:
		return ast.OpLessEqual
	}
	return o
}
