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
	summary, err := cypher.Write(t.Context(), q, graph.NewDraft(g, graph.Stamp{Term: 9}, graph.DraftLimits{}), options, ignoredRows{})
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
func profiled(t *testing.T, g *graph.Graph, d cypher.Dialect, text string, parameters map[string]value.Value) (rows string, hits uint64) {
	q, err := cypher.PrepareIn(d, "PROFILE "+text)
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
	} {
		open, _ := profiled(t, g, cypher.Nexus, "MATCH (s:Status {k: 1}) RETURN id(s)", nil)
		id, _ := strconv.ParseInt(open, 10, 64)
		page := "MATCH (t:Ticket)-[:IS]->" + status + " RETURN t.id ORDER BY t.at DESC SKIP $skip LIMIT 20"
		first, _ := profiled(t, g, cypher.Nexus, page, map[string]value.Value{"skip": value.Int(0), "open": value.Int(id)})
		last, hits := profiled(t, g, cypher.Nexus, page, map[string]value.Value{"skip": value.Int(20), "open": value.Int(id)})
		ids := slices.Compact(slices.Sorted(strings.FieldsSeq(first + " " + last)))
		if len(ids) != 31 || !strings.HasSuffix(last, " 7") || hits > 2000 {
			t.Errorf("%s: the pages are %s and %s, and the last one takes %d hits", status, first, last, hits)
		}
	}
}

func TestGuard_LeavesTheIndexToItsCondition(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE INDEX FOR (d:D) ON (d.id)", "UNWIND range(1, 2000) AS i CREATE (:D {id: i})")
	const text = "MATCH (d:D) WHERE $id IS NULL OR d.id = $id AND apoc.util.validatePredicate(NOT $allowed, 'forbidden', []) RETURN d.id"
	for id, want := range map[int64]string{7: "7", -1: ""} {
		if rows, hits := profiled(t, g, cypher.Nexus, text, map[string]value.Value{"id": value.Int(id), "allowed": value.Bool(id > 0)}); rows != want || hits > 100 {
			t.Errorf("for %d: got %q in %d hits, want %q", id, rows, hits, want)
		}
	}
}

func TestElementID_EqualsAStoredOneOfEitherForm(t *testing.T) {
	g := write(t, graph.Empty(), nil, "CREATE INDEX FOR (l:Link) ON (l.target)", "CREATE INDEX FOR (d:D) ON (d.id)",
		"UNWIND range(1, 1000) AS i CREATE (d:D {id: i}) CREATE (:Link {id: i, target: elementId(d)}), (:Link {id: -i, target: '4:nexus:' + id(d)})",
		"CREATE INDEX FOR (l:Link) ON (l.id)", "CREATE INDEX FOR (u:U) ON (u.a, u.b, u.c)",
		"CREATE INDEX FOR (w:W) ON (w.t, w.k)", "MATCH (h:D {id: 1}), (d:D) CREATE (:W {t: ['n:', '4:nexus:'][d.id % 2] + id(h), k: d.id})",
		"MATCH (h:D {id: 1}), (d:D) CREATE (:U {a: elementId(h), b: '4:nexus:' + id(d), c: 1})",
		"MATCH (d:D {id: 5}) CREATE (d)-[:R {n: 1, to: elementId(d)}]->(), (d)-[:R {n: 2, to: '4:nexus:' + id(d)}]->(), (d)-[:R {n: 3}]->()")
	for _, d := range []cypher.Dialect{cypher.Nexus, cypher.Neo4j} {
		for text, want := range map[string]string{
			"MATCH (d:D {id: 5}) MATCH (l:Link) WHERE l.target = elementId(d) RETURN l.id ORDER BY l.id":                                                                            "-5 5",
			"MATCH (d:D {id: 5}) MATCH (l:Link {target: elementId(d)}) RETURN l.id ORDER BY l.id":                                                                                   "-5 5",
			"MATCH (d:D {id: 5}) WITH elementId(d) AS id MATCH (l:Link {target: id}) RETURN count(*)":                                                                               "2",
			"MATCH (d:D {id: 5}) WITH elementId(d) AS id MATCH (l:Link) WHERE id = l.target RETURN count(*)":                                                                        "2",
			"MATCH (d:D) WHERE d.id IN [5, 6] WITH collect(elementId(d)) AS ids MATCH (l:Link) WHERE l.target IN ids RETURN count(*)":                                               "4",
			"MATCH (d:D {id: 5}) WITH [x IN [d] | elementId(x)] AS ids MATCH (l:Link {id: -5}) RETURN NOT l.target IN ids, any(i IN ids WHERE i = l.target)":                        "false | true",
			"MATCH (d:D {id: 5}), (l:Link) WHERE l.id IN [5, -5] RETURN sum(CASE l.target WHEN elementId(d) THEN 1 END), sum(CASE elementId(d) WHEN l.target THEN 1 END)":           "2 | 2",
			"MATCH (d:D {id: 5}), (h:D {id: 1}) MATCH (u:U {a: elementId(h), b: elementId(d), c: 1}) RETURN count(*)":                                                               "1",
			"MATCH (d:D {id: 5}), (l:Link {id: -5}) RETURN CASE l.target WHEN 'root' THEN 2 WHEN elementId(d) THEN 1 END, CASE elementId(d) WHEN 'root', l.target THEN 1 END":       "1 | 1",
			"MATCH (h:D {id: 1}) MATCH (w:W {t: elementId(h)}) WHERE 3 <= w.k < 5 RETURN w.k ORDER BY w.k":                                                                          "3 4",
			"MATCH (h:D {id: 1}) MATCH (w:W {t: elementId(h)}) WHERE w.k IN [7, 2] RETURN w.k ORDER BY w.k":                                                                         "2 7",
			"MATCH (h:D {id: 1}) MATCH (w:W {t: elementId(h)}) WHERE w.k > 3 RETURN w.k ORDER BY w.k LIMIT 3":                                                                       "4 5 6",
			"MATCH (d:D {id: 5}), (:Link {target: elementId(d)}) RETURN count(*)":                                                                                                   "2",
			"MATCH (d:D {id: 5}) RETURN COUNT { (d)-[{to: elementId(d)}]->() }, size([(d)-[r {to: elementId(d)} WHERE r.n > 1]->() | 1])":                                           "2 | 1",
			"MATCH (l:Link) WHERE l.id IN [5, -6] MATCH (d) WHERE elementId(d) = l.target RETURN d.id ORDER BY d.id":                                                                "5 6",
			"MATCH (d:D {id: 5}) MATCH (l:Link) WHERE l.target IN [elementId(d), 'none', 7, null] RETURN count(*)":                                                                  "2",
			"MATCH (d:D {id: 5}), (l:Link) WHERE l.id IN [5, -5] AND NOT l.target IN [elementId(d), 'none'] RETURN count(*)":                                                        "0",
			"MATCH (d:D {id: 5}) MATCH (l:Link) WHERE l.target = elementId(d) OR l.id = 6 RETURN count(*)":                                                                          "3",
			"MATCH (h:D {id: 1}) MATCH (w:W {t: elementId(h)}) RETURN w.k ORDER BY w.k DESC LIMIT 3":                                                                                "1000 999 998",
			"MATCH (l:Link) WHERE l.target = head(COLLECT { MATCH (d:D {id: 5}) RETURN elementId(d) }) AND l.id IN [5, -5] RETURN count(*)":                                         "2",
			"MATCH (d:D {id: 5}) MATCH (l:Link {target: coalesce(elementId(d), 'none')}) RETURN count(*)":                                                                           "2",
			"MATCH (d:D {id: 5}), (o:Link {id: -6}) MATCH (l:Link) WHERE l.target IN [elementId(d)] + o.target RETURN count(*)":                                                     "4",
			"MATCH (d:D {id: 5}) UNWIND ['x', elementId(d), 3] AS id MATCH (l:Link {target: id}) RETURN count(*)":                                                                   "2",
			"MATCH (d:D {id: 5}) WITH coalesce(d.id, elementId(d)) AS key MATCH (l:Link {id: key}) RETURN count(*)":                                                                 "1",
			"MATCH (d:D {id: 5}) WITH reduce(s = [], x IN [d] | s + elementId(x)) AS ids MATCH (l:Link) WHERE l.target = head(ids) RETURN count(*)":                                 "2",
			"MATCH (d:D {id: 5}), (l:Link) WHERE l.id IN [5, -5] RETURN sum(CASE l.target WHEN IN [elementId(d)] THEN 1 END), sum(CASE elementId(d) WHEN IN [l.target] THEN 1 END)": "2 | 2",
		} {
			if rows, hits := profiled(t, g, d, text, nil); rows != want || hits > 100 {
				t.Errorf("%s: got %q in %d hits, want %q", text, rows, hits, want)
			}
		}
	}
}
