package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Prefilter finds the entities that may pass the conditions of a vector search, so that only their vectors are compared. The run
// uses it where that costs less than to search on and check each hit.
type Prefilter struct {
	Symbol *bind.Symbol
	// Starts has one for each label or type that the index may be on.
	Starts []PrefilterStart
	// Checks are the indexes of the call's conditions that can be evaluated without the search.
	Checks []int
	// EachCost is the cost of one candidate, in units of about 10 ns.
	EachCost float64
}

// PrefilterStart finds the candidates with one label or type.
type PrefilterStart struct {
	Over string
	Op   Op
	// Cost is its estimated cost with the checks; 0 for a look-up, whose candidates the run counts.
	Cost float64
}

// maxPrefilterStarts bounds the labels that are planned for. There can be many if the name of the index is computed.
const maxPrefilterStarts = 32

// vectorSearches are the procedures that use a Prefilter, each with the fact that lists its labels or types.
var vectorSearches = map[string]factKind{"db.index.vector.queryNodes": factVectorLabels, "db.index.vector.queryRelationships": factVectorTypes}

// prefilter returns nil for a call that is no vector search, or has no condition on its entity alone.
func (p *planner) prefilter(call *Call) *Prefilter {
	c := call.Clause
	kind, searchesVectors := vectorSearches[c.Name]
	at := slices.Index(c.Fields, entityField)
	if !searchesVectors || at < 0 || len(c.Exprs) == 0 || !p.rules.has(RulePushFilters) {
		return nil
	}
	f := &Prefilter{Symbol: c.Out[at], EachCost: scanCost}
	otherColumn := func(s *bind.Symbol) bool { return s != f.Symbol && slices.Contains(c.Out, s) }
	var where []ast.Expr
	for i, e := range call.Conditions {
		if p.draws(e) || slices.ContainsFunc(p.used(e, nil), otherColumn) {
			continue
		}
		f.Checks = append(f.Checks, i)
		where = append(where, e)
		f.EachCost += conditionCost
		if searches(e) {
			f.EachCost += patternCost
		}
	}
	if where == nil || len(where) > maxWeighed {
		return nil
	}
	index := ""
	if name, ok := c.Exprs[0].(*ast.StringLiteral); ok {
		index = name.Value
	}
	for _, over := range p.stats.fact(kind, index).keys {
		start := p.nodePrefilter
		if kind == factVectorTypes {
			start = p.relationshipPrefilter
		}
		if op, cost := start(f, &ast.LabelName{Name: ast.Name{Text: over}}, where); op != nil {
			f.Starts = append(f.Starts, PrefilterStart{over, op, cost})
		}
	}
	return f
}

func (p *planner) nodePrefilter(f *Prefilter, label ast.LabelExpr, where []ast.Expr) (Op, float64) {
	node := &bind.Node{Symbol: f.Symbol, Labels: []ast.LabelExpr{label}}
	o := p.ordering(&bind.Pattern{Nodes: []*bind.Node{node}}, where)
	for _, e := range where {
		node.Labels = append(node.Labels, o.testedLabels(e, node)...)
	}
	op, rows := o.access(node)
	cost, counted := rows*f.EachCost, !isScan(op)
	for _, s := range newCostModel(o).semiJoins() {
		if total := s.semi.cost + s.semi.rows*f.EachCost; total < cost {
			op = s.semi.op
			cost = total
			counted = false
		}
	}
	if counted {
		return op, 0
	}
	return op, cost
}

func (p *planner) relationshipPrefilter(f *Prefilter, typ ast.LabelExpr, where []ast.Expr) (Op, float64) {
	r := &bind.Relationship{Symbol: f.Symbol, Types: typ}
	op, rows := p.ordering(&bind.Pattern{Relationships: []*bind.Relationship{r}}, where).relationshipAccess(r)
	if _, scans := op.(*TypeScan); scans {
		return op, rows * f.EachCost
	}
	return op, 0
}

// vectorNames returns the labels or types of the vector index with a name, or of all for "".
func vectorNames(g *graph.Graph, entity graph.EntityKind, index string) (names []string) {
	for d := range g.Schema().VectorIndexes() {
		for _, over := range d.LabelsOrTypes {
			if d.Entity == entity && (index == "" || d.Name == index) && len(names) < maxPrefilterStarts && !slices.Contains(names, over) {
				names = append(names, over)
			}
		}
	}
	return names
}
