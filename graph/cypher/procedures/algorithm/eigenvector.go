package algorithm

import "math"

// Eigenvector computes eigenvector centrality over incoming edges, with the Euclidean length 1. It is a power iteration on A + I, which
// unlike one on A converges on bipartite graphs too. As in GDS, weights are divided by the sum of their source's, and negative
// ones count as 0. DampingFactor is not used, SourceNodes are those with a score at the start, and Tolerance bounds the change of each score.
func Eigenvector(r Runner, g *Graph, o PageRankOptions) (PageRankResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, 4*8*n, reverseBytes(g), jobBytes(r, 0, 0)); err != nil {
		return PageRankResult{}, err
	}
	if err := finiteWeights.check(m, g); err != nil {
		return PageRankResult{}, err
	}
	p := &powerIteration{reverse(m, g), make([]float64, n), make([]float64, n), make([]float64, n), make([]float64, n)}
	p.start(m, g, o.SourceNodes)
	result, multiply := PageRankResult{Scores: p.scores}, newJob(r, p.multiply)
	for ; result.RanIterations < o.MaxIterations && !result.DidConverge && m.err == nil; result.RanIterations++ {
		if err := multiply.run(p.incoming.blocks()); err != nil {
			return PageRankResult{}, err
		}
		result.DidConverge = p.normalise(m) <= o.Tolerance
	}
	return finish(m, result)
}

type powerIteration struct {
	incoming *Graph
	// shares is what each node passes on for a unit of weight: its score times its factor.
	scores, next, shares, factors []float64
}

func (p *powerIteration) start(m *meter, g *Graph, sources []uint32) {
	if len(sources) == 0 {
		fill(m, p.next, 1)
	}
	for i := 0; i < len(sources) && !m.spend(1); i++ {
		p.next[sources[i]] = 1
	}
	fill(m, p.factors, 1)
	for u := uint32(0); g.Weights != nil && int(u) < g.Nodes() && !m.spend(1); u++ {
		if degree := positiveDegree(m, g, u); degree > 0 {
			p.factors[u] = 1 / degree
			if !finite(degree) || !finite(p.factors[u]) {
				m.fail(overflow("the sum of a node's relationship weights"))
			}
		}
	}
	p.normalise(m)
}

func (p *powerIteration) multiply(m *meter, _, block int) error {
	for v, end := p.incoming.block(block); v < end && m.err == nil; v++ {
		p.next[v] = p.scores[v] + gather(m, p.incoming, v, p.shares)
	}
	return m.err
}

// normalise turns next into the scores, and returns the largest change of one.
func (p *powerIteration) normalise(m *meter) (change float64) {
	length := math.Sqrt(dot(m, p.next, p.next))
	for u := 0; u < len(p.next) && !m.spend(2); u++ {
		score := p.next[u] / length
		change = max(change, math.Abs(score-p.scores[u]))
		p.scores[u], p.shares[u] = score, score*p.factors[u]
	}
	return change
}
