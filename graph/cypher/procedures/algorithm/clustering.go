package algorithm

import "math"

// clustering is the state that Louvain and Leiden share: a graph whose nodes are clusters of the input's nodes, and a
// partition of that graph into communities. It is sequential, since each move depends on the moves before it.
type clustering struct {
	m       *meter
	seeding *seeding
	// input is undirected, and total is the sum of its edges' weights, which counts each relationship twice.
	input        *Graph
	total, gamma float64

	// level is input or coarse. Its edges are not sorted. cluster maps the nodes of input to its nodes.
	level   *Graph
	coarse  Graph
	cluster []uint32

	// By node of level: its community, the weight of its edges, and the weight of the edges within it.
	community        []uint32
	strength, inside []float64
	// By community: the strength and the number of its nodes. unused lists the communities without nodes.
	volume []float64
	size   []uint32
	unused []uint32

	// Scratch space.
	links                   tally
	number, members, starts []uint32
	names                   []int64
	sums                    []float64
}

// clusteringBytes includes one coarse graph as large as the input. One is enough, since each level is built from the input.
func clusteringBytes(g *Graph, seeds []int64) int {
	n := g.Nodes()
	edges := len(g.Targets)
	symmetric := 0
	if !g.Undirected {
		edges *= 2
		symmetric = graphBytes(n, edges, g.Weights != nil)
	}
	const result = 8
	return symmetric + graphBytes(n, edges, true) + (7*4+5*8+tallyBytes+result)*(n+2) + seedingBytes(seeds)
}

func newClustering(m *meter, g *Graph, seeds []int64, gamma float64) (*clustering, error) {
	if err := nonNegativeWeights.check(m, g); err != nil {
		return nil, err
	}
	seeding, err := newSeeding(m, seeds)
	if err != nil {
		return nil, err
	}
	if !g.Undirected {
		if int64(len(g.Targets)) > math.MaxUint32/2 {
			return nil, overflow("the number of relationships")
		}
		g = transpose(m, g, true)
		if m.err != nil {
			return nil, m.err
		}
	}
	n := g.Nodes()
	c := &clustering{m: m, seeding: seeding, input: g, gamma: gamma,
		cluster: make([]uint32, n), community: make([]uint32, n), strength: make([]float64, n), inside: make([]float64, n),
		volume: make([]float64, n), size: make([]uint32, n), unused: make([]uint32, 0, n), links: newTally(n),
		number: make([]uint32, n), members: make([]uint32, n), starts: make([]uint32, n+2),
		names: make([]int64, n), sums: make([]float64, n)}
	seeding.assign(m, c.community)
	c.startAtInput()
	for u := 0; u < n && !m.spend(1); u++ {
		c.total += c.strength[u]
	}
	if c.total == 0 {
		c.total = 1 // every quotient is then 0
	}
	if !finite(c.total) || !finite(1/c.total) {
		return nil, overflow("the sum of the relationship weights")
	}
	return c, m.err
}

// startAtInput makes the input the current level. community must be a partition of the input.
func (c *clustering) startAtInput() {
	g := c.input
	c.level = g
	identity(c.m, c.cluster)
	for u := uint32(0); int(u) < g.Nodes() && c.m.err == nil; u++ {
		var strength, inside float64
		for s := g.edges(u); c.m.next(&s); {
			for i, v := range g.Targets[s.lo:s.hi] {
				w := g.weight(uint32(s.lo + i))
				strength += w
				if v == u {
					inside += w
				}
			}
		}
		c.strength[u], c.inside[u] = strength, inside
	}
	c.measureCommunities()
}

// measureCommunities derives volume, size and unused from community.
func (c *clustering) measureCommunities() {
	n := c.level.Nodes()
	fill(c.m, c.volume[:n], 0)
	fill(c.m, c.size[:n], 0)
	for u := 0; u < n && !c.m.spend(1); u++ {
		c.volume[c.community[u]] += c.strength[u]
		c.size[c.community[u]]++
	}
	c.unused = c.unused[:0]
	for k := 0; k < n && !c.m.spend(1); k++ {
		if c.size[k] == 0 {
			c.unused = append(c.unused, uint32(k))
		}
	}
}

// move puts a node into the community where it adds most to the modularity, which may be a new one.
// It returns the gain, which is 0 if the node stays.
func (c *clustering) move(u uint32) float64 {
	own, strength := c.community[u], c.strength[u]
	c.links.addEdges(c.m, c.level, u, c.community)
	expected := c.gamma * strength / c.total
	stay := c.links.sum(own) - float64(expected*(c.volume[own]-strength))
	// The margin keeps rounding errors in the volumes from moving a node back and forth for ever.
	to := own
	best := stay + float64(1e-12*strength*max(1, c.gamma))
	if best < 0 && c.size[own] > 1 {
		to = c.unused[len(c.unused)-1]
		best = 0
	}
	for s := whole(len(c.links.entries)); c.m.next(&s); {
		for _, link := range c.links.entries[s.lo:s.hi] {
			if score := link.sum - float64(expected*c.volume[link.key]); score > best && link.key != own {
				to, best = link.key, score
			}
		}
	}
	c.links.reset(c.m)
	if to == own {
		return 0
	}
	if c.size[to] == 0 {
		c.unused = c.unused[:len(c.unused)-1]
	}
	c.community[u], c.volume[to], c.volume[own] = to, c.volume[to]+strength, c.volume[own]-strength
	c.size[to]++
	c.size[own]--
	if c.size[own] == 0 {
		c.unused = append(c.unused, own)
		c.volume[own] = 0
	}
	return (best - stay) / c.total * 2
}
