package algorithm

import (
	"math"
	"sync/atomic"
)

// KNNOptions configures KNN. The fields have the names of GDS's options.
type KNNOptions struct {
	// Features has at least one element. The similarity of two nodes is the mean over them.
	Features         []Feature
	TopK             int
	SimilarityCutoff float64

	// The rest only concerns the approximate search.
	MaxIterations, RandomJoins                   int
	SampleRate, DeltaThreshold, PerturbationRate float64
	// RandomWalk takes the first candidates from a walk along the edges.
	RandomWalk bool
	RandomSeed int64
}

// KNNResult is the result of KNN.
type KNNResult struct {
	// Pairs is ordered by Node1 and then from the best pair to the worst.
	Pairs           []SimilarPair
	RanIterations   int
	DidConverge     bool
	PairsConsidered int64
}

const (
	// leastWidth is the least number of neighbours that the search keeps for a node. With fewer it ends in local optima.
	leastWidth = 16
	// exactFactor × width² is about how many nodes the approximate search compares each node with.
	exactFactor = 8
	// knnTaskNodes is the number of nodes in a task.
	knnTaskNodes = 64
)

// KNN finds the most similar nodes of each node. It compares all pairs where that is no more work than NN-Descent (Dong, Charikar and
// Li, 2011), which improves random neighbours by those of its neighbours. Each node only updates its own list, from a sample
// of the lists of the iteration before, so the order of the tasks has no effect.
func KNN(r Runner, g *Graph, o KNNOptions) (KNNResult, error) {
	n, m := g.Nodes(), newMeter(r)
	d := &descent{KNNOptions: o, g: g, width: min(max(o.TopK, leastWidth), max(n-1, 0))}
	d.exact = n <= max(1, product(exactFactor, d.width, d.width))
	if !d.exact {
		d.sample = int(math.Ceil(o.SampleRate * float64(d.width)))
		d.linkWidth = d.width + 2*d.sample
	}
	k := min(o.TopK, d.width)
	tasks := (n + knnTaskNodes - 1) / knnTaskNodes
	lists := product(16, n, d.width+k)
	rounding := min(lists/8, 16<<10) // of two arrays to pages
	err := reserve(r, lists, rounding, product(8, n, d.linkWidth), 4*n, product(len(o.Features), rounded(measureBytes*n)+256), jobBytes(r, tasks, 8*n))
	if err != nil {
		return KNNResult{}, err
	}
	d.best = make([]near, n*d.width)
	d.links = make([]link, n*d.linkWidth)
	d.incoming = make([]uint32, n)
	d.seen = make([][]uint64, r.Workers())
	for _, f := range o.Features {
		d.measures = append(d.measures, newMeasure(m, f))
	}
	result := KNNResult{Pairs: make([]SimilarPair, 0, n*k)}
	for improve := newJob(r, d.improve); m.err == nil; d.iteration++ {
		if err := improve.run(tasks); err != nil {
			return KNNResult{}, err
		}
		settled := float64(d.updates.Swap(0)) <= o.DeltaThreshold*float64(len(d.best))
		result.DidConverge = d.exact || d.iteration > 0 && settled
		if result.DidConverge || d.iteration == o.MaxIterations {
			break
		}
		d.sampleLinks(m)
	}
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		for _, one := range (&Heap[near]{d.bestOf(u), nearer}).drain(m)[:k] {
			if one.similarity >= o.SimilarityCutoff {
				result.Pairs = append(result.Pairs, SimilarPair{u, one.node, one.similarity})
			}
		}
	}
	result.RanIterations, result.PairsConsidered = max(d.iteration, 1), d.considered.Load()
	return finish(m, result)
}

// link is a neighbour. It is fresh until it has been in a sample.
type link struct {
	node  uint32
	fresh bool
}

type near struct {
	link
	similarity float64
}

func nearer(a, b near) bool {
	return a.similarity > b.similarity || a.similarity == b.similarity && a.node < b.node
}

type descent struct {
	KNNOptions
	g         *Graph
	measures  []measure
	exact     bool
	iteration int
	// best has a heap of width neighbours for each node.
	width int
	best  []near
	// links has linkWidth places for each node: width for its neighbours, of which at most sample are fresh, and the others for
	// nodes whose neighbour it is. incoming counts all of those.
	sample, linkWidth int
	links             []link
	incoming          []uint32
	// seen has, for each worker and node, the stamp of the last candidates that the node was among.
	seen                [][]uint64
	updates, considered atomic.Int64
}

func (d *descent) bestOf(u uint32) []near { return d.best[int(u)*d.width:][:d.width] }

func (d *descent) linksOf(u uint32) []link { return d.links[int(u)*d.linkWidth:][:d.linkWidth] }

func (d *descent) sampleLinks(m *meter) {
	fill(m, d.links, link{node: none})
	fill(m, d.incoming, 0)
	rng := newRandom(d.RandomSeed, uint64(d.iteration))
	for u := uint32(0); int(u) < len(d.incoming) && !m.spend(4*d.width); u++ {
		best, fresh := d.bestOf(u), 0
		for i := len(best) - 1; i >= 0; i-- { // the end of a heap has its better elements
			l := best[i].link
			if l.fresh {
				fresh++
				if fresh > d.sample {
					continue
				}
			}
			d.linksOf(u)[i], best[i].fresh = l, false
			reservoir := d.linksOf(l.node)[d.width:]
			at := int(d.incoming[l.node])
			d.incoming[l.node]++
			if at >= len(reservoir) {
				at = rng.below(at + 1)
			}
			if at < len(reservoir) {
				reservoir[at] = link{u, l.fresh}
			}
		}
	}
}

func (d *descent) improve(m *meter, worker, task int) error {
	n := d.g.Nodes()
	if d.seen[worker] == nil {
		d.seen[worker] = make([]uint64, n)
	}
	c := candidates{d: d, m: m, seen: d.seen[worker]}
	for c.node = uint32(task * knnTaskNodes); int(c.node) < min(n, (task+1)*knnTaskNodes) && !m.spend(1); c.node++ {
		c.stamp = uint64(d.iteration+1)<<32 | uint64(c.node)
		c.rng = newRandom(d.RandomSeed, c.stamp)
		c.seen[c.node] = c.stamp
		c.best = Heap[near]{d.bestOf(c.node), nearer}
		if d.iteration == 0 {
			c.initial()
		} else {
			c.joined()
		}
	}
	d.updates.Add(c.updates)
	d.considered.Add(c.considered)
	return m.err
}

// candidates compares one node with others, each of them once.
type candidates struct {
	d                   *descent
	m                   *meter
	node                uint32
	best                Heap[near]
	rng                 random
	seen                []uint64
	stamp               uint64
	updates, considered int64
}

func (c *candidates) initial() {
	d := c.d
	c.best.Items = c.best.Items[:0]
	for v := 0; d.exact && v < len(c.seen) && !c.m.spend(1); v++ {
		c.offer(uint32(v))
	}
	for v, steps := c.node, 0; d.RandomWalk && steps < 3*d.width && d.g.degree(v) > 0 && !c.m.spend(1); steps++ {
		v = d.g.Neighbours(v)[c.rng.below(d.g.degree(v))]
		c.offer(v)
	}
	for len(c.best.Items) < d.width && !c.m.spend(1) {
		c.offer(uint32(c.rng.below(len(c.seen))))
	}
}

// joined offers the nodes within two links, unless both links were there before.
func (c *candidates) joined() {
	for _, known := range c.best.Items {
		c.seen[known.node] = c.stamp
	}
	for _, first := range c.d.linksOf(c.node) {
		if first.node == none || c.m.spend(c.d.linkWidth) {
			continue
		}
		if first.fresh {
			c.offer(first.node)
		}
		for _, second := range c.d.linksOf(first.node) {
			if second.node != none && (first.fresh || second.fresh) {
				c.offer(second.node)
			}
		}
	}
	for i := 0; i < c.d.RandomJoins && !c.m.spend(1); i++ {
		c.offer(uint32(c.rng.below(len(c.seen))))
	}
}

func (c *candidates) offer(v uint32) {
	d := c.d
	if c.seen[v] == c.stamp || c.m.spend(heapCost(d.width)+len(d.measures)) {
		return
	}
	c.seen[v] = c.stamp
	c.considered++
	one := near{link: link{v, true}}
	for i := range d.measures {
		one.similarity += d.measures[i].similarity(c.m, c.node, v)
	}
	one.similarity /= float64(len(d.measures))
	switch {
	case len(c.best.Items) < d.width:
		c.best.Push(one)
	case one.similarity > c.best.Items[0].similarity:
		c.best.sink(0, one)
		c.updates++
	case one.similarity == c.best.Items[0].similarity && !d.exact && c.rng.unit() <= d.PerturbationRate:
		c.best.sink(0, one)
	}
}
