package algorithm

import (
	"slices"
	"testing"
)

func knnOf(k int, features ...Feature) KNNOptions {
	return KNNOptions{Features: features, TopK: k, MaxIterations: 100, RandomJoins: 10, SampleRate: 0.5, DeltaThreshold: 0.001}
}

func randomVectors(metric Metric, nodes, dimension int) Feature {
	f, rng := Feature{Metric: metric, Offsets: []int{0}}, random(nodes)
	for range nodes {
		for range dimension {
			f.Vectors = append(f.Vectors, rng.unit()-0.5)
		}
		f.Offsets = append(f.Offsets, len(f.Vectors))
	}
	return f
}

// neighbourSets gives each node the set of its other neighbours, in descending order.
func neighbourSets(g *Graph) Feature {
	f := Feature{Metric: Jaccard, Offsets: []int{0}}
	for u := range uint32(g.Nodes()) {
		eachNeighbour(newMeter(serial), g, u, func(v uint32, _ float64) { f.Items = append(f.Items, -int64(v)) })
		f.Offsets = append(f.Offsets, len(f.Items))
	}
	return f
}

func TestKNN_FindsNearlyAllNeighboursWithoutComparingAllPairs(t *testing.T) {
	t.Parallel()
	const n, k, every = 4000, 5, 20
	g := recipe{1, n, 3 * n, 1, 0}.graph(directed)
	for _, metric := range []Metric{Cosine, Euclidean} {
		o, m := knnOf(k, randomVectors(metric, n, 12)), newMeter(serial)
		o.RandomWalk = metric == Euclidean
		got, x, found := must(KNN(serial, g, o)), newMeasure(m, o.Features[0]), 0
		for u := uint32(0); u < n; u += every {
			best := Heap[SimilarPair]{Before: pairOrder(false)}
			for v := range uint32(n) {
				if v != u {
					best.offer(SimilarPair{u, v, x.similarity(m, u, v)}, k)
				}
			}
			for _, want := range best.Items {
				if slices.Contains(got.Pairs[u*k:][:k], want) {
					found++
				}
			}
		}
		recall := float64(found) / (k * n / every)
		if t.Logf("metric %d: recall %.3f after %d iterations and %d pairs", metric, recall, got.RanIterations, got.PairsConsidered); recall < 0.98 || !got.DidConverge || got.PairsConsidered > n*n/2 {
			t.Errorf("metric %d: want convergence, and a recall of 0.98 with half of the pairs", metric)
		}
	}
}
