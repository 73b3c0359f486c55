package plan

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

type planner struct {
	query *bind.Query
	stats *statistics
	rules Rules
	plan  *Plan
	// settings are those of the Basis.
	settings []Setting
	// present holds the properties that every match has because of the pattern's own conditions.
	present   map[property]bool
	estimates cardinality
	// aliases are those of the query graph that is being planned.
	aliases map[int]*bind.Symbol
	// weights are those of the projections that get their rows from a CountBranches.
	weights     map[*bind.Project][]Weight
	nested      nestedCounts
	refinements Refinements
	// priced counts the work of the searches for join orders.
	priced int
	// references counts the variables of each slot; nil until it is needed.
	references map[int]int
	work       bind.Checkpoints
}

// Make plans a bound query, except for schema commands, with the statistics and indexes of a graph.
func Make(q *bind.Query, g *graph.Graph, rules Rules) *Plan {
	return MakeFrom(q, g, Basis{Rules: rules})
}

// MakeFrom is Make with the rules and facts of a basis.
func MakeFrom(q *bind.Query, g *graph.Graph, basis Basis) *Plan {
	return MakePaced(q, g, basis, nil)
}

// MakePaced is MakeFrom with a checkpoint, which may be nil. The caller must defer bind.CatchStop.
func MakePaced(q *bind.Query, g *graph.Graph, basis Basis, pace func() error) *Plan {
	stats := &statistics{graph: g, given: basis.Facts, work: bind.Checkpoints{Pace: pace}}
	rules := basis.Rules
	p := &planner{
		work: bind.Checkpoints{Pace: pace}, query: q, stats: stats, rules: rules, settings: basis.Settings,
		nested: nestedCounts{on: basis.refinements().has(RuleCountNested) && !q.Writes}, refinements: basis.refinements(),
		present: map[property]bool{}, weights: map[*bind.Project][]Weight{}, estimates: cardinality{query: q, stats: stats},
		plan: &Plan{Query: q, Rules: rules, Patterns: map[ast.Expr]Pipeline{}, Subqueries: map[*ast.Subquery]*Union{}},
	}
	if len(q.Patterns)+len(q.Subqueries) > 0 {
		stats.noteAllFills(q.Root) // an expression may stand after any clause
	}
	for _, e := range inTextOrder(q.Patterns) {
		p.work.Step()
		use := q.Patterns[e]
		m := p.normalMatch(&bind.Match{Pattern: use.Pattern, Where: use.Where})
		ops := p.planGraph(single(m.Pattern, conjuncts(m.Where)))
		if _, exists := e.(*ast.PatternExpr); exists && use.Path == nil {
			p.prune(ops, nil)
		}
		p.plan.Patterns[e] = ops
	}
	for _, e := range inTextOrder(q.Subqueries) {
		p.nested.noteRowCounter(e, q.Subqueries[e])
		u := p.union(q.Subqueries[e])
		for _, part := range u.Parts {
			if e.Kind == ast.SubqueryExists {
				p.prune(part, nil)
			}
		}
		p.plan.Subqueries[e] = u
	}
	clear(stats.filled[:])
	p.plan.Root = p.union(q.Root)
	p.work.Pace, stats.work.Pace = nil, nil // the plan outlives this call
	p.plan.facts, p.plan.basis = stats.facts, basisOf(basis, stats.facts)
	return p.plan
}

// inTextOrder returns the keys of a map by their positions. All patterns share the bounds on pricing and probes, so their order
// must be the same on every node.
func inTextOrder[K interface {
	comparable
	ast.Node
}, V any](m map[K]V) []K {
	return slices.SortedFunc(maps.Keys(m), func(a, b K) int { return a.Pos().Start - b.Pos().Start })
}

func (p *planner) union(u *bind.Union) *Union {
	out := &Union{Bound: u}
	for _, part := range u.Parts {
		out.Parts = append(out.Parts, p.part(part))
	}
	return out
}

func (p *planner) part(part *bind.Part) Pipeline {
	clauses := p.normalClauses(part.Clauses)
	if counted := p.count(clauses); counted != nil {
		return counted
	}
	return p.clauses(p.nested.withRowCounter(part, clauses), p.countPaths(clauses))
}

func (p *planner) clauses(clauses []bind.Clause, ops Pipeline) Pipeline {
	for len(clauses) > 0 && clauses[0] != bind.Clause(rowCounter) {
		p.work.Step()
		taken := 1
		if m, ok := clauses[0].(*bind.Match); ok && !m.Optional && m.Search == nil {
			ops, taken = p.matches(ops, clauses)
		} else {
			ops = p.otherClause(ops, clauses[0], clauses[1:])
		}
		clauses = clauses[taken:]
	}
	return ops
}

func (p *planner) otherClause(ops Pipeline, clause bind.Clause, later []bind.Clause) Pipeline {
	last := len(later) == 0
	p.stats.noteFills(clause)
	switch c := clause.(type) {
	case *bind.Match:
		return p.matchClause(ops, c, later)
	case *bind.Unwind:
		return append(ops, &Unwind{c})
	case *bind.LoadCSV:
		return append(ops, &LoadCSV{c})
	case *bind.Project:
		return p.project(ops, c, later)
	case *bind.Create:
		return append(ops, &Create{c, last})
	case *bind.Merge:
		q := single(c.Pattern, nil)
		q.merging = true
		return append(ops, &Merge{c, p.hashScans(p.planGraph(q), q), last})
	case *bind.Update:
		return append(ops, &Update{c, last})
	case *bind.Delete:
		return append(ops, &Delete{c, last})
	case *bind.Foreach:
		return append(ops, &Foreach{c, p.clauses(c.Body, nil), last})
	case *bind.Call:
		if c.Ranked {
			return append(ops, p.rankedCall(c))
		}
		return filtered(append(ops, &Call{Clause: c}), c.Where)
	case *bind.CallSubquery:
		if c.Given != nil {
			ops = append(ops, &Given{c.Given})
		}
		return filtered(append(ops, &CallSubquery{c, p.union(c.Query), last && len(c.Yields) == 0}), c.Where)
	case *bind.Show:
		return p.project(append(ops, &Show{c}), c.Yield, nil)
	}
	return ops
}

func filtered(ops Pipeline, where ast.Expr) Pipeline {
	if where == nil {
		return ops
	}
	return append(ops, &Filter{Expr: where})
}

// matchClause plans a MATCH that is optional or has a SEARCH.
func (p *planner) matchClause(ops Pipeline, c *bind.Match, later []bind.Clause) Pipeline {
	q := single(c.Pattern, conjuncts(c.Where))
	q.preceded = len(ops) > 0
	if c.Search == nil {
		q.distant = p.nested.consumerAfter(later)
	}
	inner := p.planGraph(q)
	if c.Search != nil {
		inner = append(p.searchFirst(c.Search), inner...)
	}
	if !c.Optional {
		return append(ops, inner...)
	}
	optional := &Optional{Inner: inner}
	if c.Search != nil {
		optional.Nulls = append(optional.Nulls, c.Search.New...)
	}
	for _, node := range c.Pattern.Nodes {
		if !node.Bound {
			optional.Nulls = append(optional.Nulls, node.Symbol)
		}
	}
	for _, relationship := range c.Pattern.Relationships {
		if !relationship.Bound {
			optional.Nulls = append(optional.Nulls, relationship.Symbol)
		}
		for _, group := range relationship.Groups {
			optional.Nulls = append(optional.Nulls, group.List)
		}
	}
	for _, path := range c.Pattern.Paths {
		if path.Symbol != nil {
			optional.Nulls = append(optional.Nulls, path.Symbol)
		}
	}
	return append(ops, optional)
}

// used returns the symbols that an expression reads, except for the given ones.
func (p *planner) used(e ast.Expr, except []*bind.Symbol) []*bind.Symbol {
	seen := map[*bind.Symbol]bool{}
	for _, symbol := range except {
		seen[symbol] = true
	}
	var list []*bind.Symbol
	p.visit(e, func(symbol *bind.Symbol) {
		if !seen[symbol] {
			seen[symbol] = true
			list = append(list, symbol)
		}
	})
	return list
}

// visit calls fn for each symbol that an expression uses, including its own local ones. For an alias it is the original.
func (p *planner) visit(e ast.Node, fn func(*bind.Symbol)) {
	p.visitWritten(e, func(symbol *bind.Symbol) { fn(p.original(symbol)) })
}

// visitWritten is visit with the symbols as they are written.
func (p *planner) visitWritten(e ast.Node, fn func(*bind.Symbol)) {
	see := func(v *ast.Variable) {
		if v == nil {
			return
		}
		if symbol := p.query.Refs[v]; symbol != nil {
			fn(symbol)
		}
	}
	ast.Walk(e, func(n ast.Node) bool {
		p.work.Step()
		switch x := n.(type) {
		case *ast.Variable:
			see(x)
		case *ast.With, *ast.Return:
			for _, symbol := range p.query.Starred[n] {
				fn(symbol)
			}
		default:
			see(ast.PatternVariable(n))
		}
		return true
	})
}
