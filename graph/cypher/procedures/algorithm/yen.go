package algorithm

import "math"

// YenOptions configures Yen.
type YenOptions struct {
	// Source and Target are sourceNode and targetNode.
	Source, Target uint32
	// K is k, the most paths; at least 1. GDS has no default.
	K int
}

// Yen calls visit with the K cheapest paths that repeat no node, in ascending order of cost (Yen, 1971). Parallel edges make
// distinct paths. visit is called as by Dijkstra. Weights must not be negative. Candidate paths are reserved as they are found.
func Yen(r Runner, g *Graph, o YenOptions, visit func(Path) error) error {
	m := newMeter(r)
	words := len(g.Targets)/64 + 1
	if err := reserve(r, searchBytes*g.Nodes(), 8*words); err != nil {
		return err
	}
	if err := nonNegativeWeights.check(m, g); err != nil {
		return err
	}
	y := yen{search: newSearch(m, g), runner: r, target: o.Target}
	y.banned = make([]uint64, words)
	y.candidates.Before = (*candidate).dearer
	if err := y.deviate(nil, 0, o.Source, 0); err != nil {
		return err
	}
	for found := 1; len(y.candidates.Items) > 0; found++ {
		best := y.candidates.Pop()
		path := y.describe(o.Source, best.edges)
		if m.spend(heapCost(len(y.candidates.Items))) {
			break
		}
		if err := visit(path); err != nil {
			return err
		}
		if found >= o.K {
			break
		}
		if err := y.branch(best, path); err != nil {
			return err
		}
	}
	return m.flush()
}

// candidate is the cheapest of a set of paths: those that share the first fork edges with parent, and then take an edge that
// neither parent nor its ancestors with the same fork take. The sets are disjoint, so no path is found twice (Lawler, 1972).
type candidate struct {
	edges  []uint32
	cost   float64
	parent *candidate
	fork   int
	// serial makes the order of candidates total.
	serial int
}

const candidateBytes = 64

func (a *candidate) dearer(b *candidate) bool {
	if a.cost != b.cost {
		return a.cost > b.cost
	}
	if len(a.edges) != len(b.edges) {
		return len(a.edges) > len(b.edges)
	}
	return a.serial > b.serial
}

type yen struct {
	*search
	runner     Runner
	target     uint32
	candidates Heap[*candidate]
	serial     int
}

// branch divides the rest of a candidate's set by the node at which a path leaves it, and adds the cheapest path of each part.
func (y *yen) branch(c *candidate, path Path) error {
	for i := 0; i < len(c.edges) && !y.m.spend(1); i++ {
		if i >= c.fork {
			y.toggleBans(c, i)
			if err := y.deviate(c, i, path.Nodes[i], path.Costs[i]); err != nil {
				return err
			}
			y.toggleBans(c, i)
		}
		y.cost[path.Nodes[i]] = math.Inf(-1)
	}
	for i := 0; i < len(c.edges) && !y.m.spend(1); i++ {
		y.cost[path.Nodes[i]] = math.Inf(1)
	}
	return y.m.err
}

// toggleBans bans the edges that a path which leaves c after fork edges must not take there, or allows them again.
func (y *yen) toggleBans(c *candidate, fork int) {
	for ; c != nil && !y.m.spend(1); c = c.parent {
		edge := c.edges[fork]
		y.banned[edge/64] ^= 1 << (edge % 64)
		if c.fork != fork {
			return
		}
	}
}

// deviate adds the cheapest path that follows parent for fork edges, which lead to the node spur at the given cost.
func (y *yen) deviate(parent *candidate, fork int, spur uint32, cost float64) (err error) {
	y.start(spur, cost)
	if !y.reach(y.target) {
		return y.m.err
	}
	rest := y.trace(y.target)
	if err := reserve(y.runner, candidateBytes, rounded(4*(fork+len(rest)))); err != nil {
		return err
	}
	if y.candidates.Items, err = grow(y.runner, y.m, y.candidates.Items); err != nil {
		return err
	}
	y.serial++
	c := &candidate{make([]uint32, fork+len(rest)), y.cost[y.target], parent, fork, y.serial}
	if parent != nil {
		copyAll(y.m, c.edges, parent.edges[:fork])
	}
	copyAll(y.m, c.edges[fork:], rest)
	y.candidates.Push(c)
	return y.m.err
}
