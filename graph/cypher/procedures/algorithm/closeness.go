package algorithm

import "math/bits"

// ClosenessOptions configures Closeness.
type ClosenessOptions struct {
	// UseWassermanFaust is useWassermanFaust: it multiplies a score by the share of other nodes that reach the node.
	// GDS's default is false.
	UseWassermanFaust bool
}

// Closeness gives each node the inverse of the mean distance to it from the other nodes that reach it, or 0 if none does.
// Distances count edges; weights are ignored.
func Closeness(r Runner, g *Graph, o ClosenessOptions) (CentralityResult, error) {
	n, m := g.Nodes(), newMeter(r)
	tasks := (n + sourcesAtOnce - 1) / sourcesAtOnce
	if err := reserve(r, 8*n, jobBytes(r, tasks, multiSearchBytes*n+nodeSorterBytes(n))); err != nil {
		return CentralityResult{}, err
	}
	workers := make([]*multiSearch, r.Workers())
	err := newJob(r, func(m *meter, worker, task int) error {
		if workers[worker] == nil {
			workers[worker] = newMultiSearch(g)
		}
		workers[worker].run(m, task*sourcesAtOnce, min((task+1)*sourcesAtOnce, n))
		return m.err
	}).run(tasks)
	if err != nil {
		return CentralityResult{}, err
	}
	scores := make([]float64, n)
	for u := 0; u < n && !m.spend(len(workers)); u++ {
		var sources, distance uint64
		for _, s := range workers {
			if s != nil {
				sources += s.nodes[u].sources
				distance += s.nodes[u].distance
			}
		}
		if distance > 0 {
			scores[u] = float64(sources) / float64(distance)
			if o.UseWassermanFaust {
				scores[u] *= float64(sources) / float64(n-1)
			}
		}
	}
	return finish(m, CentralityResult{scores})
}

const (
	sourcesAtOnce    = 64
	multiSearchBytes = 32 + 8 + 3*4 // for each node, without the sorter
)

// multiSearch runs a breadth-first search from 64 sources at once, one for each bit of a word (Then and others, 2014).
type multiSearch struct {
	g     *Graph
	nodes []searchedNode
	// arriving has the sources that arrive at each node in the next level. It is apart from nodes to stay in the cache.
	arriving []uint64
	// frontier and next list the nodes of this level and the next, and reached those of all levels.
	frontier, next, reached []uint32
	sorter                  nodeSorter
}

type searchedNode struct {
	// seen has the sources that have reached the node, and fresh those that did so in this level.
	seen, fresh uint64
	// sources and distance are sums over all of the worker's searches.
	sources, distance uint64
}

func newMultiSearch(g *Graph) *multiSearch {
	n := g.Nodes()
	return &multiSearch{g, make([]searchedNode, n), make([]uint64, n),
		make([]uint32, 0, n), make([]uint32, 0, n), make([]uint32, 0, n), newNodeSorter(n)}
}

func (s *multiSearch) run(m *meter, first, end int) {
	s.frontier = s.frontier[:0]
	s.reached = s.reached[:0]
	for u := first; u < end; u++ {
		s.nodes[u].seen = 1 << (u - first)
		s.nodes[u].fresh = 1 << (u - first)
		s.frontier = append(s.frontier, uint32(u))
		s.reached = append(s.reached, uint32(u))
	}
	for depth := uint64(1); len(s.frontier) > 0 && m.err == nil; depth++ {
		s.expand(m)
		s.sorter.sortIfLarge(m, s.next)
		s.arrive(m, depth)
	}
	for i := 0; i < len(s.reached) && !m.spend(1); i++ {
		s.nodes[s.reached[i]].seen = 0
	}
}

func (s *multiSearch) expand(m *meter) {
	next, arriving := s.next[:0], s.arriving
	for i := 0; i < len(s.frontier) && m.err == nil; i++ {
		u := s.frontier[i]
		fresh := s.nodes[u].fresh
		for e := s.g.edges(u); m.next(&e); {
			for _, v := range s.g.Targets[e.lo:e.hi] {
				if arriving[v] == 0 {
					next = append(next, v)
				}
				arriving[v] |= fresh
			}
		}
	}
	s.next = next
}

func (s *multiSearch) arrive(m *meter, depth uint64) {
	s.frontier = s.frontier[:0]
	for i := 0; i < len(s.next) && !m.spend(2); i++ {
		v := s.next[i]
		node := &s.nodes[v]
		node.fresh = s.arriving[v] &^ node.seen
		s.arriving[v] = 0
		if node.fresh == 0 {
			continue
		}
		if node.seen == 0 {
			s.reached = append(s.reached, v)
		}
		count := uint64(bits.OnesCount64(node.fresh))
		node.seen |= node.fresh
		node.sources += count
		node.distance += count * depth
		s.frontier = append(s.frontier, v)
	}
}
