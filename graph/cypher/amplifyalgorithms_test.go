//go:build linux && !race

package cypher_test

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
)

// meteredProjections are those that a metered query finds.
var meteredProjections = fntest.Projections{}

// project adds to meteredProjections until the test ends.
func project(t *testing.T, g *graph.Graph, text string) {
	t.Helper()
	t.Cleanup(func() { clear(meteredProjections) })
	options := cypher.Options{Projections: meteredProjections, Limits: cypher.Limits{MaxMemoryBytes: 1 << 30}}
	if _, err := cypher.Read(t.Context(), mustPrepare(t, text), g, options, &discard{}); err != nil {
		t.Fatal(err)
	}
}

// isAlgorithm reports whether a procedure is one that only takes options which the general test would not guess.
func isAlgorithm(name string) bool {
	return strings.HasPrefix(name, "gds.") && !strings.Contains(name, ".graph.") && !cypher.Builtins[name].Server
}

// Every algorithm runs in every mode on graphs with many nodes or many edges, and on a small one with each option that could amplify
// its work.
func TestAmplifyingAlgorithms_AreCharged(t *testing.T) {
	const rest = ", {sourceNodeProperties: {x: 1}, targetNodeProperties: {x: 1}, sourceNodeLabels: 'A', targetNodeLabels: 'B', " +
		"relationshipType: ['R', 'S'][i / 1000000], relationshipProperties: {w: 1}}, {undirectedRelationshipTypes: ['*']})"
	g := amplifyingGraph(t)
	project(t, g, "UNWIND range(0, 1000000) AS i RETURN gds.graph.project('edges', i % 1000, i / 1000"+rest)
	project(t, g, "UNWIND range(0, 1000000) AS i RETURN gds.graph.project('nodes', CASE i % 2 WHEN 0 THEN 0 ELSE i - 1 END, i"+rest)
	project(t, g, "UNWIND range(0, 9999) AS i RETURN gds.graph.project('small', i % 100, i / 100"+rest)
	for _, text := range []string{
		"CALL gds.graph.filter('part', 'nodes', 'n:A OR n.x = 1', '*')",
		"CALL gds.graph.filter('part', 'edges', '*', 'r:R" + strings.Repeat(" AND r.w > 0", 100) + "')",
		"CALL gds.graph.project.cypher('part', 'UNWIND range(0, 999999) AS id RETURN id, range(0, id % 100) AS x', 'RETURN 0 AS source, 0 AS target')",
		"CALL gds.graph.project.cypher('part', 'RETURN 0 AS id', 'UNWIND range(0, 9999999) AS w RETURN 0 AS source, 0 AS target, w')",
	} {
		if fault, err := overrun(g, mustPrepare(t, text), nil); fault != "" || err != nil && !errors.As(err, new(*cypher.LimitError)) {
			t.Errorf("%.100s %s (%v)", text, fault, err)
		}
	}
	one, huge, x := value.Int(1), value.Int(math.MaxInt32), value.String("x")
	required := map[string]value.Value{
		"sourceNode": value.Int(0), "targetNode": value.Int(98), "latitudeProperty": x, "longitudeProperty": x, "embeddingDimension": one,
		"nodeProperties": x, "mutateProperty": value.String("y"), "mutateRelationshipType": x, "writeProperty": x, "writeRelationshipType": x,
	}
	amplifying := []map[string]value.Value{
		{}, {"relationshipTypes": value.String("R")}, {"relationshipTypes": value.String("R"), "relationshipWeightProperty": value.String("w")},
		{"nodeLabels": value.String("A")}, {"relationshipTypes": value.String("R"), "seedProperty": x},
		{"maxIterations": huge, "tolerance": value.Int(0)}, {"maxLevels": huge, "includeIntermediateCommunities": value.Bool(true)}, {"k": huge},
		{"topK": huge, "similarityCutoff": value.Int(0)}, {"bottomK": huge, "bottomN": huge}, {"embeddingDimension": value.Int(1 << 16)},
		{"randomJoins": huge, "sampleRate": one, "topK": value.Int(100), "initialSampler": value.String("randomWalk")},
		{"iterationWeights": value.List(slices.Repeat([]value.Value{one}, 1024))}, {"sourceNodes": value.List(slices.Repeat([]value.Value{one}, 1<<20))},
	}
	algorithms := slices.DeleteFunc(slices.Sorted(maps.Keys(cypher.Builtins)), func(name string) bool {
		return !isAlgorithm(name) || cypher.Builtins[name].DeprecatedBy != "" // the same code under another name
	})
	for sample := range slices.Chunk(algorithms, stride()) {
		name := sample[0]
		t.Run(name, func(t *testing.T) {
			q, ran := mustPrepare(t, fmt.Sprintf("CALL %s($graph, $options)", name)), 0
			for _, graphName := range []string{"small", "edges", "nodes"} {
				for _, given := range amplifying {
					for options := maps.Clone(given); ; {
						fault, err := overrun(g, q, named(map[string]value.Value{"graph": value.String(graphName), "options": value.MapOf(named(options))}))
						if fault != "" {
							t.Errorf("%s on %s with %v %s", name, graphName, slices.Collect(maps.Keys(options)), fault)
						}
						if err == nil || errors.As(err, new(*cypher.LimitError)) {
							ran++
						}
						needed := len(options)
						for key, v := range required {
							if text := fmt.Sprint(err); strings.Contains(text, "needs the option "+key) || strings.Contains(text, "needs either "+key) {
								options[key] = v
							}
						}
						if len(options) == needed {
							break
						}
					}
				}
			}
			if ran < 9 {
				t.Errorf("%s took its options only %d times", name, ran)
			}
		})
	}
}
