package algorithm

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

// renumber makes labels consecutive, in order of appearance, and returns how many there are. They must be below len(labels).
func (c *clustering) renumber(labels []uint32) int {
	n := len(labels)
	count := uint32(0)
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
	m := c.m
	g := c.input
	next := &c.coarse
	c.groupMembers(labels, count)
	if m.err != nil {
		return
	}
	if next.Offsets == nil {
		edges := len(g.Targets)
		*next = Graph{make([]uint32, 0, g.Nodes()+1), make([]uint32, 0, edges), make([]float64, 0, edges), true}
	}
	next.Offsets = append(next.Offsets[:0], 0)
	next.Targets = next.Targets[:0]
	next.Weights = next.Weights[:0]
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
			c.strength[k] += link.sum
			if link.key != uint32(k) {
				next.Targets = append(next.Targets, link.key)
				next.Weights = append(next.Weights, link.sum)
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
