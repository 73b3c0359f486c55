package exec

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// remove is DELETE. It collects what to delete, and deletes it after the last row: first relationships, then nodes.
type remove struct {
	barrier
	targets []eval
	detach  bool
	at      ast.Node
	nodes   gathered[graph.NodeID]
	rels    gathered[graph.RelationshipID]
}

// gathered is a set in insertion order.
type gathered[T comparable] struct {
	seen map[T]bool
	list []T
}

// gatheredBytes is the estimated size of an entry.
const gatheredBytes = 32

func (g *gathered[T]) add(r *run, id T) error {
	if g.seen[id] {
		return nil
	}
	if g.seen == nil {
		g.seen = map[T]bool{}
	}
	g.seen[id] = true
	g.list = value.Append(g.list, id)
	return r.hold(gatheredBytes)
}

func (c *compiler) delete(o *plan.Delete) stage {
	targets, w := c.exprs(o.Clause.Targets), c.waiting(o, o.Clause.Live, o.Last)
	return func(next operator, p *pipe) operator {
		return &remove{
			barrier: newBarrier(next, p, w), targets: targets, detach: o.Clause.Detach, at: o.Clause.At,
		}
	}
}

func (o *remove) push(r *run) error {
	for _, target := range o.targets {
		v, err := target(r)
		if err != nil {
			return err
		}
		if err := o.gather(r, v); err != nil {
			return err
		}
	}
	return o.keep(r)
}

func (o *remove) gather(r *run, v value.Value) error {
	switch v.Kind() {
	case value.KindNull:
		return nil
	case value.KindNode:
		return o.nodes.add(r, v.NodeID())
	case value.KindRelationship:
		return o.rels.add(r, v.RelationshipID())
	case value.KindPath:
		for _, id := range v.Path().Nodes {
			if err := o.nodes.add(r, id); err != nil {
				return err
			}
		}
		for _, id := range v.Path().Relationships {
			if err := o.rels.add(r, id); err != nil {
				return err
			}
		}
		return nil
	}
	return fail(o.at, ast.TypeError, "InvalidArgumentType", "DELETE expects nodes, relationships or paths, found %s", v.Kind())
}

func (o *remove) finish(r *run) error {
	g := r.draft.Peek()
	if o.detach {
		for _, id := range o.nodes.list {
			e := g.Expand(id, graph.Both, nil)
			for e.Next() {
				if err := r.step(); err != nil {
					return err
				}
				if err := o.rels.add(r, e.Relationship()); err != nil {
					return err
				}
			}
		}
	}
	if err := o.drop(r, g); err != nil {
		return err
	}
	r.release(gatheredBytes * int64(len(o.nodes.list)+len(o.rels.list)))
	o.nodes, o.rels = gathered[graph.NodeID]{}, gathered[graph.RelationshipID]{}
	return o.open(r)
}

// drop deletes what still exists.
func (o *remove) drop(r *run, g *graph.Graph) error {
	for _, id := range o.rels.list {
		if _, there := g.Relationship(id); !there {
			continue
		}
		if err := r.draft.DeleteRelationship(id); err != nil {
			return convertError(o.at, err)
		}
		r.stats.RelationshipsDeleted++
	}
	for _, id := range o.nodes.list {
		if g.HasNode(id) {
			r.doomed = value.Append(r.doomed, doomed{id, o.at})
		}
	}
	return r.deleteDoomed(false)
}

// doomed is a node that DELETE named while it still had relationships. Since a query may delete those later, they are
// only an error if they are still there at its end.
type doomed struct {
	node graph.NodeID
	at   ast.Node
}

// deleteDoomed deletes the doomed nodes that have no relationships left. At the end of the query, any others are an
// error.
func (r *run) deleteDoomed(end bool) error {
	left := r.doomed[:0]
	for _, d := range r.doomed {
		if !r.draft.Peek().HasNode(d.node) {
			continue // a later clause detached it
		}
		err := r.draft.DeleteNode(d.node)
		if connected := (*graph.ConnectedError)(nil); errors.As(err, &connected) && !end {
			left = append(left, d)
			continue
		}
		if err != nil {
			return convertError(d.at, err)
		}
		r.stats.NodesDeleted++
	}
	r.doomed = left
	return nil
}

// DoomedNodes returns the set of doomed nodes, for the procedures that must take them for deleted.
func (r *run) DoomedNodes() map[graph.NodeID]bool {
	if len(r.doomed) == 0 {
		return nil
	}
	nodes := make(map[graph.NodeID]bool, len(r.doomed))
	for _, d := range r.doomed {
		nodes[d.node] = true
	}
	return nodes
}

// hasDoomed reports whether one of some slots has a doomed node.
func hasDoomed(r *run, slots []int) bool {
	return slices.ContainsFunc(r.doomed, func(d doomed) bool {
		return slices.ContainsFunc(slots, func(slot int) bool { return r.row[slot] == value.Node(d.node) })
	})
}
