package scenario

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

// A call fails with less memory than bytesMin, and succeeds with bytesMax.
func TestEstimates_BoundTheMemoryOfTheCall(t *testing.T) {
	const statement = 16 << 10 // what a query holds besides the call
	base := newDatabase(t, "UNWIND range(0, 2999) AS i CREATE (n:N {x: i % 7, v: [0.5, i % 11, i % 13]}) WITH collect(n) AS all "+
		"UNWIND range(0, 8999) AS i WITH all[i % 3000] AS a, all[i * i % 2999] AS b CREATE (a)-[:R {w: 1}]->(b)",
		"CALL gds.graph.project('g', {N: {properties: ['x', 'v']}}, {R: {orientation: 'UNDIRECTED', properties: 'w'}})")
	for _, call := range []string{
		"pageRank.stats('g', {nodeLabels: 'N'})", "eigenvector.mutate('g', {mutateProperty: 'y'})", "wcc.stats('g', {seedProperty: 'x'})",
		"louvain.stats('g', {includeIntermediateCommunities: true})", "leiden.stream('g')", "triangleCount.stats('g')", "fastRP.stats('g', {embeddingDimension: 64})",
		"knn.mutate('g', {nodeProperties: 'v', maxIterations: 1, mutateProperty: 's', mutateRelationshipType: 'S'})", "nodeSimilarity.stats('g', {topK: 40})",
		"allShortestPaths.dijkstra.stream('g', {sourceNode: 1})", "shortestPath.yens.stream('g', {sourceNode: 5, targetNode: 900, k: 5})",
		"graph.project('new', '*', '*')", "graph.project('new', {N: {properties: ['x', 'v']}}, {R: {orientation: 'UNDIRECTED', properties: 'w', aggregation: 'SUM'}})",
		"graph.project.cypher('new', 'MATCH (n) RETURN id(n) AS id', 'MATCH (a)-->(b) RETURN id(a) AS source, id(b) AS target')",
	} {
		name, arguments, _ := strings.Cut(call, "(")
		row := base.must(fmt.Sprintf("CALL gds.%s.estimate(%s YIELD bytesMin, bytesMax, nodeCount", name, strings.TrimPrefix(arguments, "'new', "))).rows[0]
		for limit, fits := range map[int64]bool{row[0].Int() - 1: false, row[1].Int() + statement: true} {
			d := base.fork(t)
			d.options.Limits.MaxMemoryBytes = uint64(limit)
			if _, err := d.run("CALL gds." + call); fits && err != nil || !fits && !errors.As(err, new(*cypher.LimitError)) || row[2].Int() != 3000 {
				t.Errorf("%s is estimated at %d to %d bytes for %d nodes; with %d: %v", call, row[0].Int(), row[1].Int(), row[2].Int(), limit, err)
			}
		}
	}
	base.options.Limits.MaxMemoryBytes = 1 << 20
	const tooLarge = "CALL gds.fastRP.write.estimate('g', {embeddingDimension: 1000, writeProperty: 'e'}) YIELD bytesMin, heapPercentageMin RETURN bytesMin / 1000000, heapPercentageMin"
	if got := base.must(tooLarge).String(); got != "36 34.4" {
		t.Errorf("the estimate of a call beyond the limit: got %s", got)
	}
}
