package describe

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Group tells about the nodes that have exactly these labels, or the relationships of one type.
type Group struct {
	// Names are the labels, sorted, or the type.
	Names []string
	// Sampled is how many of them were looked at. Whole is true if these were all.
	Sampled uint64
	Whole   bool
	// Properties are those that were found, sorted by name.
	Properties []Property
}

// groups collects groups by the numbers of their labels, or by their type.
type groups struct {
	g      *graph.Graph
	kind   func(value.Value) string
	charge func(bytes int) error
	known  map[string]*group
}

type group struct {
	names  []string
	whole  bool
	sample propertySample
}

// nameBytes is the memory of a name in a group, without its text.
const nameBytes = 32

// of returns the group with a key, and calls names if it is new. whole tells that all its members are sampled. A new group is charged
// with the text of its names, which its rows will have: many groups can share long labels that the database stores once.
func (s *groups) of(key string, names func() []string, whole bool) (*propertySample, error) {
	found, bytes := s.known[key], 0
	if found == nil {
		found = &group{names: names(), sample: propertySample{g: s.g, kind: s.kind, pause: func() error { return s.charge(0) }}}
		s.known[key] = found
		for _, name := range found.names {
			bytes += nameBytes + len(name)
		}
	}
	found.whole = found.whole || whole
	return &found.sample, s.charge(bytes)
}

// ofNode is of for the nodes with these labels, which a node has.
func (s *groups) ofNode(id graph.NodeID, labels []graph.Label, whole bool) (*propertySample, error) {
	var key []byte
	for _, l := range labels {
		key = binary.AppendUvarint(key, uint64(l))
	}
	return s.of(string(key), func() []string { return s.g.LabelStrings(id) }, whole)
}

func (s *groups) list() []Group {
	list := make([]Group, 0, len(s.known))
	for _, found := range s.known {
		one := Group{Names: found.names, Sampled: found.sample.entities, Whole: found.whole}
		for _, p := range found.sample.keys {
			slices.Sort(p.Kinds)
			one.Properties = append(one.Properties, *p)
		}
		slices.SortFunc(one.Properties, func(a, b Property) int { return cmp.Compare(a.Name, b.Name) })
		list = append(list, one)
	}
	slices.SortFunc(list, func(a, b Group) int { return slices.Compare(a.Names, b.Names) })
	return list
}

// Nodes samples the nodes of every label, and some of all nodes for those without one. kind names the type of a property's
// value. It calls charge for each node, with the memory that it adds; the only errors are those of charge.
func Nodes(g *graph.Graph, kind func(value.Value) string, charge func(bytes int) error) ([]Group, error) {
	labels := Labels(g)
	found := groups{g, kind, charge, map[string]*group{}}
	share := shareOf(len(labels))
	var has []graph.Label
	cursor := g.Nodes()
	for range share {
		id, more := cursor.Next()
		if !more {
			break
		}
		has = g.NodeLabels(id, has[:0])
		if len(has) == 0 {
			sample, err := found.ofNode(id, nil, g.Meta().Nodes <= share)
			if err == nil {
				err = sample.node(id)
			}
			if err != nil {
				return nil, err
			}
		}
	}
	seen := map[graph.NodeID]bool{} // the nodes with several labels: each counts once
	for _, label := range labels {
		for id := range someNodes(g, label.Name, share) {
			has = g.NodeLabels(id, has[:0])
			sample, err := found.ofNode(id, has, label.Count <= share)
			if err != nil {
				return nil, err
			}
			if seen[id] {
				continue
			}
			if len(has) > 1 {
				seen[id] = true
			}
			if err := sample.node(id); err != nil {
				return nil, err
			}
		}
	}
	return found.list(), nil
}

// Relationships samples the relationships of every type like Nodes.
func Relationships(g *graph.Graph, kind func(value.Value) string, charge func(bytes int) error) ([]Group, error) {
	types := RelationshipTypes(g)
	found := groups{g, kind, charge, map[string]*group{}}
	share := shareOf(len(types))
	for _, t := range types {
		sample, err := found.of(t.Name, func() []string { return []string{t.Name} }, t.Count <= share)
		if err != nil {
			return nil, err
		}
		for id := range someRelationships(g, t.Name, share) {
			if err := sample.relationship(id); err != nil {
				return nil, err
			}
		}
	}
	return found.list(), nil
}
