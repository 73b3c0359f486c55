package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// A pattern's rows need not go straight to an aggregation to be counted. A row that stands for several keeps that weight through
// OPTIONAL MATCH clauses, which multiply it by their own, and COUNT { } adds the weights up. In
//
//	MATCH (m:Message)-[:TAGGED]->() OPTIONAL MATCH (m)<-[:LIKES]-(p) RETURN count(*), count(p)
//
// a message with two tags and three likes is one row of weight 6. One with two tags and no like is a row of weight 2 in which p is null.

// distantConsumer is a projection that gets the matches of a query graph, after some OPTIONAL MATCH clauses.
type distantConsumer struct {
	*bind.Project
	between []*bind.Match
}

// nestedCounts finds the distant consumers of a query.
type nestedCounts struct {
	on bool
	// countedPart is the query of the COUNT { } that is being planned, or nil.
	countedPart *bind.Part
}

// consumerAfter returns the projection that some clauses reach through OPTIONAL MATCH alone, or nil.
func (n *nestedCounts) consumerAfter(later []bind.Clause) *distantConsumer {
	if !n.on {
		return nil
	}
	var between []*bind.Match
	for _, clause := range later[:min(len(later), maxPulled)] {
		if c, projects := clause.(*bind.Project); projects && (c.Aggregating || c.Distinct) {
			return &distantConsumer{c, between}
		}
		m, matches := clause.(*bind.Match)
		if !matches || !m.Optional || m.Search != nil || !reorderable(m.Pattern) {
			break
		}
		between = append(between, m)
	}
	return nil
}

// noteRowCounter notes the query inside a COUNT { }, unless that is a UNION of several.
func (n *nestedCounts) noteRowCounter(e *ast.Subquery, u *bind.Union) {
	n.countedPart = nil
	if e.Kind == ast.SubqueryCount && len(u.Parts) == 1 && u.When == nil && n.on {
		n.countedPart = u.Parts[0]
	}
}

// rowCounter is the last clause of such a query while it is planned. It gets no operator.
var rowCounter = &bind.Project{Aggregating: true, Aggregates: []bind.Aggregate{{Function: fn.CountStar}}}

// withRowCounter returns the clauses of a part, with rowCounter if its matches are only counted.
func (n *nestedCounts) withRowCounter(part *bind.Part, clauses []bind.Clause) []bind.Clause {
	if part != n.countedPart || len(clauses) == 0 {
		return clauses
	}
	if _, matches := clauses[len(clauses)-1].(*bind.Match); !matches {
		return clauses
	}
	return append(slices.Clip(clauses), rowCounter)
}

// setConsumer notes what gets the matches of a query graph that is not optional.
func (n *nestedCounts) setConsumer(q *queryGraph, later []bind.Clause) {
	if len(later) > 0 && later[0] != bind.Clause(rowCounter) {
		q.consumer, _ = later[0].(*bind.Project)
	}
	// Without duplicates, an index may give the order that ends the query early.
	if d := n.consumerAfter(later); q.consumer == nil && d != nil && !ignoresDuplicates(d.Project) {
		q.distant = d
	}
}

// readBetween returns the elements that the clauses before a distant consumer read.
func (m *costModel) readBetween() (read elements) {
	for _, match := range m.distant.between {
		for _, node := range match.Pattern.Nodes {
			read |= m.elementsOf([]*bind.Symbol{m.original(node.Symbol)})
		}
		for _, e := range conditionsOf(match.Pattern, match.Where) {
			read |= m.elementsOf(m.used(e, nil))
		}
	}
	return read
}

// marked returns the elements that are counted, and that an aggregate names.
func (k *counting) marked(known elements) (list []*bind.Symbol) {
	for _, a := range k.target.Aggregates {
		if of, _ := k.countedBy(a); of != nil && !known.has(k.bits[of]) {
			list = append(list, of)
		}
	}
	return list
}

// Weighted reports whether a row at the end of the pipeline may stand for several.
func (l Pipeline) Weighted() bool {
	for _, op := range slices.Backward(l) {
		switch o := op.(type) {
		case *CountBranches:
			return !o.Exists
		case *ScanGroups:
			return !o.Exists
		case *Optional:
			if o.Inner.Weighted() {
				return true
			}
		case *Aggregate:
			return false
		}
	}
	return false
}

// weightsOf returns the weights for the Aggregate after the pipeline, or nil. list has them if they are planned already.
func (l Pipeline) weightsOf(c *bind.Project, list []Weight) []Weight {
	if list == nil && l.Weighted() {
		for _, a := range c.Aggregates {
			list = append(list, weightOf(a))
		}
	}
	return list
}

// weightOf returns the weight of an aggregate whose arguments are all in the row.
func weightOf(a bind.Aggregate) Weight {
	switch {
	case onlyOnce(a):
		return WeightOnce
	case a.Function.Name != "count":
		return WeightRepeat
	case len(a.Args) == 0:
		return WeightRows
	}
	return WeightCount
}
