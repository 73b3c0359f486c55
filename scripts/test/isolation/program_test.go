//go:build system

package isolation

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// step is one operation: a query, or a request to another route, which is a POST if it has a body.
type step struct {
	node  int
	query cluster.Query
	path  string
	body  map[string]any
	// target is the database that a tool fills.
	target string
}

func (s step) String() string {
	if s.path != "" {
		return fmt.Sprint(s.path, " ", s.body)
	}
	return fmt.Sprintf("%s %v", s.query.Text, s.query.Parameters)
}

// definesIndex reports whether indexes are built after the step.
func (s step) definesIndex() bool {
	return strings.HasPrefix(s.query.Text, "CREATE INDEX") || strings.HasPrefix(s.query.Text, "CREATE CONSTRAINT") ||
		strings.Contains(s.query.Text, "COPY OF")
}

// template is a query and how often programs choose it.
type template struct {
	weight int
	text   string
}

// The parameters are $k and $j (small integers), $v (a text with the tenant's mark), $f (a float) and $c (an integer
// from 1 to 6).
var writes = []template{
	{10, "CREATE (n:A {k: $k, v: $v}) RETURN id(n), n"},
	{8, "CREATE (b:B {k: $k})-[r:R {v: $v, f: $f}]->(c:C {k: $j}) RETURN id(b), id(r), id(c), r"},
	{10, "MERGE (n:A {k: $k}) ON CREATE SET n.v = $v ON MATCH SET n.m = coalesce(n.m, 0) + 1 RETURN n"},
	{8, "MATCH (a:A {k: $k}), (b:B {k: $j}) MERGE (a)-[r:S]->(b) RETURN id(a), id(r), id(b)"},
	{6, "MATCH (n {k: $k}) SET n.v = $v, n.f = $f, n:D RETURN count(*)"},
	{4, "MATCH (n:D) WHERE n.k <= $k REMOVE n:D, n.v"},
	{10, "MATCH (n {k: $k}) DETACH DELETE n"},
	{4, "MATCH ()-[r:R]->() WHERE r.f < $f DELETE r"},
	{3, "UNWIND range(1, $c) AS i CREATE (:E {i: i, v: $v})"},
	{3, "MATCH (n:E) WHERE n.i >= $c DETACH DELETE n"},
	{4, "CREATE (:U {k: $k})"}, // fails if the constraint exists and the value is taken
	{2, "MATCH (n:U) WHERE n.k % 2 = $j % 2 DELETE n RETURN count(n)"},
	{1, "CREATE INDEX a_k IF NOT EXISTS FOR (n:A) ON (n.k)"},
	{1, "DROP INDEX a_k IF EXISTS"},
	{1, "CREATE CONSTRAINT u_k IF NOT EXISTS FOR (n:U) REQUIRE n.k IS UNIQUE"}, // fails if there are duplicates
	{1, "DROP CONSTRAINT u_k IF EXISTS"},
	{1, "CREATE OR REPLACE DATABASE kept AS COPY OF neo4j"},
	{1, "CREATE OR REPLACE DATABASE neo4j AS COPY OF kept"}, // fails if there is none
	{1, "DROP DATABASE kept IF EXISTS"},
	{1, "CREATE CONSTRAINT s_at IF NOT EXISTS FOR (n:S) REQUIRE n.at IS :: ZONED DATETIME"},
	{1, "CREATE INDEX s_expiry IF NOT EXISTS FOR (n:S) ON (n.at) OPTIONS {indexConfig: {`expiry.after`: duration('P1D')}}"}, // fails without the constraint
	{2, "CREATE (:S {v: $v, at: datetime({year: 3000 + $k})})"},
	{1, "CALL db.expiry.pause()"},
	{1, "CALL db.expiry.resume()"},
	{3, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'"},
	{1, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'"},
	{1, "ALTER DATABASE neo4j REMOVE OPTION txLogEnrichment"},
	{1, "CREATE (:%s {v: $v})"}, // the tenant's own label
}

var reads = []template{
	{4, "MATCH (n) RETURN n"},
	{4, "MATCH ()-[r]->() RETURN r"},
	{4, "MATCH (n) RETURN count(*)"},
	{3, "MATCH (n) RETURN id(n), labels(n), keys(n)"},
	{3, "MATCH ()-[r]->() RETURN type(r), count(*), min(id(r)), max(id(r))"},
	{4, "MATCH (a)-[r]->(b) WHERE a.k > $k RETURN a.k, type(r), b.k ORDER BY a.k, type(r), b.k, id(r) LIMIT 20"},
	{3, "MATCH p = (:B)-[:R]->(:C) RETURN p LIMIT 5"},
	{3, "MATCH (a:A {k: $k}) OPTIONAL MATCH (a)-[:S]->(b) RETURN a, collect(b.k)"},
	{3, "MATCH (n:A) WHERE n.k IN [$k, $j, 3] RETURN n.k, n.v, n.m ORDER BY id(n)"},
	{2, "MATCH (n) WITH labels(n) AS l, n UNWIND l AS label RETURN label, count(*) ORDER BY label"},
	{2, "MATCH (a)-[*1..2]->(b) RETURN count(*)"},
	{2, "SHOW INDEXES"},
	{2, "CALL db.expiry.status()"},
	{4, "CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD txId, seq, event RETURN txId, seq, event"},
	{2, "USE kept MATCH (n) RETURN n"},
	{2, "SHOW CONSTRAINTS"},
	{1, "EXPLAIN MATCH (n) RETURN n"},
	// How often awaitIndexes asks depends on timing.
	{2, "CALL db.stats.retrieve('QUERIES') YIELD data WHERE data.query <> 'SHOW ALL INDEXES' RETURN data.query AS q, data.invocationSummary.invocationCount, data.failures, data.rows ORDER BY q"},
}

// mistakes are queries that fail. Their errors must not reveal anything about other tenants.
var mistakes = []template{
	{1, "MATCH (n RETURN n"}, {1, "RETURN x"}, {1, "RETURN nosuchfunction(1)"}, {1, "RETURN $missing"},
	{1, "UNWIND [1, 0] AS d RETURN 1 / d"}, {1, "MATCH (n:A) SET n.v = {a: 1}"}, {1, "CREATE (n:A {k: $k}) DELETE 1"},
	{1, "MATCH (n:B {k: $k})-[:R]->() DELETE n"}, // fails if it has other relationships
	{1, "CALL nosuch.procedure()"}, {1, "RETURN 9223372036854775807 + 1"},
}

var paths = []string{"/stats", "/schema", "/schema/labels", "/schema/rel_types", "/schema/indexes", "/databases", "/cluster/stats/self", "/nosuch"}

// copyCalls copy a database without Cypher. Some fail, depending on what came before.
var copyCalls = []step{
	{path: "/databases", body: map[string]any{"name": "kept", "copy_of": "default"}},
	{path: "/databases", body: map[string]any{"name": "kept", "copy_of": "default", "replace": "2"}},
	toolCall("copy_database", "kept", "default"), toolCall("replace_database", "kept", "default"), toolCall("replace_database", "default", "kept"),
}

func toolCall(tool, name, source string) step {
	parameters := map[string]any{"name": tool, "arguments": map[string]any{"name": name, "copy_of": source}}
	return step{target: name, path: "/mcp", body: map[string]any{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": parameters}}
}

// generator generates a tenant's program.
type generator struct {
	random *rand.Rand
	mark   string
	label  string
}

// program returns a tenant's random operations, which depend only on the seed and the mark.
func program(seed uint64, mark string, length, nodes int) []step {
	g := &generator{random: rand.New(rand.NewPCG(seed, uint64(len(mark)))), mark: mark, label: "Only_" + mark}
	steps := make([]step, 0, length)
	for range length {
		s := g.step()
		s.node = g.random.IntN(nodes)
		// The query statistics of a replaced database stay until the next sweep. With those of several, the tenant has more than 100
		// shapes, and which of them go into the row "other" depends on their processor time.
		if s.target == "default" || strings.Contains(s.query.Text, "REPLACE DATABASE neo4j") {
			steps = append(steps, step{node: s.node, query: cluster.Query{Text: "CALL db.stats.clear('QUERIES')"}})
		}
		steps = append(steps, s)
	}
	return steps
}

func (g *generator) step() step {
	switch dice := g.random.IntN(100); {
	case dice < 50:
		return step{query: g.query(writes)}
	case dice < 85:
		q := g.query(reads)
		if g.random.IntN(10) == 0 { // slow, as a follower learns of a commit only with the next append or by a timer
			q.Consistency = "bookmark" // the client adds its latest one
		}
		return step{query: q}
	case dice < 92:
		return step{query: g.query(mistakes)}
	case dice < 93:
		return step{query: cluster.Query{Text: "MATCH (n) RETURN n", Database: "nosuch"}}
	case dice < 95:
		return copyCalls[g.random.IntN(len(copyCalls))]
	case dice < 97:
		return step{path: "/changes", body: map[string]any{"after": "earliest"}}
	}
	return step{path: paths[g.random.IntN(len(paths))]}
}

func (g *generator) query(templates []template) cluster.Query {
	total := 0
	for _, t := range templates {
		total += t.weight
	}
	dice := g.random.IntN(total)
	var text string
	for _, t := range templates {
		if dice -= t.weight; dice < 0 {
			text = t.text
			break
		}
	}
	if text == "CREATE (:%s {v: $v})" {
		text = fmt.Sprintf(text, g.label)
	}
	return cluster.Query{Text: text, Parameters: map[string]any{
		"k": g.random.IntN(24), "j": g.random.IntN(24), "c": 1 + g.random.IntN(6),
		"v": fmt.Sprintf("%s %d", g.mark, g.random.IntN(1000)), "f": float64(g.random.IntN(100)) + 0.5,
	}}
}
