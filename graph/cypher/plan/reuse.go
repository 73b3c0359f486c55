package plan

import (
	varint "encoding/binary"
	"reflect"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Planning is a function of the query, the basis and the facts that it reads. These methods let a cache find a plan by those facts,
// and keep one copy of a plan that many different facts give.

// AppendFacts appends the values of the facts that the plan was made from.
func (p *Plan) AppendFacts(key []byte) []byte {
	for i := range p.facts {
		key = p.facts[i].appendValue(key)
	}
	return key
}

// AppendFactsOf appends the values that the plan's facts have in a graph, or in given. If they are those of another plan with the
// same facts, MakeFrom would give that plan. read, unless it is nil, receives the facts as a Basis has them.
func (p *Plan) AppendFactsOf(key []byte, g *graph.Graph, given []Fact, read *[]Fact) []byte {
	s := statistics{graph: g, given: given}
	for i := range p.facts {
		f := s.read(p.facts[i].factKey)
		key = f.appendValue(key)
		if read != nil {
			*read = f.appendSent(*read)
		}
	}
	return key
}

func (f *fact) appendValue(key []byte) []byte {
	switch f.kind {
	case factIndexes, factTypeIndexes:
		key = varint.AppendUvarint(key, uint64(len(f.indexes)))
		for i := range f.indexes {
			d := &f.indexes[i]
			key = appendTexts(appendTexts(append(key, byte(d.Kind)), d.Name, d.OwningConstraint), d.Properties...)
		}
		return key
	case factRequired, factTypeRequired, factVectorLabels, factVectorTypes:
		return appendTexts(key, f.keys...)
	}
	return varint.AppendUvarint(key, f.number)
}

func appendTexts(key []byte, texts ...string) []byte {
	key = varint.AppendUvarint(key, uint64(len(texts)))
	for _, text := range texts {
		key = append(varint.AppendUvarint(key, uint64(len(text))), text...)
	}
	return key
}

// HasFactsOf reports whether two plans have read the same facts, whatever their values, and have the same basis otherwise.
func (p *Plan) HasFactsOf(other *Plan) bool {
	return p.basis.SameButForFacts(&other.basis) && slices.EqualFunc(p.facts, other.facts, func(a, b fact) bool { return a.factKey == b.factKey })
}

// RunsLike reports whether two plans of a query differ in nothing but their facts.
func (p *Plan) RunsLike(other *Plan) bool {
	a, b := *p, *other
	a.facts = nil
	a.basis = Basis{}
	b.facts = nil
	b.basis = Basis{}
	return p.basis.SameButForFacts(&other.basis) && reflect.DeepEqual(&a, &b)
}
