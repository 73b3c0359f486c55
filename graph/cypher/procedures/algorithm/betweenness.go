package algorithm

import (
	"math"
	"math/bits"
)

// BetweennessOptions configures Betweenness.
type BetweennessOptions struct {
	// SamplingSize is samplingSize, the number of sources. GDS's default is the number of nodes; that or more is exact.
	SamplingSize int
	// SamplingSeed is samplingSeed. GDS's default is a random one, which the caller chooses.
	SamplingSeed int64
}

// Betweenness gives each node the sum, over pairs of other nodes, of the share of their shortest paths that pass through it
// (Brandes, 2001). Parallel edges make distinct paths, and an undirected graph counts each pair once. Weights must be positive.
//
// Sampled sources are drawn without replacement, in proportion to their degree; the scores are not scaled up.
// It returns ErrOverflow if two nodes have more shortest paths than a float64 can count.
func Betweenness(r Runner, g *Graph, o BetweennessOptions) (CentralityResult, error) {
	n, m := g.Nodes(), newMeter(r)
	count := min(o.SamplingSize, n)
	scratch := brandesBytes
	sample := 0
	if g.Weights != nil {
		scratch += nodeQueueBytes
	}
	if count < n {
		sample = 16 * count
	}
	if err := reserve(r, 8*n, sample, jobBytes(r, count, scratch*(n+1)+nodeSorterBytes(n))); err != nil {
		return CentralityResult{}, err
	}
	if err := positiveWeights.check(m, g); err != nil {
		return CentralityResult{}, err
	}
	var sources []queueEntry
	if count < n {
		sources = sampleByDegree(m, g, count, o.SamplingSeed)
		if m.err != nil {
			return CentralityResult{}, m.err
		}
	}
	workers := make([]*brandes, r.Workers())
	err := newJob(r, func(m *meter, worker, task int) error {
		if workers[worker] == nil {
			workers[worker] = newBrandes(g)
		}
		if count < n {
			return workers[worker].from(m, sources[task].node)
		}
		return workers[worker].from(m, uint32(task))
	}).run(count)
	if err != nil {
		return CentralityResult{}, err
	}
	return finish(m, CentralityResult{sumDependencies(m, g, workers)})
}

// sampleByDegree lets each node draw an exponential waiting time at the rate of its degree, and takes the earliest
// (Efraimidis and Spirakis, 2006).
func sampleByDegree(m *meter, g *Graph, count int, seed int64) []queueEntry {
	earliest := Heap[queueEntry]{make([]queueEntry, 0, count), queueEntry.before}
	rng := newRandom(seed, 0)
	for u := uint32(0); int(u) < g.Nodes() && !m.spend(heapCost(count)); u++ {
		wait := math.Inf(1)
		if g.degree(u) > 0 {
			wait = -math.Log(rng.unit()) / float64(g.degree(u))
		}
		earliest.offer(queueEntry{wait, u}, count)
	}
	return earliest.Items
}

func sumDependencies(m *meter, g *Graph, workers []*brandes) []float64 {
	scores := make([]float64, g.Nodes())
	for u := 0; u < len(scores) && !m.spend(len(workers)); u++ {
		var sum fixedPoint
		for _, b := range workers {
			if b != nil {
				sum.add(b.totals[u])
			}
		}
		scores[u] = sum.float()
		if g.Undirected {
			scores[u] /= 2
		}
	}
	return scores
}

// fixedPoint has 64 bits on each side of the point. Its addition is associative, so a sum does not depend on which worker
// took which source. No score reaches the square of the number of nodes, so none overflows.
type fixedPoint struct{ whole, fraction uint64 }

func toFixedPoint(x float64) fixedPoint {
	whole := int64(x)
	return fixedPoint{uint64(whole), uint64(int64((x-float64(whole))*(1<<63))) << 1}
}

func (f *fixedPoint) add(x fixedPoint) {
	var carry uint64
	f.fraction, carry = bits.Add64(f.fraction, x.fraction, 0)
	f.whole += x.whole + carry
}

func (f fixedPoint) float() float64 { return float64(f.whole) + float64(f.fraction)/(1<<64) }
