package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Basis is all that a plan depends on besides its query and the constraints. With it another node makes the same plan, and so
// gives rows in the same order. Any Basis gives a correct plan. It is immutable.
type Basis struct {
	Rules Rules
	// Facts replace those of the graph.
	Facts []Fact
	// Level14 asks for the join orders of feature levels 11 to 14. It is not sent: each node knows the cluster's level.
	Level14 bool `msgpack:"-"`
	// Level19 asks for the plans of the levels up to 19, likewise. Level14 implies it.
	Level19 bool `msgpack:"-"`
}

// Fact is one statistic. Its kinds are sent between nodes, and keep their numbers.
type Fact struct {
	Kind      uint8
	Name      string
	With      string          `msgpack:",omitempty"`
	Direction graph.Direction `msgpack:",omitempty"`
	Number    uint64          `msgpack:",omitempty"`
	// Indexes are the names of the indexes that were online.
	Indexes []string `msgpack:",omitempty"`
}

// Basis returns what the plan was made from.
func (p *Plan) Basis() *Basis { return &p.basis }

// Follows reports whether MakeFrom would give this plan.
func (p *Plan) Follows(g *graph.Graph, basis Basis) bool {
	return p.Rules == basis.Rules && p.basis.Level14 == basis.Level14 && p.basis.Level19 == basis.Level19 &&
		p.holds(&statistics{graph: g, given: basis.Facts})
}

// fromSchema reports whether a fact is the same on every node, and so no part of a basis. A plan is wrong without its constraints.
func (k factKind) fromSchema() bool {
	return k == factRequired || k == factTypeRequired || k == factVectorLabels || k == factVectorTypes
}

func basisOf(given Basis, facts []fact) Basis {
	basis := Basis{Rules: given.Rules, Level14: given.Level14, Level19: given.Level19, Facts: make([]Fact, 0, len(facts))}
	for _, f := range facts {
		if f.kind.fromSchema() {
			continue
		}
		sent := Fact{Kind: uint8(f.kind), Name: f.name, With: f.with, Direction: f.direction, Number: f.number}
		for _, d := range f.indexes {
			sent.Indexes = append(sent.Indexes, d.Name)
		}
		basis.Facts = append(basis.Facts, sent)
	}
	return basis
}

// givenFact returns what the basis says of a fact. An index that is still being built here counts: its scan reads the label instead.
func (s *statistics) givenFact(key factKey) (fact, bool) {
	at := slices.IndexFunc(s.given, func(f Fact) bool { return key == factKey{factKind(f.Kind), f.Direction, f.Name, f.With} })
	if at < 0 || key.kind.fromSchema() {
		return fact{}, false
	}
	f, given := fact{factKey: key, number: s.given[at].Number}, s.given[at].Indexes
	if len(given) > 0 {
		entity := graph.NodeEntity
		if key.kind == factTypeIndexes {
			entity = graph.RelationshipEntity
		}
		f.indexes = indexesOver(s.graph, entity, key.name, func(d graph.IndexDefinition) bool { return slices.Contains(given, d.Name) })
	}
	return f, true
}
