package plan

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Repetition finds the matches of the body of a relationship pattern that begin at a known node.
type Repetition struct {
	Ops      Pipeline
	From, To *bind.Symbol
	// Over holds the relationships in the order in which they are written.
	Over []*bind.Symbol
}

// Repeat follows a quantified path from a known node.
type Repeat struct {
	Expand
	Body Repetition
	// Search has only Elements.
	Search Search
	// Pruned asks for one shortest path to each end. That needs Backward: Body from its other end, if no condition can fail.
	Pruned   bool
	Backward Repetition
}

// ListGroups gives the variables of a matched quantified path their lists.
type ListGroups struct{ Relationship *bind.Relationship }

// CheckRepetitions passes on the rows in which each repetition of a matched quantified path passes a check.
type CheckRepetitions struct {
	Relationship *bind.Relationship
	Check        Pipeline
}

func (o *Repeat) line() string {
	text := "Repeat (" + name(o.From.Symbol) + ")" + quantifierText(o.Relationship) + "(" + name(o.To.Symbol) + ")" + o.Search.conditions()
	if o.Pruned {
		return "Pruned" + text
	}
	return text
}
func (o *ListGroups) line() string       { return "ListGroups " + symbols(o.lists()) }
func (o *CheckRepetitions) line() string { return "CheckRepetitions " + name(o.Relationship.Symbol) }

func (o *ListGroups) lists() (lists []*bind.Symbol) {
	for _, group := range o.Relationship.Groups {
		lists = append(lists, group.List)
	}
	return lists
}

func quantifierText(r *bind.Relationship) string {
	if r.Max < 0 {
		return fmt.Sprintf("{%d,}", r.Min)
	}
	return fmt.Sprintf("{%d,%d}", r.Min, r.Max)
}

func (o *ordering) repeat(e Expand) {
	r := e.Relationship
	body, waiting := o.repetition(r, e.Reversed)
	o.ops = append(o.ops, o.repeating(e, body))
	o.filters = append(o.filters, waiting...)
	o.bindNodeOnce(e.To)
	o.bindRelationship(r)
	if len(r.Groups) > 0 {
		o.ops = append(o.ops, &ListGroups{r})
	}
	for _, group := range r.Groups {
		o.markKnown(group.List)
	}
}

// repeating returns the operator for a quantified path.
func (o *ordering) repeating(e Expand, body Repetition) Op {
	r := e.Relationship
	if o.searchesInside() && isStep(r) && !r.Acyclic {
		step := stepOf(body, &e)
		return o.varExpand(e, step)
	}
	op := &Repeat{Expand: e, Body: body}
	o.moveInside(&op.Search, r)
	if o.searchesInside() && !slices.ContainsFunc(o.ordering(r.Body, nil).filters, o.mayRaise) {
		op.Backward, _ = o.repetition(r, !e.Reversed)
	}
	return op
}

// repetition plans the body of a relationship pattern, from its right end if reversed. It leaves out the conditions that
// need what is not known yet, and returns them as conditions of the whole pattern.
func (o *ordering) repetition(r *bind.Relationship, reversed bool) (body Repetition, waiting []*condition) {
	inner := o.ordering(r.Body, nil)
	for _, c := range inner.filters {
		if e := c.reads(); !o.computable(e) {
			c.placed = true
			waiting = append(waiting, &condition{each: &CheckRepetitions{r, Pipeline{c.op()}}, needs: append(o.needs(e), r.Symbol)})
		}
	}
	from, to := ends(r.Body)
	if reversed {
		from, to = to, from
	}
	inner.bindNode(from)
	inner.expandAll()
	inner.placeFilters(true)
	inner.recheck(0)
	body = Repetition{Ops: inner.ops, From: from.Symbol, To: to.Symbol}
	for _, step := range r.Body.Relationships {
		body.Over = append(body.Over, step.Symbol)
	}
	return body, waiting
}

// reads returns the expression in a condition of a body.
func (c *condition) reads() ast.Expr {
	if c.test != nil {
		return c.test.Test.Value
	}
	return c.expr
}

// ends returns the first and the last node of a pattern of one path.
func ends(p *bind.Pattern) (left, right *bind.Node) {
	return p.Relationships[0].Left, p.Relationships[len(p.Relationships)-1].Right
}

// startAtMentioned finds those of the nodes that the conditions in a quantified path mention, so that the conditions can cut
// the search short. Without a selector that pays only for a node with conditions of its own.
func (o *ordering) startAtMentioned(r *bind.Relationship, nodes []*bind.Node) {
	if !o.rules.has(RulePushFilters) {
		return
	}
	for _, c := range o.ordering(r.Body, nil).filters {
		needs := o.needs(c.reads())
		for _, node := range nodes {
			if !o.visited[node] && slices.Contains(needs, node.Symbol) && (o.pattern.Selector != nil || o.sought(node, "") != nil) {
				op, _ := o.access(node)
				o.startAt(node, op)
			}
		}
	}
}
