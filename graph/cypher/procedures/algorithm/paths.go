package algorithm

import "math"

// Path is a path from a source. Its slices are valid only during the call that it is passed to, and must not be changed.
type Path struct {
	// Nodes begins with the source and ends with the target.
	Nodes []uint32
	// Costs has the cost from the source to each of Nodes, so the last is the total.
	Costs []float64
	// Edges has the index in Graph.Targets of each edge, which tells parallel edges apart. It is one shorter than Nodes.
	Edges []uint32
}

// DijkstraOptions configures Dijkstra.
type DijkstraOptions struct {
	// Source is sourceNode.
	Source uint32
	// Targets is targetNodes, or targetNode. If it is empty, every node is a target, as in allShortestPaths.dijkstra.
	Targets []uint32
}

// Dijkstra calls visit with a cheapest path to each target that the source reaches, in ascending order of cost.
// An error from visit ends the run. It is called on the calling goroutine, and may use r. Weights must not be negative.
func Dijkstra(r Runner, g *Graph, o DijkstraOptions, visit func(Path) error) error {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (searchBytes+1)*n); err != nil {
		return err
	}
	if err := nonNegativeWeights.check(m, g); err != nil {
		return err
	}
	wanted, missing := markNodes(m, n, o.Targets)
	if len(o.Targets) == 0 {
		missing = n
	}
	s := newSearch(m, g)
	for s.start(o.Source, 0); missing > 0; {
		u := s.settle()
		if u == none {
			break
		}
		if wanted == nil || wanted[u] {
			if err := s.emit(u, visit); err != nil {
				return err
			}
			missing--
		}
	}
	return m.flush()
}

// AllDistances calls visit, as Dijkstra does, with the cost of a cheapest path from each node to each that it reaches, itself included.
func AllDistances(r Runner, g *Graph, visit func(source, target uint32, cost float64) error) error {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, searchBytes*n); err != nil {
		return err
	}
	if err := nonNegativeWeights.check(m, g); err != nil {
		return err
	}
	s := newSearch(m, g)
	for source := uint32(0); int(source) < n && m.err == nil; source++ {
		s.start(source, 0)
		for u := s.settle(); u != none; u = s.settle() {
			if err := visit(source, u, s.cost[u]); err != nil {
				return err
			}
		}
	}
	return m.flush()
}

// markNodes returns a set of nodes and its size. The empty set is nil.
func markNodes(m *meter, n int, nodes []uint32) (marked []bool, count int) {
	if len(nodes) == 0 {
		return nil, 0
	}
	marked = make([]bool, n)
	for i := 0; i < len(nodes) && !m.spend(1); i++ {
		if !marked[nodes[i]] {
			marked[nodes[i]] = true
			count++
		}
	}
	return marked, count
}

// AStarOptions configures AStar.
type AStarOptions struct {
	// Source and Target are sourceNode and targetNode.
	Source, Target uint32
	// Latitudes and Longitudes have each node's latitudeProperty and longitudeProperty, in degrees. The estimate is the
	// great-circle distance to the target in nautical miles. They must be finite for the nodes that the search reaches.
	Latitudes, Longitudes []float64
}

// AStar calls visit with a path to the target, if there is one. The path is a cheapest one if no estimate is too high.
// Weights must not be negative.
func AStar(r Runner, g *Graph, o AStarOptions, visit func(Path) error) error {
	return guided(r, g, o.Source, o.Target, o.greatCircle, visit)
}

// guided is AStar with any estimate of the cost from a node to the target. That is called at most once for a node.
func guided(r Runner, g *Graph, source, target uint32, heuristic func(uint32) (float64, error), visit func(Path) error) error {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (searchBytes+8)*n); err != nil {
		return err
	}
	if err := nonNegativeWeights.check(m, g); err != nil {
		return err
	}
	s := newSearch(m, g)
	s.heuristic = heuristic
	s.estimate = make([]float64, n)
	s.start(source, 0)
	if s.reach(target) {
		if err := s.emit(target, visit); err != nil {
			return err
		}
	}
	return m.flush()
}

func (o *AStarOptions) greatCircle(u uint32) (float64, error) {
	for _, v := range [...]uint32{o.Target, u} {
		if !finite(o.Latitudes[v]) {
			return 0, &PropertyError{Node: v, Role: "latitude", Value: o.Latitudes[v]}
		}
		if !finite(o.Longitudes[v]) {
			return 0, &PropertyError{Node: v, Role: "longitude", Value: o.Longitudes[v]}
		}
	}
	return haversine(o.Latitudes[u], o.Longitudes[u], o.Latitudes[o.Target], o.Longitudes[o.Target]) / MetresPerNauticalMile, nil
}

// MetresPerNauticalMile converts the result of haversine to the unit of GDS's A*.
const MetresPerNauticalMile = 1852

// haversine returns the great-circle distance in metres between two points on the earth, given in degrees.
func haversine(latitude1, longitude1, latitude2, longitude2 float64) float64 {
	const earthRadius, radian = 6371000, math.Pi / 180
	north := math.Sin((latitude2 - latitude1) * radian / 2)
	east := math.Sin((longitude2 - longitude1) * radian / 2)
	h := float64(north*north) + float64(math.Cos(latitude1*radian)*math.Cos(latitude2*radian)*east*east)
	return 2 * earthRadius * math.Asin(math.Sqrt(min(max(h, 0), 1)))
}

// BFSOptions configures BFS.
type BFSOptions struct {
	// Source is sourceNode.
	Source uint32
	// Targets is targetNodes: the search ends at the first of them that it visits. GDS's default is empty.
	Targets []uint32
	// MaxDepth is maxDepth, the most edges between the source and a visited node. GDS's default is -1, which means any.
	MaxDepth int
}

// BFSResult is the result of BFS.
type BFSResult struct {
	// Nodes lists the visited nodes in order, from the source up to and including the target that ended the search.
	Nodes []uint32
}

// BFS visits nodes in breadth-first order, and the neighbours of a node in ascending order.
func BFS(r Runner, g *Graph, o BFSOptions) (BFSResult, error) {
	n, m := g.Nodes(), newMeter(r)
	if err := reserve(r, (4+1+1)*n); err != nil {
		return BFSResult{}, err
	}
	wanted, _ := markNodes(m, n, o.Targets)
	order := append(make([]uint32, 0, n), o.Source)
	seen := make([]bool, n)
	seen[o.Source] = true
	if wanted != nil && wanted[o.Source] {
		return finish(m, BFSResult{order})
	}
	for i, depth, levelEnd := 0, 0, 1; i < len(order) && len(order) < n && depth != o.MaxDepth && m.err == nil; {
		for s := g.edges(order[i]); m.next(&s); {
			for _, v := range g.Targets[s.lo:s.hi] {
				if seen[v] {
					continue
				}
				order = append(order, v)
				seen[v] = true
				if wanted != nil && wanted[v] {
					return finish(m, BFSResult{order})
				}
			}
		}
		i++
		if i == levelEnd {
			depth++
			levelEnd = len(order)
		}
	}
	return finish(m, BFSResult{order})
}
