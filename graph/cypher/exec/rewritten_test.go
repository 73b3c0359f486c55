package exec_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// rewritten holds pairs of what follows `MATCH (a)` and means the same.
var rewritten = [][2]string{
	{"WITH a, a.x AS x WHERE x > 0 RETURN a, x", "LET x = a.x FILTER x > 0 RETURN *"},
	{"RETURN a ORDER BY a.x, a SKIP 1 LIMIT 2", "ORDER BY a.x, a OFFSET 1 LIMIT 2 RETURN ALL a"},
	{"OPTIONAL MATCH (a)-[:R]->(b) RETURN a, b", "OPTIONAL CALL (a) { MATCH (a)-[IS R]->(b) RETURN b } RETURN a, b"},
	{"OPTIONAL MATCH (a)-[r*0..2]->(:A) RETURN a, r", "OPTIONAL MATCH (a) ((u)-[r]->()){,2} (IS A) RETURN a, r"},
	{"RETURN a, CASE WHEN a.x > 1 THEN 1 WHEN a:A THEN 2 ELSE 3 END", "CALL (a) { WHEN a.x > 1 THEN RETURN 1 AS v WHEN a IS A THEN { RETURN 2 AS v UNION RETURN 2 AS v } ELSE RETURN 3 AS v } RETURN a, v"},
	{"WHERE a.x = 0 AND (a)-->() RETURN a", "WHERE EXISTS { WHEN a.x = 0 THEN { MATCH (a)-->() } } RETURN a"},
	{"RETURN a, CASE WHEN a.x = 0 OR a.x > 2 THEN 1 WHEN a.x IS NULL OR a.x = 'u' THEN 2 END", "RETURN a, CASE a.x WHEN 0, > 2 THEN 1 WHEN IS NULL, STARTS WITH 'u' THEN 2 END"},
	{"RETURN a.x, count(a.y) > 1", "RETURN a.x, CASE count(ALL a.y) WHEN > 1 THEN true ELSE false END"},
	{"WHERE false RETURN a", "FINISH"},
	{"MATCH (b:A)-[r:R]->(a) WHERE b.x >= 0 AND r.x = 0 RETURN r", "MATCH (b:A)-[r:R]->(a) USING INDEX b:A(x) USING INDEX r:R(x) WHERE b.x >= 0 AND r.x = 0 RETURN r"},
	{"MATCH (b:A {x: a.x})-[r:R]-(c) RETURN r, c", "MATCH (b:A {x: a.x})-[r:R]-(c) USING SCAN r:R USING INDEX b:A(x) USING JOIN ON c RETURN r, c"},
	{"MATCH (a)--(b) MATCH (b)--(c) RETURN a, c", "MATCH REPEATABLE ELEMENTS (a)--{2}(c) RETURN a, c"},
}

func TestQuery_SameAnswerWrittenAnotherWay(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		plain := randomGraph(t)
		indexed := withIndexes(t, plain)
		for _, pair := range rewritten {
			agree(t, plain, indexed, "MATCH (a) "+pair[0], "MATCH (a) "+pair[1])
		}
	})
}

func TestTextAndPointIndexes_ChangeNoAnswer(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		kind, system := oneOf(t, "Text", "Point"), oneOf(t, "crs: 'wgs-84'", "crs: 'cartesian'", "z: -9000, crs: 'wgs-84-3d'")
		draw := func() string {
			if kind == "Text" {
				return oneOf(t, "''", "'a'", "'ab'", "'bab'", `'a\u0000b'`, `'\u0000'`, "'é'", "1", "['a']", "null")
			}
			return fmt.Sprintf("point({x: %s, y: %s, %s})", oneOf(t, "0", "1", "-1", "179.5", "-180", "90"), oneOf(t, "0", "1", "-1", "60", "89.5"), system)
		}
		plain, indexed := graph.Empty(), write(t, graph.Empty(), "CREATE "+kind+" INDEX FOR (e:A) ON (e.v)")
		for i := range 8 {
			change := fmt.Sprintf("MERGE (n:A {i: %d})-[r:R]->() SET n.v = %s, r.v = %s", i%6, draw(), draw())
			plain, indexed = write(t, plain, change), write(t, indexed, change)
		}
		indexed = write(t, indexed, "CREATE "+kind+" INDEX FOR ()-[e:R]-() ON (e.v)")
		conditions := []string{"e.v STARTS WITH #", "e.v ENDS WITH #", "e.v CONTAINS #", "e.v IS :: STRING NOT NULL"}
		if kind == "Point" {
			conditions = []string{"point.withinBBox(e.v, #, ?)", "point.distance(e.v, #) <= point.distance(?, #)", "200000 > point.distance(#, e.v)"}
		}
		for _, condition := range append(conditions, "e.v = #", "e.v IN [#, ?, #]") {
			query := oneOf(t, "MATCH (e:A)", "MATCH ()-[e:R]->()") + " WHERE " + strings.NewReplacer("#", draw(), "?", draw()).Replace(condition) + " RETURN e"
			if made := plan.Make(prepare(t, query), indexed, plan.AllRules).String(); !strings.Contains(made, kind+"Index") {
				t.Fatalf("%s uses no index:\n%s", query, made)
			}
			agree(t, plain, indexed, query, query)
		}
	})
}
