package algorithm

func graphBytes(nodes, edges int, weighted bool) int {
	if weighted {
		return 4*(nodes+2) + 12*edges
	}
	return 4*(nodes+2) + 4*edges
}

func reverseBytes(g *Graph) int {
	if g.Undirected {
		return 0
	}
	return graphBytes(g.Nodes(), len(g.Targets), g.Weights != nil)
}

func reverse(m *meter, g *Graph) *Graph {
	if g.Undirected {
		return g
	}
	return transpose(m, g, false)
}

// transpose sorts the edges by target with a counting sort. With both, each node also keeps its own edges, ahead of the
// reversed ones: the result is then undirected, but its edges are not sorted.
func transpose(m *meter, g *Graph, both bool) *Graph {
	n := g.Nodes()
	edges := len(g.Targets)
	// cursor is the offsets shifted by one: when a node's edges have been written, its cursor is the next node's offset.
	offsets := make([]uint32, n+2)
	cursor := offsets[1:]
	if both {
		edges *= 2
		for u := uint32(0); int(u) < n && !m.spend(1); u++ {
			cursor[u] = uint32(g.degree(u))
		}
	}
	for s := whole(len(g.Targets)); m.next(&s); {
		for _, v := range g.Targets[s.lo:s.hi] {
			cursor[v]++
		}
	}
	prefixSums(m, cursor)
	if m.err != nil {
		return nil
	}
	t := &Graph{Offsets: offsets[:n+1], Targets: make([]uint32, edges), Undirected: both}
	if g.Weights != nil {
		t.Weights = make([]float64, edges)
	}
	for u := uint32(0); both && int(u) < n && m.err == nil; u++ {
		copyAll(m, t.Targets[cursor[u]:], g.Neighbours(u))
		if g.Weights != nil {
			copyAll(m, t.Weights[cursor[u]:], g.Weights[g.Offsets[u]:g.Offsets[u+1]])
		}
		cursor[u] += uint32(g.degree(u))
	}
	for u := uint32(0); int(u) < n && m.err == nil; u++ {
		for s := g.edges(u); m.next(&s); {
			for i, v := range g.Targets[s.lo:s.hi] {
				at := cursor[v]
				cursor[v], t.Targets[at] = at+1, u
				if g.Weights != nil {
					t.Weights[at] = g.Weights[s.lo+i]
				}
			}
		}
	}
	return t
}
