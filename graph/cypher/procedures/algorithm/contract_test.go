package algorithm

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"runtime"
	"slices"
	"testing"
)

// variant is one algorithm with options. All that it needs is allocated before run is called.
type variant struct {
	name string
	run  func(r Runner) (any, error)
}

// variants covers every algorithm that is defined for a graph. Those of quadratic cost are left out unless exhaustive is set.
func variants(g *Graph, exhaustive bool) (all []variant) {
	n := g.Nodes()
	seeds, ones, features := make([]int64, n), slices.Repeat([]float64{1}, n), make([]float32, 2*n)
	for u := range n {
		seeds[u], features[2*u], features[2*u+1] = int64(u*7%(n/3+1))-2, float32(u%5), 1
	}
	add := func(name string, run func(r Runner) (any, error)) { all = append(all, variant{name, run}) }
	add("Reverse", func(r Runner) (any, error) { return Reverse(r, g) })
	add("PageRank", func(r Runner) (any, error) { return PageRank(r, g, PageRankOptions{0.85, 4, 1e-7, nil}) })
	add("ArticleRank", func(r Runner) (any, error) { return ArticleRank(r, g, PageRankOptions{0.85, 3, 1e-7, nil}) })
	add("Eigenvector", func(r Runner) (any, error) { return Eigenvector(r, g, PageRankOptions{0, 3, 1e-7, nil}) })
	nearest := KNNOptions{[]Feature{randomVectors(Pearson, n, 3)}, 2, 0, 1, 1, 0.01, 0, 0.5, true, 7}
	add("KNN", func(r Runner) (any, error) { return KNN(r, g, nearest) })
	add("Degree", func(r Runner) (any, error) { return Degree(r, g, DegreeOptions{OrientationUndirected}) })
	add("Betweenness sampled", func(r Runner) (any, error) { return Betweenness(r, g, BetweennessOptions{4, 9}) })
	add("WCC", func(r Runner) (any, error) { return WCC(r, g, WCCOptions{seeds, 0.5, true}) })
	add("SCC", func(r Runner) (any, error) { return SCC(r, g) })
	add("LabelPropagation", func(r Runner) (any, error) { return LabelPropagation(r, g, LabelPropagationOptions{2, seeds, ones}) })
	add("Louvain", func(r Runner) (any, error) { return Louvain(r, g, LouvainOptions{3, 1, 1e-4, seeds, true}) })
	add("FastRP", func(r Runner) (any, error) {
		return FastRP(r, g, FastRPOptions{4, []float64{0, 1}, 0.5, -0.5, 3, 0.5, features, 2, nil})
	})
	similar := func(change func(o *NodeSimilarityOptions)) func(r Runner) (any, error) {
		o := with(defaultSimilarity, change)
		return func(r Runner) (any, error) { return NodeSimilarity(r, g, o) }
	}
	add("NodeSimilarity of hubs", similar(func(o *NodeSimilarityOptions) { o.DegreeCutoff, o.TopN = 24, 50 }))
	if g.Undirected {
		add("Leiden", func(r Runner) (any, error) { return Leiden(r, g, LeidenOptions{2, 1, 0.01, 1, 5, seeds, false}) })
		add("TriangleCount", func(r Runner) (any, error) { return TriangleCount(r, g, TriangleCountOptions{50}) })
		add("Coefficient", func(r Runner) (any, error) { return LocalClusteringCoefficient(r, g, ClusteringCoefficientOptions{}) })
		add("KCore", func(r Runner) (any, error) { return KCore(r, g) })
	}
	if exhaustive {
		add("Betweenness", func(r Runner) (any, error) { return Betweenness(r, g, BetweennessOptions{SamplingSize: math.MaxInt}) })
		everyPair := knnOf(math.MaxInt32, neighbourSets(g), randomVectors(Euclidean, n, 2))
		add("KNN of all", func(r Runner) (any, error) { return KNN(r, g, everyPair) })
		add("AllDistances", func(r Runner) (any, error) { return farness(r, g) })
		add("Closeness", func(r Runner) (any, error) { return Closeness(r, g, ClosenessOptions{true}) })
		add("NodeSimilarity of all", similar(func(o *NodeSimilarityOptions) { o.Metric, o.TopK, o.SimilarityCutoff = Cosine, math.MaxInt, 0 }))
		add("Louvain unlimited", func(r Runner) (any, error) {
			return Louvain(r, g, LouvainOptions{math.MaxInt, math.MaxInt, 0, nil, true})
		})
	}
	if exhaustive && g.Undirected {
		add("Leiden unlimited", func(r Runner) (any, error) { return Leiden(r, g, LeidenOptions{math.MaxInt, 1, 0.01, 0, 5, nil, true}) })
	}
	if n == 0 {
		return all
	}
	target := uint32(n / 2)
	add("BFS", func(r Runner) (any, error) { return BFS(r, g, BFSOptions{0, []uint32{uint32(n - 1)}, -1}) })
	add("Dijkstra", sumOfCosts(Dijkstra, g, DijkstraOptions{}))
	add("AStar", sumOfCosts(AStar, g, AStarOptions{Target: target, Latitudes: ones, Longitudes: ones}))
	add("Yen", sumOfCosts(Yen, g, YenOptions{0, target, 2}))
	if exhaustive {
		add("Yen of many", sumOfCosts(Yen, g, YenOptions{0, target, 60}))
	}
	return all
}

// farness sums all distances, each multiplied by a number for its pair.
func farness(r Runner, g *Graph) (sum float64, err error) {
	err = AllDistances(r, g, func(u, v uint32, cost float64) error { sum += cost * float64(1+u+2*v); return nil })
	return sum, err
}

func sumOfCosts[O any](find func(Runner, *Graph, O, func(Path) error) error, g *Graph, o O) func(r Runner) (any, error) {
	return func(r Runner) (any, error) {
		var sum float64
		err := find(r, g, o, func(p Path) error { sum += totalCost(p); return nil })
		return sum, err
	}
}

// eachVariant runs a check on graphs with several blocks, and on small ones for the algorithms of quadratic cost.
func eachVariant(t *testing.T, check func(t *testing.T, v variant), extra ...form) {
	for _, f := range append(extra, directed, undirected|weighted) {
		large := variants(recipe{1, 4094, 16_384 >> (f & undirected), 40, 60}.graph(f), false)
		for _, v := range variants(recipe{2, 140, 600, 5, 60}.graph(f), true) {
			if i := slices.IndexFunc(large, func(l variant) bool { return l.name == v.name }); i >= 0 {
				v = large[i]
			}
			t.Run(fmt.Sprintf("%s/form %d", v.name, f), func(t *testing.T) { check(t, v) })
		}
	}
}

// probe is a Runner that records what it is told. It runs tasks in turn under changing worker numbers, and goes on after an error.
type probe struct {
	// Step fails from its call number failAt, and Reserve beyond limit, unless they are 0.
	failAt int
	limit  int64

	steps, mostUnits, reservations int
	reserved, firstReserved        int64
	parallel, reservedInParallel   bool
}

var (
	errStopped = errors.New("stopped")
	errRefused = errors.New("refused")
)

func (p *probe) Workers() int { return 3 }

func (p *probe) Step(units int) error {
	if p.steps, p.mostUnits = p.steps+1, max(p.mostUnits, units); p.failAt > 0 && p.steps >= p.failAt {
		return errStopped
	}
	return nil
}

func (p *probe) Reserve(bytes int64) error {
	if p.limit > 0 && p.reserved+bytes > p.limit {
		return errRefused
	}
	if p.reservations++; p.reservations == 1 {
		p.firstReserved = bytes
	}
	p.reserved, p.reservedInParallel = p.reserved+bytes, p.reservedInParallel || p.parallel
	return nil
}

func (p *probe) Parallel(tasks int, work func(w Worker, worker, task int) error) (first error) {
	p.parallel = true
	for task := range tasks {
		if err := work(p, task%p.Workers(), task); first == nil {
			first = err
		}
	}
	p.parallel = false
	return first
}

func TestAlgorithms_DoNotDependOnWorkers(t *testing.T) {
	t.Parallel()
	eachVariant(t, func(t *testing.T, v variant) {
		want := must(v.run(testRunner{1}))
		for _, workers := range []int{2, 7} {
			if got := must(v.run(testRunner{workers})); !reflect.DeepEqual(got, want) {
				t.Errorf("%d workers give another result than one", workers)
			}
		}
	})
}

func allocatedBy(run func()) int64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	run()
	runtime.ReadMemStats(&after)
	return int64(after.TotalAlloc - before.TotalAlloc)
}

func TestAlgorithms_ReserveWhatTheyAllocate(t *testing.T) {
	// The allocator rounds the sizes of arrays up. The graphs are sized to lose little to that, so the slack can be
	// less than one forgotten array.
	const slack = 12 << 10
	eachVariant(t, func(t *testing.T, v variant) {
		p := &probe{}
		if allocated := allocatedBy(func() { must(v.run(p)) }); allocated > p.reserved+slack || p.reservedInParallel {
			t.Errorf("allocated %d bytes and reserved %d (inside Parallel: %v)", allocated, p.reserved, p.reservedInParallel)
		}
		if p.firstReserved == 0 {
			return
		}
		var err error
		refusing := &probe{limit: p.firstReserved - 1}
		if allocated := allocatedBy(func() { _, err = v.run(refusing) }); err != errRefused || allocated > 8<<10 {
			t.Errorf("without memory: allocated %d bytes and returned %v", allocated, err)
		}
		if p.reservations > 1 {
			if _, err := v.run(&probe{limit: p.reserved - 1}); err != errRefused {
				t.Errorf("when the last reservation is refused: %v", err)
			}
		}
	}, weighted)
}

func TestAlgorithms_EndAtAnErrorFromStep(t *testing.T) {
	t.Parallel()
	eachVariant(t, func(t *testing.T, v variant) {
		complete := &probe{}
		must(v.run(complete))
		const points = 4
		for i := range points {
			p := &probe{failAt: 1 + i*(complete.steps-1)/(points-1)}
			// Each worker learns of the error from a call of its own.
			if _, err := v.run(p); err != errStopped || p.steps >= p.failAt+p.Workers() {
				t.Errorf("failing call %d of %d: returned %v after %d calls", p.failAt, complete.steps, err, p.steps)
			}
		}
	})
}

func TestAlgorithms_StepWithinTheEdgesOfOneNode(t *testing.T) {
	edges := make([]edge, 110_000)
	for i := range edges {
		edges[i] = edge{0, uint32(1 + i*500/len(edges)), 1}
	}
	for _, v := range variants(build(501, edges, undirected), false) {
		p := &probe{}
		if must(v.run(p)); p.mostUnits > 4*stride {
			t.Errorf("%s reports %d units at once", v.name, p.mostUnits)
		}
	}
}

func TestAlgorithms_AcceptDegenerateGraphs(t *testing.T) {
	for _, c := range [][2]string{{"", ""}, {"a", ""}, {"abc", ""}, {"a", "aa aa"}, {"ab", "ab ab ba"}, {"abcd", "aa ab ab bb bc ca cc"}} {
		for _, f := range []form{directed, undirected, weighted, undirected | weighted} {
			for _, v := range variants(parse(c[0], c[1], f), true) {
				if result, err := v.run(serial); err != nil || hasNaN(reflect.ValueOf(result)) {
					t.Errorf("%s on %q, form %d = %v, %v", v.name, c, f, result, err)
				}
			}
		}
	}
}

func hasNaN(v reflect.Value) (found bool) {
	switch v.Kind() {
	case reflect.Float32, reflect.Float64:
		return math.IsNaN(v.Float())
	case reflect.Slice:
		for i := range v.Len() {
			found = found || hasNaN(v.Index(i))
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			found = found || hasNaN(field)
		}
	}
	return found
}
