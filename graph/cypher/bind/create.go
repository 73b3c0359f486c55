package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// creator binds one CREATE or MERGE. Properties may refer to earlier parts of the clause.
type creator struct {
	*binder
	scope  *scope
	before *scope
	create *Create
	at     int // index of the path being bound
	merge  bool
}

func (b updateBinder) create(c *ast.Create, s *scope) (Clause, error) {
	k := &creator{binder: b.binder, scope: s, before: s.before(b.query.Width), create: &Create{}}
	for i, path := range c.Paths {
		k.at = i
		if err := k.path(path); err != nil {
			return nil, err
		}
	}
	k.create.Live = s.all()
	return k.create, nil
}

func (k *creator) path(path *ast.PathPattern) error {
	if path.Shortest != ast.ShortestNone {
		return k.fail(path, ast.SyntaxError, "UnexpectedSyntax", "shortestPath and allShortestPaths cannot be used in CREATE or MERGE")
	}
	if path.Selector != nil || path.Mode != "" || path.Where != nil || slices.ContainsFunc(path.Relationships, func(r *ast.RelationshipPattern) bool { return r.Repeated != nil }) {
		return k.fail(path, ast.SyntaxError, "UnexpectedSyntax", "selectors, quantifiers and WHERE cannot be used in the pattern of CREATE or MERGE")
	}
	use := &PathUse{}
	for _, n := range path.Nodes {
		symbol, err := k.node(n, len(path.Nodes) == 1)
		if err != nil {
			return err
		}
		use.Nodes = append(use.Nodes, symbol)
	}
	for i, r := range path.Relationships {
		made, err := k.relationship(r, use.Nodes[i], use.Nodes[i+1])
		if err != nil {
			return err
		}
		use.Created = append(use.Created, made)
	}
	if path.Variable != nil {
		if k.scope.lookup(path.Variable.Name) != nil {
			return k.alreadyBound(path.Variable)
		}
		use.Symbol = k.declare(k.scope, path.Variable, kinds(fn.Path))
		k.create.Paths = append(k.create.Paths, use)
	}
	return nil
}

func (k *creator) node(n *ast.NodePattern, alone bool) (*Symbol, error) {
	if n.Where != nil {
		return nil, k.fail(n, ast.SyntaxError, "UnexpectedSyntax", "WHERE cannot be used in the pattern of CREATE or MERGE")
	}
	labels, ok := labelsToWrite(n.Labels)
	if !ok {
		return nil, k.fail(n, ast.SyntaxError, "UnexpectedSyntax", "CREATE and MERGE take plain labels, not label expressions")
	}
	var symbol *Symbol
	if n.Variable != nil {
		if known := k.scope.lookup(n.Variable.Name); known != nil {
			if alone || n.Labels != nil || n.Properties != nil {
				return nil, k.alreadyBound(n.Variable)
			}
			if !known.Type.can(fn.Node) {
				return nil, k.fail(n.Variable, ast.SyntaxError, "VariableTypeConflict", "variable `%s` has type %s and cannot be used as a node", known.Name, known.Type.Kinds)
			}
			k.query.Refs[n.Variable] = known
			return known, nil
		}
	}
	if err := k.dynamicLabels(labels.Dynamic, k.before); err != nil {
		return nil, err
	}
	if err := k.properties(n.Properties); err != nil {
		return nil, err
	}
	if n.Variable != nil {
		symbol = k.declare(k.scope, n.Variable, kinds(fn.Node))
	} else {
		symbol = k.symbol("", kinds(fn.Node))
	}
	k.create.Nodes = append(k.create.Nodes, CreateNode{Path: k.at, Out: symbol, Labels: labels, Properties: n.Properties})
	return symbol, nil
}

func (k *creator) properties(e ast.Expr) error {
	if _, ok := e.(*ast.Parameter); ok && k.merge {
		return k.fail(e, ast.SyntaxError, "InvalidParameterUse", "a parameter cannot be used as the property map in MERGE: write out the keys, as in {id: $map.id}")
	}
	if e == nil || k.merge && k.exprs(k.before, e) == nil {
		return nil
	}
	ast.Walk(e, func(n ast.Node) bool {
		if v, ok := n.(*ast.Variable); ok && k.before.lookup(v.Name) == nil {
			k.create.ReadsOwn = true
		}
		return true
	})
	return k.exprs(k.scope, e)
}

func (k *creator) relationship(r *ast.RelationshipPattern, left, right *Symbol) (*Symbol, error) {
	if r.Variable != nil && k.scope.lookup(r.Variable.Name) != nil {
		return nil, k.alreadyBound(r.Variable)
	}
	types, ok := labelsToWrite(r.Types)
	switch {
	case !ok || len(types.Names)+len(types.Dynamic) != 1:
		return nil, k.fail(r, ast.SyntaxError, "NoSingleRelationshipType", "a relationship in CREATE or MERGE needs exactly one type")
	case r.Length != nil:
		return nil, k.fail(r, ast.SyntaxError, "CreatingVarLength", "variable-length relationships cannot be used in CREATE or MERGE")
	case r.Direction == ast.DirectionBoth && !k.merge:
		return nil, k.fail(r, ast.SyntaxError, "RequiresDirectedRelationship", "a relationship in CREATE needs a direction")
	case r.Where != nil:
		return nil, k.fail(r, ast.SyntaxError, "UnexpectedSyntax", "WHERE cannot be used in the pattern of CREATE or MERGE")
	}
	if err := k.dynamicLabels(types.Dynamic, k.before); err != nil {
		return nil, err
	}
	if err := k.properties(r.Properties); err != nil {
		return nil, err
	}
	var symbol *Symbol
	if r.Variable != nil {
		symbol = k.declare(k.scope, r.Variable, kinds(fn.Relationship))
	} else {
		symbol = k.symbol("", kinds(fn.Relationship))
	}
	if r.Direction == ast.DirectionLeft {
		left, right = right, left
	}
	k.create.Relationships = append(k.create.Relationships, CreateRelationship{
		Path: k.at, Out: symbol, Type: types, From: left, To: right, Properties: r.Properties, At: r,
	})
	return symbol, nil
}

func (b updateBinder) merge(c *ast.Merge, s *scope) (Clause, error) {
	defer b.enterRowByRow()()
	k := &creator{binder: b.binder, scope: s, before: s.before(b.query.Width), create: &Create{}, merge: true}
	if err := k.path(c.Path); err != nil {
		return nil, err
	}
	m := &Merge{Create: k.create, Live: s.all(), At: c, Pattern: b.mergePattern(c.Path, k.create)}
	laterParts := map[ast.SetItem]bool{}
	for _, item := range c.LaterParts {
		laterParts[item] = true
	}
	var err error
	if m.OnCreate, err = b.setItems(c.OnCreate, laterParts, s); err != nil {
		return nil, err
	}
	m.OnMatch, err = b.setItems(c.OnMatch, laterParts, s)
	return m, err
}

// mergePattern returns the pattern that MERGE looks for, with the symbols of what it would create.
func (b updateBinder) mergePattern(path *ast.PathPattern, create *Create) *Pattern {
	p := &Pattern{}
	made := 0
	find := func(n *ast.NodePattern) *Node {
		var symbol *Symbol
		if n.Variable != nil {
			symbol = b.query.Refs[n.Variable]
			if symbol != nil {
				for _, node := range p.Nodes {
					if node.Symbol == symbol {
						return node
					}
				}
			}
		}
		node := &Node{}
		if made < len(create.Nodes) && (symbol == nil || create.Nodes[made].Out == symbol) {
			symbol = create.Nodes[made].Out
			made++
		} else {
			node.Bound = true
		}
		node.Symbol = symbol
		if n.Labels != nil {
			node.Labels = append(node.Labels, n.Labels)
		}
		node.Properties = tests(n.Properties)
		p.Nodes = append(p.Nodes, node)
		return node
	}
	nodes := make([]*Node, len(path.Nodes))
	for i, n := range path.Nodes {
		nodes[i] = find(n)
	}
	use := &PathUse{}
	for i, r := range path.Relationships {
		relationship := &Relationship{
			Symbol: create.Relationships[i].Out, Left: nodes[i], Right: nodes[i+1], Direction: r.Direction, Types: r.Types,
			Min: 1, Max: 1, Properties: tests(r.Properties),
		}
		p.Relationships = append(p.Relationships, relationship)
		use.Relationships = append(use.Relationships, relationship)
	}
	for _, node := range nodes {
		use.Nodes = append(use.Nodes, node.Symbol)
	}
	if path.Variable != nil {
		use.Symbol = b.query.Refs[path.Variable]
	}
	p.Paths = append(p.Paths, use)
	return p
}

// tests returns the properties that MERGE looks for. Of two with the same key it would create the last.
func tests(e ast.Expr) []PropertyTest {
	literal, ok := e.(*ast.MapLiteral)
	if !ok {
		return nil
	}
	var list []PropertyTest
	last := make(map[string]int, len(literal.Entries))
	for i, entry := range literal.Entries {
		last[entry.Key.Text] = i
	}
	for i, entry := range literal.Entries {
		if last[entry.Key.Text] == i {
			list = append(list, PropertyTest{Key: entry.Key.Text, Value: entry.Value})
		}
	}
	return list
}
