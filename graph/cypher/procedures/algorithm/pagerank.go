package algorithm

import "sync/atomic"

// PageRankOptions configures PageRank and ArticleRank.
type PageRankOptions struct {
	// DampingFactor is dampingFactor, at least 0 and below 1. GDS's default is 0.85.
	DampingFactor float64
	// MaxIterations is maxIterations, at least 1; the first iteration only sets the initial scores. GDS's default is 20.
	MaxIterations int
	// Tolerance is tolerance: a node passes on a change of its score only if it is larger. GDS's default is 1e-7.
	Tolerance float64
	// SourceNodes is sourceNodes, the nodes at which a walk restarts. GDS's default is empty, which means all nodes.
	SourceNodes []uint32
}

// PageRankResult is the result of PageRank and ArticleRank.
type PageRankResult struct {
	// Scores has a score for each node. Scores are not normalised: a node without incoming edges has 1 - DampingFactor.
	Scores []float64
	// RanIterations is MaxIterations, or on convergence the number of iterations in which scores were passed on.
	RanIterations int
	DidConverge   bool
}

// PageRank computes score(v) = 1 - d + d × Σ score(u) × weight(u, v) / (sum of u's weights), over the edges into v.
// The score of a node without outgoing edges is not redistributed. Negative weights count as 0; all must be finite.
func PageRank(r Runner, g *Graph, o PageRankOptions) (PageRankResult, error) {
	return rank(r, g, o, 0)
}

// ArticleRank is PageRank with the average degree added to each divisor, which weakens nodes with few edges.
func ArticleRank(r Runner, g *Graph, o PageRankOptions) (PageRankResult, error) {
	return rank(r, g, o, float64(len(g.Targets))/float64(max(g.Nodes(), 1)))
}

// ranking passes on changes of scores, not scores, as the tolerance is defined on them. Each node pulls from its
// incoming edges, so that its sum has one writer and a fixed order.
type ranking struct {
	PageRankOptions
	incoming        *Graph
	scores, divisor []float64
	// shares is what each node passes on for a unit of weight in this iteration, and nextShares in the next.
	shares, nextShares []float64
	active             atomic.Bool
}

func rank(r Runner, g *Graph, o PageRankOptions, extraDegree float64) (PageRankResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, 4*8*n, reverseBytes(g), jobBytes(r, 0, 0)); err != nil {
		return PageRankResult{}, err
	}
	if err := finiteWeights.check(m, g); err != nil {
		return PageRankResult{}, err
	}
	k := &ranking{PageRankOptions: o, incoming: reverse(m, g), scores: make([]float64, n), divisor: make([]float64, n),
		shares: make([]float64, n), nextShares: make([]float64, n)}
	if err := k.start(m, g, extraDegree); err != nil {
		return PageRankResult{}, err
	}
	pull := newJob(r, k.pull)
	for iteration := 1; iteration < o.MaxIterations; iteration++ {
		k.active.Store(false)
		if err := pull.run(k.incoming.blocks()); err != nil {
			return PageRankResult{}, err
		}
		if !k.active.Load() {
			return PageRankResult{k.scores, iteration, true}, nil
		}
		k.shares, k.nextShares = k.nextShares, k.shares
	}
	return PageRankResult{k.scores, o.MaxIterations, false}, nil
}

func (k *ranking) start(m *meter, g *Graph, extraDegree float64) error {
	if len(k.SourceNodes) == 0 {
		fill(m, k.scores, 1-k.DampingFactor)
	}
	for i := 0; i < len(k.SourceNodes) && !m.spend(1); i++ {
		k.scores[k.SourceNodes[i]] = 1 - k.DampingFactor
	}
	for u := uint32(0); int(u) < g.Nodes() && !m.spend(1); u++ {
		if degree := positiveDegree(m, g, u); degree > 0 {
			k.divisor[u] = degree + extraDegree
			k.shares[u] = k.scores[u] / k.divisor[u]
			if !finite(degree) || !finite(k.shares[u]) {
				return overflow("the sum of a node's relationship weights")
			}
		}
	}
	return m.flush()
}

func (k *ranking) pull(m *meter, _, block int) error {
	g, active := k.incoming, false
	for v, end := g.block(block); v < end && m.err == nil; v++ {
		change := float64(k.DampingFactor * gather(m, g, v, k.shares))
		k.scores[v] += change
		k.nextShares[v] = 0
		if change > k.Tolerance {
			active = true
			if k.divisor[v] > 0 {
				k.nextShares[v] = change / k.divisor[v]
			}
		}
	}
	if active {
		k.active.Store(true)
	}
	return m.err
}

// gather returns the sum of the values of a node's neighbours, each multiplied by the edge's weight if that is positive.
func gather(m *meter, g *Graph, u uint32, values []float64) float64 {
	var sum float64
	for lo, end := int(g.Offsets[u]), int(g.Offsets[u+1]); ; lo += stride {
		targets := g.Targets[lo:min(lo+stride, end)]
		if g.Weights == nil {
			sum += sumAt(values, targets)
		} else {
			for i, w := range g.Weights[lo:][:len(targets)] {
				if w > 0 {
					sum += float64(w * values[targets[i]])
				}
			}
		}
		if m.spend(len(targets)+1) || lo+stride >= end {
			return sum
		}
	}
}

// sumAt keeps two sums, so that an addition does not wait for the one before it.
func sumAt(values []float64, indexes []uint32) float64 {
	var a, b float64
	for ; len(indexes) >= 2; indexes = indexes[2:] {
		a += values[indexes[0]]
		b += values[indexes[1]]
	}
	if len(indexes) == 1 {
		a += values[indexes[0]]
	}
	return a + b
}
