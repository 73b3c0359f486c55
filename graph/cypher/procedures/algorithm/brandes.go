package algorithm

// brandes is one worker's state for the dependencies of single sources. It keeps no lists of predecessors: the backward
// pass reads a node's outgoing edges again, and finds a credit only at nodes that are farther from the source.
type brandes struct {
	g      *Graph
	totals []fixedPoint
	// order lists the nodes that were reached, by distance.
	order []uint32
	// paths is the number of shortest paths, by node. It is 0 for a node that has not been reached.
	paths []float64
	// credit is (1 + dependency) / paths, by node. It is 0 until the backward pass has left the node's distance.
	credit []float64

	// Without weights: where each level begins in order, and a value for each place in order.
	levels  []uint32
	byPlace []float64
	sorter  nodeSorter

	// With weights.
	distance []float64
	queue    nodeQueue
}

const brandesBytes = 16 + 4 + 8 + 8 + 4 + 8 // for each node, without the queue and the sorter

func newBrandes(g *Graph) *brandes {
	n := g.Nodes()
	b := &brandes{g: g, totals: make([]fixedPoint, n), order: make([]uint32, 0, n), paths: make([]float64, n), credit: make([]float64, n)}
	if g.Weights == nil {
		b.levels = make([]uint32, 0, n+1)
		b.byPlace = make([]float64, n)
		b.sorter = newNodeSorter(n)
	} else {
		b.distance, b.queue = make([]float64, n), newNodeQueue(n)
	}
	return b
}

// from adds the dependencies of one source to the totals.
func (b *brandes) from(m *meter, source uint32) error {
	forward, backward := b.countByLevel, b.creditByLevel
	if b.g.Weights != nil {
		forward, backward = b.countByDistance, b.creditByDistance
	}
	b.paths[source] = 1
	if err := forward(m, source); err != nil {
		return err
	}
	backward(m)
	for s := whole(len(b.order)); m.next(&s); {
		for _, u := range b.order[s.lo:s.hi] {
			b.paths[u], b.credit[u] = 0, 0
		}
	}
	return m.err
}

// countByLevel is a breadth-first search. A level's counts are copied to byPlace before it is expanded, so the inner loop
// may add to every neighbour without asking for its level.
func (b *brandes) countByLevel(m *meter, source uint32) error {
	order := append(b.order[:0], source)
	paths := b.paths
	b.levels = b.levels[:0]
	for first, end := 0, 1; first < end && m.err == nil; first, end = end, len(order) {
		b.levels = append(b.levels, uint32(first))
		b.sorter.sortIfLarge(m, order[first:end])
		for i := first; i < end && !m.spend(1); i++ {
			b.byPlace[i] = paths[order[i]]
			if !finite(b.byPlace[i]) {
				return overflow("the number of shortest paths")
			}
		}
		for i := first; i < end && m.err == nil; i++ {
			count := b.byPlace[i]
			for s := b.g.edges(order[i]); m.next(&s); {
				for _, v := range b.g.Targets[s.lo:s.hi] {
					if paths[v] == 0 {
						order = append(order, v)
					}
					paths[v] += count
				}
			}
		}
	}
	b.order = order
	return m.err
}

func (b *brandes) creditByLevel(m *meter) {
	end := len(b.order)
	for level := len(b.levels) - 1; level > 0 && m.err == nil; level-- {
		first := int(b.levels[level])
		for i := first; i < end && !m.spend(1); i++ {
			var sum float64
			if end < len(b.order) {
				sum = gather(m, b.g, b.order[i], b.credit)
			}
			b.byPlace[i] = b.settle(b.order[i], b.byPlace[i], sum)
		}
		for i := first; i < end && !m.spend(1); i++ {
			b.credit[b.order[i]] = b.byPlace[i]
		}
		end = first
	}
}

// settle records a node's dependency, given the sum of its successors' credits, and returns its own credit.
func (b *brandes) settle(u uint32, paths, successors float64) float64 {
	dependency := float64(paths * successors)
	if dependency > 0 {
		b.totals[u].add(toFixedPoint(dependency))
	}
	return (1 + dependency) / paths
}

// countByDistance is Dijkstra's algorithm.
func (b *brandes) countByDistance(m *meter, source uint32) error {
	g := b.g
	paths := b.paths
	distance := b.distance
	b.order = b.order[:0]
	distance[source] = 0
	b.queue.lower(source, 0)
	for len(b.queue.entries) > 0 && !m.spend(heapCost(len(b.queue.entries))) {
		u := b.queue.pop()
		b.order = append(b.order, u)
		if !finite(paths[u]) || !finite(distance[u]) {
			return overflow("the number or the cost of shortest paths")
		}
		for s := g.edges(u); m.next(&s); {
			for i, v := range g.Targets[s.lo:s.hi] {
				switch d := distance[u] + g.Weights[s.lo+i]; {
				case paths[v] == 0 || d < distance[v]:
					distance[v], paths[v] = d, paths[u]
					b.queue.lower(v, d)
				// A weight can vanish in the rounding of a sum, and must not then lead back to a settled node.
				case d == distance[v] && b.queue.position[v] != 0:
					paths[v] += paths[u]
				}
			}
		}
	}
	return m.err
}

func (b *brandes) creditByDistance(m *meter) {
	g := b.g
	for i := len(b.order) - 1; i > 0 && m.err == nil; i-- {
		u, sum := b.order[i], 0.0
		for s := g.edges(u); m.next(&s); {
			for j, v := range g.Targets[s.lo:s.hi] {
				if b.distance[u]+g.Weights[s.lo+j] == b.distance[v] {
					sum += b.credit[v]
				}
			}
		}
		b.credit[u] = b.settle(u, b.paths[u], sum)
	}
}
