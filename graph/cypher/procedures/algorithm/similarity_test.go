package algorithm

import (
	"cmp"
	"math"
	"slices"
	"testing"
)

func similarityByDefinition(g *Graph, metric Metric, u, v uint32) float64 {
	vector := func(u uint32) []float64 {
		weights := make([]float64, g.Nodes())
		for e := g.Offsets[u]; e < g.Offsets[u+1]; e++ {
			if weights[g.Targets[e]] += g.weight(e); g.Weights == nil {
				weights[g.Targets[e]] = 1
			}
		}
		weights[u] = 0
		return weights
	}
	var least, most, sumA, sumB, dot, squaresA, squaresB float64
	other := vector(v)
	for i, a := range vector(u) {
		b := other[i]
		least, most, sumA, sumB = least+min(a, b), most+max(a, b), sumA+a, sumB+b
		dot, squaresA, squaresB = dot+a*b, squaresA+a*a, squaresB+b*b
	}
	return [...]float64{Jaccard: least / most, Overlap: least / min(sumA, sumB), Cosine: dot / math.Sqrt(squaresA*squaresB)}[metric]
}

func bestPairs(pairs []SimilarPair, top, bottom int) []SimilarPair {
	slices.SortFunc(pairs, func(a, b SimilarPair) int {
		order := cmp.Compare(b.Similarity, a.Similarity)
		if bottom > 0 {
			order = -order
		}
		return cmp.Or(order, cmp.Compare(a.Node1, b.Node1), cmp.Compare(a.Node2, b.Node2))
	})
	return pairs[:min(len(pairs), max(top, bottom))]
}

func TestNodeSimilarity_AgreesWithAllPairs(t *testing.T) {
	for seed := range 100 {
		g, rng := recipe{seed, 30, 90, 3, 50}.graph(form(seed%4)), random(seed)
		o := NodeSimilarityOptions{Metric: Metric(rng.below(3)), TopK: 1 + rng.below(6)*rng.below(8), TopN: rng.below(2) * rng.below(600),
			SimilarityCutoff: []float64{0, 1e-42, 0.25}[rng.below(3)], DegreeCutoff: 1 + rng.below(3), UpperDegreeCutoff: 4 + rng.below(20)}
		if rng.below(2) == 0 {
			o.TopK, o.BottomK, o.TopN, o.BottomN = 0, o.TopK, 0, o.TopN
		}
		degree := func(u uint32) int {
			return len(slices.DeleteFunc(slices.Compact(slices.Clone(g.Neighbours(u))), func(v uint32) bool { return v == u }))
		}
		var want []SimilarPair
		for u := range uint32(g.Nodes()) {
			var pairs []SimilarPair
			for v := range uint32(g.Nodes()) {
				if u == v || min(degree(u), degree(v)) < o.DegreeCutoff || max(degree(u), degree(v)) > o.UpperDegreeCutoff {
					continue
				}
				if score := similarityByDefinition(g, o.Metric, u, v); score >= o.SimilarityCutoff {
					pairs = append(pairs, SimilarPair{u, v, score})
				}
			}
			want = append(want, bestPairs(pairs, o.TopK, o.BottomK)...)
		}
		if o.TopN+o.BottomN > 0 {
			want = bestPairs(want, o.TopN, o.BottomN)
		}
		if got := must(NodeSimilarity(serial, g, o)).Pairs; !slices.Equal(got, want) {
			t.Fatalf("seed %d, %+v:\n got %v\nwant %v", seed, o, got, want)
		}
	}
}

func TestNodeSimilarity_JoinsBatches(t *testing.T) {
	g := recipe{1, 500, 1200, 1, 0}.graph(directed)
	o := with(defaultSimilarity, func(o *NodeSimilarityOptions) { o.TopK = math.MaxInt })
	got := must(NodeSimilarity(serial, g, o))
	if got.NodesCompared*got.NodesCompared < 2*similarityBatchPairs {
		t.Fatalf("%d nodes are too few for several batches", got.NodesCompared)
	}
	// No node has this many pairs, and all fit into one batch.
	o.TopK = similarityBatchPairs / got.NodesCompared
	wantEqual(t, "pairs", got.Pairs, must(NodeSimilarity(serial, g, o)).Pairs...)
}
