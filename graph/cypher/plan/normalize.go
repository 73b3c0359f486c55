package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// queryGraph is what is planned as one: the pattern of a clause, or those of consecutive MATCH clauses together.
type queryGraph struct {
	pattern *bind.Pattern
	parts   []queryPart
	// clause is the index of the part that first has a node or relationship. Relationships must differ only within a part.
	clause map[*bind.Symbol]int
	// renamed has, by slot, the first symbol of each variable that a WITH passes on.
	renamed map[int]*bind.Symbol
	// consumer is the projection that gets the matches, if it follows at once.
	consumer *bind.Project
	// distant is set instead of consumer if the matches may be counted for a later projection, or for COUNT { }.
	distant *distantConsumer
	// wanted is nil unless only the first matches in some order are needed.
	wanted *wantedOrder
	// preceded is true if operators come before the first one of the graph; merging, in MERGE.
	preceded, merging bool
}

// queryPart is a MATCH, or without a pattern the conditions of a WITH.
type queryPart struct {
	pattern *bind.Pattern
	where   []ast.Expr
	// copied is true if the conditions are checked again outside of the query graph.
	copied bool
}

func single(pattern *bind.Pattern, where []ast.Expr) *queryGraph {
	return &queryGraph{pattern: pattern, parts: []queryPart{{pattern: pattern, where: where}}}
}

// ref returns the symbol whose value a variable has, or nil.
func (p *planner) ref(v *ast.Variable) *bind.Symbol { return p.original(p.query.Refs[v]) }

// original looks through the aliases of the query graph that is being planned.
func (p *planner) original(symbol *bind.Symbol) *bind.Symbol {
	if symbol != nil {
		if first, ok := p.aliases[symbol.Slot]; ok {
			return first
		}
	}
	return symbol
}

// reorderable reports whether a pattern consists only of nodes and relationships that can be found in any order.
func reorderable(pattern *bind.Pattern) bool {
	return pattern.Plain() && pattern.Selector == nil && len(pattern.Dynamic) == 0 && !slices.ContainsFunc(pattern.Relationships, func(r *bind.Relationship) bool {
		return r.Bound || r.Shortest != ast.ShortestNone
	})
}

// matches plans the MATCH with which clauses begin, together with those that follow it, and returns how many it has planned.
func (p *planner) matches(ops Pipeline, clauses []bind.Clause) (Pipeline, int) {
	first := clauses[0].(*bind.Match)
	q := single(first.Pattern, conjuncts(first.Where))
	taken := 1
	var projections Pipeline
	if p.rules.has(RuleMergeClauses) && len(clauses) > 1 && p.mergeable(first) {
		q.renamed = map[int]*bind.Symbol{}
		p.aliases = q.renamed
		for ; taken < min(len(clauses), maxSearched) && p.merge(q, clauses[taken], &projections); taken++ {
		}
		p.pullConditions(q, clauses[taken:])
		p.absorbLaterLabels(q)
		q.combine(p)
		p.aliases = nil
	}
	p.nested.setConsumer(q, clauses[taken:])
	q.preceded = len(ops) > 0
	if w := p.orderWanted(projections, clauses[taken:]); w != nil && w.symbol != nil && (!w.grouped || p.firstScan(ops) < 0) {
		q.wanted = w
	}
	planned := p.planGraph(q)
	if grouped := q.scanGroups(p, planned, clauses[taken:]); grouped != nil {
		planned = grouped
	}
	return append(append(ops, planned...), projections...), taken
}

// mergeable reports whether a MATCH can be planned with others. A condition such as rand() < 0.5 must be evaluated once for each
// match of its own clause.
func (p *planner) mergeable(m *bind.Match) bool {
	return !m.Optional && m.Search == nil && reorderable(m.Pattern) && !slices.ContainsFunc(conditionsOf(m.Pattern, m.Where), p.draws)
}

// conditionsOf returns all expressions of a pattern and its WHERE.
func conditionsOf(pattern *bind.Pattern, where ast.Expr) []ast.Expr {
	list := conjuncts(where)
	values := func(tests []bind.PropertyTest) {
		for _, test := range tests {
			list = append(list, test.Value)
		}
	}
	for _, node := range pattern.Nodes {
		list = append(list, node.Wheres...)
		values(node.Properties)
	}
	for _, r := range pattern.Relationships {
		list = append(list, conjuncts(r.Where)...)
		values(r.Properties)
	}
	return list
}

// merge adds a MATCH, or a WITH that only passes variables on, to a query graph. It returns false for any other clause.
func (p *planner) merge(q *queryGraph, clause bind.Clause, projections *Pipeline) bool {
	switch c := clause.(type) {
	case *bind.Match:
		// The properties of a variable-length relationship are computed before it is followed, which may now be first.
		late := slices.ContainsFunc(c.Pattern.Relationships, func(r *bind.Relationship) bool { return r.Variable && len(r.Properties) > 0 })
		if late || !p.mergeable(c) || p.mayLackNode(c.Pattern, q.pattern) ||
			q.size()+len(c.Pattern.Nodes)+len(c.Pattern.Relationships) > maxSearched || p.rebinds(q, c.Pattern) {
			return false
		}
		q.parts = append(q.parts, queryPart{pattern: c.Pattern, where: conjuncts(c.Where)})
	case *bind.Project:
		computes := slices.ContainsFunc(c.Items, func(item bind.Item) bool { return p.passedOn(item) == nil })
		if computes || c.Returns || c.Aggregating || c.Distinct || len(c.OrderBy) > 0 || c.Skip != nil || c.Limit != nil || c.Where != nil && p.draws(c.Where) {
			return false
		}
		p.addAliases(c.Items, func(*bind.Symbol) bool { return true })
		q.parts = append(q.parts, queryPart{where: conjuncts(c.Where)})
		if len(c.Items) > 0 {
			*projections = append(*projections, &Project{Items: c.Items})
		}
	default:
		return false
	}
	return true
}

func (q *queryGraph) size() (n int) {
	for _, part := range q.parts {
		if part.pattern != nil {
			n += len(part.pattern.Nodes) + len(part.pattern.Relationships)
		}
	}
	return n
}

// rebinds reports whether a pattern takes a relationship or a path of a query graph for a node, which is an error of the run.
func (p *planner) rebinds(q *queryGraph, pattern *bind.Pattern) bool {
	owned := q.owned()
	return slices.ContainsFunc(pattern.Nodes, func(n *bind.Node) bool {
		isNode, has := owned[p.original(n.Symbol)]
		return has && !isNode
	})
}

// owned returns the symbols that the parts bind, with true for nodes.
func (q *queryGraph) owned() map[*bind.Symbol]bool {
	owned := map[*bind.Symbol]bool{}
	for _, part := range q.parts {
		if part.pattern == nil {
			continue
		}
		for _, n := range part.pattern.Nodes {
			if !n.Bound {
				owned[n.Symbol] = true
			}
		}
		for _, r := range part.pattern.Relationships {
			owned[r.Symbol] = false
		}
		for _, path := range part.pattern.Paths {
			if path.Symbol != nil {
				owned[path.Symbol] = false
			}
		}
	}
	return owned
}

// passedOn returns the symbol that an item only passes on, or nil.
func (p *planner) passedOn(item bind.Item) *bind.Symbol {
	v, ok := item.Expr.(*ast.Variable)
	if !ok || p.query.Refs[v] == nil || p.query.Refs[v].Slot != item.Out.Slot {
		return nil
	}
	return p.ref(v)
}

func (p *planner) addAliases(items []bind.Item, wanted func(of *bind.Symbol) bool) {
	for _, item := range items {
		if of := p.passedOn(item); of != nil && wanted(of) {
			p.aliases[item.Out.Slot] = of
		}
	}
}

// maxPulled is how many later clauses are looked at.
const maxPulled = 16

// pullConditions adds to a query graph those conditions of later clauses that concern only its own rows, and are cheap. They
// also stay where they are.
func (p *planner) pullConditions(q *queryGraph, later []bind.Clause) {
	owned := q.owned()
	firstSlot := p.query.Width
	grouped := false
	for symbol := range owned {
		firstSlot = min(firstSlot, symbol.Slot)
	}
	own := func(symbol *bind.Symbol) bool { _, has := owned[symbol]; return has }
	// A group has one of several equivalent values, such as 1 and 1.0, which a condition may tell apart.
	available := func(symbol *bind.Symbol) bool { return own(symbol) || symbol.Slot < firstSlot && !grouped }
	for _, clause := range later[:min(len(later), maxPulled)] {
		var where ast.Expr
		switch c := clause.(type) {
		case *bind.Unwind:
		case *bind.Match:
			if !c.Optional {
				where = c.Where
			}
		case *bind.Project:
			if c.Returns || c.Skip != nil || c.Limit != nil {
				return
			}
			where = c.Where
			grouped = grouped || c.Aggregating || c.Distinct
			p.addAliases(c.Items, available)
		default:
			return
		}
		for _, e := range conjuncts(where) {
			if symbols := p.used(e, nil); slices.ContainsFunc(symbols, own) && !slices.ContainsFunc(symbols, not(available)) && p.isCheap(e, own) {
				q.parts = append(q.parts, queryPart{where: []ast.Expr{e}, copied: true})
			}
		}
	}
}

func not[T any](f func(T) bool) func(T) bool { return func(x T) bool { return !f(x) } }

// isCheap reports whether a condition only compares the own symbols of a query graph. Only such a condition may see rows that an
// earlier clause would have dropped.
func (p *planner) isCheap(e ast.Expr, own func(*bind.Symbol) bool) bool {
	operand := func(e ast.Expr) bool { return p.isCheapOperand(e, own) }
	if _, shared := p.query.Slots[e]; shared {
		return false
	}
	switch x := e.(type) {
	case *ast.Unary:
		return x.Operator == ast.OpNot && p.isCheap(x.Operand, own)
	case *ast.IsNull:
		return operand(x.Operand)
	case *ast.Chain:
		return !slices.ContainsFunc(x.Operands, not(operand))
	case *ast.LabelTest:
		return operand(x.Target) && len(ast.DynamicLabels(x.Labels)) == 0 && isVariable(x.Target)
	case *ast.Binary:
		switch x.Operator {
		case ast.OpAnd, ast.OpOr, ast.OpXor:
			return p.isCheap(x.Left, own) && p.isCheap(x.Right, own)
		case ast.OpIn, ast.OpStartsWith, ast.OpEndsWith, ast.OpContains:
			return operand(x.Left) && operand(x.Right)
		}
		return x.Operator.Compares() && operand(x.Left) && operand(x.Right)
	}
	return false
}

func isVariable(e ast.Expr) bool { _, ok := e.(*ast.Variable); return ok }

// isCheapOperand reports whether an expression is an own symbol, its property or id, or reads no own symbol.
func (p *planner) isCheapOperand(e ast.Expr, own func(*bind.Symbol) bool) bool {
	if p.readsSlots(e) || p.draws(e) || searches(e) {
		return false
	}
	symbols := p.used(e, nil)
	if !slices.ContainsFunc(symbols, own) || isVariable(e) {
		return true
	}
	of, _ := p.propertyOf(e)
	_, isID := p.isID(e, symbols[0])
	return of != nil || isID
}

// readsSlots reports whether a part of an expression is computed by a projection.
func (p *planner) readsSlots(e ast.Expr) (found bool) {
	ast.WalkExpr(e, func(x ast.Expr) bool {
		_, shared := p.query.Slots[x]
		found = found || shared || p.query.Repeated[x] != nil
		return !found
	})
	return found
}

// searches reports whether an expression has a pattern or a subquery.
func searches(e ast.Expr) (found bool) {
	ast.Walk(e, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.Subquery, *ast.PatternExpr, *ast.PatternComprehension:
			found = true
		}
		return !found
	})
	return found
}

// combine makes one pattern of those of the parts. Its nodes and relationships are copies without conditions, which stay in
// the parts.
func (q *queryGraph) combine(p *planner) {
	if len(q.parts) == 1 {
		return
	}
	q.pattern = &bind.Pattern{}
	q.clause = map[*bind.Symbol]int{}
	nodes := map[*bind.Symbol]*bind.Node{}
	for i, part := range q.parts {
		if part.pattern == nil {
			continue
		}
		for _, n := range part.pattern.Nodes {
			symbol := p.original(n.Symbol)
			if nodes[symbol] == nil {
				nodes[symbol] = &bind.Node{Symbol: symbol, Bound: n.Bound}
				q.clause[symbol] = i
				q.pattern.Nodes = append(q.pattern.Nodes, nodes[symbol])
			}
			nodes[symbol].Labels = append(nodes[symbol].Labels, n.Labels...)
		}
		copies := map[*bind.Relationship]*bind.Relationship{}
		for _, r := range part.pattern.Relationships {
			c := *r
			c.Left, c.Right = nodes[p.original(r.Left.Symbol)], nodes[p.original(r.Right.Symbol)]
			copies[r] = &c
			q.clause[r.Symbol] = i
			q.pattern.Relationships = append(q.pattern.Relationships, &c)
		}
		for _, path := range part.pattern.Paths {
			c := &bind.PathUse{Symbol: path.Symbol}
			for _, symbol := range path.Nodes {
				c.Nodes = append(c.Nodes, p.original(symbol))
			}
			for _, r := range path.Relationships {
				c.Relationships = append(c.Relationships, copies[r])
			}
			q.pattern.Paths = append(q.pattern.Paths, c)
		}
	}
}
