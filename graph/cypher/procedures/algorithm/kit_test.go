package algorithm

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// testRunner runs tasks on goroutines, and has no limits.
type testRunner struct{ workers int }

var serial = testRunner{1}

func (testRunner) Step(int) error      { return nil }
func (testRunner) Reserve(int64) error { return nil }
func (r testRunner) Workers() int      { return r.workers }

func (r testRunner) Parallel(tasks int, work func(w Worker, worker, task int) error) error {
	var next atomic.Int64
	var group sync.WaitGroup
	errs := make([]error, r.workers)
	for worker := range r.workers {
		group.Go(func() {
			for task := int(next.Add(1)) - 1; task < tasks && errs[worker] == nil; task = int(next.Add(1)) - 1 {
				errs[worker] = work(r, worker, task)
			}
		})
	}
	group.Wait()
	return cmp.Or(errs...)
}

type edge struct {
	from, to uint32
	weight   float64
}

type form int

const (
	directed   form = 0
	undirected form = 1
	weighted   form = 2
)

func build(nodes int, edges []edge, f form) *Graph {
	lists := make([][]edge, nodes)
	for _, e := range edges {
		if lists[e.from] = append(lists[e.from], e); f&undirected != 0 {
			lists[e.to] = append(lists[e.to], edge{e.to, e.from, e.weight})
		}
	}
	g := &Graph{Offsets: make([]uint32, 1, nodes+1), Undirected: f&undirected != 0}
	for _, list := range lists {
		slices.SortStableFunc(list, func(a, b edge) int { return cmp.Compare(a.to, b.to) })
		for _, e := range list {
			if g.Targets = append(g.Targets, e.to); f&weighted != 0 {
				g.Weights = append(g.Weights, e.weight)
			}
		}
		g.Offsets = append(g.Offsets, uint32(len(g.Targets)))
	}
	return g
}

// parse reads edges such as "ab ac:0.5" between nodes that are named by one letter each, and numbered as in names.
func parse(names, text string, f form) *Graph {
	var edges []edge
	for field := range strings.FieldsSeq(text) {
		e := edge{uint32(strings.IndexByte(names, field[0])), uint32(strings.IndexByte(names, field[1])), 1}
		if len(field) > 2 {
			e.weight = must(strconv.ParseFloat(field[3:], 64))
		}
		edges = append(edges, e)
	}
	return build(len(names), edges, f)
}

// recipe describes a random graph with skewed degrees, loops, parallel edges and isolated nodes.
// Inside is the percentage of edges that are drawn within one of Groups.
type recipe struct{ Seed, Nodes, Edges, Groups, Inside int }

// edges must agree with the function of the same name in testdata/generate.py.
func (c recipe) edges() []edge {
	rng, used := random(c.Seed), c.Nodes-c.Nodes/20
	edges := make([]edge, c.Edges)
	for i := range edges {
		from, to := rng.below(used), rng.below(rng.below(used)+1)
		if rng.below(100) < c.Inside {
			to = rng.below(used/c.Groups)*c.Groups + from%c.Groups
		}
		switch {
		case i%29 == 28:
			to = from
		case i%17 == 16:
			from, to = int(edges[i-1].from), int(edges[i-1].to)
		}
		edges[i] = edge{uint32(from), uint32(to), float64(1+rng.below(12)) / 4}
	}
	return edges
}

func (c recipe) graph(f form) *Graph { return build(c.Nodes, c.edges(), f) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func wantClose(t *testing.T, what string, got, want []float64, tolerance float64) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%s has %d values, want %d", what, len(got), len(want))
	}
	for i := range got {
		if got[i] != want[i] && !(finite(want[i]) && math.Abs(got[i]-want[i]) <= tolerance*max(1, math.Abs(want[i]))) {
			t.Errorf("%s[%d] = %v, want %v", what, i, got[i], want[i])
			return
		}
	}
}

func wantEqual[T comparable](t *testing.T, what string, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

// bySmallestNode renames each community after its smallest node.
func bySmallestNode(ids []int64) []int64 {
	first, renamed := map[int64]int64{}, make([]int64, len(ids))
	for u, id := range ids {
		if _, ok := first[id]; !ok {
			first[id] = int64(u)
		}
		renamed[u] = first[id]
	}
	return renamed
}

// collect returns copies of the paths that an algorithm finds.
func collect[O any](find func(Runner, *Graph, O, func(Path) error) error, r Runner, g *Graph, o O) ([]Path, error) {
	var paths []Path
	err := find(r, g, o, func(p Path) error {
		paths = append(paths, Path{slices.Clone(p.Nodes), slices.Clone(p.Costs), slices.Clone(p.Edges)})
		return nil
	})
	return paths, err
}

func totalCost(p Path) float64 { return p.Costs[len(p.Costs)-1] }

// distances returns the cost from a source to each node, or +Inf.
func distances(g *Graph, source uint32) []float64 {
	costs := slices.Repeat([]float64{math.Inf(1)}, g.Nodes())
	for _, p := range must(collect(Dijkstra, serial, g, DijkstraOptions{Source: source})) {
		costs[p.Nodes[len(p.Nodes)-1]] = totalCost(p)
	}
	return costs
}

// modularityOf follows the definition, for an undirected graph.
func modularityOf(g *Graph, ids []int64, gamma float64) float64 {
	var total, inside, expected float64
	volume := map[int64]float64{}
	for u := range uint32(g.Nodes()) {
		for e := g.Offsets[u]; e < g.Offsets[u+1]; e++ {
			total += g.weight(e)
			if volume[ids[u]] += g.weight(e); ids[u] == ids[g.Targets[e]] {
				inside += g.weight(e)
			}
		}
	}
	for _, v := range volume {
		expected += v * v / total
	}
	return (inside - gamma*expected) / total
}

// GDS's defaults.
var (
	defaultPageRank   = PageRankOptions{DampingFactor: 0.85, MaxIterations: 20, Tolerance: 1e-7}
	defaultLouvain    = LouvainOptions{MaxLevels: 10, MaxIterations: 10, Tolerance: 1e-4}
	defaultLeiden     = LeidenOptions{MaxLevels: 10, Gamma: 1, Theta: 0.01, Tolerance: 1e-4}
	defaultTriangles  = TriangleCountOptions{MaxDegree: math.MaxInt64}
	defaultSimilarity = NodeSimilarityOptions{TopK: 10, SimilarityCutoff: 1e-42, DegreeCutoff: 1, UpperDegreeCutoff: math.MaxInt32}
)

// with returns a changed copy of options.
func with[O any](o O, change func(o *O)) O {
	change(&o)
	return o
}

// Reverse runs reverse by itself.
func Reverse(r Runner, g *Graph) (*Graph, error) {
	if err := reserve(r, reverseBytes(g)); err != nil {
		return nil, err
	}
	m := newMeter(r)
	return finish(m, reverse(m, g))
}

type guidedOptions struct {
	Source, Target uint32
	Heuristic      func(uint32) (float64, error)
}

func withHeuristic(r Runner, g *Graph, o guidedOptions, visit func(Path) error) error {
	return guided(r, g, o.Source, o.Target, o.Heuristic, visit)
}
