package algorithm

import (
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"testing"
)

// These are SOURCES and K of testdata/generate.py.
var igraphSources = []uint32{3, 8, 21}

const igraphK = 12

// igraphMeasures computes the values of testdata/igraph.json that must be equal, by name.
var igraphMeasures = map[string]func(g *Graph) []float64{
	"pageRank":     func(g *Graph) []float64 { return normalisedRanks(g, nil) },
	"personalised": func(g *Graph) []float64 { return normalisedRanks(g, igraphSources) },
	"outDegree":    func(g *Graph) []float64 { return must(Degree(serial, g, DegreeOptions{})).Scores },
	"inDegree":     func(g *Graph) []float64 { return must(Degree(serial, g, DegreeOptions{OrientationReverse})).Scores },
	"betweenness": func(g *Graph) []float64 {
		return must(Betweenness(serial, g, BetweennessOptions{SamplingSize: math.MaxInt})).Scores
	},
	"closeness":      func(g *Graph) []float64 { return must(Closeness(serial, g, ClosenessOptions{})).Scores },
	"wassermanFaust": func(g *Graph) []float64 { return must(Closeness(serial, g, ClosenessOptions{true})).Scores },
	"weak":           func(g *Graph) []float64 { return floats(must(WCC(serial, g, WCCOptions{})).Components) },
	"strong":         func(g *Graph) []float64 { return floats(must(SCC(serial, g)).Components) },
	"triangles":      func(g *Graph) []float64 { return floats(must(TriangleCount(serial, g, defaultTriangles)).Triangles) },
	"cores":          func(g *Graph) []float64 { return floats(must(KCore(serial, g)).Cores) },
	"coefficients": func(g *Graph) []float64 {
		return must(LocalClusteringCoefficient(serial, g, ClusteringCoefficientOptions{})).Coefficients
	},
	"bfs": func(g *Graph) []float64 {
		return floats(must(BFS(serial, g, BFSOptions{Source: igraphSources[0], MaxDepth: -1})).Nodes)
	},
	"distances": func(g *Graph) []float64 {
		costs := distances(g, igraphSources[0])
		for u := range costs {
			if !finite(costs[u]) {
				costs[u] = -1
			}
		}
		return costs
	},
	"farness": func(g *Graph) []float64 { return []float64{must(farness(serial, g))} },
	"eigenvector": func(g *Graph) []float64 {
		return must(Eigenvector(serial, g, PageRankOptions{0, 100_000, 1e-14, nil})).Scores
	},
	"knn": func(g *Graph) (scores []float64) {
		for _, p := range must(KNN(serial, g, knnOf(igraphK, neighbourSets(g)))).Pairs {
			if slices.Contains(igraphSources, p.Node1) {
				scores = append(scores, p.Similarity)
			}
		}
		return scores
	},
	"yen": func(g *Graph) (costs []float64) {
		for _, target := range []uint32{0, 1, 5} {
			for _, p := range must(collect(Yen, serial, g, YenOptions{igraphSources[0], target, igraphK})) {
				costs = append(costs, totalCost(p))
			}
		}
		return costs
	},
	"jaccard": func(g *Graph) []float64 {
		scores := make([]float64, len(igraphSources)*g.Nodes())
		for i, u := range igraphSources {
			scores[i*g.Nodes()+int(u)] = 1
		}
		o := with(defaultSimilarity, func(o *NodeSimilarityOptions) { o.TopK = math.MaxInt32 })
		for _, p := range must(NodeSimilarity(serial, g, o)).Pairs {
			if i := slices.Index(igraphSources, p.Node1); i >= 0 {
				scores[i*g.Nodes()+int(p.Node2)] = p.Similarity
			}
		}
		return scores
	},
}

// igraphModularities computes the values that must be nearly as high as igraph's.
var igraphModularities = map[string]func(g *Graph) float64{
	"louvain": func(g *Graph) float64 {
		return modularityOf(g, must(Louvain(serial, g, defaultLouvain)).Communities, 1)
	},
	"leiden": func(g *Graph) float64 { return modularityOf(g, must(Leiden(serial, g, defaultLeiden)).Communities, 1) },
	"leidenGamma2": func(g *Graph) float64 {
		return modularityOf(g, must(Leiden(serial, g, with(defaultLeiden, func(o *LeidenOptions) { o.Gamma = 2 }))).Communities, 2)
	},
}

func TestAlgorithms_AgreeWithIgraph(t *testing.T) {
	t.Parallel()
	var golden struct {
		Cases []struct {
			Recipe             recipe
			Directed, Weighted bool
			Values             map[string][]float64
		}
	}
	if err := json.Unmarshal(must(os.ReadFile("testdata/igraph.json")), &golden); err != nil {
		t.Fatal(err)
	}
	checked := map[string]bool{}
	for _, c := range golden.Cases {
		f := directed
		if !c.Directed {
			f |= undirected
		}
		if c.Weighted {
			f |= weighted
		}
		g := c.Recipe.graph(f)
		for name, want := range c.Values {
			what := fmt.Sprintf("seed %d, directed %v, weighted %v: %s", c.Recipe.Seed, c.Directed, c.Weighted, name)
			if checked[name] = true; igraphMeasures[name] != nil {
				wantClose(t, what, igraphMeasures[name](g), want, 1e-9)
			} else if ratio := igraphModularities[name](g) / want[0]; ratio >= 0.98 {
				t.Logf("%s has %.4f of igraph's modularity", what, ratio)
			} else {
				t.Errorf("%s has %.4f of igraph's modularity, want at least 0.98", what, ratio)
			}
		}
	}
	if want := len(igraphMeasures) + len(igraphModularities); len(checked) != want {
		t.Errorf("the golden file has %d measures, want %d", len(checked), want)
	}
}

// normalisedRanks scales converged scores to the sum 1, which has the same effect as restarting walks at dead ends.
func normalisedRanks(g *Graph, sources []uint32) []float64 {
	scores := must(PageRank(serial, g, PageRankOptions{0.85, 1000, 1e-14, sources})).Scores
	var sum float64
	for _, score := range scores {
		sum += score
	}
	for u := range scores {
		scores[u] /= sum
	}
	return scores
}

func floats[T int64 | uint32 | float32](values []T) []float64 {
	converted := make([]float64, len(values))
	for i, x := range values {
		converted[i] = float64(x)
	}
	return converted
}
