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
func Louvain(r Runner, g *Graph, o LouvainOptions) (HierarchyResult, error) {
	if err := reserve(r, clusteringBytes(g, o.Seeds)); err != nil {
		return HierarchyResult{}, err
	}
	m := newMeter(r)
	c, err := newClustering(m, g, o.Seeds, 1)
	if err != nil {
		return HierarchyResult{}, err
	}
	var result HierarchyResult
	for level := 0; level < o.MaxLevels && !result.DidConverge; level++ {
		gain := c.sweep(o.MaxIterations, o.Tolerance)
		count := c.renumber(c.community)
		if result.DidConverge = count == c.level.Nodes(); result.DidConverge && level > 0 {
			break
		}
		c.coarsen(c.community, count)
		if err := c.record(r, &result, o.IncludeIntermediateCommunities); err != nil {
			return HierarchyResult{}, err
		}
		// Seeds may leave nothing to gain in the first level, and still be worth merging in the second.
		result.DidConverge = result.DidConverge || level > 0 && gain <= o.Tolerance
		identity(m, c.community[:count])
		c.measureCommunities()
	}
	return c.conclude(result)
}

// sweep tries to move each node of the level, in several passes, and returns the gain in modularity.
func (c *clustering) sweep(passes int, tolerance float64) (total float64) {
	for range passes {
		var gain float64
		for u := uint32(0); int(u) < c.level.Nodes() && c.m.err == nil; u++ {
			gain += c.move(u)
		}
		if total += gain; gain <= tolerance {
			break
		}
	}
	return total
}
