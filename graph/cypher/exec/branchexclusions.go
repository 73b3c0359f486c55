package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// withoutExcluded subtracts the matches of a branch that begin with a relationship of the row, or with one to a node that it avoids.
func (o *countBranches) withoutExcluded(r *run, b *branch, m matches) (_ matches, err error) {
	if m.rows == tooMany { // what is left may be few
		m = matches{}
		err = o.eachMatch(r, b, func(_ graph.RelationshipID, _ graph.NodeID, more matches) error {
			m = m.plus(more)
			return nil
		})
		return m, err
	}
	subtract := func(id graph.RelationshipID, x graph.Relationship) error {
		to, leads := o.farEnd(r, b, x)
		if !leads {
			return nil
		}
		again, err := o.beyond(r, b, b.nodeCache(r), id, to)
		m = m.minus(again)
		return err
	}
	from := r.row[b.from].NodeID()
	for i, slot := range b.avoids {
		if node := r.row[slot].NodeID(); err == nil && !holdsNode(r, b.avoids[:i], node) {
			err = r.eachBetween(from, node, b.direction, o.state(r, b).types, subtract)
		}
	}
	for _, t := range b.taken {
		if to, touches := t.otherEnd(r, from, b.direction); err == nil && touches && !holdsNode(r, b.avoids, to) {
			id := r.row[t.slot].RelationshipID()
			known, _ := r.graph().Relationship(id)
			err = subtract(id, known)
		}
	}
	return m, err
}

// otherEnd returns where the relationship leads from a node, and false if it surely does not in a direction.
func (t *takenRelationship) otherEnd(r *run, from graph.NodeID, d graph.Direction) (graph.NodeID, bool) {
	left := r.row[t.left].NodeID()
	right := r.row[t.right].NodeID()
	if left == from && (!t.directed || d != graph.Incoming) {
		return right, true
	}
	return left, right == from && (!t.directed || d != graph.Outgoing)
}

// eachMatch visits the relationships with which a branch has matches in the current row.
func (o *countBranches) eachMatch(r *run, b *branch, visit func(id graph.RelationshipID, to graph.NodeID, m matches) error) error {
	from := r.row[b.from].NodeID()
	e := r.graph().Expand(from, b.direction, o.state(r, b).types)
	for e.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		m, err := o.over(r, b, e.Relationship(), relationshipOf(&e, from))
		if err == nil && m.rows > 0 {
			err = visit(e.Relationship(), e.Other(), m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// over returns the matches of a branch that begin with a relationship, if the current row lets it take that.
func (o *countBranches) over(r *run, b *branch, id graph.RelationshipID, x graph.Relationship) (matches, error) {
	to, leads := o.farEnd(r, b, x)
	if !leads || b.unique.used(r, id) || holdsNode(r, b.avoids, to) {
		return matches{}, nil
	}
	return o.beyond(r, b, b.nodeCache(r), id, to)
}

// farEnd returns the node to which a relationship takes a branch, and false if its type, direction or nodes do not fit.
func (o *countBranches) farEnd(r *run, b *branch, x graph.Relationship) (graph.NodeID, bool) {
	from := r.row[b.from].NodeID()
	types := o.state(r, b).types
	switch {
	case types != nil && !slices.Contains(types, x.Type), !b.choice.allows(r, x.Type):
		return 0, false
	case x.Start == from && b.direction != graph.Incoming:
		return x.End, true
	}
	return x.Start, x.End == from && b.direction != graph.Outgoing
}

func holdsNode(r *run, slots []int, node graph.NodeID) bool {
	return slices.ContainsFunc(slots, func(slot int) bool { return r.row[slot].NodeID() == node })
}

func relationshipOf(e *graph.Expansion, from graph.NodeID) graph.Relationship {
	if e.Outgoing() {
		return graph.Relationship{Type: e.Type(), Start: from, End: e.Other()}
	}
	return graph.Relationship{Type: e.Type(), Start: e.Other(), End: from}
}

// eachBetween visits the relationships from one node to another. It reads the list of the node that has fewer.
func (r *run) eachBetween(from, to graph.NodeID, d graph.Direction, types []graph.Type, visit func(graph.RelationshipID, graph.Relationship) error) error {
	g := r.graph().Between(from, to, d, types)
	if from == to && !hasLoop(g, from, types) {
		return nil
	}
	if g.Degree(to, d.Opposite(), types) < g.Degree(from, d, types) {
		from, to = to, from
		d = d.Opposite()
	}
	skipped := 0
	e := g.Expand(from, d, types)
	for e.Next() {
		skipped++
		if e.Other() != to && skipped < maxSkipped {
			continue
		}
		err := r.visitRun(skipped)
		skipped = 0
		if err == nil && e.Other() == to {
			err = visit(e.Relationship(), relationshipOf(&e, from))
		}
		if err != nil {
			return err
		}
	}
	return r.visitRun(skipped)
}

// hasLoop reports whether a node has a relationship to itself, which its degree in both directions counts only once.
func hasLoop(g *graph.Graph, node graph.NodeID, types []graph.Type) bool {
	return g.Degree(node, graph.Both, types) < g.Degree(node, graph.Outgoing, types)+g.Degree(node, graph.Incoming, types)
}
