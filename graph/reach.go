package graph

import "slices"

// Hop is a step of a pattern: along a relationship to a node.
type Hop struct {
	Direction Direction
	// Types is nil for any type. A type may be listed only once.
	Types []Type
	// Labels are those that the node at the far end must have.
	Labels []Label
}

// Reach counts the relationships that a hop can take from a node. It is valid as long as its version does not change.
type Reach struct {
	graph     *Graph
	direction Direction
	types     []Type
	ends      nodeSet
}

// Reach resolves a hop. Nothing that it reads is recorded, so the version must not be tracked.
func (g Paths) Reach(h Hop) Reach {
	g.mustBeUntracked()
	r := Reach{g.Graph, h.Direction, h.Types, g.nodesWith(h.Labels)}
	if g.TypesCount(h.Types) == g.meta.Relationships { // no other type needs to be told apart
		r.types = nil
	}
	return r
}

// Count returns the number of relationships that the hop can take from a node. If it has to visit many, it calls pause for
// each and returns its error.
func (r *Reach) Count(from NodeID, pause func() error) (uint64, error) {
	return r.count(r.graph.adjacencyOf(from), from, pause)
}

// Ends returns 1 if a node has the labels of the hop's far end, and otherwise 0.
func (r *Reach) Ends(node NodeID) uint64 {
	if r.ends.flat != nil {
		return r.ends.from(uint64(node)) & 1
	}
	return oneIf(r.ends.has(node))
}

// FlatBytes returns the memory that Flattened takes; 0 if it would change nothing.
func (r *Reach) FlatBytes() int64 {
	_, words := r.graph.flatWords()
	return 8 * int64(words) * int64(min(len(r.ends.sets), 2))
}

// Flattened returns the hop with a bit for each node id, which makes testing the labels of many far ends faster.
func (r *Reach) Flattened() Reach {
	flat := *r
	flat.ends.flatten(r.graph.flatWords())
	return flat
}

// Takes reports whether a relationship is among those that Count counts.
func (r *Reach) Takes(from NodeID, id RelationshipID) bool {
	found, ok := r.graph.relationshipAt(id)
	return ok && r.takes(from, found)
}

func (r *Reach) takes(from NodeID, x Relationship) bool {
	switch {
	case x.Start == from && r.direction != Incoming:
		return r.allows(x.Type) && r.ends.has(x.End)
	case x.End == from && r.direction != Outgoing:
		return r.allows(x.Type) && r.ends.has(x.Start)
	}
	return false
}

// takesAll reports whether neither a type nor a label keeps the hop from any relationship of its direction.
func (r *Reach) takesAll() bool { return r.types == nil && r.ends.all() }

func (r *Reach) allows(t Type) bool { return r.types == nil || slices.Contains(r.types, t) }

func (r *Reach) count(a adjacency, from NodeID, pause func() error) (uint64, error) {
	switch {
	case a.hub != nil:
		return r.countLarge(from, pause)
	case r.direction != Both:
		return r.among(a.list, r.direction), nil
	}
	return r.among(a.list, Outgoing) + r.among(a.list, Incoming) - r.loops(a, from), nil
}

// among counts in the edges of one direction.
func (r *Reach) among(l edgeList, d Direction) (n uint64) {
	if r.types == nil {
		from, to := l.toward(d)
		return r.ends.count(l, from, to)
	}
	for _, t := range r.types {
		_, from, to := l.find(groupOf(d, t))
		n += r.ends.count(l, from, to)
	}
	return n
}

func (r *Reach) countLarge(from NodeID, pause func() error) (n uint64, err error) {
	if r.ends.all() {
		return r.graph.Degree(from, r.direction, r.types), nil
	}
	e := r.graph.Expand(from, r.direction, r.types)
	for ; err == nil && e.Next(); err = pause() {
		if r.ends.has(e.Other()) {
			n++
		}
	}
	return n, err
}

// loops counts the relationships from a node to itself that the hop can take, which it can in any direction.
func (r *Reach) loops(a adjacency, self NodeID) uint64 {
	if !a.mayLoop() || !r.ends.has(self) {
		return 0
	}
	return a.loops(self, r.types)
}

// each visits the relationships that the hop can take from a node, with their far ends. It pauses as Count does.
func (r *Reach) each(a adjacency, from NodeID, pause func() error, visit func(x Relationship, to NodeID)) error {
	e := r.graph.Expand(from, r.direction, r.types)
	for e.Next() {
		if a.hub != nil {
			if err := pause(); err != nil {
				return err
			}
		}
		switch to := e.Other(); {
		case !r.ends.has(to):
		case e.Outgoing():
			visit(Relationship{e.Type(), from, to}, to)
		default:
			visit(Relationship{e.Type(), to, from}, to)
		}
	}
	return nil
}
