package algorithm

// LouvainOptions configures Louvain.
type LouvainOptions struct {
	// MaxLevels is maxLevels, at least 1. GDS's default is 10.
	MaxLevels int
	// MaxIterations is maxIterations, the most passes over the nodes of one level; at least 1. GDS's default is 10.
	MaxIterations int
	// Tolerance is tolerance: a pass or a level that gains no more modularity is the last. GDS's default is 0.0001.
	Tolerance float64
	// Seeds has each node's value of seedProperty, or NoSeed. GDS's default is no property, which is nil.
	Seeds []int64
	// IncludeIntermediateCommunities is includeIntermediateCommunities. GDS's default is false.
	IncludeIntermediateCommunities bool
}

// Louvain finds communities by moving nodes while the modularity rises, merging each community into a node, and repeating
// (Blondel and others, 2008). A directed graph is read as undirected. Weights must not be negative.
//
// After the last of several levels the input's nodes may move once more (Rotta and Noack, 2011), which makes up for what the
// limit on passes loses. The earlier levels are divided along the final communities, so that they stay nested.
func Louvain(r Runner, g *Graph, o LouvainOptions) (HierarchyResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, clusteringBytes(g, o.Seeds), 4*(n/runLength+1)); err != nil {
		return HierarchyResult{}, err
	}
	c, err := newClustering(m, g, o.Seeds, 1)
	if err != nil {
		return HierarchyResult{}, err
	}
	l := &louvain{clustering: c, o: o, runs: make([]uint32, n/runLength+1)}
	var result HierarchyResult
	if result.DidConverge, err = l.ascend(r); err != nil {
		return HierarchyResult{}, err
	}
	if last := len(l.levels) - 1; last > 0 {
		copyAll(m, l.community, l.cluster)
		l.startAtInput()
		l.sweep()
		for _, labels := range l.levels[:last] {
			l.coarsenInput(labels, l.divide(labels))
			if err := l.record(r, &result, o.IncludeIntermediateCommunities); err != nil {
				return HierarchyResult{}, err
			}
		}
		l.coarsenInput(l.community, l.renumber(l.community))
	}
	if err := l.record(r, &result, o.IncludeIntermediateCommunities); err != nil {
		return HierarchyResult{}, err
	}
	return l.conclude(result)
}

// runLength is the number of consecutive nodes that are visited together. The runs are shuffled, since the order of the nodes
// often follows their labels and biases the result, and within a run the edges are read in sequence.
const runLength = 16

type louvain struct {
	*clustering
	o    LouvainOptions
	rng  random
	runs []uint32
	// levels has the cluster of each input node after each level.
	levels [][]uint32
}

// ascend finds the levels, and reports whether they ended before the limit.
func (l *louvain) ascend(r Runner) (converged bool, err error) {
	for level := 0; level < l.o.MaxLevels && !converged && l.m.err == nil; level++ {
		gain := l.sweep()
		count := l.renumber(l.community[:l.level.Nodes()])
		converged = count == l.level.Nodes()
		if converged && level > 0 {
			break
		}
		// Seeds may leave nothing to gain in the first level, and still be worth merging in the second.
		converged = converged || level > 0 && gain <= l.o.Tolerance
		l.coarsen(l.community, count)
		identity(l.m, l.community[:count])
		l.measureCommunities()
		if l.levels, err = grow(r, l.m, l.levels); err != nil {
			return false, err
		}
		if err := reserve(r, rounded(4*len(l.cluster))); err != nil {
			return false, err
		}
		l.levels = append(l.levels, make([]uint32, len(l.cluster)))
		copyAll(l.m, l.levels[level], l.cluster)
	}
	return converged, l.m.err
}

// sweep tries to move each node of the level, in several passes, and returns the gain in modularity.
func (l *louvain) sweep() (total float64) {
	n := l.level.Nodes()
	runs := l.runs[:n/runLength+1]
	l.rng.permutation(l.m, runs)
	for range l.o.MaxIterations {
		var gain float64
		for i := 0; i < len(runs) && l.m.err == nil; i++ {
			for u := int(runs[i]) * runLength; u < min(int(runs[i]+1)*runLength, n) && l.m.err == nil; u++ {
				gain += l.move(uint32(u))
			}
		}
		total += gain
		if gain <= max(l.o.Tolerance, 0) {
			break
		}
	}
	return total
}

// divide gives input nodes the same label only if they had it before and are in the same community. It returns the number of labels.
func (l *louvain) divide(labels []uint32) (count int) {
	identity(l.m, l.cluster)
	l.groupMembers(labels, len(labels))
	for k := 0; k < len(labels) && l.m.err == nil; k++ {
		for i := l.starts[k]; i < l.starts[k+1] && !l.m.spend(2); i++ {
			u := l.members[i]
			l.links.add(l.community[u], 0)
			labels[u] = uint32(count) + l.links.slot[l.community[u]] - 1
		}
		count += len(l.links.entries)
		l.links.reset(l.m)
	}
	return count
}

// coarsenInput is coarsen for labels of the input's nodes.
func (l *louvain) coarsenInput(labels []uint32, count int) {
	identity(l.m, l.cluster)
	l.coarsen(labels, count)
}
