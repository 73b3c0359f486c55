package plan

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// count returns the plan of a query such as `MATCH (n:Label) RETURN count(*)`, or nil for any other.
func (p *planner) count(clauses []bind.Clause) Pipeline {
	if !p.rules.has(RuleCount) || len(clauses) != 2 {
		return nil
	}
	m, ok := clauses[0].(*bind.Match)
	project, projects := clauses[1].(*bind.Project)
	if !ok || !projects || m.Optional || m.Where != nil || !p.countOnly(project, m.Pattern) {
		return nil
	}
	store := countable(m.Pattern)
	if store == nil {
		return nil
	}
	store.Slot = project.Aggregates[0].Slot
	rest := *project
	rest.Aggregating = false
	rest.Items = project.After
	return p.project(Pipeline{store}, &rest, nil)
}

// countOnly reports whether a projection only counts what the pattern matches.
func (p *planner) countOnly(project *bind.Project, pattern *bind.Pattern) bool {
	if len(project.Items) != 0 || len(project.Aggregates) != 1 {
		return false
	}
	a := project.Aggregates[0]
	if a.Function.Name != "count" || a.Distinct {
		return false
	}
	if len(a.Args) == 0 {
		return true
	}
	v, ok := a.Args[0].(*ast.Variable)
	if !ok {
		return false
	}
	symbol := p.query.Refs[v]
	for _, node := range pattern.Nodes {
		if node.Symbol == symbol {
			return true
		}
	}
	return len(pattern.Relationships) == 1 && pattern.Relationships[0].Symbol == symbol
}

// countable returns the count in the graph's statistics that equals the number of matches, or nil.
func countable(pattern *bind.Pattern) *CountStore {
	if !pattern.Plain() {
		return nil
	}
	for _, path := range pattern.Paths {
		if path.Symbol != nil {
			return nil
		}
	}
	for _, node := range pattern.Nodes {
		if node.Bound || len(node.Properties) > 0 || len(node.Wheres) > 0 || len(node.Labels) > 0 && len(pattern.Relationships) > 0 {
			return nil
		}
	}
	switch {
	case len(pattern.Nodes) == 1 && len(pattern.Relationships) == 0:
		return countNodes(pattern.Nodes[0])
	case len(pattern.Nodes) == 2 && len(pattern.Relationships) == 1:
		return countRelationships(pattern.Relationships[0])
	}
	return nil
}

func countNodes(node *bind.Node) *CountStore {
	if len(node.Labels) == 0 {
		return &CountStore{}
	}
	names, ok := ast.Conjunction(node.Labels[0])
	if !ok || len(names) != 1 || len(node.Labels) > 1 {
		return nil
	}
	return &CountStore{Label: names[0].Text}
}

func countRelationships(r *bind.Relationship) *CountStore {
	names, ok := ast.Disjunction(r.Types)
	if !ok || len(names) > 1 || r.Bound || r.Variable || len(r.Properties) > 0 || r.Where != nil ||
		r.Direction == ast.DirectionBoth || r.Left == r.Right {
		return nil
	}
	store := &CountStore{Relationships: true}
	if len(names) == 1 {
		store.Type = names[0].Text
	}
	return store
}
