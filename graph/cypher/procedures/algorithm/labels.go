package algorithm

// LabelPropagationOptions configures LabelPropagation.
type LabelPropagationOptions struct {
	// MaxIterations is maxIterations, at least 1. GDS's default is 10.
	MaxIterations int
	// Seeds has each node's value of seedProperty, or NoSeed. GDS's default is no property, which is nil.
	Seeds []int64
	// NodeWeights has each node's value of nodeWeightProperty. GDS's default is no property, which is nil.
	NodeWeights []float64
}

// LabelPropagationResult is the result of LabelPropagation.
type LabelPropagationResult struct {
	// Communities has each node's label: a node's number, or with seeds a seed or a number above all seeds.
	Communities []int64
	// RanIterations includes the iteration in which no label changed.
	RanIterations int
	DidConverge   bool
}

// LabelPropagation gives each node in turn the label that weighs most among the targets of its edges, and of equal ones the
// smallest (Raghavan and others, 2007). A vote is the edge's weight times the target's; both must be finite.
//
// It is sequential: a node sees the changes of the nodes before it, without which labels oscillate.
func LabelPropagation(r Runner, g *Graph, o LabelPropagationOptions) (LabelPropagationResult, error) {
	n, m := g.Nodes(), newMeter(r)
	var result LabelPropagationResult
	if err := reserve(r, (4+8+tallyBytes+1)*n, seedingBytes(o.Seeds)); err != nil {
		return result, err
	}
	if err := finiteWeights.check(m, g); err != nil {
		return result, err
	}
	if err := checkFinite(m, o.NodeWeights, "weight"); err != nil {
		return result, err
	}
	seeding, err := newSeeding(m, o.Seeds)
	if err != nil {
		return result, err
	}
	p := propagation{g, o.NodeWeights, make([]uint32, n), make([]bool, n), newTally(n)}
	seeding.assign(m, p.labels)
	for result.RanIterations < o.MaxIterations && !result.DidConverge && m.err == nil {
		result.RanIterations++
		result.DidConverge = !p.iterate(m)
	}
	result.Communities = make([]int64, n)
	for u := 0; u < n && !m.spend(1); u++ {
		result.Communities[u] = seeding.labelID(p.labels[u])
	}
	return finish(m, result)
}

type propagation struct {
	g           *Graph
	nodeWeights []float64
	labels      []uint32
	// stable marks the nodes whose neighbours have not changed since their last vote. Only an undirected graph tells
	// which nodes a change affects.
	stable []bool
	votes  tally
}

// iterate reports whether a label changed.
func (p *propagation) iterate(m *meter) (changed bool) {
	g := p.g
	for u := uint32(0); int(u) < g.Nodes() && !m.spend(1); u++ {
		if p.stable[u] {
			continue
		}
		p.stable[u] = g.Undirected
		label := p.vote(m, u)
		if label == p.labels[u] {
			continue
		}
		p.labels[u] = label
		changed = true
		for s := g.edges(u); g.Undirected && m.next(&s); {
			for _, v := range g.Targets[s.lo:s.hi] {
				p.stable[v] = false
			}
		}
	}
	return changed
}

func (p *propagation) vote(m *meter, u uint32) uint32 {
	for s := p.g.edges(u); m.next(&s); {
		for i, v := range p.g.Targets[s.lo:s.hi] {
			weight := p.g.weight(uint32(s.lo + i))
			if p.nodeWeights != nil {
				weight = float64(weight * p.nodeWeights[v])
			}
			p.votes.add(p.labels[v], weight)
		}
	}
	if len(p.votes.entries) == 0 {
		return p.labels[u]
	}
	label := p.votes.heaviest(m).key
	p.votes.reset(m)
	return label
}
