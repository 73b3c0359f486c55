package algorithm

import "math"

// neighbourIndex is an inverted index: for each node, the compared nodes that have it as a neighbour. A node is then
// compared only with those that it has something in common with.
type neighbourIndex struct {
	g      *Graph
	metric Metric
	// nodes lists the compared nodes. Everything else names them by their place in it.
	nodes []uint32
	// sizes has the sum of each compared node's weights, or for Cosine of their squares.
	sizes []float64
	// holders has an edge from each node to each compared node that has it as a neighbour.
	holders Graph
}

func neighbourIndexBytes(g *Graph, compared int) int {
	return (4+8)*compared + graphBytes(g.Nodes(), len(g.Targets), g.Weights != nil)
}

func newNeighbourIndex(m *meter, g *Graph, o NodeSimilarityOptions, compared int) (*neighbourIndex, error) {
	if err := nonNegativeWeights.check(m, g); err != nil {
		return nil, err
	}
	n := g.Nodes()
	x := &neighbourIndex{g: g, metric: o.Metric, nodes: make([]uint32, 0, compared), sizes: make([]float64, compared)}
	offsets := make([]uint32, n+2)
	cursor := offsets[1:]
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		if o.compares(m, g, u) {
			x.nodes = append(x.nodes, u)
			eachNeighbour(m, g, u, func(v uint32, _ float64) { cursor[v]++ })
		}
	}
	prefixSums(m, cursor)
	if m.err != nil {
		return nil, m.err
	}
	x.holders = Graph{Offsets: offsets[:n+1], Targets: make([]uint32, cursor[n])}
	if g.Weights != nil {
		x.holders.Weights = make([]float64, cursor[n])
	}
	for a := 0; a < compared && m.err == nil; a++ {
		eachNeighbour(m, g, x.nodes[a], func(v uint32, weight float64) {
			x.holders.Targets[cursor[v]] = uint32(a)
			if g.Weights != nil {
				x.holders.Weights[cursor[v]] = weight
			}
			cursor[v]++
			if o.Metric == Cosine {
				weight = float64(weight * weight)
			}
			x.sizes[a] += weight
		})
		// A score adds two sizes, or for Cosine multiplies them.
		if size := x.sizes[a]; !finite(2*size) || o.Metric == Cosine && size > 0 && (size < 1e-150 || size > 1e150) {
			return nil, overflow("the sum of a node's relationship weights")
		}
	}
	return x, m.err
}

// eachNeighbour calls visit for each distinct target of a node's edges, with the sum of their weights, or 1 without weights.
// It leaves out the node itself, and targets whose weight is 0.
func eachNeighbour(m *meter, g *Graph, u uint32, visit func(v uint32, weight float64)) {
	weight := 0.0
	for e, end := g.Offsets[u], g.Offsets[u+1]; e < end && !m.spend(2); e++ {
		switch {
		case g.Targets[e] == u:
		case g.Weights == nil:
			weight = 1
		default:
			weight += g.Weights[e]
		}
		if weight > 0 && (e+1 == end || g.Targets[e+1] != g.Targets[e]) {
			visit(g.Targets[e], weight)
			weight = 0
		}
	}
}

// comparer is one worker's scratch space.
type comparer struct {
	// common has the numerator of the metric for each compared node, and touched lists those for which it is not 0.
	common  []float64
	touched []uint32
	best    Heap[SimilarPair]
}

const comparerBytes = 8 + 4 // for each compared node

func newComparer(compared int, before func(a, b SimilarPair) bool) *comparer {
	return &comparer{make([]float64, compared), make([]uint32, 0, compared+1), Heap[SimilarPair]{Before: before}}
}

// intersect sums what a compared node has in common with each of the others, and with itself.
func (c *comparer) intersect(m *meter, x *neighbourIndex, a uint32) {
	c.touched = c.touched[:0]
	eachNeighbour(m, x.g, x.nodes[a], func(v uint32, weight float64) {
		for s := x.holders.edges(v); m.next(&s); {
			if holders := x.holders.Targets[s.lo:s.hi]; x.holders.Weights == nil {
				c.count(holders)
			} else {
				c.weigh(holders, x.holders.Weights[s.lo:s.hi], weight, x.metric)
			}
		}
	})
}

// count writes each node to touched and keeps it only if it is new, since a branch there is not predictable.
func (c *comparer) count(holders []uint32) {
	common := c.common
	touched := c.touched[:cap(c.touched)]
	size := len(c.touched)
	for _, b := range holders {
		touched[size] = b
		if math.Float64bits(common[b]) == 0 {
			size++
		}
		common[b]++
	}
	c.touched = touched[:size]
}

func (c *comparer) weigh(holders []uint32, weights []float64, own float64, metric Metric) {
	for i, b := range holders {
		term := min(own, weights[i])
		if metric == Cosine {
			term = float64(own * weights[i])
		}
		if c.common[b] == 0 && term > 0 {
			c.touched = append(c.touched, b)
		}
		c.common[b] += term
	}
}
