package graph

import (
	"errors"

	"github.com/hivellm/nexus/graph/value"
)

// Cypher lets a statement delete a node before its relationships, but the operations of the log must delete the relationships first.
// In between, the node is pending: it has lost its labels and properties, so no index or constraint knows it, and the draft's versions
// treat it as deleted. Only its relationships still lead to it.
//
// Invariant: a draft with a pending node does not pass Check, so no published version has one.

// DeleteNodeOrDefer deletes a node, and reports whether it is gone. A node that still has relationships becomes pending instead, and
// DeleteNode must be called for it after they are deleted.
func (d *Draft) DeleteNodeOrDefer(id NodeID) (gone bool, err error) {
	err = d.DeleteNode(id)
	if _, connected := errors.AsType[*ConnectedError](err); !connected {
		return err == nil, err
	}
	g := d.m.g
	if g.pending.has(uint64(id)) {
		return false, nil
	}
	// The labels go first, since their constraints may require the properties.
	if _, err := d.RemoveLabels(id, g.Untracked().LabelStrings(id)); err != nil {
		return false, err
	}
	if err := removeProperties(d, id); err != nil {
		return false, err
	}
	pending := idSet{}
	if g.pending != nil {
		pending = *g.pending
	}
	pending.add(uint64(id), g.token)
	g.pending = &pending
	d.frozen = nil
	d.begun = nil
	return false, nil
}

// removeProperties removes all properties of a node with one operation.
func removeProperties(d *Draft, id NodeID) error {
	g := d.m.g
	var writes []PropertyWrite
	s := scanProperties(g.propertiesOf(NodeEntity, uint64(id)))
	for p, ok := s.next(); ok; p, ok = s.next() {
		writes = append(writes, PropertyWrite{Key: g.PropertyKeyName(p.key)})
	}
	_, done, err := d.TrySetProperties(NodeEntity, uint64(id), writes)
	for i := 0; !done && err == nil && i < len(writes); i++ { // to learn which limit is in the way
		_, err = d.SetNodeProperty(id, writes[i].Key, value.Null)
	}
	return err
}

// endPending notes that a node has been deleted.
func endPending(g *Graph, id NodeID) {
	if !g.pending.has(uint64(id)) {
		return
	}
	pending := *g.pending
	pending.remove(uint64(id), g.token)
	g.pending = &pending
	if pending.count == 0 {
		g.pending = nil
	}
}

// checkNonePending returns a *ConnectedError if a node is pending.
func checkNonePending(g *Graph) error {
	if g.pending == nil {
		return nil
	}
	first := setCursor{set: g.pending}
	id, _ := first.next()
	return &ConnectedError{Node: NodeID(id), Relationships: g.Degree(NodeID(id), Both, nil)}
}

// IsPending reports whether a node is deleted, but still has relationships.
func IsPending(g *Graph, id NodeID) bool { return g.pending.has(uint64(id)) }

// NodesWithPending is Graph.Nodes for a scan that looks for the ends of relationships.
func NodesWithPending(g *Graph) NodeCursor {
	cursor := g.Nodes()
	cursor.ids.pending = nil
	return cursor
}

// NodeCount returns the number of nodes that Nodes visits.
func NodeCount(g *Graph) uint64 {
	if g.pending != nil {
		return g.Meta().Nodes - g.pending.count
	}
	return g.Meta().Nodes
}
