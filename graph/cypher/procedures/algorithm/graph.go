package algorithm

import (
	"math"
	"sort"
)

// none stands for no node, edge or position.
const none = math.MaxUint32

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

// Source returns the node that has the edge at an index of Targets.
func (g *Graph) Source(edge uint32) uint32 {
	return uint32(sort.Search(g.Nodes(), func(u int) bool { return g.Offsets[u+1] > edge }))
}

func (g *Graph) degree(u uint32) int { return int(g.Offsets[u+1] - g.Offsets[u]) }

func (g *Graph) weight(edge uint32) float64 {
	if g.Weights == nil {
		return 1
	}
	return g.Weights[edge]
}

// edges returns the indexes of a node's edges, for meter.next.
func (g *Graph) edges(u uint32) span { return between(int(g.Offsets[u]), int(g.Offsets[u+1])) }
