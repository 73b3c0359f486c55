package algorithm

import "math"

// TriangleCountOptions configures TriangleCount.
type TriangleCountOptions struct {
	// MaxDegree is maxDegree: nodes with more edges are left out, with their triangles. GDS's default is math.MaxInt64.
	MaxDegree int64
}

// TriangleCountResult is the result of TriangleCount.
type TriangleCountResult struct {
	// Triangles has the number of triangles of each node, or -1 for a node above MaxDegree.
	Triangles []int64
	// Global is the number of triangles in the graph.
	Global int64
}

// TriangleCount counts the sets of three nodes that are all adjacent, so loops and parallel edges add none.
// The graph must be undirected.
func TriangleCount(r Runner, g *Graph, o TriangleCountOptions) (TriangleCountResult, error) {
	if !g.Undirected {
		return TriangleCountResult{}, ErrDirected
	}
	if err := reserve(r, triangleBytes(r, g)); err != nil {
		return TriangleCountResult{}, err
	}
	return countTriangles(r, g, o.MaxDegree)
}

func triangleBytes(r Runner, g *Graph) int {
	n := g.Nodes()
	return 8*n + graphBytes(n, len(g.Targets)/2+1, false) + jobBytes(r, g.blocks(), (8+1)*n)
}

func countTriangles(r Runner, g *Graph, maxDegree int64) (TriangleCountResult, error) {
	n, m := g.Nodes(), newMeter(r)
	upward := orientByDegree(m, g, maxDegree)
	if m.err != nil {
		return TriangleCountResult{}, m.err
	}
	workers := make([]*triangleCounter, r.Workers())
	err := newJob(r, func(m *meter, worker, block int) error {
		if workers[worker] == nil {
			workers[worker] = &triangleCounter{upward, make([]uint8, n), make([]int64, n)}
		}
		for u, end := upward.block(block); u < end && m.err == nil; u++ {
			workers[worker].countFrom(m, u)
		}
		return m.err
	}).run(upward.blocks())
	if err != nil {
		return TriangleCountResult{}, err
	}
	result := TriangleCountResult{Triangles: make([]int64, n)}
	for u := uint32(0); int(u) < n && !m.spend(len(workers)); u++ {
		for _, c := range workers {
			if c != nil {
				result.Triangles[u] += c.triangles[u]
			}
		}
		result.Global += result.Triangles[u]
		if int64(g.degree(u)) > maxDegree {
			result.Triangles[u] = -1
		}
	}
	result.Global /= 3
	return finish(m, result)
}

// orientByDegree keeps one edge for each adjacent pair, towards the node of higher degree. A triangle is then found once,
// and no node has more edges than the square root of the graph's (Chiba and Nishizeki, 1985).
func orientByDegree(m *meter, g *Graph, maxDegree int64) *Graph {
	n := g.Nodes()
	offsets := make([]uint32, n+1)
	targets := make([]uint32, 0, len(g.Targets)/2+1)
	for u := uint32(0); int(u) < n && m.err == nil; u++ {
		own := uint64(g.degree(u))<<32 | uint64(u)
		previous := uint32(none)
		for s := g.edges(u); m.next(&s); {
			for _, v := range g.Targets[s.lo:s.hi] {
				if degree := g.degree(v); uint64(degree)<<32|uint64(v) > own && v != previous && int64(degree) <= maxDegree {
					targets = append(targets, v)
				}
				previous = v
			}
		}
		offsets[u+1] = uint32(len(targets))
	}
	return &Graph{Offsets: offsets, Targets: targets}
}

type triangleCounter struct {
	upward *Graph
	// marked is 1 for the neighbours of the current node.
	marked    []uint8
	triangles []int64
}

// countFrom counts the triangles whose lowest node is u.
func (c *triangleCounter) countFrom(m *meter, u uint32) {
	g, marked := c.upward, c.marked
	c.mark(m, u, 1)
	for _, v := range g.Neighbours(u) {
		var found int64
		for s := g.edges(v); m.next(&s); {
			for _, w := range g.Targets[s.lo:s.hi] {
				if marked[w] != 0 {
					found++
					c.triangles[w]++
				}
			}
		}
		if m.err != nil {
			return
		}
		if found > 0 {
			c.triangles[u] += found
			c.triangles[v] += found
		}
	}
	c.mark(m, u, 0)
}

func (c *triangleCounter) mark(m *meter, u uint32, value uint8) {
	for s := c.upward.edges(u); m.next(&s); {
		for _, v := range c.upward.Targets[s.lo:s.hi] {
			c.marked[v] = value
		}
	}
}

// ClusteringCoefficientOptions configures LocalClusteringCoefficient.
type ClusteringCoefficientOptions struct {
	// Triangles has each node's value of triangleCountProperty. GDS's default is no property, which is nil: they are counted.
	Triangles []int64
}

// ClusteringCoefficientResult is the result of LocalClusteringCoefficient.
type ClusteringCoefficientResult struct {
	// Coefficients has a coefficient for each node. It is NaN where the given number of triangles is negative.
	Coefficients []float64
	// Average is their sum, without NaNs, divided by the number of nodes.
	Average float64
}

// LocalClusteringCoefficient gives each node the share of the pairs of its distinct neighbours, other than itself, that are
// adjacent, or 0 if there are no pairs. The graph must be undirected.
func LocalClusteringCoefficient(r Runner, g *Graph, o ClusteringCoefficientOptions) (ClusteringCoefficientResult, error) {
	var result ClusteringCoefficientResult
	if !g.Undirected {
		return result, ErrDirected
	}
	n := g.Nodes()
	m := newMeter(r)
	counting := 0
	if o.Triangles == nil {
		counting = triangleBytes(r, g)
	}
	if err := reserve(r, 8*n, counting); err != nil {
		return result, err
	}
	if o.Triangles == nil {
		counted, err := countTriangles(r, g, math.MaxInt64)
		if err != nil {
			return result, err
		}
		o.Triangles = counted.Triangles
	}
	result.Coefficients = make([]float64, n)
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		if o.Triangles[u] < 0 {
			result.Coefficients[u] = math.NaN()
		} else if d := float64(distinctNeighbours(m, g, u)); d > 1 {
			result.Coefficients[u] = 2 * float64(o.Triangles[u]) / (d * (d - 1))
			result.Average += result.Coefficients[u]
		}
	}
	result.Average /= float64(max(n, 1))
	return finish(m, result)
}

func distinctNeighbours(m *meter, g *Graph, u uint32) (count int) {
	previous := uint32(none)
	for s := g.edges(u); m.next(&s); {
		for _, v := range g.Targets[s.lo:s.hi] {
			if v != previous && v != u {
				count++
			}
			previous = v
		}
	}
	return count
}
