package algorithm

import "math"

// Metric is a measure of the similarity of two nodes' neighbours. Without weights, a and b below are 1 for a neighbour and 0 otherwise.
type Metric uint8

// The values of GDS's similarityMetric.
const (
	Jaccard Metric = iota // JACCARD: Σ min(a, b) / Σ max(a, b)
	Overlap               // OVERLAP: Σ min(a, b) / min(Σ a, Σ b)
	Cosine                // COSINE: Σ a × b / √(Σ a² × Σ b²)
	// These two are for KNN only.
	Euclidean
	Pearson
)

// NodeSimilarityOptions configures NodeSimilarity.
type NodeSimilarityOptions struct {
	// Metric is similarityMetric. GDS's default is JACCARD.
	Metric Metric
	// TopK and BottomK are topK and bottomK, the most pairs for each node. Exactly one is positive. GDS's default is a topK of 10.
	TopK, BottomK int
	// TopN and BottomN are topN and bottomN, the most pairs in all. At most one is positive. GDS's default is 0, for no limit.
	TopN, BottomN int
	// SimilarityCutoff is similarityCutoff, the least similarity of a pair. At 0, pairs without a common neighbour count too.
	// GDS's default is 1e-42.
	SimilarityCutoff float64
	// DegreeCutoff and UpperDegreeCutoff are degreeCutoff and upperDegreeCutoff, the least and most neighbours of a node that is
	// compared. GDS's defaults are 1 and math.MaxInt32.
	DegreeCutoff, UpperDegreeCutoff int
}

// SimilarPair is a row of the result of NodeSimilarity.
type SimilarPair struct {
	Node1, Node2 uint32
	Similarity   float64
}

// NodeSimilarityResult is the result of NodeSimilarity.
type NodeSimilarityResult struct {
	// Pairs is ordered by Node1 and then from the best pair to the worst, or with TopN or BottomN from the best to the worst.
	// Of equally similar pairs, those with smaller nodes are better.
	Pairs []SimilarPair
	// NodesCompared is the number of nodes within the degree cutoffs.
	NodesCompared int
}

// NodeSimilarity compares nodes by the targets of their edges. Parallel edges count as one, with the sum of their weights.
// Loops do not count. Weights must not be negative. Pairs beyond 16 for each node are reserved as they are found.
func NodeSimilarity(r Runner, g *Graph, o NodeSimilarityOptions) (NodeSimilarityResult, error) {
	n, m := g.Nodes(), newMeter(r)
	s := &similarity{o: o, k: min(max(o.TopK, o.BottomK), n), limit: max(o.TopN, o.BottomN)}
	compared := 0
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		if o.compares(m, g, u) {
			compared++
		}
	}
	s.k = min(s.k, max(compared-1, 0))
	batch := min(compared, max(similarityBatchPairs/max(s.k, 1), similarityBatchNodes))
	expected := compared * min(s.k, 16)
	if s.limit > 0 {
		expected = min(expected, s.limit)
	}
	err := reserve(r, neighbourIndexBytes(g, compared), product(batch, s.k, 16), 4*batch, 16*expected,
		jobBytes(r, batch, comparerBytes*(compared+1)))
	if err != nil {
		return NodeSimilarityResult{}, err
	}
	if s.index, err = newNeighbourIndex(m, g, o, compared); err != nil {
		return NodeSimilarityResult{}, err
	}
	s.rows = make([]SimilarPair, batch*s.k)
	s.counts = make([]uint32, batch)
	s.workers = make([]*comparer, r.Workers())
	s.result = Heap[SimilarPair]{make([]SimilarPair, 0, expected), pairOrder(o.BottomN > 0)}
	compare := newJob(r, s.compare)
	for ; s.first < compared && s.k > 0; s.first += batch {
		size := min(batch, compared-s.first)
		if err := compare.run(size); err != nil {
			return NodeSimilarityResult{}, err
		}
		if err := s.collect(r, m, size); err != nil {
			return NodeSimilarityResult{}, err
		}
	}
	if s.limit > 0 {
		return finish(m, NodeSimilarityResult{s.result.drain(m), compared})
	}
	return finish(m, NodeSimilarityResult{s.result.Items, compared})
}

func (o *NodeSimilarityOptions) compares(m *meter, g *Graph, u uint32) bool {
	neighbours := 0
	eachNeighbour(m, &Graph{Offsets: g.Offsets, Targets: g.Targets}, u, func(uint32, float64) { neighbours++ })
	return neighbours >= max(o.DegreeCutoff, 1) && neighbours <= o.UpperDegreeCutoff
}

// Nodes are compared in batches, between which the result can grow: a batch has room for about this many pairs, and has at
// least this many nodes.
const (
	similarityBatchPairs = 1 << 16
	similarityBatchNodes = 16
)

type similarity struct {
	o        NodeSimilarityOptions
	k, limit int
	index    *neighbourIndex
	workers  []*comparer
	// The batch begins at the compared node first. Each of its nodes has k places in rows, of which counts are used.
	first  int
	rows   []SimilarPair
	counts []uint32
	// result is a heap only if there is a limit.
	result Heap[SimilarPair]
}

func pairOrder(ascending bool) func(a, b SimilarPair) bool {
	return func(a, b SimilarPair) bool {
		if a.Similarity != b.Similarity {
			return a.Similarity < b.Similarity == ascending
		}
		return a.Node1 < b.Node1 || a.Node1 == b.Node1 && a.Node2 < b.Node2
	}
}

// compare finds the best pairs of one node of the batch.
func (s *similarity) compare(m *meter, worker, task int) error {
	nodes := s.index.nodes
	a := uint32(s.first + task)
	if s.workers[worker] == nil {
		s.workers[worker] = newComparer(len(nodes), pairOrder(s.o.BottomK > 0))
	}
	c := s.workers[worker]
	c.intersect(m, s.index, a)
	c.best.Items = s.rows[task*s.k : task*s.k : (task+1)*s.k]
	// Of the nodes with nothing in common, only the first k can be among the best.
	for b, zeros := 0, 0; s.o.SimilarityCutoff <= 0 && b < len(nodes) && zeros < s.k && !m.spend(heapCost(s.k)); b++ {
		if c.common[b] == 0 && uint32(b) != a {
			c.best.offer(SimilarPair{nodes[a], nodes[b], 0}, s.k)
			zeros++
		}
	}
	s.offerTouched(m, c, a)
	s.counts[task] = uint32(len(c.best.drain(m)))
	return m.err
}

// offerTouched scores the nodes that have something in common with a, and clears their sums.
func (s *similarity) offerTouched(m *meter, c *comparer, a uint32) {
	nodes, sizes := s.index.nodes, s.index.sizes
	// Scores outside these bounds cannot enter the heap, which spares most pairs the call.
	least := s.o.SimilarityCutoff
	most := math.Inf(1)
	for piece := whole(len(c.touched)); m.next(&piece); {
		for _, b := range c.touched[piece.lo:piece.hi] {
			score := s.o.Metric.score(c.common[b], sizes[a], sizes[b])
			c.common[b] = 0
			if score < least || score > most || b == a {
				continue
			}
			c.best.offer(SimilarPair{nodes[a], nodes[b], score}, s.k)
			if m.spend(heapCost(s.k)) {
				return
			}
			if len(c.best.Items) == s.k && s.o.BottomK > 0 {
				most = c.best.Items[0].Similarity
			} else if len(c.best.Items) == s.k {
				least = c.best.Items[0].Similarity
			}
		}
	}
}

// score takes a positive numerator and the sizes of the two nodes. Rounding must not lift a score above 1.
func (metric Metric) score(common, a, b float64) float64 {
	var divisor float64
	switch {
	case metric == Jaccard:
		divisor = a + b - common
	case metric == Cosine:
		divisor = math.Sqrt(a * b)
	case a < b:
		divisor = a
	default:
		divisor = b
	}
	if common >= divisor {
		return 1
	}
	return common / divisor
}

// collect moves the rows of a batch to the result.
func (s *similarity) collect(r Runner, m *meter, size int) (err error) {
	for task := range size {
		for _, pair := range s.rows[task*s.k:][:s.counts[task]] {
			if s.limit == 0 || len(s.result.Items) < s.limit {
				if s.result.Items, err = grow(r, m, s.result.Items); err != nil {
					return err
				}
			}
			if s.limit == 0 {
				s.result.Items = append(s.result.Items, pair)
			} else {
				s.result.offer(pair, s.limit)
			}
			if m.spend(heapCost(s.limit)) {
				return m.err
			}
		}
	}
	return nil
}
