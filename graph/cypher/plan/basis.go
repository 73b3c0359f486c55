package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Basis is all that a plan depends on besides its query and the constraints. With it another node makes the same plan, and so
// gives rows in the same order. Any rules and facts give a correct plan. It is immutable.
type Basis struct {
	Rules Rules
	// Facts replace those of the graph.
	Facts []Fact
	// Without turns refinements off, for tests that compare plans. It is not sent.
	Without Refinements `msgpack:"-"`
	// Settings make a plan that is only correct for parameters that give them, so each run replaces them with its own.
	Settings []Setting `msgpack:"-"`
}

// SameButForFacts reports whether two bases differ at most in their facts.
func (b *Basis) SameButForFacts(other *Basis) bool {
	return b.Rules == other.Rules && b.Without == other.Without && slices.EqualFunc(b.Settings, other.Settings, sameSetting)
}

func (b *Basis) refinements() Refinements {
	if !b.Rules.has(RulePushAggregates) {
		return 0
	}
	return ^b.Without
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
	return p.basis.SameButForFacts(&basis) && p.holds(&statistics{graph: g, given: basis.Facts})
}

// fromSchema reports whether a fact is the same on every node, and so no part of a basis. A plan is wrong without its constraints.
func (k factKind) fromSchema() bool {
	return k == factRequired || k == factTypeRequired || k == factVectorLabels || k == factVectorTypes
}

func basisOf(given Basis, facts []fact) Basis {
	basis := given
	basis.Facts = make([]Fact, 0, len(facts))
	for i := range facts {
		basis.Facts = facts[i].appendSent(basis.Facts)
	}
	return basis
}

// appendSent appends the fact as a basis has it, if it is a part of one.
func (f *fact) appendSent(list []Fact) []Fact {
	if f.kind.fromSchema() {
		return list
	}
	sent := Fact{Kind: uint8(f.kind), Name: f.name, With: f.with, Direction: f.direction, Number: f.number}
	for _, d := range f.indexes {
		sent.Indexes = append(sent.Indexes, d.Name)
	}
	return append(list, sent)
}

// givenFact returns what the basis says of a fact. An index that is still being built here counts: its scan reads the label instead.
func (s *statistics) givenFact(key factKey) (fact, bool) {
	at := slices.IndexFunc(s.given, func(f Fact) bool { return key == factKey{factKind(f.Kind), f.Direction, f.Name, f.With} })
	if at < 0 || key.kind.fromSchema() {
		return fact{}, false
	}
	f := fact{factKey: key, number: s.given[at].Number}
	given := s.given[at].Indexes
	if len(given) > 0 {
		entity := graph.NodeEntity
		if key.kind == factTypeIndexes {
			entity = graph.RelationshipEntity
		}
		f.indexes = indexesOver(s.graph, entity, key.name, func(d graph.IndexDefinition) bool { return slices.Contains(given, d.Name) })
	}
	return f, true
}
