package plan

import (
	"math/bits"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// statistics is everything that the planner knows about a graph. It records every fact it reads, so that a plan is
// reused for exactly the graphs with the same facts, and does not depend on the other graphs on which the query ran.
type statistics struct {
	graph *graph.Graph
	facts []fact
}

// fact is one fact about a graph. Numbers are rounded: see coarse.
type fact struct {
	kind    factKind
	name    string
	number  uint64
	indexes []graph.IndexDefinition
	keys    []string
}

type factKind uint8

const (
	factNodes        factKind = iota // the number of nodes
	factLabel                        // the number of nodes with the label
	factType                         // the number of relationships of the type
	factIndexes                      // the online indexes on nodes with the label
	factTypeIndexes                  // the same on relationships of the type
	factDistinct                     // the number of distinct values in an index
	factEntries                      // the number of entries in an index
	factRequired                     // the properties that constraints require of nodes with the label
	factTypeRequired                 // the same of relationships of the type
)

func (s *statistics) fact(kind factKind, name string) fact {
	for _, l := range s.facts {
		if l.kind == kind && l.name == name {
			return l
		}
	}
	l := coarseFact(s.graph, kind, name)
	s.facts = append(s.facts, l)
	return l
}

func (s *statistics) nodes() float64 { return float64(s.fact(factNodes, "").number) }

func (s *statistics) label(name string) float64 { return float64(s.fact(factLabel, name).number) }

func (s *statistics) typ(name string) float64 { return float64(s.fact(factType, name).number) }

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

// coarseFact is readFact with a rounded number.
func coarseFact(g *graph.Graph, kind factKind, name string) fact {
	l := readFact(g, kind, name)
	l.number = coarse(l.number)
	return l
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
func readFact(g *graph.Graph, kind factKind, name string) fact {
	l := fact{kind: kind, name: name}
	switch kind {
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
		l.indexes = indexesOver(g, graph.NodeEntity, name)
	case factTypeIndexes:
		l.indexes = indexesOver(g, graph.RelationshipEntity, name)
	case factRequired:
		l.keys = requiredProperties(g, graph.NodeEntity, name)
	case factTypeRequired:
		l.keys = requiredProperties(g, graph.RelationshipEntity, name)
	case factEntries:
		if x, ok := g.Index(name); ok {
			l.number = x.Len()
		}
	case factDistinct:
		if x, ok := g.Index(name); ok {
			l.number = x.DistinctEstimate()
		}
	}
	return l
}

// indexesOver returns the online indexes on a label or type.
func indexesOver(g *graph.Graph, entity graph.EntityKind, over string) []graph.IndexDefinition {
	if g.Meta().SchemaVersion == 0 {
		return nil
	}
	return slices.DeleteFunc(g.Indexes(), func(d graph.IndexDefinition) bool {
		planned := d.Kind == graph.RangeIndex || d.Kind == graph.TextIndex || d.Kind == graph.PointIndex
		return !planned || d.Entity != entity || d.LabelsOrTypes[0] != over || d.State != graph.IndexOnline
	})
}

// requiredProperties returns the sorted properties that existence and key constraints require.
func requiredProperties(g *graph.Graph, entity graph.EntityKind, over string) []string {
	if g.Meta().SchemaVersion == 0 {
		return nil
	}
	var keys []string
	for _, c := range g.Constraints() {
		if c.Kind.Mandatory() && c.Entity == entity && c.LabelOrType == over {
			keys = append(keys, c.Properties...)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Holds reports whether planning on this graph would give the same plan.
func (p *Plan) Holds(g *graph.Graph) bool {
	for _, l := range p.facts {
		now := coarseFact(g, l.kind, l.name)
		if now.number != l.number || !slices.EqualFunc(now.indexes, l.indexes, sameIndex) || !slices.Equal(now.keys, l.keys) {
			return false
		}
	}
	return true
}

func sameIndex(a, b graph.IndexDefinition) bool {
	return a.Name == b.Name && a.Kind == b.Kind && slices.Equal(a.Properties, b.Properties)
}
