package algorithm

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// validation is one of the validation graphs of LDBC Graphalytics, with its published output.
type validation struct {
	g *Graph
	// ids has the identifier of each node, in ascending order.
	ids  []float64
	want []float64
}

func readRows(path string) (rows [][]float64) {
	for line := range strings.Lines(string(must(os.ReadFile(path)))) {
		var row []float64
		for field := range strings.FieldsSeq(line) {
			row = append(row, must(strconv.ParseFloat(field, 64)))
		}
		if row != nil {
			rows = append(rows, row)
		}
	}
	return rows
}

// readValidation reads a list of weighted edges if the input's name ends in ".e", and otherwise lists of neighbours.
func readValidation(t *testing.T, input, output string) validation {
	t.Helper()
	dir, ok := cluster.Shared("data", "graphalytics")
	if !ok {
		t.Skip("NOT CHECKED: ../shared/data/graphalytics is absent")
	}
	var v validation
	for _, row := range readRows(filepath.Join(dir, output)) {
		v.ids, v.want = append(v.ids, row[0]), append(v.want, row[1])
	}
	node := func(id float64) uint32 { return uint32(slices.Index(v.ids, id)) }
	var edges []edge
	f, symmetric := directed, strings.Contains(input, "undir")
	for _, row := range readRows(filepath.Join(dir, input)) {
		if strings.HasSuffix(input, ".e") {
			edges, f = append(edges, edge{node(row[0]), node(row[1]), row[2]}), weighted
			continue
		}
		for _, id := range row[1:] {
			if !symmetric || row[0] < id {
				edges = append(edges, edge{node(row[0]), node(id), 1})
			}
		}
	}
	if symmetric {
		f |= undirected
	}
	v.g = build(len(v.ids), edges, f)
	return v
}

// eachValidation checks an algorithm's own two graphs and the two example graphs. The source of each is its first node.
func eachValidation(t *testing.T, algorithm, suffix string, check func(name string, v validation)) {
	t.Helper()
	for short, long := range map[string]string{"dir": "directed", "undir": "undirected"} {
		own, example := algorithm+"/"+short, "example/example-"+long
		check(own, readValidation(t, own+"-input"+suffix, own+"-output"))
		input := example + "-input"
		if suffix != "" {
			input = example + suffix
		}
		check(example, readValidation(t, input, example+"-"+strings.ToUpper(algorithm)))
	}
}

func TestBFS_AgreesWithGraphalytics(t *testing.T) {
	eachValidation(t, "bfs", "", func(name string, v validation) {
		depths := slices.Repeat([]float64{math.MaxInt64}, len(v.ids))
		for depth := len(v.ids); depth >= 0; depth-- {
			for _, u := range must(BFS(serial, v.g, BFSOptions{MaxDepth: depth})).Nodes {
				depths[u] = float64(depth)
			}
		}
		wantEqual(t, name, depths, v.want...)
	})
}

func TestDijkstra_AgreesWithGraphalytics(t *testing.T) {
	eachValidation(t, "sssp", ".e", func(name string, v validation) { wantClose(t, name, distances(v.g, 0), v.want, 1e-12) })
}

func TestWCC_AgreesWithGraphalytics(t *testing.T) {
	eachValidation(t, "wcc", "", func(name string, v validation) {
		var got []float64
		for _, smallest := range must(WCC(serial, v.g, WCCOptions{})).Components {
			got = append(got, v.ids[smallest])
		}
		wantEqual(t, name, got, v.want...)
	})
}

// GDS defines the coefficient only for undirected graphs.
func TestLocalClusteringCoefficient_AgreesWithGraphalytics(t *testing.T) {
	eachValidation(t, "lcc", "", func(name string, v validation) {
		if v.g.Undirected {
			wantClose(t, name, must(LocalClusteringCoefficient(serial, v.g, ClusteringCoefficientOptions{})).Coefficients, v.want, 1e-11)
		}
	})
}

// Graphalytics starts from 1/n and GDS from 1 - d, so they agree only near convergence, which the example graphs with their
// two iterations do not reach. Graphalytics accepts a relative error of 0.0001.
func TestPageRank_AgreesWithGraphalytics(t *testing.T) {
	for _, name := range []string{"pr/dir", "pr/undir"} {
		v := readValidation(t, name+"-input", name+"-output")
		ratios := normalisedRanks(v.g, nil)
		for u := range ratios {
			ratios[u] /= v.want[u]
		}
		wantClose(t, name+": ratio", ratios, slices.Repeat([]float64{1}, len(ratios)), 1e-4)
	}
}
