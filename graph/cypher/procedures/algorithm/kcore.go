package algorithm

// KCoreResult is the result of KCore.
type KCoreResult struct {
	// Cores has each node's core value.
	Cores []int64
	// Degeneracy is the largest core value.
	Degeneracy int64
}

// KCore gives each node the largest k for which it is in a subgraph whose nodes all have at least k edges.
// Parallel edges each count, and a loop counts twice. The graph must be undirected.
//
// It removes the nodes of the least degree in rounds. Each round scans the nodes that remain, and a node remains for no more
// rounds than it has edges, so the work is linear.
func KCore(r Runner, g *Graph) (KCoreResult, error) {
	if !g.Undirected {
		return KCoreResult{}, ErrDirected
	}
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (8+3*4)*n); err != nil {
		return KCoreResult{}, err
	}
	result := KCoreResult{Cores: make([]int64, n)}
	// The degree of a removed node is not used again, and is at most k, so further decrements never make it k.
	degree := make([]uint32, n)
	remaining := make([]uint32, n)
	removed := make([]uint32, 0, n)
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		degree[u], remaining[u] = uint32(g.degree(u)), u
	}
	for k := uint32(0); len(remaining) > 0 && m.err == nil; k++ {
		kept := remaining[:0]
		removed = removed[:0]
		for i := 0; i < len(remaining) && !m.spend(1); i++ {
			if u := remaining[i]; degree[u] == k {
				removed = append(removed, u)
			} else if degree[u] > k {
				kept = append(kept, u)
			}
		}
		remaining = kept
		for i := 0; i < len(removed) && m.err == nil; i++ {
			result.Cores[removed[i]] = int64(k)
			result.Degeneracy = int64(k)
			for s := g.edges(removed[i]); m.next(&s); {
				for _, v := range g.Targets[s.lo:s.hi] {
					degree[v]--
					if degree[v] == k {
						removed = append(removed, v)
					}
				}
			}
		}
	}
	return finish(m, result)
}
