package graph

import (
	"math/bits"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/value"
)

// The planner's statistics beyond exact counts come from samples, so that writes pay nothing for them. A database keeps each
// result until a count that it depends on has changed by about an eighth. Nothing that a sample reads is recorded.

const (
	sampleSize = 256
	// maxSamples bounds the results that a database keeps.
	maxSamples = 256
	// basisBits is the number of significant bits of the counts for which a result is kept.
	basisBits = 4
)

// samples holds the results for all versions of a database.
type samples struct {
	mu   sync.Mutex
	kept map[sampleKey]sampleResult
}

type sampleKind uint8

const (
	sampleLabelledEnds sampleKind = iota
	sampleEndLabel
	sampleEndDegree
	sampleValues
)

type sampleKey struct {
	kind      sampleKind
	direction Direction
	of, with  uint64 // hashes of names, since ids are reused
}

type sampleResult struct {
	basis [2]uint64
	value float64
}

// Estimates estimates by samples how a version is connected, for the planner.
type Estimates struct{ *Graph }

// Estimates returns the part that estimates by samples how a version is connected, for the planner.
func (g *Graph) Estimates() Estimates { return Estimates{g} }

// sampled returns the kept result for two counts, or takes the sample.
func (g Estimates) sampled(key sampleKey, first, second uint64, take func() float64) float64 {
	rounded := func(n uint64) uint64 {
		surplus := max(bits.Len64(n)-basisBits, 0)
		return n >> surplus << surplus
	}
	s, basis := &g.columns.samples, [2]uint64{rounded(first), rounded(second)}
	s.mu.Lock()
	result, found := s.kept[key]
	s.mu.Unlock()
	if found && result.basis == basis {
		return result.value
	}
	result = sampleResult{basis, take()}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.kept == nil || len(s.kept) >= maxSamples {
		s.kept = map[sampleKey]sampleResult{}
	}
	s.kept[key] = result
	return result.value
}

// sample visits one id from each of up to sampleSize equal parts of a set, and returns how many.
func (s *idSet) sample(visit func(id uint64)) (n uint64) {
	if s == nil || s.count == 0 {
		return 0
	}
	parts := min(s.count, sampleSize)
	rank := func(part uint64) uint64 { // at a scattered place, since data is often periodic
		from := part * s.count / parts
		to := (part + 1) * s.count / parts
		return from + (part+1)*0x9e3779b97f4a7c15>>20%(to-from)
	}
	wanted := rank(0)
	before := uint64(0)
	for p, after := pageFrom(&s.pages, 0); p != nil; p, after = pageFrom(&s.pages, after) {
		for i, word := range p.words {
			inWord := uint64(bits.OnesCount64(word))
			for wanted < before+inWord {
				rest := word
				for range wanted - before {
					rest &= rest - 1
				}
				visit(p.id(uint64(i)<<6 + uint64(bits.TrailingZeros64(rest))))
				n++
				if n == parts {
					return n
				}
				wanted = rank(n)
			}
			before += inWord
		}
	}
	return n
}

// meanOverEnds returns the mean of a measure over the nodes from which sampled relationships of a type go in a direction.
func (g Estimates) meanOverEnds(t Type, d Direction, measure func(NodeID) float64) float64 {
	sum := 0.0
	n := itemAt(&g.typeSets, uint64(t)).sample(func(id uint64) {
		r, _ := g.relationshipAt(RelationshipID(id))
		if d == Outgoing {
			sum += measure(r.Start)
		} else {
			sum += measure(r.End)
		}
	})
	return sum / float64(max(n, 1))
}

// LabelledEnds returns about what share of the relationships of a type are Outgoing or Incoming ones of a node with a
// label.
func (g Estimates) LabelledEnds(t Type, d Direction, l Label) float64 {
	key := sampleKey{sampleLabelledEnds, d, xxhash.Sum64String(g.TypeName(t)), xxhash.Sum64String(g.LabelName(l))}
	return g.sampled(key, setCount(&g.typeSets, uint64(t)), setCount(&g.labelSets, uint64(l)), func() float64 {
		return g.meanOverEnds(t, d, func(id NodeID) float64 {
			if recordHasLabel(g.nodeRecord(id), l) {
				return 1
			}
			return 0
		})
	})
}

// EndNodes returns about how many nodes could have an Outgoing or Incoming relationship of a type: those with the
// rarest label that nine of ten such ends have, or all.
func (g Estimates) EndNodes(t Type, d Direction) uint64 {
	count := setCount(&g.typeSets, uint64(t))
	return uint64(g.sampled(sampleKey{kind: sampleEndLabel, direction: d, of: xxhash.Sum64String(g.TypeName(t))}, count, g.meta.Nodes, func() float64 {
		seen := map[Label]uint64{}
		fewest := g.meta.Nodes
		g.meanOverEnds(t, d, func(id NodeID) float64 {
			s := scanLabels(g.nodeRecord(id))
			for l, ok := s.next(); ok; l, ok = s.next() {
				seen[l]++
				if 10*seen[l] >= 9*min(count, sampleSize) {
					fewest = min(fewest, setCount(&g.labelSets, uint64(l)))
				}
			}
			return 0
		})
		return float64(fewest)
	}))
}

// EndDegree returns about how many Outgoing or Incoming relationships of a type the node has that a random one of them
// belongs to. Hubs raise it far above the mean degree.
func (g Estimates) EndDegree(t Type, d Direction) float64 {
	return g.sampled(sampleKey{kind: sampleEndDegree, direction: d, of: xxhash.Sum64String(g.TypeName(t))}, setCount(&g.typeSets, uint64(t)), 0, func() float64 {
		return g.meanOverEnds(t, d, func(id NodeID) float64 { return float64(g.adjacencyOf(id).degree(d, t)) })
	})
}

// EqualShare returns about what share of the nodes with a label have the same value of a property as a random one of
// those that have it.
func (g Estimates) EqualShare(l Label, k PropertyKey) float64 {
	count := setCount(&g.labelSets, uint64(l))
	uses := uint64(0)
	if at := itemAt(&g.keyUses, uint64(k)); at != nil {
		uses = *at
	}
	return g.sampled(sampleKey{kind: sampleValues, of: xxhash.Sum64String(g.LabelName(l)), with: xxhash.Sum64String(g.PropertyKeyName(k))}, count, uses, func() float64 {
		seen := map[uint64]uint64{}
		present := uint64(0)
		pairs := uint64(0)
		n := itemAt(&g.labelSets, uint64(l)).sample(func(id uint64) {
			if v := decodeFound(g.findProperty(NodeEntity, uint64(id), k)); !v.IsNull() {
				hash := value.Hash(v, 0)
				pairs += seen[hash]
				present++
				seen[hash]++
			}
		})
		return min(1, 1/float64(max(count, 1))+float64(2*pairs)/float64(max(present*n, 1)))
	})
}
