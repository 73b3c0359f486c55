package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const towns = `CREATE (a:Town {name: 'a', size: 1}), (b:Town {name: 'b', size: 2.5}), (c:Town:Port {name: 'c'}), (d:Port {name: 'd'}),
	(a)-[:ROAD {km: 9}]->(b), (a)-[:ROAD {km: 2}]->(b), (b)-[:ROAD {km: 3}]->(c), (c)-[:FERRY]->(d), (d)-[:FERRY]->(d)`

func newTowns(t *testing.T) *database {
	return newDatabase(t, towns,
		"CALL gds.graph.project('g', {Town: {properties: 'size'}, Port: {}}, {ROAD: {properties: 'km'}, FERRY: {}})",
		"CALL gds.graph.project('u', '*', {all: {type: '*', orientation: 'UNDIRECTED'}})")
}

func TestStatements(t *testing.T) {
	base := newTowns(t)
	for statements, want := range map[string]string{
		"CALL gds.degree.stream('g')":                                   "0 2.0; 1 1.0; 2 1.0; 3 1.0",
		"CALL gds.degree.stream('u')":                                   "0 2.0; 1 3.0; 2 2.0; 3 3.0",
		"CALL gds.degree.stream('g', {NODELABELS: ['Port']})":           "2 1.0; 3 1.0",
		"CALL gds.degree.stream('g', {relationshipTypes: 'FERRY'})":     "0 0.0; 1 0.0; 2 1.0; 3 1.0",
		"MATCH (n) DETACH DELETE n; CALL gds.wcc.stream('g')":           "0 0; 1 0; 2 0; 3 0",
		"RETURN gds.util.asNode(9), gds.util.asNode(-1), gds.version()": "null null 2.13.0",
		"CALL gds.graph.nodeProperty.stream('g', 'size')":               "0 1.0 []; 1 2.5 []; 2 null []",

		"MATCH (n {name: 'b'}) DETACH DELETE n; CALL gds.degree.write('g', {writeProperty: 'a b`'}) YIELD nodePropertiesWritten AS w MATCH (n) RETURN w, sum(n.`a b```)": "3 4.0",
		"CALL gds.degree.mutate('g', {nodeLabels: 'Port', mutateProperty: 'd'}); RETURN [i IN range(0, 3) | gds.util.nodeProperty('g', i, 'd')]":                         "[null,null,1.0,1.0]",
		"CALL gds.degree.mutate('g', {mutateProperty: 'd'}); CALL gds.graph.nodeProperties.write('g', ['d', 'size'], 'Port'); MATCH (n) RETURN collect(n.d)":             "[1.0,1.0]",
		"CALL gds.graph.nodeProperties.write('g', {size: 's'}); MATCH (n) RETURN collect(n.s)":                                                                           "[1.0,2.5]",
		"CALL gds.scc.stream('g', {consecutiveIds: true, nodeLabels: 'Port'})":                                                                                           "2 0; 3 1",
		"CALL gds.wcc.stream('g', {relationshipTypes: 'FERRY', minComponentSize: 2})":                                                                                    "2 2; 3 2",
		"CALL gds.wcc.stats('g', {relationshipTypes: 'FERRY'}) YIELD componentDistribution AS d RETURN d.min, d.p50, d.p75, d.max":                                       "1 1 2 2",

		"CALL gds.allShortestPaths.stream('g', {nodeLabels: 'Town'})":                                                                                        "0 1 1.0; 0 2 2.0; 1 2 1.0",
		"CALL gds.alpha.allShortestPaths.stream('g', {relationshipTypes: 'ROAD', relationshipWeightProperty: 'km'}) YIELD distance RETURN collect(distance)": "[0.0,2.0,5.0,0.0,3.0,0.0,0.0]",
		"CALL gds.nodeSimilarity.stats('g') YIELD nodesCompared, similarityPairs":                                                                            "3 0",
		"CALL gds.knn.stream('g', {nodeProperties: 'size', similarityCutoff: 0.1})":                                                                          "0 1 0.4; 1 0 0.4",
		"RETURN gds.graph.project('k', 0, 1, {sourceNodeProperties: {s: [3, 1, 2], v: [3.0, 4.0]}, targetNodeProperties: {s: [2, 5], v: [4.0, 3.0]}}); " +
			"UNWIND ['s', {s: 'overlap'}, 'v', {v: 'PEARSON'}, {v: 'EUCLIDEAN'}, ['s', {v: 'COSINE'}]] AS p " +
			"CALL gds.knn.stream('k', {nodeProperties: p}) YIELD node1, similarity WHERE node1 = 0 RETURN round(similarity, 3)": "0.25; 0.5; 0.98; 0.0; 0.414; 0.615",
		"WITH [3, 4, null] AS a, [4.0, 3, 0] AS b RETURN gds.similarity.cosine(a, b), round(gds.similarity.pearson(a, b), 3), gds.similarity.euclidean([1], [4])":      "0.96 0.885 0.25",
		"WITH [1, 1, 2, null] AS a, [1.0, 1, 3.5, 4] AS b RETURN gds.similarity.jaccard(a, b), round(gds.similarity.overlap(a, b), 2), gds.similarity.jaccard([], [])": "0.4 0.33 1.0",

		"CALL gds.graph.filter('f', 'g', 'n:Port OR -1 < n.size <= $most', 'NOT r.km > 3', {parameters: {most: 2.5}}); CALL gds.graph.relationships.stream('f')": "2 3 FERRY; 3 3 FERRY; 0 1 ROAD; 1 2 ROAD",
		"CALL gds.graph.filter('f', 'g', 'n.size > 1 XOR n:Town:Port', 'r:FERRY'); CALL gds.graph.drop('g'); CALL gds.graph.streamNodeProperty('f', 'size')":     "1 2.5 []; 2 null []",
		"CALL gds.graph.project.estimate('*', '*', {nodeCount: 1000000, relationshipCount: 5000000}) YIELD bytesMin RETURN bytesMin / 1000000":                   "32",
		"CALL gds.wcc.stats.estimate({nodeProjection: 'Town', relationshipProjection: '*'}, {}) YIELD nodeCount, relationshipCount":                              "3 3",

		// A path has the parallel relationship that was taken, and none that has been deleted.
		"CALL gds.shortestPath.yens.stream('g', {sourceNode: 0, targetNode: 2, k: 2, relationshipTypes: 'ROAD', relationshipWeightProperty: 'km'}) " +
			"YIELD path RETURN [r IN relationships(path) | r.km]": "[2,3]; [9,3]",
		"MATCH ()-[r:FERRY]->() DELETE r; CALL gds.shortestPath.dijkstra.stream('g', {sourceNode: 1, targetNode: 3}) YIELD nodeIds, path RETURN *": "[1,2,3] null",
		"CALL gds.bfs.stream('u', {sourceNode: 3})": "3 [3,2,1,0] null",
		"CALL gds.bfs.mutate('u', {sourceNode: 3, maxDepth: 1, mutateRelationshipType: 'N'}); CALL gds.graph.relationships.stream('u', 'N')": "3 2 N",

		"MATCH (n:None) WITH gds.graph.project('e', n) AS g RETURN g, gds.graph.exists('e')":                                   "null false",
		"MATCH (n) WITH gds.graph.project(n.name + '!', n) AS g, n RETURN count(*); CALL gds.graph.list('c!') YIELD nodeCount": "1",
		"CALL gds.graph.drop(['g', 'none', 'u'], false) YIELD graphName RETURN graphName LIMIT 1; CALL gds.graph.list()":       "",
	} {
		d, got := base.fork(t), ""
		for text := range strings.SplitSeq(statements, "; ") {
			got = d.must(text).String()
		}
		if got != want {
			t.Errorf("%s\ngot  %s\nwant %s", statements, got, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	base := newTowns(t)
	for text, want := range map[string]string{
		"CALL gds.wcc.stream('none')":                                                             "project it again",
		"CALL gds.wcc.stream(null)":                                                               "graphName must be a name",
		"CALL gds.wcc.stream('g', {sudo: true})":                                                  `does not support the option "sudo"`,
		"CALL gds.wcc.stats('g', {minComponentSize: 2})":                                          `does not support the option "minComponentSize"`,
		"CALL gds.closeness.stream('g', {relationshipWeightProperty: 'km'})":                      `does not support the option "relationshipWeightProperty"`,
		"CALL gds.wcc.write('g')":                                                                 "needs the option writeProperty",
		"CALL gds.pageRank.stream('g', {dampingFactor: 1})":                                       "dampingFactor",
		"CALL gds.pageRank.stream('g', {maxIterations: '9'})":                                     "must be INTEGER",
		"CALL gds.pageRank.stream('g', {scaler: 'L9'})":                                           "must be one of",
		"CALL gds.pageRank.stream('g', {sourceNodes: [7]})":                                       "no node with the id 7",
		"CALL gds.pageRank.stream('g', {relationshipWeightProperty: 'km'})":                       `type FERRY have no property "km"`,
		"CALL gds.wcc.stream('g', {nodeLabels: 'City'})":                                          "it has [Port, Town]",
		"CALL gds.wcc.stream('g', {seedProperty: 'size'})":                                        "whole numbers",
		"CALL gds.leiden.stream('g')":                                                             "needs undirected relationships",
		"CALL gds.degree.mutate('g', {mutateProperty: 'size'})":                                   "already has",
		"CALL gds.fastRP.stream('g', {embeddingDimension: 2, featureProperties: 'size'})":         "node 2 lacks the feature",
		"CALL gds.node2vec.stream('g')":                                                           "gds.node2vec.stream is not supported",
		"CALL gds.knn.stream('g', {nodeProperties: {size: 'JACCARD'}})":                           "need lists of integers",
		"CALL gds.pageRank.stream('g', {maxIterations: 2.5})":                                     "must be INTEGER",
		"CALL gds.nodeSimilarity.stream('g', {topK: 1, bottomK: 2})":                              "exclude each other",
		"CALL gds.wcc.stats.estimate({nodeCount: 9}, {})":                                         `does not support the option "nodeCount"`,
		"CALL gds.graph.filter('f', 'g', 'n:City', '*')":                                          `no label "City"`,
		"CALL gds.graph.filter('f', 'g', '*', 'r.miles > 1')":                                     `no relationship property "miles"`,
		"CALL gds.graph.filter('f', 'g', 'n.size + 1 > 2', '*')":                                  `does not support "`,
		"CALL gds.graph.filter('f', 'g', 'n:!Port', '*')":                                         `does not support "`,
		"CALL gds.graph.filter('f', 'g', 'true CREATE ()', '*')":                                  `does not support "`,
		"CALL gds.graph.filter('f', 'g', 'n.size > $least', '*')":                                 "option parameters",
		"CALL gds.graph.project.cypher('c', 'CREATE (n) RETURN id(n) AS id', '')":                 "only reads",
		"CALL gds.graph.project.cypher('c', 'RETURN 1 AS id', 'RETURN 1 AS source')":              "the column target",
		"CALL gds.graph.project.cypher('c', 'RETURN 1 AS id', 'RETURN 1 AS source, 2 AS target')": "has the node 2",
		"CALL gds.listProgress('j')":                                                              "No task with job id `j` was found",
		"RETURN gds.similarity.cosine([1], [1, 2])":                                               "of the same size",
		"RETURN gds.similarity.jaccard([1], ['a'])":                                               "lists of numbers",
		"CALL gds.graph.project('g', '*', '*')":                                                   "already exists",
		"CALL gds.graph.project('n', 'City', '*')":                                                `no label "City"`,
		"CALL gds.graph.project('n', '*', '*', {nodeProperties: 'name'})":                         "must be a number or a list of numbers",
		"CALL gds.graph.project('n', '*', {ROAD: {direction: 'IN'}})":                             `does not support the option "direction"`,
		"CALL gds.graph.project('n', 'Town', '*', {validateRelationships: true})":                 "node 3",
		"CALL gds.graph.drop('none')":                                                             "does not exist",
		"MATCH (n) RETURN gds.graph.project(n.name, n)":                                           "the same graphName",
		"MATCH (n) RETURN gds.graph.project('n', null, n)":                                        "sourceNode must be a node",
		"MATCH (n) RETURN gds.graph.project('n', n, n, {undirectedRelationshipTypes: ['*']})":     "fifth argument",
		"CALL gds.graph.project('n', '*', '*', {relationshipProperties: 'km'}) YIELD graphName AS g " +
			"CALL gds.allShortestPaths.dijkstra.stream(g, {sourceNode: 0, relationshipWeightProperty: 'km'}) YIELD index RETURN index": "from node 2 to node 3 is NaN",
	} {
		if _, err := base.fork(t).run(text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s\ngot %v, want an error with: %s", text, err, want)
		}
	}
}

// All kinds of projection, and a view of a larger one, have the edges that Cypher finds.
func TestProjections_HaveTheEdgesThatMatch(t *testing.T) {
	seed.Check(t, func(r *rapid.T) {
		d, nodes := newDatabase(t, "CREATE (:A {i: -1})-[:R {w: 0}]->(:B {i: -2})-[:S {w: 0}]->()"), rapid.IntRange(1, 9).Draw(r, "nodes")
		for i := range nodes {
			d.must(fmt.Sprintf("CREATE (:%s {i: %d})", rapid.SampledFrom([]string{"A", "A", "B", "A:B"}).Draw(r, "labels"), i))
			d.must(fmt.Sprintf("UNWIND range(1, %d) AS gap CREATE (:Gap)", rapid.SampledFrom([]int{0, 200}).Draw(r, "gap")))
		}
		for range rapid.IntRange(0, 25).Draw(r, "relationships") {
			end := rapid.IntRange(0, nodes-1)
			d.must(fmt.Sprintf("MATCH (a:A|B {i: %d}), (b:A|B {i: %d}) CREATE (a)-[:%s {w: %d}]->(b)",
				end.Draw(r, "a"), end.Draw(r, "b"), rapid.SampledFrom([]string{"R", "R", "S"}).Draw(r, "type"), end.Draw(r, "w")))
		}
		orientation := rapid.SampledFrom([]string{"NATURAL", "REVERSE", "UNDIRECTED"}).Draw(r, "orientation")
		aggregation := rapid.SampledFrom([]string{"NONE", "SUM", "MIN", "MAX", "COUNT"}).Draw(r, "aggregation")
		ends := map[string]string{"NATURAL": "[[x, y]]", "REVERSE": "[[y, x]]", "UNDIRECTED": "[[x, y], [y, x]]"}[orientation]
		edges := "MATCH (x:A)-[r:R]->(y:A) UNWIND " + ends + " AS e WITH id(e[0]) AS a, id(e[1]) AS b, " + strings.TrimPrefix(aggregation, "NONE") + "(r.w) AS w "
		part := fmt.Sprintf("{orientation: '%s', properties: {w: {aggregation: '%s'}}}", orientation, aggregation)
		d.must("CALL gds.graph.project('native', 'A', {R: " + part + "})")
		d.must("CALL gds.graph.project('larger', ['B', 'A'], {R: " + part + ", S: " + part + "})")
		d.must("CALL { " + edges + "RETURN a, b, w UNION ALL MATCH (n:A) RETURN id(n) AS a, null AS b, 0 AS w } " +
			"RETURN gds.graph.project('rows', a, b, {relationshipType: 'R', relationshipProperties: {w: w}})")
		d.must("CALL gds.graph.project('whole', ['A', 'B', '*'], {R: " + part + "})")
		d.must("CALL gds.graph.filter('filtered', 'larger', 'n:A', 'r:R')")
		d.must("CALL gds.graph.project.cypher('queries', 'MATCH (n:$($n)) RETURN id(n) AS id, labels(n) AS labels', '" + strings.ReplaceAll(edges, ":A", "") +
			`RETURN a AS source, b AS target, w, "R" AS type', {parameters: {n: 'A'}, validateRelationships: false})`)
		want := d.must(edges + "RETURN a, b, toFloat(w) AS w ORDER BY a, b, w").String()
		const ranks = "CALL gds.pageRank.stream('%s', {nodeLabels: '%s', relationshipTypes: 'R', relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN nodeId, round(score, 9)"
		wantRanks := d.must(fmt.Sprintf(ranks, "larger", "A")).String()
		if got := d.must(fmt.Sprintf(ranks, "whole", "A")).String(); got != wantRanks {
			r.Fatalf("the view of all nodes ranks %s, want %s", got, wantRanks)
		}
		for _, name := range []string{"native", "rows", "filtered", "queries"}[:1+3*min(1, len(want))] {
			got := d.must("CALL gds.graph.relationshipProperty.stream('" + name + "', 'w') YIELD sourceNodeId AS a, targetNodeId AS b, propertyValue AS w RETURN a, b, w ORDER BY a, b, w")
			if got.String() != want {
				r.Fatalf("%s has %s, want %s", name, got, want)
			}
			if got := d.must(fmt.Sprintf(ranks, name, "*")).String(); got != wantRanks {
				r.Fatalf("%s ranks %s, and the view %s", name, got, wantRanks)
			}
		}
	})
}

// processors is a Pacer with several processors, which ends a run at a checkpoint of a further goroutine.
type processors struct {
	count    int
	assisted atomic.Int64
	running  atomic.Int64
	end      error
}

func (*processors) Pace(uint64, int64) error { return nil }
func (*processors) Over()                    {}
func (p *processors) Processors() int        { return p.count }

func (p *processors) Assist() (func() error, func()) {
	p.assisted.Add(1)
	p.running.Add(1)
	return func() error { return p.end }, func() { p.running.Add(-1) }
}

func TestAlgorithms_GiveTheSameOnAnyNumberOfProcessors(t *testing.T) {
	d := newDatabase(t, "UNWIND range(1, 40000) AS i RETURN gds.graph.project('g', i % 1009, i * i % 997, {}, {undirectedRelationshipTypes: ['*']})")
	for _, call := range []string{
		"pageRank.stream('g', {", "betweenness.stream('g', {samplingSize: 20, samplingSeed: 1, ", "triangleCount.stream('g', {",
		"fastRP.stream('g', {embeddingDimension: 8, randomSeed: 1, ",
	} {
		run := func(p *processors, concurrency int) (*table, error) {
			d.options = cypher.Options{Pacer: p, Seed: uint64(p.count)}
			return d.run(fmt.Sprintf("CALL gds.%sconcurrency: %d})", call, concurrency))
		}
		alone, several, ended := &processors{count: 3}, &processors{count: 5}, &processors{count: 3, end: errors.New("terminated")}
		want, _ := run(alone, 1)
		if got, err := run(several, 4); err != nil || got.String() != want.String() || alone.assisted.Load() != 0 || several.assisted.Load() == 0 {
			t.Errorf("%s differs on %d and %d further goroutines (%v)", call, alone.assisted.Load(), several.assisted.Load(), err)
		}
		if _, err := run(ended, 4); !errors.Is(err, ended.end) || ended.running.Load() != 0 {
			t.Errorf("%s ends with %v, and leaves %d goroutines", call, err, ended.running.Load())
		}
	}
}

// Every algorithm runs in every mode on a graph without relationships, and the manual has it with each of its options.
func TestManual_HasEveryProcedureAndOption(t *testing.T) {
	page, err := os.ReadFile("../../../../../docs/reference/algorithms.md")
	if err != nil {
		t.Fatal(err)
	}
	base := newDatabase(t, "CREATE ({x: 1})", "CALL gds.graph.project('g', '*', {r: {type: '*', orientation: 'UNDIRECTED'}}, {nodeProperties: 'x'})")
	required := map[string]string{"sourceNode": "0", "targetNode": "0", "embeddingDimension": "1", "latitudeProperty": "'x'", "longitudeProperty": "'x'", "nodeProperties": "'x'"}
	var names []string
	for _, f := range gds.Functions() {
		names = append(names, f.Name)
	}
	for _, p := range gds.Procedures() {
		if p.DeprecatedBy != "" {
			continue
		}
		if strings.HasPrefix(p.Name, "gds.graph.") || p.Server {
			names = append(names, p.Name)
			continue
		}
		name, estimates := strings.CutSuffix(p.Name, ".estimate")
		names = append(names, name[:strings.LastIndex(name, ".")])
		for options := "jobId: 'j'"; ; {
			result, err := base.fork(t).run(fmt.Sprintf("CALL %s('g', {%s})", p.Name, options))
			if _, key, needs := strings.Cut(strings.Replace(fmt.Sprint(err), "either", "the option", 1), "needs the option "); needs {
				key = strings.Fields(key)[0]
				options += ", " + key + ": " + cmp.Or(required[key], "'y'")
				continue
			} else if err != nil {
				t.Errorf("%s: %v", p.Name, err)
			} else if estimates {
				if row := result.rows[0]; row[3].Int() <= 0 || row[4].Int() < row[3].Int() {
					t.Errorf("%s returns %s", p.Name, result)
				}
			} else if !strings.HasSuffix(p.Name, ".stream") {
				for i, v := range result.rows[0] {
					if v.IsNull() {
						t.Errorf("%s has no %s", p.Name, p.Columns[i])
					}
				}
				names = append(names, keysOf(result.rows[0][len(p.Columns)-1].Map())...)
			}
			break
		}
	}
	for _, name := range names {
		if !strings.Contains(string(page), "`"+name) {
			t.Errorf("docs/reference/algorithms.md lacks %s", name)
		}
	}
}

func keysOf(m *value.Map) (keys []string) {
	for i := range m.Len() {
		key, _ := m.At(i)
		keys = append(keys, key)
	}
	return keys
}
