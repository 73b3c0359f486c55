package algorithm

import "math"

// LeidenOptions configures Leiden.
type LeidenOptions struct {
	// MaxLevels is maxLevels, at least 1. GDS's default is 10.
	MaxLevels int
	// Gamma is gamma, the resolution: a higher one gives more communities. GDS's default is 1.
	Gamma float64
	// Theta is theta, the randomness of the refinement; at 0 or below it is greedy. GDS's default is 0.01.
	Theta float64
	// Tolerance is tolerance: the run ends after a level that gains no more modularity. GDS's default is 0.0001.
	Tolerance float64
	// RandomSeed is randomSeed. GDS's default is a random one, which the caller chooses.
	RandomSeed int64
	// Seeds has each node's value of seedProperty, or NoSeed. GDS's default is no property, which is nil.
	Seeds []int64
	// IncludeIntermediateCommunities is includeIntermediateCommunities. GDS's default is false.
	IncludeIntermediateCommunities bool
}

// Leiden is Louvain with a refinement: it merges only well-connected parts of a community into nodes, so a later level can
// still divide the community (Traag and others, 2019). Every community is connected, and modularities use Gamma.
// The graph must be undirected, and its weights must not be negative.
//
// The algorithm is iterated as in the paper: each round starts from the communities of the one before, and has at most
// MaxLevels levels. The result has the levels of the last round: its refined parts, and finally its communities.
func Leiden(r Runner, g *Graph, o LeidenOptions) (HierarchyResult, error) {
	if !g.Undirected {
		return HierarchyResult{}, ErrDirected
	}
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, clusteringBytes(g, o.Seeds), (3*4+2*8+1)*n); err != nil {
		return HierarchyResult{}, err
	}
	c, err := newClustering(m, g, o.Seeds, o.Gamma)
	if err != nil {
		return HierarchyResult{}, err
	}
	l := &leiden{c, o, newRandom(o.RandomSeed, 0), make([]uint32, n), make([]bool, n),
		make([]uint32, n), make([]uint32, n), make([]float64, n), make([]float64, n)}
	if err := l.improve(); err != nil {
		return HierarchyResult{}, err
	}
	var result HierarchyResult
	converged, err := l.round(func() error { return l.record(r, &result, o.IncludeIntermediateCommunities) })
	if err != nil {
		return HierarchyResult{}, err
	}
	result.DidConverge = converged
	return l.conclude(result)
}

// maxLeidenRounds bounds the rounds on a graph without clear communities, where each gains a little.
const maxLeidenRounds = 4

type leiden struct {
	*clustering
	o   LeidenOptions
	rng random
	// order is a queue of nodes, and waiting marks those in it.
	order   []uint32
	waiting []bool
	// part is each node's part of its community. By part: its nodes, their strength, and their edges to the rest of the community.
	part, partSize    []uint32
	partVolume, outer []float64
}

// improve runs the rounds before the last, as long as they gain more than the tolerance.
func (l *leiden) improve() error {
	previous := math.Inf(-1)
	for range maxLeidenRounds - 1 {
		if _, err := l.round(func() error { return l.m.err }); err != nil {
			return err
		}
		modularity := l.modularity()
		copyAll(l.m, l.community, l.cluster)
		l.startAtInput()
		if modularity-previous <= l.o.Tolerance {
			break
		}
		previous = modularity
	}
	return l.m.err
}

// round leaves its communities in cluster. It calls completed after each level.
func (l *leiden) round(completed func() error) (converged bool, err error) {
	for level := 0; l.m.err == nil; level++ {
		l.moveUntilStable()
		n := l.level.Nodes()
		communities := l.renumber(l.community[:n])
		converged = communities == n
		if converged && level > 0 {
			break
		}
		parts := 0
		last := converged || level+1 >= l.o.MaxLevels
		if !last {
			l.measureCommunities()
			gain := l.refine()
			parts = l.renumber(l.part[:n])
			converged = parts == n || level > 0 && gain <= l.o.Tolerance
			last = converged
		}
		if last {
			l.coarsen(l.part, l.splitDisconnected())
			return converged, completed()
		}
		// Each part begins the next level in the community that it was cut from.
		for u := 0; u < n && !l.m.spend(1); u++ {
			l.number[l.part[u]] = l.community[u]
		}
		copyAll(l.m, l.community, l.number[:parts])
		l.coarsen(l.part, parts)
		if err := completed(); err != nil {
			return false, err
		}
		l.measureCommunities()
	}
	return converged, l.m.err
}

// moveUntilStable visits all nodes in random order, and again those whose neighbours have left for another community.
func (l *leiden) moveUntilStable() {
	g, n := l.level, l.level.Nodes()
	l.rng.permutation(l.m, l.order[:n])
	fill(l.m, l.waiting[:n], true)
	for head, queued := 0, n; queued > 0 && l.m.err == nil; {
		u := l.order[head]
		head = (head + 1) % n
		queued--
		l.waiting[u] = false
		if l.move(u) == 0 {
			continue
		}
		for s := g.edges(u); l.m.next(&s); {
			for _, v := range g.Targets[s.lo:s.hi] {
				if !l.waiting[v] && l.community[v] != l.community[u] {
					l.order[(head+queued)%n] = v
					l.waiting[v] = true
					queued++
				}
			}
		}
	}
}

// refine divides the communities into parts: it starts from single nodes, and lets each that is still alone join a part of
// its community. It returns the gain in modularity of the parts over the single nodes.
func (l *leiden) refine() (gain float64) {
	g, n := l.level, l.level.Nodes()
	for u := uint32(0); int(u) < n && l.m.err == nil; u++ {
		var outer float64
		for s := g.edges(u); l.m.next(&s); {
			for i, v := range g.Targets[s.lo:s.hi] {
				if l.community[v] == l.community[u] && v != u {
					outer += g.weight(uint32(s.lo + i))
				}
			}
		}
		l.part[u] = u
		l.partSize[u] = 1
		l.partVolume[u] = l.strength[u]
		l.outer[u] = outer
	}
	l.rng.permutation(l.m, l.order[:n])
	for i := 0; i < n && !l.m.spend(2); i++ {
		if u := l.order[i]; l.partSize[u] == 1 && l.wellConnected(u, l.community[u]) {
			gain += l.join(u)
		}
	}
	return gain
}

// wellConnected reports whether a part has at least the expected weight of edges to the rest of its community.
func (l *leiden) wellConnected(part, community uint32) bool {
	return l.outer[part] >= l.gamma*l.partVolume[part]/l.total*(l.volume[community]-l.partVolume[part])
}

// join moves a single node to a well-connected part that it does not make worse, chosen with a probability in proportion to
// exp(gain / theta). Adding Gumbel noise to each gain and taking the largest has that distribution, and cannot overflow.
func (l *leiden) join(u uint32) float64 {
	g, community := l.level, l.community[u]
	for s := g.edges(u); l.m.next(&s); {
		for i, v := range g.Targets[s.lo:s.hi] {
			if l.community[v] == community && v != u {
				l.links.add(l.part[v], g.weight(uint32(s.lo+i)))
			}
		}
	}
	expected := l.gamma * l.strength[u] / l.total
	chosen := tallyEntry{key: u}
	chosenGain := 0.0
	best := math.Inf(-1)
	for i := 0; i < len(l.links.entries) && !l.m.spend(8); i++ {
		link := l.links.entries[i]
		gain := link.sum - float64(expected*l.partVolume[link.key])
		if gain < 0 || !l.wellConnected(link.key, community) {
			continue
		}
		if score := gain - float64(max(l.o.Theta, 0)*math.Log(-math.Log(l.rng.unit()))); score > best {
			chosen = link
			chosenGain = gain
			best = score
		}
	}
	l.links.reset(l.m)
	if chosen.key != u {
		l.part[u], l.partSize[u] = chosen.key, 0
		l.partSize[chosen.key]++
		l.partVolume[chosen.key] += l.strength[u]
		l.outer[chosen.key] += l.outer[u] - chosen.sum - chosen.sum
	}
	return chosenGain / l.total * 2
}

// splitDisconnected makes the connected components of the communities the parts, and returns their number.
// A round that ends early may have disconnected communities, and dividing them never lowers the modularity.
func (l *leiden) splitDisconnected() int {
	g := l.level
	sets := disjointSets(l.part[:g.Nodes()])
	identity(l.m, sets)
	for u := uint32(0); int(u) < g.Nodes() && l.m.err == nil; u++ {
		for s := g.edges(u); l.m.next(&s); {
			for _, v := range g.Targets[s.lo:s.hi] {
				if v < u && l.community[v] == l.community[u] {
					sets.join(sets.find(l.m, u), sets.find(l.m, v))
				}
			}
		}
	}
	sets.flatten(l.m)
	return l.renumber(sets)
}
