package algorithm

import (
	"fmt"
	"testing"
)

// The graphs and results in this file are the examples in the manual of Graph Data Science 2.13, with a letter for each node.

func TestPageRank_GDSExamples(t *testing.T) {
	const names, links = "HAPLabcd", "HA:.2 HL:.2 HP:.6 AH PH aH bH cH dH LH:.8 La:.05 Lb:.05 Lc:.05 Ld:.05"
	scores := func(home, about, product, a, b float64) []float64 {
		return []float64{home, about, product, about, a, b, b, b}
	}
	for name, c := range map[string]struct {
		rank   func(Runner, *Graph, PageRankOptions) (PageRankResult, error)
		form   form
		change func(*PageRankOptions)
		want   []float64
	}{
		"default": {PageRank, directed, func(*PageRankOptions) {},
			scores(3.215681999884452, 1.0542700552146722, 1.0542700552146722, 0.3278578964488539, 0.3278578964488539)},
		"weighted": {PageRank, weighted, func(*PageRankOptions) {},
			scores(3.53751028396339, 0.7452612763883698, 1.9357838291651097, 0.18152677135466103, 0.18152677135466103)},
		"tolerance": {PageRank, directed, func(o *PageRankOptions) { o.Tolerance = 0.1 },
			scores(1.5812450669583336, 0.5980194356381945, 0.5980194356381945, 0.23374955154166668, 0.23374955154166668)},
		"damping": {PageRank, directed, func(o *PageRankOptions) { o.DampingFactor = 0.05 },
			scores(1.2487309425844906, 0.9708121818724536, 0.9708121818724536, 0.9597081216238426, 0.9597081216238426)},
		"personalised": {PageRank, directed, func(o *PageRankOptions) { o.SourceNodes = []uint32{4} },
			scores(0.39902290442518784, 0.11220151747374331, 0.11220151747374331, 0.16890325301726694, 0.01890325301726691)},
		"articles": {ArticleRank, directed, func(*PageRankOptions) {},
			scores(0.5607071761939444, 0.250337073634706, 0.250337073634706, 0.18152391630760797, 0.18152391630760797)},
		"weighted articles": {ArticleRank, weighted, func(*PageRankOptions) {},
			scores(0.5160810726222141, 0.1819031935802824, 0.24570958074084706, 0.15281123078335393, 0.15281123078335393)},
	} {
		got := must(c.rank(serial, parse(names, links, c.form), with(defaultPageRank, c.change)))
		wantClose(t, name, got.Scores, c.want, 1e-14)
		if name == "default" && (got.RanIterations != 20 || got.DidConverge) || name == "tolerance" && !got.DidConverge {
			t.Errorf("%s: ran %d iterations, converged: %v", name, got.RanIterations, got.DidConverge)
		}
	}
}

func TestDegree_GDSExamples(t *testing.T) {
	degrees := func(f form, o Orientation) []float64 {
		g := must(Reverse(serial, parse("abcdmi", "ad ab:-2 ac:5 md:1.5 mi:4.5 bd:1.5 cd:2 id:1.5", f)))
		return must(Degree(serial, g, DegreeOptions{o})).Scores
	}
	wantEqual(t, "natural", degrees(directed, OrientationNatural), 0, 1, 1, 5, 0, 1)
	wantEqual(t, "weighted", degrees(weighted, OrientationNatural), 0, 0, 5, 7.5, 0, 4.5)
	wantEqual(t, "reverse", degrees(directed, OrientationReverse), 3, 1, 1, 0, 2, 1)
}

func TestBetweenness_GDSExamples(t *testing.T) {
	scores := func(f form, o BetweennessOptions) []float64 {
		return must(Betweenness(serial, parse("abcdefg", "ac bc cd ce:1.3 df ef:.5 fg", f), o)).Scores
	}
	wantEqual(t, "directed", scores(directed, BetweennessOptions{SamplingSize: 7}), 0, 0, 8, 3, 3, 5, 0)
	wantEqual(t, "undirected", scores(undirected, BetweennessOptions{SamplingSize: 7}), 0, 0, 9.5, 3, 3, 5.5, 0)
	wantEqual(t, "weighted", scores(weighted, BetweennessOptions{SamplingSize: 7}), 0, 0, 8, 0, 6, 5, 0)
	// The manual's sample is c and one of a and b, which another seed draws here.
	for seed := range int64(50) {
		if fmt.Sprint(scores(directed, BetweennessOptions{2, seed})) == "[0 0 4 2 2 2 0]" {
			return
		}
	}
	t.Error("no sample of two sources gives the manual's scores")
}

func TestCloseness_GDSExample(t *testing.T) {
	got := must(Closeness(serial, parse("abcde", "ab ba bc cb cd dc de ed", directed), ClosenessOptions{}))
	wantEqual(t, "scores", got.Scores, 0.4, 0.5714285714285714, 0.6666666666666666, 0.5714285714285714, 0.4)
}

func TestComponents_GDSExamples(t *testing.T) {
	const links = "ab:.5 ac:4 md:1.1 mi:2"
	g, strong := parse("abcdmi", links, weighted), WCCOptions{Threshold: 1, HasThreshold: true}
	wantEqual(t, "weak", must(WCC(serial, g, WCCOptions{})).Components, 0, 0, 0, 3, 3, 3)
	wantEqual(t, "threshold", must(WCC(serial, g, strong)).Components, 0, 1, 0, 3, 3, 3)
	strong.Seeds = []int64{0, 1, 0, 3, 3, 3, NoSeed}
	wantEqual(t, "seeded", must(WCC(serial, parse("abcdmit", links+" bt:2", weighted), strong)).Components, 0, 1, 0, 3, 3, 3, 1)
	g = parse("abicmd", "ab ac md mi bi dm ia ai ba ib", directed)
	wantEqual(t, "strong", must(SCC(serial, g)).Components, 0, 0, 0, 3, 4, 4)
}

func TestLabelPropagation_GDSExamples(t *testing.T) {
	const follows = "ab ac:10 md bi dm ia ai ba ib cd"
	run := func(names string, f form, o LabelPropagationOptions) LabelPropagationResult {
		o.MaxIterations = 10
		return must(LabelPropagation(serial, parse(names, follows, f), o))
	}
	got := run("abcdmi", directed, LabelPropagationOptions{})
	wantEqual(t, "default", bySmallestNode(got.Communities), 0, 0, 2, 2, 2, 0)
	if got.RanIterations != 3 || !got.DidConverge {
		t.Errorf("ran %d iterations, converged: %v; want 3, true", got.RanIterations, got.DidConverge)
	}
	// The other results depend on the order of the nodes, which the manual does not give. With b first, all are as printed.
	wantEqual(t, "b first", run("bacdmi", directed, LabelPropagationOptions{}).Communities, 1, 1, 4, 4, 4, 1)
	got = run("biacdm", weighted, LabelPropagationOptions{})
	wantEqual(t, "weighted", bySmallestNode(got.Communities), 0, 0, 2, 2, 2, 2)
	got = run("bacdmi", directed, LabelPropagationOptions{NodeWeights: []float64{13, 4, 55, 5, 7, 15}})
	wantEqual(t, "node weights", got.Communities, 5, 4, 4, 4, 4, 5)
	got = run("bacdmi", directed, LabelPropagationOptions{Seeds: []int64{21, 52, 43, 21, 19, 52}})
	wantEqual(t, "seeded", got.Communities, 52, 52, 19, 19, 19, 52)
}

const (
	userNames, userLinks = "abcdmi", "ab ac cb ad:5 md mi im"
	levelNames           = "abcdefghijklmnx"
	levelLinks           = "ab ad af bd bx bg be cx cf dk ex ef eh fg gh hi hj ik jk jm jn km kl ln mn"
)

var userSeeds = []int64{42, 42, 42, NoSeed, NoSeed, NoSeed}

func TestLouvain_GDSExamples(t *testing.T) {
	g := parse(userNames, userLinks, undirected)
	got := must(Louvain(serial, g, defaultLouvain))
	wantEqual(t, "default", got.Communities, 0, 0, 0, 3, 3, 3)
	wantClose(t, "modularities", got.Modularities, []float64{0.3571428571428571}, 1e-15)
	got = must(Louvain(serial, parse(userNames, userLinks, undirected|weighted), defaultLouvain))
	wantEqual(t, "weighted", got.Communities, 0, 1, 1, 0, 4, 4)
	got = must(Louvain(serial, g, with(defaultLouvain, func(o *LouvainOptions) { o.Seeds = userSeeds })))
	wantEqual(t, "seeded", got.Communities, 42, 42, 42, 46, 46, 46)

	o := with(defaultLouvain, func(o *LouvainOptions) { o.IncludeIntermediateCommunities = true })
	got = must(Louvain(serial, parse(levelNames, levelLinks, undirected), o))
	wantClose(t, "modularities", got.Modularities, []float64{0.376, 0.3816}, 1e-15)
	wantEqual(t, "first level", got.Levels[0], 0, 0, 2, 0, 2, 2, 6, 6, 6, 9, 9, 9, 9, 9, 2)
	wantEqual(t, "last level", got.Communities, 0, 0, 0, 0, 0, 0, 6, 6, 6, 9, 9, 9, 9, 9, 0)
}

func TestLeiden_GDSExamples(t *testing.T) {
	g := parse(userNames, userLinks, undirected)
	for seed := range int64(10) {
		o := with(defaultLeiden, func(o *LeidenOptions) { o.RandomSeed = seed })
		wantEqual(t, "default", must(Leiden(serial, g, o)).Communities, 0, 0, 0, 3, 3, 3)
		wantEqual(t, "weighted", must(Leiden(serial, parse(userNames, userLinks, undirected|weighted), o)).Communities, 0, 1, 1, 0, 4, 4)
		if got := must(Leiden(serial, parse(levelNames, levelLinks, undirected), o)); got.Modularity < 0.3624-1e-12 {
			t.Errorf("seed %d: modularity = %v, want at least the manual's 0.3624", seed, got.Modularity)
		}
		o.Seeds = userSeeds
		wantEqual(t, "seeded", must(Leiden(serial, g, o)).Communities, 42, 42, 42, 46, 46, 46)
	}
}

func TestTriangles_GDSExamples(t *testing.T) {
	g := parse("aikcwm", "ik ic wi mi mw ai wc ck", undirected)
	counted := must(TriangleCount(serial, g, defaultTriangles))
	wantEqual(t, "triangles and total", append(counted.Triangles, counted.Global), 0, 3, 1, 2, 2, 1, 3)
	limited := must(TriangleCount(serial, g, TriangleCountOptions{MaxDegree: 4}))
	wantEqual(t, "with maxDegree", append(limited.Triangles, limited.Global), 0, -1, 0, 0, 0, 0, 0)
	for _, given := range [][]int64{nil, counted.Triangles} {
		got := must(LocalClusteringCoefficient(serial, g, ClusteringCoefficientOptions{given}))
		wantClose(t, "coefficients and average", append(got.Coefficients, got.Average),
			[]float64{0, 0.3, 1, 0.6666666666666666, 0.6666666666666666, 1, 0.6055555555555555}, 1e-15)
	}
}

func TestKCore_GDSExample(t *testing.T) {
	got := must(KCore(serial, parse("abcdefghij", "ab bc cd ch de df dg ef eg fg gh ij", undirected)))
	wantEqual(t, "cores and degeneracy", append(got.Cores, got.Degeneracy), 1, 1, 2, 3, 3, 3, 3, 2, 1, 1, 3)
}

func spell(names string, nodes []uint32) (word string) {
	for _, u := range nodes {
		word += names[u : u+1]
	}
	return word
}

func TestPaths_GDSExamples(t *testing.T) {
	rows := func(paths []Path, err error) (rows []string) {
		for _, p := range must(paths, err) {
			rows = append(rows, fmt.Sprint(spell("abcdef", p.Nodes), p.Costs))
		}
		return rows
	}
	g := parse("abcdef", "ab:50 ac:50 ad:100 bd:40 cd:40 ce:80 de:30 df:80 ef:40", weighted)
	const toD, toF = "abd[0 50 90]", "abdef[0 50 90 120 160]"
	wantEqual(t, "one target", rows(collect(Dijkstra, serial, g, DijkstraOptions{0, []uint32{5}})), toF)
	wantEqual(t, "two targets", rows(collect(Dijkstra, serial, g, DijkstraOptions{0, []uint32{5, 3}})), toD, toF)
	wantEqual(t, "all targets", rows(collect(Dijkstra, serial, g, DijkstraOptions{})),
		"a[0]", "ab[0 50]", "ac[0 50]", toD, "abde[0 50 90 120]", toF)
	wantEqual(t, "Yen", rows(collect(Yen, serial, g, YenOptions{0, 5, 3})), toF, "acdef[0 50 90 120 160]", "abdf[0 50 90 170]")

	g = parse("abcde", "ab:.7 bc:1.3 bd:.7 dc:.6 ce:1.3", weighted)
	stations := AStarOptions{Target: 4, Latitudes: []float64{51.5308, 51.5282, 51.5392, 51.5342, 51.5507},
		Longitudes: []float64{-0.1238, -0.1337, -0.1426, -0.1387, -0.1402}}
	wantEqual(t, "A*", rows(collect(AStar, serial, g, stations)), "abce[0 0.7 2 3.3]")
}

func TestBFS_GDSExamples(t *testing.T) {
	visit := func(o BFSOptions) string {
		return spell("abcde", must(BFS(serial, parse("abcde", "ab ac be cd", directed), o)).Nodes)
	}
	got := []string{visit(BFSOptions{MaxDepth: -1}), visit(BFSOptions{Targets: []uint32{3, 4}, MaxDepth: -1}), visit(BFSOptions{MaxDepth: 1})}
	wantEqual(t, "orders", got, "abced", "abce", "abc")
}

func TestNodeSimilarity_GDSExamples(t *testing.T) {
	type options = NodeSimilarityOptions
	const names = "abcdeGSBT"
	rows := func(f form, change func(o *options)) (rows []string) {
		g := parse(names, "aG aS aB:.5 bG bS cB dG dT:1.5 dB", f)
		got := must(NodeSimilarity(serial, g, with(defaultSimilarity, change)))
		for _, p := range got.Pairs {
			rows = append(rows, fmt.Sprintf("%c%c %.4g", names[p.Node1], names[p.Node2], p.Similarity))
		}
		return append(rows, fmt.Sprint(got.NodesCompared, " nodes"))
	}
	wantEqual(t, "default", rows(directed, func(*options) {}),
		"ab 0.6667", "ad 0.5", "ac 0.3333", "ba 0.6667", "bd 0.25", "ca 0.3333", "cd 0.3333", "da 0.5", "dc 0.3333", "db 0.25", "4 nodes")
	wantEqual(t, "topK", rows(directed, func(o *options) { o.TopK = 1 }), "ab 0.6667", "ba 0.6667", "ca 0.3333", "da 0.5", "4 nodes")
	wantEqual(t, "bottomK", rows(directed, func(o *options) { o.TopK, o.BottomK = 0, 1 }), "ac 0.3333", "bd 0.25", "ca 0.3333", "db 0.25", "4 nodes")
	wantEqual(t, "topN", rows(directed, func(o *options) { o.TopK, o.TopN = 1, 3 }), "ab 0.6667", "ba 0.6667", "da 0.5", "4 nodes")
	wantEqual(t, "degreeCutoff", rows(directed, func(o *options) { o.DegreeCutoff = 3 }), "ad 0.5", "da 0.5", "2 nodes")
	wantEqual(t, "similarityCutoff", rows(directed, func(o *options) { o.SimilarityCutoff = 0.5 }), "ab 0.6667", "ad 0.5", "ba 0.6667", "da 0.5", "4 nodes")
	wantEqual(t, "weighted", rows(weighted, func(o *options) { o.SimilarityCutoff = 0.3 }), "ab 0.8", "ad 0.3333", "ba 0.8", "da 0.3333", "4 nodes")
}
