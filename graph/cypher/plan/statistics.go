package plan

import (
	"math"
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// statistics is everything that the planner knows about a graph. It records every fact it reads, so that a plan is
// reused for exactly the graphs with the same facts, and does not depend on the other graphs on which the query ran.
type statistics struct {
	graph *graph.Graph
	facts []fact
	work  bind.Checkpoints
	// places has the positions of the facts after the first fewFacts.
	places map[factKey]int
	// given are the facts of a Basis. exact leaves numbers as they are, for display.
	given []Fact
	exact bool
	// filled is, by kind of entity, what the statement may have filled before the clause that is being planned ends.
	filled [2]filled
}

// fact is one fact about a graph. Numbers are rounded: see coarse.
type fact struct {
	factKey
	number  uint64
	indexes []graph.IndexDefinition
	keys    []string
}

type factKey struct {
	kind       factKind
	direction  graph.Direction
	name, with string
}

type factKind uint8

const (
	factNodes         factKind = iota // the number of nodes
	factLabel                         // the number of nodes with the label
	factType                          // the number of relationships of the type
	factIndexes                       // the online indexes on nodes with the label
	factTypeIndexes                   // the same on relationships of the type
	factDistinct                      // the number of distinct values in an index
	factEntries                       // the number of entries in an index
	factRequired                      // the properties that constraints require of nodes with the label
	factTypeRequired                  // the same of relationships of the type
	factRelationships                 // the number of relationships
	// The others come from samples.
	factLabelledEnds // the share, in sharedBy, of the type's relationships in the direction that belong to a node with the label
	factEndNodes     // the number of nodes that could have such a relationship
	factEndDegree    // the degree of the node that a random one belongs to
	factValues       // among how many nodes with the label one has a given value of the property
	// factManyStarts is 1 if a Probe has found many rows at the symbol with this slot. Only a basis can say so.
	factManyStarts
	factVectorLabels // the labels of the vector index with the name, or of all
	factVectorTypes  // the same for types
	factComplete     // 1 if the index has an entry for each node with the label
	// factDegree is the number of relationships that a Probe has found at a node with a key, plus 1. Only a basis can say so.
	factDegree
)

// sharedBy is the number that stands for a share of 1.
const sharedBy = 1024

func (s *statistics) fact(kind factKind, name string) fact {
	return s.keyed(factKey{kind: kind, name: name})
}

func (s *statistics) keyed(key factKey) fact {
	s.work.Step()
	const fewFacts = 32 // which are found faster without a map
	for i := range min(len(s.facts), fewFacts) {
		if s.facts[i].factKey == key {
			return s.facts[i]
		}
	}
	if at, known := s.places[key]; known {
		return s.facts[at]
	}
	l := s.read(key)
	if len(s.facts) >= fewFacts {
		if s.places == nil {
			s.places = map[factKey]int{}
		}
		s.places[key] = len(s.facts)
	}
	s.facts = append(s.facts, l)
	return l
}

func (s *statistics) read(key factKey) fact {
	if l, given := s.givenFact(key); given {
		return l
	}
	l := readFact(s.graph, key)
	if !s.exact {
		l.number = coarse(l.number)
	}
	return l
}

func (s *statistics) relationships() float64 {
	return assumedSize(s.fact(factRelationships, ""), s.filled[graph.RelationshipEntity].created)
}

// labelledEnds is never 0: a sample misses what is rare.
func (s *statistics) labelledEnds(typ string, d graph.Direction, label string) float64 {
	return min(1, float64(max(1, s.keyed(factKey{factLabelledEnds, d, typ, label}).number))/sharedBy)
}

func (s *statistics) endNodes(typ string, d graph.Direction) float64 {
	return float64(s.keyed(factKey{kind: factEndNodes, direction: d, name: typ}).number)
}

func (s *statistics) endDegree(typ string, d graph.Direction) float64 {
	return float64(s.keyed(factKey{kind: factEndDegree, direction: d, name: typ}).number)
}

func (s *statistics) equalShare(label, key string) float64 {
	return 1 / float64(max(1, s.keyed(factKey{kind: factValues, name: label, with: key}).number))
}

func (s *statistics) nodes() float64 {
	return assumedSize(s.fact(factNodes, ""), s.filled[graph.NodeEntity].created)
}

func (s *statistics) label(name string) float64 {
	return assumedSize(s.fact(factLabel, name), s.filled[graph.NodeEntity].has(name))
}

func (s *statistics) typ(name string) float64 {
	return assumedSize(s.fact(factType, name), s.filled[graph.RelationshipEntity].has(name))
}

func (s *statistics) indexes(entity graph.EntityKind, over string) []graph.IndexDefinition {
	if entity == graph.RelationshipEntity {
		return s.fact(factTypeIndexes, over).indexes
	}
	return s.fact(factIndexes, over).indexes
}

func (s *statistics) required(entity graph.EntityKind, over string) []string {
	if entity == graph.RelationshipEntity {
		return s.fact(factTypeRequired, over).keys
	}
	return s.fact(factRequired, over).keys
}

func (s *statistics) entries(index string) float64 {
	return float64(s.fact(factEntries, index).number)
}

func (s *statistics) distinct(index string) float64 {
	return float64(s.fact(factDistinct, index).number)
}

// isComplete reports whether an index has all nodes of a label that is worth a seek, and that the statement does not fill.
func (s *statistics) isComplete(d graph.IndexDefinition) bool {
	label := d.LabelsOrTypes[0]
	return !s.filled[graph.NodeEntity].has(label) && s.label(label) >= minHashed && s.keyed(factKey{kind: factComplete, name: d.Name, with: label}).number > 0
}

// exactBits is the number of significant bits that the planner uses: numbers below 64 are exact, larger ones to about 3
// %. This way a cached plan survives most writes, and still depends only on the graph.
const exactBits = 6

func coarse(n uint64) uint64 {
	if surplus := bits.Len64(n) - exactBits; surplus > 0 {
		return n >> surplus << surplus
	}
	return n
}

// readFact reads a fact from a graph.
func readFact(g *graph.Graph, key factKey) fact {
	l := fact{factKey: key}
	name := key.name
	switch key.kind {
	case factRelationships:
		l.number = g.Meta().Relationships
	case factLabelledEnds, factEndNodes, factEndDegree, factValues:
		l.number = uint64(math.Round(sampledFact(g, key)))
	case factNodes:
		l.number = g.Meta().Nodes
	case factLabel:
		if label, ok := g.Label(name); ok {
			l.number = g.LabelCount(label)
		}
	case factType:
		if t, ok := g.Type(name); ok {
			l.number = g.TypeCount(t)
		}
	case factIndexes:
		l.indexes = indexesOver(g, graph.NodeEntity, name, online)
	case factTypeIndexes:
		l.indexes = indexesOver(g, graph.RelationshipEntity, name, online)
	case factRequired:
		l.keys = g.Schema().RequiredProperties(graph.NodeEntity, name)
	case factTypeRequired:
		l.keys = g.Schema().RequiredProperties(graph.RelationshipEntity, name)
	case factVectorLabels:
		l.keys = vectorNames(g, graph.NodeEntity, name)
	case factVectorTypes:
		l.keys = vectorNames(g, graph.RelationshipEntity, name)
	case factEntries:
		if x, ok := g.Schema().Index(name); ok {
			l.number = x.Len()
		}
	case factComplete:
		if readFact(g, factKey{kind: factEntries, name: name}).number == readFact(g, factKey{kind: factLabel, name: key.with}).number {
			l.number = 1
		}
	case factDistinct:
		if x, ok := g.Schema().Index(name); ok {
			l.number = x.DistinctEstimate()
		}
	}
	return l
}

func sampledFact(g *graph.Graph, key factKey) float64 {
	if key.kind == factValues {
		label, known := g.Label(key.name)
		property, used := g.PropertyKey(key.with)
		if !known || !used {
			return 1 / equalShare
		}
		return 1 / g.Estimates().EqualShare(label, property)
	}
	t, known := g.Type(key.name)
	switch {
	case !known:
	case key.kind == factEndNodes:
		return float64(g.Estimates().EndNodes(t, key.direction))
	case key.kind == factEndDegree:
		return g.Estimates().EndDegree(t, key.direction)
	default:
		if label, known := g.Label(key.with); known {
			return sharedBy * g.Estimates().LabelledEnds(t, key.direction, label)
		}
	}
	return 0
}

func online(d graph.IndexDefinition) bool { return d.State == graph.IndexOnline }

// indexesOver returns the usable indexes on a label or type.
func indexesOver(g *graph.Graph, entity graph.EntityKind, over string, usable func(graph.IndexDefinition) bool) []graph.IndexDefinition {
	if g.Meta().SchemaVersion == 0 {
		return nil
	}
	return slices.DeleteFunc(g.Schema().IndexesOver(entity, over), func(d graph.IndexDefinition) bool {
		planned := d.Kind == graph.RangeIndex || d.Kind == graph.TextIndex || d.Kind == graph.PointIndex
		return !planned || !usable(d)
	})
}

// Holds reports whether planning on this graph would give the same plan.
func (p *Plan) Holds(g *graph.Graph) bool { return p.holds(&statistics{graph: g}) }

func (p *Plan) holds(s *statistics) bool {
	for i := range p.facts {
		l := &p.facts[i]
		now := s.read(l.factKey)
		if now.number != l.number || !slices.EqualFunc(now.indexes, l.indexes, sameIndex) || !slices.Equal(now.keys, l.keys) {
			return false
		}
	}
	return true
}

func sameIndex(a, b graph.IndexDefinition) bool {
	return a.Name == b.Name && a.Kind == b.Kind && a.OwningConstraint == b.OwningConstraint && slices.Equal(a.Properties, b.Properties)
}
