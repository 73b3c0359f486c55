package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/vector"
)

// The costs of a vector search, in units of about 10 ns.
const (
	// Fetching and comparing an exact vector costs fetchCost, and 1 for every fetchedComponents.
	fetchCost, fetchedComponents = 20, 5
	// Comparing a rounded vector in the index costs 1, and 1 for every roundedComponents. A search compares up to about maxCompared.
	roundedComponents, maxCompared = 256, 10 << 10
)

func exactCost(vectors, dimensions int) float64 {
	return float64(vectors) * (fetchCost + float64(dimensions)/fetchedComponents)
}

// Cost estimates the time of Nearest, in units of about 10 ns.
func (s Search) Cost(n Nearest) float64 {
	entries := int(s.x.searched.entries())
	compared := entries
	if !n.Exact {
		compared = min(entries, maxCompared)
	}
	return float64(compared)*(1+float64(len(n.Vector))/roundedComponents) + exactCost(min(entries, 2*n.K), len(n.Vector))
}

// NearestAmong is Nearest among the entities with some ids, which are sorted and replace n.Keep. Those that the index does not have
// are ignored. Few entities are compared without the index, and the answer is then exact.
func (s Search) NearestAmong(ids []uint64, n Nearest) ([]Hit, error) {
	v := s.x.searched.(*vectors)
	i, found := v.find(len(n.Vector))
	// The rarer the entities are, the more of the index a search goes through.
	passedOver := float64(v.entries()) * min(1, float64(maxCompared)/float64(len(ids)+1))
	if !found || !v.compares(n.Vector) || exactCost(len(ids), len(n.Vector)) > s.Cost(n)+passedOver {
		n.Keep = func(id uint64) bool { _, among := slices.BinarySearch(ids, id); return among }
		return s.Nearest(n)
	}
	var floats []float32
	hits, err := vector.SearchAmong(v.parts[i].index.Config(), ids, vector.Query{
		Vector: n.Vector, K: n.K, Charge: n.Charge,
		Keep: func(id uint64) bool {
			raw, _ := s.g.findProperty(s.x.definition.Entity, id, s.x.keys[0])
			return s.covers(id) && v.read(&floats, raw) && len(floats) == len(n.Vector)
		},
		Fetch: func(uint64, []float32) []float32 { return floats }, // Keep has just read them
	})
	return hitsOf(hits, func(h vector.Hit) Hit { return Hit(h) }), err
}

// covers reports whether an entity has one of the index's labels or types.
func (s Search) covers(id uint64) bool {
	if s.x.definition.Entity == NodeEntity {
		return s.x.coversNode(nodeFields(s.g.nodeRecord(NodeID(id))))
	}
	r, exists := s.g.relationshipAt(RelationshipID(id))
	return exists && s.x.coversType(r.Type)
}
