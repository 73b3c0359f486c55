package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// allHint is how to put a condition on the relationships of a variable-length one.
const allHint = "use a quantifier: MATCH (a)-[r WHERE …]->+(b)"

// matcher binds one pattern of MATCH or of an expression.
type matcher struct {
	*binder
	scope   *scope
	pattern *Pattern
	// before is the first slot of this pattern: symbols with lower ones already have values.
	before int
	// closed is true if the pattern must not declare variables.
	closed bool
	later  []func() error
	// repeated counts the nodes and relationships in quantified paths.
	repeated int
}

func (b *binder) match(c *ast.Match, s *scope) (Clause, error) {
	search, err := b.search(c, s)
	if err != nil {
		return nil, err
	}
	pattern, err := b.pattern(c.Paths, s, false)
	if err != nil {
		return nil, err
	}
	if err := b.predicate(c.Where, s); err != nil {
		return nil, err
	}
	if err := b.matchOptions(c, pattern, s); err != nil {
		return nil, err
	}
	b.query.CrossProduct = b.query.CrossProduct || pattern.disconnected()
	return &Match{Optional: c.Optional, Search: search, Pattern: pattern, Where: c.Where}, nil
}

// pattern binds the paths of a pattern and adds their new variables to the scope.
func (b *binder) pattern(paths []*ast.PathPattern, s *scope, closed bool) (*Pattern, error) {
	m := &matcher{binder: b, scope: s, pattern: &Pattern{}, before: b.query.Width, closed: closed}
	for _, path := range paths {
		if err := m.path(path); err != nil {
			return nil, err
		}
		if path.Selector != nil && len(paths) > 1 {
			return nil, b.fail(path, ast.SyntaxError, "UnexpectedSyntax", "a path with a selector must be the only one of its MATCH: use another MATCH for the others")
		}
		if len(m.pattern.Nodes)+len(m.pattern.Relationships)+m.repeated > 2*maxPattern {
			return nil, b.fail(path, ast.SyntaxError, "LimitExceeded", "the pattern has more than %d nodes and relationships: split it into several MATCH clauses", 2*maxPattern)
		}
	}
	for _, check := range m.later {
		if err := check(); err != nil {
			return nil, err
		}
	}
	return m.pattern, nil
}

func (m *matcher) path(path *ast.PathPattern) error {
	use := &PathUse{}
	var nodes []*Node
	for _, n := range path.Nodes {
		node, err := m.node(n)
		if err != nil {
			return err
		}
		nodes = append(nodes, node)
		use.Nodes = append(use.Nodes, node.Symbol)
	}
	for i, r := range path.Relationships {
		if path.Shortest != ast.ShortestNone && r.Length == nil && r.Where == nil {
			once := *r
			once.Length, r = &ast.Length{Min: new(int64(1)), Max: new(int64(1))}, &once
		}
		relationship, err := m.relationship(r, nodes[i], nodes[i+1])
		if err != nil {
			return err
		}
		relationship.Shortest = path.Shortest
		use.Relationships = append(use.Relationships, relationship)
	}
	if path.Shortest != ast.ShortestNone && (len(path.Relationships) != 1 || use.Relationships[0].Body != nil) {
		return m.fail(path, ast.SyntaxError, "UnexpectedSyntax", "shortestPath and allShortestPaths need a pattern with exactly one relationship")
	}
	if path.Variable != nil {
		if m.scope.own(path.Variable.Name) != nil { // it may shadow an outer one
			return m.alreadyBound(path.Variable)
		}
		use.Symbol = m.declare(m.scope, path.Variable, kinds(fn.Path))
	}
	if path.Where != nil {
		nodes[0].Wheres = append(nodes[0].Wheres, path.Where)
		m.later = append(m.later, func() error { return m.predicate(path.Where, m.scope) })
	}
	if path.Mode == ast.PathAcyclic {
		if err := m.acyclic(path, use, nodes[0]); err != nil {
			return err
		}
	}
	m.pattern.Paths = append(m.pattern.Paths, use)
	return m.selector(path, use)
}

func (m *matcher) node(n *ast.NodePattern) (*Node, error) {
	node, err := m.nodeFor(n)
	if err != nil {
		return nil, err
	}
	if n.Labels != nil {
		node.Labels = append(node.Labels, n.Labels)
		if err := m.dynamic(n.Labels); err != nil {
			return nil, err
		}
	}
	if n.Properties != nil {
		tests, err := m.properties(n.Properties)
		if err != nil {
			return nil, err
		}
		node.Properties = append(node.Properties, tests...)
	}
	if n.Where != nil {
		node.Wheres = append(node.Wheres, n.Where)
		m.later = append(m.later, func() error { return m.predicate(n.Where, m.scope) })
	}
	return node, nil
}

// dynamic binds the dynamic labels or types of the pattern. They are computed before the first node is found, so they see
// no variable of the pattern itself.
func (m *matcher) dynamic(e ast.LabelExpr) error {
	labels := ast.DynamicLabels(e)
	m.pattern.Dynamic = append(m.pattern.Dynamic, labels...)
	return m.dynamicLabels(labels, m.scope.before(m.before))
}

func (m *matcher) nodeFor(n *ast.NodePattern) (*Node, error) {
	if n.Variable == nil {
		return m.newNode(m.symbol("", kinds(fn.Node)), false), nil
	}
	symbol := m.scope.lookup(n.Variable.Name)
	if symbol == nil {
		if m.closed {
			return nil, m.undefined(n.Variable)
		}
		return m.newNode(m.declare(m.scope, n.Variable, kinds(fn.Node)), false), nil
	}
	m.query.Refs[n.Variable] = symbol
	for _, node := range m.pattern.Nodes {
		if node.Symbol == symbol {
			return node, nil
		}
	}
	if !symbol.Type.can(fn.Node) {
		return nil, m.conflict(n.Variable, symbol, "a node")
	}
	return m.newNode(symbol, true), nil
}

func (m *matcher) newNode(symbol *Symbol, bound bool) *Node {
	node := &Node{Symbol: symbol, Bound: bound}
	m.pattern.Nodes = append(m.pattern.Nodes, node)
	return node
}

func (m *matcher) conflict(v *ast.Variable, symbol *Symbol, as string) error {
	return m.fail(v, ast.SyntaxError, "VariableTypeConflict", "variable `%s` has type %s and cannot be used as %s", v.Name, symbol.Type.Kinds, as)
}

func (m *matcher) properties(e ast.Expr) ([]PropertyTest, error) {
	literal, ok := e.(*ast.MapLiteral)
	if !ok {
		return nil, m.fail(e, ast.SyntaxError, "InvalidParameterUse", "a parameter cannot be used as the property map in MATCH: write out the keys, as in {id: $map.id}")
	}
	var tests []PropertyTest
	for _, entry := range literal.Entries {
		tests = append(tests, PropertyTest{Key: entry.Key.Text, Value: entry.Value})
		m.later = append(m.later, func() error { return m.exprs(m.scope, entry.Value) })
	}
	return tests, nil
}

func (m *matcher) relationship(r *ast.RelationshipPattern, left, right *Node) (*Relationship, error) {
	if r.Repeated != nil {
		if err := m.checkGroupNames(r.Repeated); err != nil {
			return nil, err
		}
		r = simplified(r)
	}
	out := &Relationship{Left: left, Right: right, Direction: r.Direction, Types: r.Types, Where: r.Where, Min: 1, Max: 1}
	if r.Length != nil {
		out.Variable, out.Max = true, -1
		if r.Length.Min != nil {
			out.Min = *r.Length.Min
		}
		if r.Length.Max != nil {
			out.Max = *r.Length.Max
		}
	}
	if err := m.dynamic(r.Types); err != nil {
		return nil, err
	}
	if err := m.relationshipSymbol(r, out); err != nil {
		return nil, err
	}
	if r.Repeated != nil {
		if err := m.body(r.Repeated, out); err != nil {
			return nil, err
		}
	}
	if r.Properties != nil {
		tests, err := m.properties(r.Properties)
		if err != nil {
			return nil, err
		}
		out.Properties = tests
		if out.Variable {
			m.later = append(m.later, func() error { return m.refuseOwnVariables(r) })
		}
	}
	if r.Where != nil {
		if out.Variable {
			return nil, m.unsupported(r, "WHERE in a variable-length relationship", allHint)
		}
		m.later = append(m.later, func() error { return m.predicate(r.Where, m.scope) })
	}
	m.pattern.Relationships = append(m.pattern.Relationships, out)
	return out, nil
}

// refuseOwnVariables rejects variables of the same pattern in the properties of a variable-length relationship: they
// may not have a value yet when its relationships are followed.
func (m *matcher) refuseOwnVariables(r *ast.RelationshipPattern) error {
	var err error
	ast.Walk(r.Properties, func(n ast.Node) bool {
		if v, ok := n.(*ast.Variable); ok && err == nil {
			if symbol := m.query.Refs[v]; symbol != nil && symbol.Slot >= m.before && m.scope.lookup(v.Name) == symbol {
				err = m.unsupported(v, "a variable of the same pattern in the properties of a variable-length relationship", allHint)
			}
		}
		return err == nil
	})
	return err
}

func (m *matcher) relationshipSymbol(r *ast.RelationshipPattern, out *Relationship) error {
	t := kinds(fn.Relationship)
	want := fn.Relationship
	if out.Variable {
		t, want = listOf(t), fn.List
	}
	if r.Variable == nil {
		out.Symbol = m.symbol("", t)
		return nil
	}
	symbol := m.scope.lookup(r.Variable.Name)
	if symbol == nil {
		if m.closed {
			return m.undefined(r.Variable)
		}
		out.Symbol = m.declare(m.scope, r.Variable, t)
		return nil
	}
	m.query.Refs[r.Variable] = symbol
	for _, other := range m.pattern.Relationships {
		grouped := slices.ContainsFunc(other.Groups, func(g Group) bool { return g.List == symbol })
		if (other.Symbol == symbol || grouped) && symbol.Type.can(want) {
			return m.fail(r.Variable, ast.SyntaxError, "RelationshipUniquenessViolation",
				"relationship variable `%s` is used twice in the same pattern", symbol.Name)
		}
	}
	if !symbol.Type.can(want) || want == fn.List && !symbol.Type.element().can(fn.Relationship) {
		return m.conflict(r.Variable, symbol, "a relationship")
	}
	out.Symbol = symbol
	out.Bound = symbol.Slot < m.before
	return nil
}
