package cypher_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

type ignoredRows struct{}

func (ignoredRows) Columns([]string) error                { return nil }
func (ignoredRows) Row(*graph.Graph, []value.Value) error { return nil }

// profiledHits returns how often a statement looks at the graph, within the memory of the smallest plan.
func profiledHits(t *testing.T, g *graph.Graph, text string, basis *plan.Basis) uint64 {
	t.Helper()
	q, err := cypher.Prepare("PROFILE " + text)
	if err != nil {
		t.Fatal(err)
	}
	options := cypher.Options{Basis: basis, Limits: cypher.Limits{MaxMemoryBytes: 64 << 20}}
	summary, err := cypher.Write(t.Context(), q, graph.NewDraft(g, graph.VersionID{Term: 9}, graph.DraftLimits{}), options, ignoredRows{})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return hitsOf(summary.Plan)
}

func TestFirstBatch_IsLinear(t *testing.T) {
	g := write(t, graph.Empty(), nil,
		"CREATE INDEX FOR (n:Two) ON (n.tenant)", "CREATE INDEX FOR (n:Two) ON (n.uid)",
		"CREATE INDEX FOR (n:Keyed) ON (n.tenant)", "CREATE CONSTRAINT FOR (n:Keyed) REQUIRE n.uid IS UNIQUE",
		"CREATE INDEX FOR (n:Pair) ON (n.tenant)", "CREATE INDEX FOR (n:Pair) ON (n.tenant, n.uid)",
		"CREATE INDEX FOR ()-[r:TWO]-() ON (r.tenant)", "CREATE INDEX FOR ()-[r:TWO]-() ON (r.uid)",
		"CREATE INDEX FOR (n:Base) ON (n.uid)", "CREATE INDEX FOR (n:Owned) ON (n.tenant)", "UNWIND range(1, 50) AS i CREATE (:Base {uid: -i})")
	for _, clauses := range []string{
		"MERGE (:Two {tenant: 'a', uid: i})", "MERGE (:Two {tenant: i, uid: 'a'})", "MERGE (:Keyed {tenant: 'a', uid: i})",
		"MERGE (:Pair {tenant: 'a', uid: i})", "MERGE (:Base:Plain {uid: i})", "MERGE (:Owned:Base {tenant: 'a', uid: i})",
		"MERGE (:$('Two') {tenant: 'a', uid: i})", "MERGE (n:Plain {tenant: 'a', uid: i}) ON CREATE SET n.seen = 1",
		"MERGE (:Base {uid: i})-[:NEW]->(:Plain)", "MERGE ()-[:TWO {tenant: 'a', uid: i}]->()",
		"FOREACH (j IN [i] | MERGE (a:Plain {uid: j}) MERGE (b:Plain {uid: j + 1}))", "CALL (i) { MERGE (n:Plain {uid: i}) SET n.seen = 1 }",
		"MERGE (:Plain {uid: i})-[:NEW]->()", "CREATE (a) MERGE (:Plain {uid: i}) ON CREATE SET a.first = true",
		"FOREACH (j IN [i] | MERGE (:Two {tenant: 'a', uid: j}))",
		"CREATE (:Plain {uid: i}) WITH i MATCH (n:Plain {uid: i - 1}) RETURN count(n)",
		"CREATE (n:Base {uid: i}) SET n:Plain WITH i RETURN EXISTS { (:Plain:Base {uid: i}) }",
		"CALL (i) { OPTIONAL MATCH (n:Plain:Base {uid: i}) WITH n WHERE n IS NULL CREATE (:Plain:Base {uid: i}) }",
	} {
		if hits := profiledHits(t, g, "UNWIND range(1, 500) AS i "+clauses, nil); hits > 500*20 {
			t.Errorf("%s: %d hits for 500 rows", clauses, hits)
		}
	}
}

func TestSeek_PrefersAUniqueIndex(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE INDEX FOR (n:K) ON (n.batch)", "CREATE CONSTRAINT FOR (n:K) REQUIRE n.uid IS UNIQUE",
		"UNWIND range(1, 4200) AS i CREATE (:K {uid: i, batch: CASE WHEN i < 100 THEN 0 ELSE i END})")
	const text = "MATCH (n:K {batch: 0, uid: 7}) RETURN n"
	if hits := profiledHits(t, g, text, nil); hits > 10 {
		t.Errorf("%d hits, want at most 10", hits)
	}
}

func TestSearch_BeginsWithTheCheaperOfFilterAndIndex(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE VECTOR INDEX near FOR (c:Chunk) ON c.v", "CREATE VECTOR INDEX links FOR ()-[r:HAS]-() ON r.v",
		"CREATE INDEX FOR (c:Chunk) ON (c.owner)", "CREATE INDEX FOR (u:User) ON (u.id)", "CREATE INDEX FOR ()-[r:HAS]-() ON (r.owner)",
		`UNWIND range(1, 300) AS i CREATE (u:User {id: i}) WITH u, i UNWIND range(1, 10) AS j
			CREATE (u)-[:HAS {owner: i, v: [300 - i, i, j]}]->(:Chunk {owner: i, part: j, v: [300 - i, i, j]})`)
	const call = "CALL db.index.vector.queryNodes('near', 3, [1, 0, 0]) YIELD node, score WHERE "
	for text, most := range map[string]uint64{
		call + "node.owner = 290":                       50,
		call + "node.owner IN [280, 290] AND score > 0": 100,
		call + "node.owner = 280 OR node.owner = 290":   100,
		call + "node.owner > 298 AND node.part = 2":     100,
		call + "(node)<-[:HAS]-(:User {id: 290})":       200,
		call + "node.part > 0":                          10,
		call + "node.owner > 0":                         500,
		"WITH 'near' AS x, 290 AS o CALL db.index.vector.queryNodes(x, 3, [1, 0, 0]) YIELD node WHERE node.owner = o": 50,
		"MATCH ()-[r]->() SEARCH r IN (VECTOR INDEX links FOR [1, 0, 0] WHERE r.owner = 290 LIMIT 3)":                 50,
	} {
		if hits := profiledHits(t, g, text+" RETURN count(*)", nil); hits > most {
			t.Errorf("%s: %d hits, want at most %d", text, hits, most)
		}
	}
}

// profiled returns the rows and the hits of a query.
func profiled(t *testing.T, g *graph.Graph, text string, parameters map[string]value.Value) (rows string, hits uint64) {
	q, err := cypher.Prepare("PROFILE " + text)
	if err != nil {
		t.Fatal(err)
	}
	var out lines
	summary, err := cypher.Read(t.Context(), q, g, cypher.Options{Parameters: named(parameters)}, &out)
	if err != nil {
		t.Fatal(err)
	}
	var add func(*cypher.PlanNode)
	add = func(n *cypher.PlanNode) {
		hits += n.Hits
		for _, child := range n.Children {
			add(child)
		}
	}
	add(summary.Plan)
	_, rows, _ = strings.Cut(out.String(), "\n")
	return strings.Join(strings.Fields(rows), " "), hits
}

func TestOrderedStart_TheLastPageOfAShortListIsCheap(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE INDEX FOR (t:Ticket) ON (t.at)", "CREATE CONSTRAINT FOR (s:Status) REQUIRE s.name IS UNIQUE",
		"CREATE (open:Status {name: 'open', k: 1}), (:Status {name: 'done'}), (:Note {id: -1, at: 1})-[:IS]->(open)",
		`UNWIND range(0, 9999) AS i MATCH (s:Status {name: CASE WHEN i >= 9940 AND i % 2 = 0 OR i = 7 THEN 'open' ELSE 'done' END})
		 CREATE (:Ticket {id: i, at: i / 4})-[:IS]->(s)`)
	for _, status := range []string{
		"(:Status {name: 'open'})", "(:Status {k: 1})", "(s:Status) WHERE s.k < 2", "(s:Status) WHERE id(s) = $open", "(s:Status) WHERE s.name = 'open' OR s.name = 'new'",
		"(s:Status) WHERE toLower(s.name) = 'open'", "(s:Status) WHERE coalesce(s.k, 0) = 1",
	} {
		open, _ := profiled(t, g, "MATCH (s:Status {k: 1}) RETURN id(s)", nil)
		id, _ := strconv.ParseInt(open, 10, 64)
		page := "MATCH (t:Ticket)-[:IS]->" + status + " RETURN t.id ORDER BY t.at DESC SKIP $skip LIMIT 20"
		first, _ := profiled(t, g, page, map[string]value.Value{"skip": value.Int(0), "open": value.Int(id)})
		last, hits := profiled(t, g, page, map[string]value.Value{"skip": value.Int(20), "open": value.Int(id)})
		ids := slices.Compact(slices.Sorted(strings.FieldsSeq(first + " " + last)))
		if len(ids) != 31 || !strings.HasSuffix(last, " 7") || hits > 2000 {
			t.Errorf("%s: the pages are %s and %s, and the last one takes %d hits", status, first, last, hits)
		}
	}
	for _, page := range []string{"RETURN t.id ORDER BY t.at", "WHERE abs(t.id) >= 0 RETURN t.id ORDER BY t.at DESC", "RETURN t.id ORDER BY t.id"} {
		for skip, want := range map[int64]int{9999: 1, 10000: 0} {
			rows, hits := profiled(t, g, "MATCH (t:Ticket) "+page+" SKIP $skip LIMIT 20", map[string]value.Value{"skip": value.Int(skip)})
			if len(strings.Fields(rows)) != want || want == 0 && hits > 10 {
				t.Errorf("%s after %d rows: got %q in %d hits", page, skip, rows, hits)
			}
		}
	}
}

func TestSkip_CountsTheRowsOfLaterClauses(t *testing.T) {
	g := write(t, graph.Empty(), nil, "UNWIND range(1, 2) AS i CREATE (c:C {i: i}) FOREACH (n IN range(1, 3) | CREATE (c)-[:T]->())")
	if rows, _ := profiled(t, g, "MATCH (c:C) WITH c ORDER BY c.i OPTIONAL MATCH (c)-->(o) RETURN c.i SKIP 2 LIMIT 2", nil); rows != "1 2" {
		t.Errorf("got %q, want 1 2", rows)
	}
}

func TestSearch_KeepsItsSkipWhenItsConditionSearches(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE VECTOR INDEX v FOR (n:D) ON n.v", "CREATE FULLTEXT INDEX f FOR (n:D) ON EACH [n.t]",
		"CREATE INDEX FOR (n:D) ON n.owner", "UNWIND range(0, 999) AS i CREATE (:D {i: i, owner: i % 100, v: [1.0, i / 1000.0], t: 'fig'})")
	rows, _ := profiled(t, g, `CALL db.index.vector.queryNodes('v', 5, [1.0, 0.0]) YIELD node AS n WHERE n.owner = 0
		AND n IN COLLECT { CALL db.index.fulltext.queryNodes('f', 'fig', {skip: 3}) YIELD node RETURN node } RETURN n.i`, nil)
	if want := "100 200 300 400 500"; rows != want {
		t.Errorf("got %q, want %s", rows, want)
	}
}

func TestGuard_LeavesTheIndexToItsCondition(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE INDEX FOR (d:D) ON (d.id)", "UNWIND range(1, 2000) AS i CREATE (:D {id: i})")
	const text = "MATCH (d:D) WHERE $id IS NULL OR d.id = $id AND apoc.util.validatePredicate(NOT $allowed, 'forbidden', []) RETURN d.id"
	for id, want := range map[int64]string{7: "7", -1: ""} {
		if rows, hits := profiled(t, g, text, map[string]value.Value{"id": value.Int(id), "allowed": value.Bool(id > 0)}); rows != want || hits > 100 {
			t.Errorf("for %d: got %q in %d hits, want %q", id, rows, hits, want)
		}
	}
}
