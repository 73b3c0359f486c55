package memory

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// A plan deletes a node only if an application has added nothing to it. The update must fail if that has changed since, also if
// the application has removed as much as it has added. Nodes with the same names share one row of the check, since the plan for a
// whole scope has to fit into a query's memory.

// shape is the labels and property keys of some nodes, and the keys of their outgoing relationships that no mark lists.
type shape struct {
	labels, keys, linkKeys []string
	// nodes has a list for each node: its id, its size as nodeGrew counts it, and its newest relationship.
	nodes []value.Value
}

// guardShape adds the check that nothing is added to a node which the plan deletes, or to its outgoing relationships.
func (p *plan) guardShape(s update, id graph.NodeID) {
	own := shape{labels: p.g.LabelStrings(id)}
	p.g.VisitNodeProperties(id, func(key graph.PropertyKey, _ value.Value) bool {
		own.keys = append(own.keys, p.g.PropertyKeyName(key))
		return true
	})
	size := len(own.labels) + len(own.keys) + int(p.g.Degree(id, graph.Incoming, nil))
	newest := int64(-1)
	for x := range p.links(&entity{id: id}, graph.Incoming) {
		newest = max(newest, int64(x.Relationship()))
	}
	linkKeys := map[string]bool{}
	for x := range p.links(&entity{id: id}, graph.Outgoing) {
		newest = max(newest, int64(x.Relationship()))
		size += 1 + noteUnlistedKeys(p.g, x.Relationship(), linkKeys)
	}
	own.linkKeys = slices.Sorted(maps.Keys(linkKeys))
	name := fmt.Sprintf("%q %q %q", own.labels, own.keys, own.linkKeys)
	if s.shapes[name] == nil && s.hold(rowBytes+int64(len(name))) {
		s.shapes[name] = &own
	}
	row := value.List([]value.Value{idValue(id), value.Int(int64(size)), value.Int(newest)})
	if same := s.shapes[name]; same != nil && s.hold(rowBytes+row.Spread()) {
		same.nodes = append(same.nodes, row)
	}
}

// noteUnlistedKeys adds the keys of a relationship that its mark does not list, and returns the number of all its keys.
func noteUnlistedKeys(g graph.Reserving, id graph.RelationshipID, unlisted map[string]bool) int {
	var keys, listed []string
	g.VisitRelationshipProperties(id, func(key graph.PropertyKey, x value.Value) bool {
		keys = append(keys, g.PropertyKeyName(key))
		if g.PropertyKeyName(key) == propertyFields && x.Kind() == value.KindList {
			listed = textsOf(x)
		}
		return true
	})
	for _, key := range keys {
		if !slices.Contains(listed, key) {
			unlisted[key] = true
		}
	}
	return len(keys)
}

// checkShapes turns the shapes into rows of nodeGrew. guardShape has charged them.
func (s update) checkShapes() {
	for _, same := range s.shapes {
		row := Properties{"labels": listOf(same.labels), "keys": listOf(same.keys), "linkKeys": listOf(same.linkKeys), "nodes": value.List(same.nodes)}
		s.checks[nodeGrew] = append(s.checks[nodeGrew], row.value())
	}
}
