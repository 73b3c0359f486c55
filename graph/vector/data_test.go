package vector

import (
	"math/rand/v2"
	"slices"
)

// records are the vectors of a version as a graph would have them.
type records map[uint64][]float32

func (r records) fetch(id uint64, dst []float32) []float32 { return append(dst, r[id]...) }

// best returns the exact answer.
func (r records) best(s Similarity, v []float32, k int, keep func(uint64) bool) []Hit {
	var hits []Hit
	for id, w := range r {
		if keep == nil || keep(id) {
			hits = append(hits, Hit{id, s.Score(v, w)})
		}
	}
	slices.SortFunc(hits, compareHits)
	return hits[:min(k, len(hits))]
}

func randomVector(random *rand.Rand, dimensions int) []float32 {
	v := make([]float32, dimensions)
	for i := range v {
		v[i] = float32(random.NormFloat64())
	}
	return v
}

// clusters makes vectors like those of a model of language: topics of different size and width, and something that all
// vectors have in common.
type clusters struct {
	random  *rand.Rand
	common  []float32
	centres [][]float32
}

func newClusters(seed uint64, dimensions, count int) *clusters {
	c := &clusters{random: rand.New(rand.NewPCG(seed, 1))}
	c.common = randomVector(c.random, dimensions)
	for range count {
		c.centres = append(c.centres, randomVector(c.random, dimensions))
	}
	return c
}

func (c *clusters) next() []float32 {
	// The smaller of two numbers: the first clusters are the largest.
	at := min(c.random.IntN(len(c.centres)), c.random.IntN(len(c.centres)))
	width := 0.4 + float32(at%7)/10
	v := randomVector(c.random, len(c.common))
	for i := range v {
		v[i] = v[i]*width + c.centres[at][i] + c.common[i]
	}
	return v
}

// overlapping makes vectors in clusters that are wider than their centres are far from zero.
func overlapping(random *rand.Rand, dimensions, count int) func() []float32 {
	centres := newClusters(random.Uint64(), dimensions, count).centres
	return func() []float32 {
		v := randomVector(random, dimensions)
		for i, f := range centres[random.IntN(count)] {
			v[i] = 1.1*v[i] + f
		}
		return v
	}
}

// flat makes vectors that are sums of a few fixed ones.
func flat(random *rand.Rand, dimensions, few int) func() []float32 {
	axes := newClusters(random.Uint64(), dimensions, few).centres
	return func() []float32 {
		v := make([]float32, dimensions)
		for at, share := range randomVector(random, few) {
			for i, f := range axes[at] {
				v[i] += share * f
			}
		}
		return v
	}
}

// filled returns an index of vectors that next makes, with ids from 0 on, and their records.
func filled(config Config, n int, next func() []float32) (*Index, records) {
	x, all := New(config), make(records, n)
	for id := range uint64(n) {
		all[id] = next()
		x.Set(id, all[id], 1)
	}
	return &x, all
}
