package algorithm

import "math"

// search is a best-first search: Dijkstra's algorithm, or A* if it has a heuristic. It can be restarted at a cost in
// proportion to what it has reached. Its errors are left in the meter.
type search struct {
	m     *meter
	g     *Graph
	queue nodeQueue
	// cost is +Inf for a node that has not been reached, and -Inf for one that must not be.
	cost []float64
	// via has the last edge of the cheapest known path to each node.
	via     []step
	reached []uint32
	source  uint32
	// current is the node that settle returned last. Its edges are followed only when the search goes on.
	current uint32
	// settled is the number of nodes that have left reached, when that serves as the queue.
	settled int

	heuristic func(node uint32) (float64, error)
	estimate  []float64
	// banned is a set of edges that the source must not use, with a bit for each edge of the graph, or nil.
	banned []uint64

	path Path
}

type step struct{ from, edge uint32 }

const searchBytes = nodeQueueBytes + 8 + 8 + 4 + 16 // for each node

func newSearch(m *meter, g *Graph) *search {
	n := g.Nodes()
	s := &search{m: m, g: g, queue: newNodeQueue(n), cost: make([]float64, n), via: make([]step, n), reached: make([]uint32, 0, n),
		path: Path{make([]uint32, n), make([]float64, n), make([]uint32, n)}}
	fill(m, s.cost, math.Inf(1))
	return s
}

// start forgets the previous search, and begins one whose source is reached at the given cost.
func (s *search) start(source uint32, cost float64) {
	for i := 0; i < len(s.reached) && !s.m.spend(1); i++ {
		if u := s.reached[i]; s.cost[u] >= 0 {
			s.cost[u] = math.Inf(1)
		}
		s.queue.position[s.reached[i]] = 0
	}
	if s.m.err == nil {
		s.reached = s.reached[:0]
		s.queue.entries = s.queue.entries[:0]
		s.settled = 0
		s.source = source
		s.current = none
		s.improve(source, cost, step{none, none})
	}
}

// inOrder reports whether nodes are reached in the order of their costs, so that no heap is needed.
func (s *search) inOrder() bool { return s.g.Weights == nil && s.heuristic == nil }

// settle returns the next node, or none at the end of the search or of the run. With a heuristic that is not consistent,
// a node is returned again when a cheaper path to it is found.
func (s *search) settle() uint32 {
	if s.current != none {
		s.expand(s.current)
	}
	s.current = none
	switch {
	case s.m.spend(heapCost(len(s.queue.entries))):
	case len(s.queue.entries) > 0:
		s.current = s.queue.pop()
	case s.inOrder() && s.settled < len(s.reached):
		s.current = s.reached[s.settled]
		s.settled++
	}
	return s.current
}

// reach searches until the cheapest path to a target is known, and reports whether there is one.
func (s *search) reach(target uint32) bool {
	for u := s.settle(); u != none; u = s.settle() {
		if u == target || s.inOrder() && finite(s.cost[target]) {
			return true
		}
	}
	return false
}

func (s *search) expand(u uint32) {
	g := s.g
	cost := s.cost
	base := s.cost[u]
	restricted := s.banned != nil && u == s.source
	for e := g.edges(u); s.m.next(&e); {
		for i, v := range g.Targets[e.lo:e.hi] {
			edge := uint32(e.lo + i)
			c := base + g.weight(edge)
			if c > cost[v] || restricted && s.banned[edge/64]>>(edge%64)&1 != 0 {
				continue
			}
			if c < cost[v] {
				s.improve(v, c, step{u, edge})
			} else if !finite(c) {
				s.m.fail(overflow("the cost of a path"))
			}
			if s.m.err != nil {
				return
			}
		}
	}
}

func (s *search) improve(v uint32, cost float64, via step) {
	if s.cost[v] > math.MaxFloat64 {
		s.reached = append(s.reached, v)
		if s.heuristic != nil {
			s.evaluate(v)
		}
	}
	s.cost[v], s.via[v] = cost, via
	if s.heuristic != nil {
		cost += s.estimate[v]
	}
	if !s.inOrder() {
		s.queue.lower(v, cost)
	}
}

func (s *search) evaluate(v uint32) {
	const heuristicCost = 32
	estimate, err := s.heuristic(v)
	if err == nil && !finite(estimate) {
		err = &PropertyError{Node: v, Role: "estimated cost", Value: estimate}
	}
	s.estimate[v] = estimate
	if err != nil {
		s.m.fail(err)
	}
	s.m.spend(heuristicCost)
}

// trace returns the edges from the source to a node, at the end of the path buffer.
func (s *search) trace(target uint32) []uint32 {
	edges := s.path.Edges
	at := len(edges)
	for u := target; u != s.source && !s.m.spend(2); u = s.via[u].from {
		at--
		edges[at] = s.via[u].edge
	}
	return edges[at:]
}

// describe returns the path that follows edges from a source, in the path buffer.
func (s *search) describe(source uint32, edges []uint32) Path {
	nodes := s.path.Nodes[:len(edges)+1]
	costs := s.path.Costs[:len(edges)+1]
	nodes[0], costs[0] = source, 0
	for i := 0; i < len(edges) && !s.m.spend(2); i++ {
		nodes[i+1], costs[i+1] = s.g.Targets[edges[i]], costs[i]+s.g.weight(edges[i])
	}
	return Path{nodes, costs, edges}
}

func (s *search) emit(target uint32, visit func(Path) error) error {
	path := s.describe(s.source, s.trace(target))
	if s.m.err != nil {
		return s.m.err
	}
	return visit(path)
}
