package advice

import (
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

// count returns the exact number of an owner's nodes or relationships.
func (r *review) count(o owner) uint64 {
	label, isLabel := r.g.Label(o.name)
	t, isType := r.g.Type(o.name)
	switch {
	case o == owner{}:
		return r.g.Meta().Nodes
	case o.name == "":
		return r.g.Meta().Relationships
	case o.relationship && isType:
		return r.g.TypeCount(t)
	case !o.relationship && isLabel:
		return r.g.LabelCount(label)
	}
	return 0
}

func (r *review) used(names []string, relationship bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return r.count(owner{name, relationship}) == 0 })
}

// sampled qualifies a note about an owner that was not looked at whole.
func (r *review) sampled(o owner) string {
	if r.count(o) <= maxSample {
		return ""
	}
	return fmt.Sprintf(" (in a sample of %d)", maxSample)
}

// sample returns the ids of an owner's first nodes or relationships.
func (r *review) sample(o owner) iter.Seq[uint64] {
	nodes := r.g.Nodes()
	relationships := r.g.Relationships()
	if label, known := r.g.Label(o.name); known {
		nodes = r.g.NodesWithLabel(label)
	}
	if t, known := r.g.Type(o.name); known {
		relationships = r.g.RelationshipsOfType(t)
	}
	if o.relationship {
		return firstIDs(r, relationships.Next)
	}
	return firstIDs(r, nodes.Next)
}

func firstIDs[ID ~uint64](r *review, next func() (ID, bool)) iter.Seq[uint64] {
	return func(yield func(uint64) bool) {
		for n := 0; n < maxSample && r.spend(0); n++ {
			if id, more := next(); !more || !yield(uint64(id)) {
				return
			}
		}
	}
}

// values returns those of a property in an owner's sample.
func (r *review) values(o owner, name string) iter.Seq[value.Value] {
	return func(yield func(value.Value) bool) {
		key, known := r.g.PropertyKey(name)
		if !known {
			return
		}
		for id := range r.sample(o) {
			var v value.Value
			if o.relationship {
				v = r.g.RelationshipProperty(graph.RelationshipID(id), key)
			} else {
				v = r.g.NodeProperty(graph.NodeID(id), key)
			}
			r.visits += int(v.Spread()) / visitBytes
			if !v.IsNull() && !yield(v) {
				return
			}
		}
	}
}

// keys returns the property keys in an owner's sample.
func (r *review) keys(o owner) []string {
	found := map[string]bool{}
	note := func(key graph.PropertyKey, v value.Value) bool {
		name := r.g.PropertyKeyName(key)
		found[name] = true
		r.visits += (len(name) + int(v.Spread())) / visitBytes
		return true
	}
	looked := 0
	for id := range r.sample(o) {
		looked++
		if looked > maxExamples {
			break
		}
		if o.relationship {
			r.g.VisitRelationshipProperties(graph.RelationshipID(id), note)
		} else {
			r.g.VisitNodeProperties(graph.NodeID(id), note)
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// maxExamples is how many nodes or relationships are looked at for what to suggest.
const maxExamples = 64

// connects reports whether a sampled relationship leads from one label to another; "" is any.
func (r *review) connects(from string, by owner, to string) bool {
	has := func(id graph.NodeID, name string) bool {
		label, known := r.g.Label(name)
		return !known || r.g.HasLabel(id, label)
	}
	for id := range r.sample(by) {
		if link, _ := r.g.Relationship(graph.RelationshipID(id)); has(link.Start, from) && has(link.End, to) {
			return true
		}
	}
	return false
}

// around returns how some nodes of a label are connected.
func (r *review) around(label string) (found []describe.Pattern) {
	looked := 0
	for id := range r.sample(owner{name: label}) {
		looked++
		if label == "" || looked > maxExamples {
			break
		}
		x := r.g.Expand(graph.NodeID(id), graph.Both, nil)
		for n := 0; n < maxExamples && x.Next() && r.spend(0); n++ {
			others := r.g.LabelStrings(x.Other())
			for _, other := range others[:min(len(others), maxListed)] {
				p := describe.Pattern{From: label, Type: r.g.TypeName(x.Type()), To: other}
				if !x.Outgoing() {
					p.From, p.To = p.To, p.From
				}
				if len(found) < maxExamples && !slices.Contains(found, p) {
					found = append(found, p)
				}
			}
		}
	}
	return found
}
