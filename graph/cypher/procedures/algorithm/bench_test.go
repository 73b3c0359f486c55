//go:build unix

package algorithm

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// benchmarkEdges returns a random graph of the size of the follow graph of ../shared/shapes, or that graph itself if
// NEXUS_FOLLOW names the directory of its CSV files. Those have no weights, so the weights come from the edges' positions.
func benchmarkEdges() (nodes int, edges []edge) {
	dir := os.Getenv("NEXUS_FOLLOW")
	if dir == "" {
		c := recipe{Seed: 1, Nodes: 107_314, Edges: 2_748_180, Groups: 1}
		return c.Nodes, c.edges()
	}
	lines := func(table string) []string {
		return strings.Split(strings.TrimSpace(string(must(os.ReadFile(filepath.Join(dir, table+".csv"))))), "\n")[1:]
	}
	first := map[string]int{}
	for _, label := range []string{"Person", "City", "State", "Country", "Hobby"} {
		first[label] = nodes
		nodes += len(lines(label))
	}
	for _, table := range [][3]string{{"FOLLOWS", "Person", "Person"}, {"ENJOYS", "Person", "Hobby"},
		{"LIVES_IN", "Person", "City"}, {"IN_STATE", "City", "State"}, {"IN_COUNTRY", "State", "Country"}} {
		for _, line := range lines(table[0]) {
			from, to, _ := strings.Cut(line, ",")
			edges = append(edges, edge{uint32(first[table[1]] + must(strconv.Atoi(from))),
				uint32(first[table[2]] + must(strconv.Atoi(to))), float64(1 + len(edges)*7919%97)})
		}
	}
	return nodes, edges
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func BenchmarkAlgorithms(b *testing.B) {
	nodes, edges := benchmarkEdges()
	graphs := map[form]*Graph{}
	ignore := func(Path) error { return nil }
	for _, c := range []struct {
		name string
		form form
		run  func(g *Graph) (any, error)
	}{
		{"Reverse", directed, func(g *Graph) (any, error) { return Reverse(serial, g) }},
		{"PageRank", directed, func(g *Graph) (any, error) { return PageRank(serial, g, defaultPageRank) }},
		{"PageRankWeighted", weighted, func(g *Graph) (any, error) { return PageRank(serial, g, defaultPageRank) }},
		{"PageRankConverged", directed, func(g *Graph) (any, error) { return PageRank(serial, g, PageRankOptions{0.85, 1000, 1e-7, nil}) }},
		{"Degree", directed, func(g *Graph) (any, error) { return Degree(serial, g, DegreeOptions{}) }},
		{"DegreeReverse", directed, func(g *Graph) (any, error) { return Degree(serial, g, DegreeOptions{OrientationReverse}) }},
		{"DegreeWeighted", weighted, func(g *Graph) (any, error) { return Degree(serial, g, DegreeOptions{}) }},
		{"Betweenness64", directed, func(g *Graph) (any, error) { return Betweenness(serial, g, BetweennessOptions{64, 1}) }},
		{"BetweennessWeighted16", weighted, func(g *Graph) (any, error) { return Betweenness(serial, g, BetweennessOptions{16, 1}) }},
		{"Closeness", directed, func(g *Graph) (any, error) { return Closeness(serial, g, ClosenessOptions{}) }},
		{"WCC", directed, func(g *Graph) (any, error) { return WCC(serial, g, WCCOptions{}) }},
		{"SCC", directed, func(g *Graph) (any, error) { return SCC(serial, g) }},
		{"LabelPropagation", undirected, func(g *Graph) (any, error) {
			return LabelPropagation(serial, g, LabelPropagationOptions{MaxIterations: 10})
		}},
		{"Louvain", undirected, func(g *Graph) (any, error) { return Louvain(serial, g, defaultLouvain) }},
		{"Leiden", undirected, func(g *Graph) (any, error) { return Leiden(serial, g, defaultLeiden) }},
		{"TriangleCount", undirected, func(g *Graph) (any, error) { return TriangleCount(serial, g, defaultTriangles) }},
		{"ClusteringCoefficient", undirected, func(g *Graph) (any, error) {
			return LocalClusteringCoefficient(serial, g, ClusteringCoefficientOptions{})
		}},
		{"KCore", undirected, func(g *Graph) (any, error) { return KCore(serial, g) }},
		{"BFS", directed, func(g *Graph) (any, error) { return BFS(serial, g, BFSOptions{MaxDepth: -1}) }},
		{"DijkstraAll", weighted, func(g *Graph) (any, error) { return nil, Dijkstra(serial, g, DijkstraOptions{}, ignore) }},
		{"DijkstraOne", weighted, func(g *Graph) (any, error) {
			return nil, Dijkstra(serial, g, DijkstraOptions{0, []uint32{77_777}}, ignore)
		}},
		{"Yen10", weighted, func(g *Graph) (any, error) { return nil, Yen(serial, g, YenOptions{0, 77_777, 10}, ignore) }},
		{"NodeSimilarity", directed, func(g *Graph) (any, error) { return NodeSimilarity(serial, g, defaultSimilarity) }},
		{"FastRP128", undirected, func(g *Graph) (any, error) {
			return FastRP(serial, g, FastRPOptions{EmbeddingDimension: 128, IterationWeights: []float64{0, 1, 1}})
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			if graphs[c.form] == nil {
				graphs[c.form] = build(nodes, edges, c.form)
			}
			var result any
			start := processorTime()
			for b.Loop() {
				result = must(c.run(graphs[c.form]))
			}
			b.ReportMetric(float64(processorTime()-start)/1e6/float64(b.N), "cpu-ms/op")
			if hierarchy, ok := result.(HierarchyResult); ok {
				b.ReportMetric(hierarchy.Modularity, "modularity")
				b.ReportMetric(float64(len(hierarchy.Modularities)), "levels")
			}
		})
	}
}
