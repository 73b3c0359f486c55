package algorithm

// WCCOptions configures WCC.
type WCCOptions struct {
	// Seeds has each node's value of seedProperty, or NoSeed. GDS's default is no property, which is nil.
	Seeds []int64
	// Threshold is threshold, if HasThreshold: only edges with a greater weight connect nodes. GDS's default is none.
	Threshold    float64
	HasThreshold bool
}

// ComponentsResult has the identifier of each node's component.
type ComponentsResult struct {
	Components []int64
}

// WCC finds the weakly connected components. A component is named by its smallest node. With seeds it is named by its
// smallest seed, or by a number above all seeds if it has none; components that have the same smallest seed share it.
func WCC(r Runner, g *Graph, o WCCOptions) (ComponentsResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (4+8)*n); err != nil {
		return ComponentsResult{}, err
	}
	firstFree, err := firstFreeID(m, o.Seeds)
	if err != nil {
		return ComponentsResult{}, err
	}
	sets := make(disjointSets, n)
	ids := make([]int64, n)
	identity(m, sets)
	for u := uint32(0); int(u) < n && m.err == nil; u++ {
		root := sets.find(m, u)
		for s := g.edges(u); m.next(&s); {
			for i, v := range g.Targets[s.lo:s.hi] {
				if g.Undirected && v >= u {
					break
				}
				if sets[v] != root && (!o.HasThreshold || g.weight(uint32(s.lo+i)) > o.Threshold) {
					root = sets.join(root, sets.find(m, v))
				}
			}
		}
	}
	sets.flatten(m)
	for u := 0; u < n && !m.spend(1); u++ {
		ids[u] = firstFree + int64(u)
		if len(o.Seeds) > 0 && o.Seeds[u] >= 0 {
			ids[sets[u]] = min(ids[sets[u]], o.Seeds[u])
		}
	}
	for u := 0; u < n && !m.spend(1); u++ {
		ids[u] = ids[sets[u]]
	}
	return finish(m, ComponentsResult{ids})
}

// disjointSets has each node's parent, which is never a larger node, so the root of a set is its smallest node.
type disjointSets []uint32

// find halves the path to the root as it follows it.
func (d disjointSets) find(m *meter, u uint32) uint32 {
	for d[u] != u && !m.spend(1) {
		d[u] = d[d[u]]
		u = d[u]
	}
	return u
}

// join unites the sets of two roots, and returns the new root.
func (d disjointSets) join(a, b uint32) uint32 {
	d[max(a, b)] = min(a, b)
	return min(a, b)
}

// flatten makes each node's root its parent.
func (d disjointSets) flatten(m *meter) {
	for u := 0; u < len(d) && !m.spend(1); u++ {
		d[u] = d[d[u]]
	}
}

// SCC finds the strongly connected components (Tarjan, 1972). A component is named by its smallest node.
func SCC(r Runner, g *Graph) (ComponentsResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (8+4+4+12)*n); err != nil {
		return ComponentsResult{}, err
	}
	t := tarjan{g, make([]int64, n), make([]uint32, n), make([]uint32, 0, n), make([]tarjanCall, 0, n)}
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		if t.place[u] == 0 {
			t.search(m, u)
		}
	}
	return finish(m, ComponentsResult{t.ids})
}

// tarjan is a depth-first search with an explicit stack of calls, since a path can be as long as the graph.
type tarjan struct {
	g   *Graph
	ids []int64
	// place is 0 for an unvisited node, 1 + its index while it is in open, and none when its component is known.
	place []uint32
	open  []uint32
	calls []tarjanCall
}

// tarjanCall has a node, its next edge, and the lowest place that its subtree reaches.
type tarjanCall struct{ node, edge, low uint32 }

func (t *tarjan) enter(u uint32) {
	t.open = append(t.open, u)
	t.place[u] = uint32(len(t.open))
	t.calls = append(t.calls, tarjanCall{u, t.g.Offsets[u], t.place[u]})
}

func (t *tarjan) search(m *meter, root uint32) {
	for t.enter(root); len(t.calls) > 0; {
		call := &t.calls[len(t.calls)-1]
		edge := call.edge
		low := call.low
		end := t.g.Offsets[call.node+1]
		pause := edge + min(end-edge, stride)
		for ; edge < pause && t.place[t.g.Targets[edge]] != 0; edge++ {
			low = min(low, t.place[t.g.Targets[edge]])
		}
		if m.spend(int(edge-call.edge) + 2) {
			return
		}
		call.edge, call.low = edge, low
		if edge < pause {
			t.enter(t.g.Targets[edge])
		} else if edge == end {
			t.leave(m, *call)
		}
	}
}

func (t *tarjan) leave(m *meter, call tarjanCall) {
	t.calls = t.calls[:len(t.calls)-1]
	if call.low < t.place[call.node] {
		caller := &t.calls[len(t.calls)-1]
		caller.low = min(caller.low, call.low)
		return
	}
	members := t.open[call.low-1:]
	smallest := call.node
	t.open = t.open[:call.low-1]
	for i := 0; i < len(members) && !m.spend(1); i++ {
		smallest = min(smallest, members[i])
	}
	for i := 0; i < len(members) && !m.spend(1); i++ {
		t.ids[members[i]] = int64(smallest)
		t.place[members[i]] = none
	}
}
