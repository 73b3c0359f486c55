package algorithm

import "math"

// HierarchyResult is the result of Louvain and Leiden.
type HierarchyResult struct {
	// Communities has the identifier of each node's community: its smallest node, or with seeds a seed or a number above all seeds.
	Communities []int64
	// Levels has the communities after each level, if they were asked for. The last is Communities, and each community of a
	// level is a union of communities of the level before.
	Levels [][]int64
	// Modularities has the modularity after each level. Its length is GDS's ranLevels, and at least 1.
	Modularities []float64
	// Modularity is the last of Modularities. It is 0 for a graph without weight.
	Modularity float64
	// DidConverge says that the run ended for another reason than the limit on levels.
	DidConverge bool
}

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
	n, edges, symmetric := g.Nodes(), len(g.Targets), 0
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
		if g = transpose(m, g, true); m.err != nil {
			return nil, m.err
		}
	}
	n := g.Nodes()
	c := &clustering{m: m, seeding: seeding, input: g, gamma: gamma,
		cluster: make([]uint32, n), community: make([]uint32, n), strength: make([]float64, n), inside: make([]float64, n),
		volume: make([]float64, n), size: make([]uint32, n), unused: make([]uint32, 0, n), links: newTally(n),
		number: make([]uint32, n), members: make([]uint32, n), starts: make([]uint32, n+2), names: make([]int64, n), sums: make([]float64, n)}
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
				if strength += w; v == u {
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
	to, best := own, stay+float64(1e-12*strength*max(1, c.gamma))
	if best < 0 && c.size[own] > 1 {
		to, best = c.unused[len(c.unused)-1], 0
	}
	for s := whole(len(c.links.entries)); c.m.next(&s); {
		for _, link := range c.links.entries[s.lo:s.hi] {
			if score := link.sum - float64(expected*c.volume[link.key]); score > best && link.key != own {
				to, best = link.key, score
			}
		}
	}
	if c.links.reset(c.m); to == own {
		return 0
	}
	if c.size[to] == 0 {
		c.unused = c.unused[:len(c.unused)-1]
	}
	c.community[u], c.volume[to], c.volume[own] = to, c.volume[to]+strength, c.volume[own]-strength
	c.size[to]++
	if c.size[own]--; c.size[own] == 0 {
		c.unused, c.volume[own] = append(c.unused, own), 0
	}
	return (best - stay) / c.total * 2
}

// renumber gives the labels of the level's nodes consecutive numbers, in order of appearance, and returns how many there are.
func (c *clustering) renumber(labels []uint32) int {
	n, count := c.level.Nodes(), uint32(0)
	fill(c.m, c.number[:n], none)
	for u := 0; u < n && !c.m.spend(1); u++ {
		if c.number[labels[u]] == none {
			c.number[labels[u]] = count
			count++
		}
		labels[u] = c.number[labels[u]]
	}
	return int(count)
}

// coarsen replaces the level by one with a node for each of count consecutive labels. It leaves community to the caller.
func (c *clustering) coarsen(labels []uint32, count int) {
	m, g, next := c.m, c.input, &c.coarse
	if c.groupMembers(labels, count); m.err != nil {
		return
	}
	if next.Offsets == nil {
		edges := len(g.Targets)
		*next = Graph{make([]uint32, 0, g.Nodes()+1), make([]uint32, 0, edges), make([]float64, 0, edges), true}
	}
	next.Offsets, next.Targets, next.Weights = append(next.Offsets[:0], 0), next.Targets[:0], next.Weights[:0]
	for k := 0; k < count && m.err == nil; k++ {
		for i := c.starts[k]; i < c.starts[k+1] && m.err == nil; i++ {
			for s := g.edges(c.members[i]); m.next(&s); {
				for j, v := range g.Targets[s.lo:s.hi] {
					c.links.add(c.cluster[v], g.weight(uint32(s.lo+j)))
				}
			}
		}
		c.strength[k], c.inside[k] = 0, c.links.sum(uint32(k))
		for i := 0; i < len(c.links.entries) && !m.spend(1); i++ {
			link := c.links.entries[i]
			if c.strength[k] += link.sum; link.key != uint32(k) {
				next.Targets, next.Weights = append(next.Targets, link.key), append(next.Weights, link.sum)
			}
		}
		c.links.reset(m)
		next.Offsets = append(next.Offsets, uint32(len(next.Targets)))
	}
	c.level = next
}

// groupMembers moves the input's nodes to the clusters that labels gives, and lists those of cluster k from starts[k] in members.
func (c *clustering) groupMembers(labels []uint32, count int) {
	cursor := c.starts[1 : count+2]
	fill(c.m, cursor, 0)
	for u := 0; u < len(c.cluster) && !c.m.spend(1); u++ {
		c.cluster[u] = labels[c.cluster[u]]
		cursor[c.cluster[u]]++
	}
	prefixSums(c.m, cursor)
	for u := 0; u < len(c.cluster) && !c.m.spend(1); u++ {
		c.members[cursor[c.cluster[u]]] = uint32(u)
		cursor[c.cluster[u]]++
	}
}

// modularity is that of the partition of the input into clusters.
func (c *clustering) modularity() float64 {
	var sum float64
	for k := 0; k < c.level.Nodes() && !c.m.spend(1); k++ {
		share := c.strength[k] / c.total
		sum += c.inside[k]/c.total - float64(c.gamma*share*share)
	}
	return sum
}

// identifiers returns the identifier of each input node's cluster.
func (c *clustering) identifiers() []int64 {
	n := c.level.Nodes()
	return c.seeding.name(c.m, c.cluster, &c.links, c.names[:n], c.sums[:n])
}

// record adds the clusters to a result as its next level. The number of levels is not known beforehand, so each is reserved here.
func (c *clustering) record(r Runner, result *HierarchyResult, intermediate bool) (err error) {
	if c.m.err != nil {
		return c.m.err
	}
	if result.Modularities, err = grow(r, c.m, result.Modularities); err != nil {
		return err
	}
	result.Modularity = c.modularity()
	result.Modularities = append(result.Modularities, result.Modularity)
	if !intermediate {
		return c.m.err
	}
	if result.Levels, err = grow(r, c.m, result.Levels); err != nil {
		return err
	}
	if len(result.Levels) > 0 {
		if err := reserve(r, rounded(8*len(c.cluster))); err != nil {
			return err
		}
	}
	result.Levels = append(result.Levels, c.identifiers())
	return c.m.err
}

// conclude completes a result whose last level is the current clusters.
func (c *clustering) conclude(result HierarchyResult) (HierarchyResult, error) {
	if len(result.Levels) > 0 {
		result.Communities = result.Levels[len(result.Levels)-1]
	} else if c.m.err == nil {
		result.Communities = c.identifiers()
	}
	return finish(c.m, result)
}
