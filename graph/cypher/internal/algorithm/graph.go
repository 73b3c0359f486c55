package algorithm

// Graph is a directed multigraph in compressed sparse rows. Its nodes are numbered from 0. Algorithms do not change it.
type Graph struct {
	// The edges of node u are at Offsets[u] up to Offsets[u+1] in Targets and Weights, sorted by target.
	Offsets []uint32
	Targets []uint32
	// Weights is nil if all weights are 1.
	Weights []float64
	// Undirected says that each relationship is an edge of both its ends. A loop is then two edges of its node.
	Undirected bool
}

// Nodes returns the number of nodes.
func (g *Graph) Nodes() int { return len(g.Offsets) - 1 }

// Neighbours returns the targets of a node's edges.
func (g *Graph) Neighbours(u uint32) []uint32 { return g.Targets[g.Offsets[u]:g.Offsets[u+1]] }
