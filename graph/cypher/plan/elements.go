package plan

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// ElementTest is `all(x IN nodes(p) WHERE …)`, or the same with none(), or with another list of a path's elements.
type ElementTest struct {
	Expr     *ast.Quantifier
	Variable *bind.Symbol
	// Nodes is true if the test is for nodes, and Interior if not for the first and the last.
	Nodes, Interior bool
	// Of is set if the test is for one variable of a quantified path.
	Of *bind.Symbol
	// Moved is as in Filter.
	Moved bool
}

// elementList is an expression for elements that a relationship pattern matches. It is zero for any other expression.
type elementList struct {
	// symbol is the path or the list that it reads.
	symbol          *bind.Symbol
	nodes, interior bool
	of              *bind.Symbol
	// exact is true if a search of the relationship pattern alone decides a condition on the list.
	exact bool
}

func (o *ordering) elementList(e ast.Expr, path *bind.PathUse, r *bind.Relationship) elementList {
	if v, ok := e.(*ast.Variable); ok {
		for _, group := range r.Groups {
			if o.ref(v) == group.List {
				return elementList{symbol: group.List, of: group.One, exact: true}
			}
		}
		if r.Variable && o.ref(v) == r.Symbol {
			return elementList{symbol: r.Symbol, exact: true}
		}
	}
	if args := argumentsOf(e, "nodes", "relationships"); len(args) == 1 && o.isPath(args[0], path) {
		return elementList{symbol: path.Symbol, nodes: argumentsOf(e, "nodes") != nil, exact: len(path.Relationships) == 1}
	}
	if args := argumentsOf(withEnds(e), "nodes"); len(args) == 1 && o.isPath(args[0], path) {
		return elementList{symbol: path.Symbol, nodes: true, interior: true}
	}
	return elementList{}
}

func (o *ordering) isPath(e ast.Expr, path *bind.PathUse) bool {
	v, ok := e.(*ast.Variable)
	return ok && path.Symbol != nil && o.ref(v) == path.Symbol
}

// withEnds returns the list from which an expression cuts at most the first and the last item, or nil.
func withEnds(e ast.Expr) ast.Expr {
	is := func(bound ast.Expr, text string) bool { return bound == nil || ast.String(bound) == text }
	if s, ok := e.(*ast.Slice); ok && (is(s.From, "0") || is(s.From, "1")) && is(s.To, "-1") {
		return s.Target
	}
	if args := argumentsOf(e, "tail"); len(args) == 1 {
		return args[0]
	}
	return nil
}

// testOfElements recognizes a condition that every item of an elementList must meet.
func (o *ordering) testOfElements(e ast.Expr, path *bind.PathUse, r *bind.Relationship) (ElementTest, elementList) {
	q, _ := e.(*ast.Quantifier)
	if negation, ok := e.(*ast.Unary); ok && negation.Operator == ast.OpNot && o.searchesInside() {
		if some, ok := negation.Operand.(*ast.Quantifier); ok && some.Kind == ast.QuantifierAny {
			q = new(*some)
			q.Kind = ast.QuantifierNone
		}
	}
	if q == nil || q.Where == nil || q.Kind != ast.QuantifierAll && q.Kind != ast.QuantifierNone {
		return ElementTest{}, elementList{}
	}
	list := o.elementList(q.List, path, r)
	return ElementTest{Expr: q, Variable: o.query.Refs[q.Variable], Nodes: list.nodes, Interior: list.interior, Of: list.of}, list
}

// lengthBound recognizes an upper bound on the length of a path, or on the size of a list with an item for each relationship.
func (o *ordering) lengthBound(e ast.Expr, path *bind.PathUse, r *bind.Relationship) (Bound, elementList) {
	b, ok := e.(*ast.Binary)
	if !ok {
		return Bound{}, elementList{}
	}
	length := b.Left
	operator := b.Operator
	limit := b.Right
	if argumentsOf(length, "length", "path_length", "size") == nil {
		length, operator, limit = limit, mirror(operator), length
	}
	var list elementList
	if args := argumentsOf(length, "length", "path_length"); len(args) == 1 && o.isPath(args[0], path) {
		list = elementList{symbol: path.Symbol, exact: len(path.Relationships) == 1}
	} else if args := argumentsOf(length, "size"); len(args) == 1 {
		list = o.elementList(args[0], path, r)
	}
	_, given := limit.(*ast.Parameter)
	if list.nodes || !given && !isLiteral(limit) || operator != ast.OpLess && operator != ast.OpLessEqual && operator != ast.OpEqual {
		return Bound{}, elementList{}
	}
	list.exact = list.exact && operator != ast.OpEqual
	return Bound{Value: limit, Inclusive: operator != ast.OpLess}, list
}
