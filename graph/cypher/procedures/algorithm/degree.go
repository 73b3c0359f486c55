package algorithm

// Orientation says which of a node's edges count.
type Orientation uint8

// The values of GDS's orientation.
const (
	OrientationNatural    Orientation = iota // NATURAL: outgoing edges
	OrientationReverse                       // REVERSE: incoming edges
	OrientationUndirected                    // UNDIRECTED: both, which in an undirected graph counts each relationship twice
)

// DegreeOptions configures Degree.
type DegreeOptions struct {
	// Orientation is orientation. GDS's default is NATURAL.
	Orientation Orientation
}

// CentralityResult has a score for each node.
type CentralityResult struct {
	Scores []float64
}

// Degree sums the weights of each node's edges. Weights that are negative or NaN count as 0.
func Degree(r Runner, g *Graph, o DegreeOptions) (CentralityResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, 8*n); err != nil {
		return CentralityResult{}, err
	}
	scores := make([]float64, n)
	if o.Orientation != OrientationReverse {
		for u := uint32(0); int(u) < n && !m.spend(1); u++ {
			scores[u] = positiveDegree(m, g, u)
		}
	}
	if o.Orientation != OrientationNatural {
		addIncoming(m, g, scores)
	}
	return finish(m, CentralityResult{scores})
}

func addIncoming(m *meter, g *Graph, scores []float64) {
	for s := whole(len(g.Targets)); m.next(&s); {
		targets := g.Targets[s.lo:s.hi]
		if g.Weights == nil {
			for _, v := range targets {
				scores[v]++
			}
			continue
		}
		for i, w := range g.Weights[s.lo:s.hi] {
			if w > 0 {
				scores[targets[i]] += w
			}
		}
	}
}

// positiveDegree returns the sum of the positive weights of a node's edges.
func positiveDegree(m *meter, g *Graph, u uint32) float64 {
	if g.Weights == nil {
		return float64(g.degree(u))
	}
	var sum float64
	for s := g.edges(u); m.next(&s); {
		for _, w := range g.Weights[s.lo:s.hi] {
			if w > 0 {
				sum += w
			}
		}
	}
	return sum
}
