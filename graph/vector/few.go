package vector

import "slices"

// An Index takes the memory of about forty vectors before it holds any. For fewer, a list of ids and SearchAmong do better.

// SearchAmong returns the nearest vectors of a few entities, best first, equal scores by id. It fetches all of them.
func SearchAmong(c Config, ids []uint64, q Query) ([]Hit, error) {
	if err := q.check(c); err != nil {
		return nil, err
	}
	if err := q.charge(len(ids)*hitBytes + 4*c.Dimensions); err != nil {
		return nil, err
	}
	hits := make([]Hit, 0, len(ids))
	reference := c.Similarity.referenceOf(q.Vector)
	var v []float32
	for _, id := range ids {
		if q.Keep == nil || q.Keep(id) {
			v = q.Fetch(id, v[:0])
			hits = append(hits, Hit{id, reference.score(v)})
		}
	}
	slices.SortFunc(hits, compareHits)
	return hits[:min(q.K, len(hits))], nil
}

// IDs returns the entities that have a vector, sorted.
func (x *Index) IDs() []uint64 {
	if x.root == nil {
		return nil
	}
	ids := make([]uint64, 0, x.Len())
	for _, page := range x.root.pages {
		for _, p := range page.partitions {
			for i := 0; p != nil && i < p.n; i++ {
				ids = append(ids, p.id(i))
			}
		}
	}
	slices.Sort(ids)
	return ids
}
