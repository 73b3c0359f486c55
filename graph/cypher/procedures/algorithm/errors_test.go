package algorithm

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
)

func TestAlgorithms_RejectWeightsOutsideTheirRange(t *testing.T) {
	const notNegative = "Betweenness Louvain Leiden NodeSimilarity Dijkstra AStar Yen AllDistances"
	const all = notNegative + " PageRank ArticleRank Eigenvector LabelPropagation FastRP"
	for weight, rejecting := range map[string]string{"0": "Betweenness", "-1": notNegative, "NaN": all, "Inf": all} {
		for _, v := range variants(parse("abcd", "ab bd:"+weight+" cd", undirected|weighted), true) {
			_, err := v.run(serial)
			var bad *WeightError
			if !slices.Contains(strings.Fields(rejecting), strings.Fields(v.name)[0]) {
				if err != nil {
					t.Errorf("%s with the weight %s: %v", v.name, weight, err)
				}
			} else if !errors.Is(err, ErrWeight) || !errors.As(err, &bad) || bad.Source != 1 || bad.Target != 3 {
				t.Errorf("%s with the weight %s: %#v, want a WeightError from node 1 to 3", v.name, weight, err)
			}
		}
	}
}

func TestAlgorithms_SurviveExtremeWeights(t *testing.T) {
	for _, text := range []string{"ab:0 bc:0 ca:0", "ab:1e308 bc:1e308 ca:1e308 cd:1e308", "ab:5e-324 bc:5e-324", "ab:1e100 bc:1e-100 cd:1e-100 db:1e-100"} {
		for _, v := range variants(parse("abcd", text, undirected|weighted), true) {
			if _, err := v.run(&probe{failAt: 1000}); err != nil && !errors.Is(err, ErrOverflow) && !errors.Is(err, ErrWeight) {
				t.Errorf("%s on %q: %v", v.name, text, err)
			}
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestAlgorithms_RejectBadData(t *testing.T) {
	g, nan := parse("abc", "ab bc", directed), []float64{0, math.NaN(), 0}
	// Each pair of parallel edges doubles the number of paths.
	var doubling []edge
	for u := range uint32(1100) {
		doubling = append(doubling, edge{u, u + 1, 1}, edge{u, u + 1, 1})
	}
	failing := func(uint32) (float64, error) { return 0, errStopped }
	wide := FastRPOptions{EmbeddingDimension: 1 << 31}
	widest := FastRPOptions{EmbeddingDimension: math.MaxInt}
	for name, c := range map[string]struct{ got, want error }{
		"Leiden":            {errorOf(Leiden(serial, g, defaultLeiden)), ErrDirected},
		"TriangleCount":     {errorOf(TriangleCount(serial, g, defaultTriangles)), ErrDirected},
		"coefficient":       {errorOf(LocalClusteringCoefficient(serial, g, ClusteringCoefficientOptions{})), ErrDirected},
		"KCore":             {errorOf(KCore(serial, g)), ErrDirected},
		"node weight":       {errorOf(LabelPropagation(serial, g, LabelPropagationOptions{1, nil, nan})), ErrProperty},
		"latitude":          {errorOf(collect(AStar, serial, g, AStarOptions{Target: 2, Latitudes: nan, Longitudes: nan})), ErrProperty},
		"heuristic":         {errorOf(collect(withHeuristic, serial, g, guidedOptions{Target: 2, Heuristic: failing})), errStopped},
		"callback":          {Dijkstra(serial, g, DijkstraOptions{}, func(Path) error { return errStopped }), errStopped},
		"callback of Yen":   {Yen(serial, g, YenOptions{0, 2, 1}, func(Path) error { return errStopped }), errStopped},
		"seed":              {errorOf(WCC(serial, g, WCCOptions{Seeds: []int64{math.MaxInt64, NoSeed, 0}})), ErrOverflow},
		"cost":              {errorOf(collect(Dijkstra, serial, parse("abc", "ab:1e308 bc:1e308", weighted), DijkstraOptions{})), ErrOverflow},
		"paths":             {errorOf(Betweenness(serial, build(1101, doubling, directed), BetweennessOptions{SamplingSize: 1101})), ErrOverflow},
		"weighted paths":    {errorOf(Betweenness(serial, build(1101, doubling, weighted), BetweennessOptions{SamplingSize: 1101})), ErrOverflow},
		"wide":              {errorOf(FastRP(&probe{limit: 1 << 30}, g, wide)), errRefused},
		"widest":            {errorOf(FastRP(&probe{limit: 1 << 30}, g, widest)), errRefused},
		"widest, unlimited": {errorOf(FastRP(serial, g, widest)), ErrOverflow},
		"feature": {errorOf(FastRP(serial, g, FastRPOptions{EmbeddingDimension: 2, PropertyRatio: 1, FeatureDimension: 1,
			Features: []float32{0, float32(math.Inf(1)), 0}})), ErrProperty},
		"strength": {errorOf(FastRP(serial, parse("abc", "ab bc", undirected), FastRPOptions{EmbeddingDimension: 16,
			NormalizationStrength: 500, IterationWeights: []float64{1}})), ErrOverflow},
	} {
		if !errors.Is(c.got, c.want) {
			t.Errorf("%s: %v, want %v", name, c.got, c.want)
		}
	}
}
