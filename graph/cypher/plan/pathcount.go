package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Hop is a step along a relationship of one of the types, or of any if Types is nil, to a node with all of the labels.
type Hop struct {
	Direction graph.Direction
	Types     ast.LabelExpr
	Labels    []string
}

// CountPaths is the shortcut that counts the matches of a chain of hops, from any node with the labels, by degrees.
type CountPaths struct {
	Labels []string
	Hops   []Hop
}

// CountDegree is the shortcut that counts the relationships of the last Expand instead of following them.
type CountDegree struct {
	Expand *Expand
	Hop    Hop
}

// countPaths returns the shortcut for clauses that begin by counting the matches of a chain, or nothing.
func (p *planner) countPaths(clauses []bind.Clause) Pipeline {
	if len(clauses) < 2 || !p.mayShortcut(RulePathCount) {
		return nil
	}
	m, matches := clauses[0].(*bind.Match)
	project, projects := clauses[1].(*bind.Project)
	if !matches || !projects || m.Optional || m.Where != nil || m.Search != nil || len(m.Pattern.Paths) != 1 || len(project.Items) > 0 {
		return nil
	}
	path := m.Pattern.Paths[0]
	present := append([]*bind.Symbol{path.Symbol}, path.Nodes...)
	for _, r := range path.Relationships {
		present = append(present, r.Symbol)
	}
	if count := chainOf(m.Pattern); count != nil && p.onlyCountsRows(project, present...) {
		return Pipeline{count}
	}
	return nil
}

// chainOf returns a pattern of one path as a chain, or nil if it is too long or asks for more than labels and types.
func chainOf(pattern *bind.Pattern) *CountPaths {
	steps := pattern.Paths[0].Relationships
	if len(steps) == 0 || !pattern.Plain() || len(pattern.Nodes) != len(steps)+1 {
		return nil
	}
	for _, node := range pattern.Nodes {
		if node.Bound || len(node.Properties) > 0 || len(node.Wheres) > 0 || !plainLabels(node) {
			return nil
		}
	}
	chain := &CountPaths{Labels: labels(steps[0].Left)}
	for _, r := range steps {
		length := int64(1)
		if r.Variable {
			length = r.Min
		}
		if r.Bound || len(r.Properties) > 0 || r.Where != nil || r.Shortest != ast.ShortestNone || !plainTypes(r) ||
			r.Variable && r.Max != r.Min || length < 1 || length > int64(graph.MaxCountedHops-len(chain.Hops)) {
			return nil
		}
		for range length {
			chain.Hops = append(chain.Hops, Hop{Direction: direction(r.Direction, false), Types: r.Types})
		}
		chain.Hops[len(chain.Hops)-1].Labels = labels(r.Right)
	}
	return chain
}

// countDegree adds the shortcut to a pipeline that ends with an Expand whose rows the projection only counts.
func (p *planner) countDegree(ops Pipeline, c *bind.Project) Pipeline {
	e, at := lastPlainExpand(ops)
	if e == nil || !p.mayShortcut(RuleDegreeCount) || !p.onlyCountsRows(c, e.From.Symbol, e.Relationship.Symbol, e.To.Symbol) || !p.ignores(c, e) {
		return ops
	}
	return slices.Insert(ops, at, Op(&CountDegree{e, hopOf(e)}))
}

// lastPlainExpand returns the Expand with which a pipeline ends, and its place, if it asks for nothing but labels and types; else nil.
func lastPlainExpand(ops Pipeline) (*Expand, int) {
	at := len(ops) - 1
	for at > 0 && isRecheck(ops[at]) { // no shortcut is taken once that has work to do
		at--
	}
	if at < 1 {
		return nil, 0
	}
	filter, filters := ops[at].(*NodeFilter)
	if filters {
		at--
	}
	e, ok := ops[at].(*Expand)
	if !ok || e.Into || filters && filter.Node != e.To || !plainLabels(e.To) || !plainTypes(e.Relationship) {
		return nil, 0
	}
	return e, at
}

func hopOf(e *Expand) Hop { return Hop{e.Direction, e.Relationship.Types, labels(e.To)} }

// ignores reports whether the keys of a projection read nothing of what an Expand finds.
func (p *planner) ignores(c *bind.Project, e *Expand) bool {
	keys := itemExprs(c.Items)
	return p.dependence(e.To.Symbol, keys...).none() && p.dependence(e.Relationship.Symbol, keys...).none()
}

// plainLabels reports whether a node's labels are only names that it must all have.
func plainLabels(node *bind.Node) bool {
	terms := 0
	for _, e := range node.Labels {
		terms += len(ast.Terms(e))
	}
	return terms == len(labels(node))
}

// plainTypes reports whether a relationship's types, if any, are only names of which it must have one.
func plainTypes(r *bind.Relationship) bool {
	_, ok := ast.Disjunction(r.Types)
	return ok
}
