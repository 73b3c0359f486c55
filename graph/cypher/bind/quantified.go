package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// Group is a variable of a quantified path. Inside the repeated pattern it is one node or relationship (One). Outside, it is the list of
// all repetitions (List).
type Group struct{ One, List *Symbol }

// checkGroupNames rejects a variable of a quantified path that is also declared outside of it.
func (m *matcher) checkGroupNames(path *ast.PathPattern) error {
	for _, n := range path.Nodes {
		if n.Variable != nil && m.scope.lookup(n.Variable.Name) != nil {
			return m.alreadyBound(n.Variable)
		}
	}
	for _, r := range path.Relationships {
		if r.Variable != nil && m.scope.lookup(r.Variable.Name) != nil {
			return m.alreadyBound(r.Variable)
		}
	}
	return nil
}

// simplified returns the variable-length relationship that means the same as a quantified path, if there is one.
func simplified(r *ast.RelationshipPattern) *ast.RelationshipPattern {
	path := r.Repeated
	single := *path.Relationships[0]
	filled := func(n *ast.NodePattern) bool { return *n != ast.NodePattern{Span: n.Span} }
	if len(path.Relationships) > 1 || path.Where != nil || single.Where != nil || single.Properties != nil || slices.ContainsFunc(path.Nodes, filled) {
		return r
	}
	single.Length = r.Length
	return &single
}

// body binds one repetition of a quantified path, and declares its variables as lists.
func (m *matcher) body(path *ast.PathPattern, out *Relationship) error {
	inner := &matcher{binder: m.binder, scope: m.scope.inner(), pattern: &Pattern{}, before: m.before, closed: m.closed}
	inner.scope.shadowing = true
	if err := inner.path(path); err != nil {
		return err
	}
	out.Body = inner.pattern
	for _, one := range inner.scope.symbols {
		list := m.symbol(one.Name, listOf(one.Type))
		m.scope.add(list)
		out.Groups = append(out.Groups, Group{one, list})
	}
	m.repeated += len(path.Nodes) + len(path.Relationships)
	m.pattern.Dynamic = append(m.pattern.Dynamic, inner.pattern.Dynamic...)
	m.later = append(m.later, inner.later...)
	return nil
}

// selector notes the selector of a path, and gives each of its relationships a body.
func (m *matcher) selector(path *ast.PathPattern, use *PathUse) error {
	if path.Selector == nil {
		return nil
	}
	if n, ok := path.Selector.Count.(*ast.IntegerLiteral); ok && n.Value == 0 {
		return m.fail(n, ast.SyntaxError, "InvalidArgumentValue", "the number of paths or groups must be positive")
	}
	for _, r := range use.Relationships {
		m.pattern.Selector = path.Selector // a single node needs none
		if r.Bound && r.Variable {
			return m.unsupported(path, "a known list of relationships under a path selector", "leave the selector out")
		}
		if r.Body == nil {
			r.Body = m.bodyOf(r)
		}
	}
	return nil
}

// acyclic requires that a path visits no node twice. It attaches size(coll.distinct(nodes(p))) > length(p) to the path's first node.
func (m *matcher) acyclic(path *ast.PathPattern, use *PathUse, first *Node) error {
	for _, r := range use.Relationships {
		r.Acyclic = r.Variable && !r.Bound
		if r.Acyclic && r.Body == nil {
			r.Body = m.bodyOf(r)
		}
	}
	if use.Symbol == nil {
		use.Symbol = m.symbol(pathName, kinds(fn.Path))
	}
	call := func(name string, arg ast.Expr) *ast.FunctionCall {
		return &ast.FunctionCall{Span: path.Span, Name: ast.Name{Span: path.Span, Text: name}, Args: []ast.Expr{arg}}
	}
	whole := func() ast.Expr { return &ast.Variable{Span: path.Span, Name: use.Symbol.Name} }
	distinct := call("distinct", call("nodes", whole()))
	distinct.Namespace = []ast.Name{{Span: path.Span, Text: "coll"}}
	condition := &ast.Binary{Span: path.Span, Operator: ast.OpGreater, Left: call("size", distinct), Right: call("length", whole())}
	first.Wheres = append(first.Wheres, condition)
	return m.predicate(condition, &scope{symbols: []*Symbol{use.Symbol}})
}

// pathName names a path that only its mode reads. It is in no scope.
const pathName = " path"

// bodyOf returns a pattern for a single step along a relationship pattern, between any two nodes.
func (b *binder) bodyOf(r *Relationship) *Pattern {
	left := &Node{Symbol: b.symbol("", kinds(fn.Node))}
	right := &Node{Symbol: b.symbol("", kinds(fn.Node))}
	step := &Relationship{Symbol: r.Symbol, Bound: r.Bound, Left: left, Right: right, Direction: r.Direction, Types: r.Types, Min: 1, Max: 1}
	if r.Variable {
		step.Symbol = b.symbol("", kinds(fn.Relationship))
		step.Properties = r.Properties
	}
	path := &PathUse{Nodes: []*Symbol{left.Symbol, right.Symbol}, Relationships: []*Relationship{step}}
	return &Pattern{Nodes: []*Node{left, right}, Relationships: path.Relationships, Paths: []*PathUse{path}}
}

// matchOptions binds the mode and the hints of a MATCH.
func (b *binder) matchOptions(c *ast.Match, pattern *Pattern, s *scope) error {
	pattern.Repeatable = c.Repeatable
	pattern.Hints = c.Hints
	for _, hint := range c.Hints {
		for _, v := range hint.Variables {
			if _, err := b.use(s, v); err != nil {
				return err
			}
		}
	}
	if !c.Repeatable {
		return nil
	}
	for _, path := range c.Paths {
		if path.Mode == ast.PathTrail || path.Mode == ast.PathAcyclic {
			return b.unsupported(path, "REPEATABLE ELEMENTS with the path mode "+string(path.Mode), "leave one of them out")
		}
	}
	for _, r := range pattern.Relationships {
		switch {
		case r.Shortest != ast.ShortestNone || r.Bound && r.Variable:
			return b.unsupported(c, "REPEATABLE ELEMENTS with shortestPath or a known list of relationships", "use a MATCH of its own")
		case r.Max < 0:
			return b.fail(c, ast.SyntaxError, "UnexpectedSyntax", "with REPEATABLE ELEMENTS a quantifier needs an upper bound, as in {1,10}")
		case r.Variable && r.Body == nil:
			r.Body = b.bodyOf(r)
		}
		if r.Body != nil {
			r.Body.Repeatable = true
		}
	}
	return nil
}

// Plain reports whether a pattern has no mode, hint, selector or quantified path.
func (p *Pattern) Plain() bool {
	return !p.Repeatable && p.Hints == nil && !slices.ContainsFunc(p.Relationships, func(r *Relationship) bool { return r.Body != nil })
}
