package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// PathConditions holds the conditions of a MATCH on its own shortest path. They are a part of the search, which finds the shortest
// path that meets them.
type PathConditions struct {
	// Path has the symbols from which the path is built.
	Path *bind.PathUse
	// Elements must hold for each node or relationship, and Whole for the path.
	Elements []ElementTest
	Whole    []ast.Expr
}

// findConstrained notes the shortest paths with conditions on them. These are searched last, when all else is known.
func (o *ordering) findConstrained() {
	for _, path := range o.pattern.Paths {
		if len(path.Relationships) != 1 {
			continue
		}
		if r := path.Relationships[0]; r.Shortest == ast.ShortestNone || r.Bound && !r.Variable {
			continue
		}
		if slices.ContainsFunc(o.filters, func(c *condition) bool { return c.constrains(path) }) {
			o.constrained = append(o.constrained, path)
		}
	}
}

func (o *ordering) isConstrained(r *bind.Relationship) bool {
	return slices.ContainsFunc(o.constrained, func(path *bind.PathUse) bool { return path.Relationships[0] == r })
}

// constrains reports whether a condition depends on the path or on the list of its relationships.
func (c *condition) constrains(path *bind.PathUse) bool {
	return c.expr != nil && (slices.Contains(c.needs, path.Relationships[0].Symbol) || path.Symbol != nil && slices.Contains(c.needs, path.Symbol))
}

// pathConditions returns the conditions that can be decided with this path, and marks them as placed.
func (o *ordering) pathConditions(path *bind.PathUse) *PathConditions {
	o.known[path.Relationships[0].Symbol] = true
	if path.Symbol != nil {
		o.known[path.Symbol] = true
	}
	j := &PathConditions{Path: path}
	for _, c := range o.filters {
		if c.placed || !c.constrains(path) || !o.ready(c) {
			continue
		}
		c.placed = true
		if test, ok := o.elementTest(c.expr, path); ok {
			j.Elements = append(j.Elements, test)
		} else {
			j.Whole = append(j.Whole, c.expr)
		}
	}
	return j
}

// elementTest recognizes a condition that is decided for each node or relationship alone.
func (o *ordering) elementTest(e ast.Expr, path *bind.PathUse) (ElementTest, bool) {
	test, list := o.testOfElements(e, path, path.Relationships[0])
	if list.symbol == nil || list.interior || list.of != nil && !o.searchesInside() {
		return test, false
	}
	inner := &condition{expr: test.Expr.Where, needs: o.needs(test.Expr.Where)}
	return test, !inner.constrains(path)
}

// spreads reports whether a shortest path with one known end should find the other itself: if that would be scanned for, and far
// fewer nodes are within reach.
func (o *ordering) spreads(r *bind.Relationship) bool {
	end := r.Right
	if o.visited[end] {
		end = r.Left
	}
	joins := func(other *bind.Relationship) bool { return other != r && (other.Left == end || other.Right == end) }
	if !o.searchesInside() || !o.pattern.Plain() || r.Bound || r.Min > 1 || r.Max < 0 || r.Max > r.Min+assumedSteps || slices.ContainsFunc(o.pattern.Relationships, joins) {
		return false
	}
	scan, rows := o.access(end)
	return isScan(scan) && 2*paths(r, o.estimates.degree(sideOf(r, end == r.Left))) < rows
}

func (o *ordering) shortestPath(e Expand, j *PathConditions, step *Step) *ShortestPath {
	s := &ShortestPath{Expand: e, Judge: j, Search: Search{Step: step}, Selector: o.pattern.Selector}
	if j != nil {
		s.Search.Elements = j.Elements
		for _, whole := range j.Whole {
			if bound, list := o.lengthBound(whole, j.Path, e.Relationship); list.symbol != nil && o.searchesInside() {
				s.Search.Lengths = append(s.Search.Lengths, bound)
			}
		}
	}
	o.chooseEnds(&s.Search, &e)
	return s
}

// text returns the conditions as they follow the operator in the text of a plan.
func (j *PathConditions) text() string {
	text := ""
	for i, e := range j.exprs() {
		text += map[bool]string{true: " WHERE ", false: " AND "}[i == 0] + ast.String(e)
	}
	return text
}

func (j *PathConditions) exprs() []ast.Expr {
	if j == nil {
		return nil
	}
	var list []ast.Expr
	for _, test := range j.Elements {
		list = append(list, test.Expr)
	}
	return append(list, j.Whole...)
}
