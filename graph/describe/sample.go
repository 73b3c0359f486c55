package describe

import (
	"cmp"
	"iter"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// shareOf returns how many entities of each label or type are sampled if there are so many names.
func shareOf(names int) uint64 {
	return uint64(max(1, min(SampleSize, maxSampled/max(1, names))))
}

// someNodes returns the first nodes with a label, up to a number.
func someNodes(g *graph.Graph, label string, most uint64) iter.Seq[graph.NodeID] {
	return func(yield func(graph.NodeID) bool) {
		l, _ := g.Label(label)
		cursor := g.NodesWithLabel(l)
		for range most {
			if id, more := cursor.Next(); !more || !yield(id) {
				return
			}
		}
	}
}

// someRelationships returns the first relationships of a type, up to a number.
func someRelationships(g *graph.Graph, name string, most uint64) iter.Seq[graph.RelationshipID] {
	return func(yield func(graph.RelationshipID) bool) {
		t, _ := g.Type(name)
		cursor := g.RelationshipsOfType(t)
		for range most {
			if id, more := cursor.Next(); !more || !yield(id) {
				return
			}
		}
	}
}

// propertySample collects the properties of sampled entities.
type propertySample struct {
	g        *graph.Graph
	kind     func(value.Value) string
	pause    func() error
	err      error // of pause
	entities uint64
	keys     map[graph.PropertyKey]*Property
}

// kindName is the usual name of a value's type.
func kindName(v value.Value) string { return v.Kind().String() }

func (s *propertySample) node(id graph.NodeID) error {
	s.entities++
	s.g.VisitNodeProperties(id, s.note)
	return cmp.Or(s.err, s.pause())
}

func (s *propertySample) relationship(id graph.RelationshipID) error {
	s.entities++
	s.g.VisitRelationshipProperties(id, s.note)
	return cmp.Or(s.err, s.pause())
}

// largeValueBytes is the decoded size from which a sample pauses after one value. It keeps no value, so it reserves no memory for them.
const largeValueBytes = 64 << 10

func (s *propertySample) note(key graph.PropertyKey, v value.Value) bool {
	p := s.keys[key]
	if p == nil {
		if s.keys == nil {
			s.keys = map[graph.PropertyKey]*Property{}
		}
		p = &Property{Name: s.g.PropertyKeyName(key)}
		s.keys[key] = p
	}
	p.Count++
	if kind := s.kind(v); !slices.Contains(p.Kinds, kind) {
		p.Kinds = append(p.Kinds, kind)
	}
	if v.Spread() > largeValueBytes {
		s.err = s.pause()
	}
	return s.err == nil
}
