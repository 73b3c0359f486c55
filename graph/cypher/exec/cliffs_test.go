package exec_test

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// town has 2 000 people in a ring, who all live in one city, and 1 000 visitors.
func town(t *testing.T) *graph.Graph {
	g := write(t, graph.Empty(), "CREATE (c:City {id: 1}) WITH c UNWIND range(0, 1999) AS i CREATE (:P {id: i, phone: 'p' + i, age: i % 50})-[:IN]->(c)")
	g = write(t, write(t, g, "CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS UNIQUE"), "CREATE CONSTRAINT FOR (c:City) REQUIRE c.id IS UNIQUE")
	g = write(t, g, "MATCH (p:P) UNWIND [1, 2, 3] AS d MATCH (q:P {id: (p.id + d) % 2000}) CREATE (p)-[:KNOWS]->(q)")
	return write(t, g, "UNWIND range(0, 999) AS i CREATE (:Visitor {phone: 'p' + 3 * i})")
}

// budget ends a run after some checkpoints.
type budget struct{ left int }

func (b *budget) Pace(uint64, int64) error {
	if b.left--; b.left < 0 {
		return errors.New("the query takes too many steps")
	}
	return nil
}

func (*budget) Over() {}

// hits returns the rows of a query, and how often it has looked at the graph.
func hits(t *testing.T, g *graph.Graph, query string) (_ string, total uint64) {
	t.Helper()
	var sink rows
	result, err := exec.Run(context.Background(), prepare(t, "PROFILE "+query), &exec.Plans{}, g, nil, exec.Inputs{Pacer: &budget{100_000}}, &sink)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	for nodes := []*plan.Node{result.Plan}; len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Children...) {
		total += nodes[0].Hits
	}
	return strings.Join(sink.list, "; "), total
}

func TestRewrites_RemoveCliffs(t *testing.T) {
	g := town(t)
	for _, c := range []struct {
		query, want string
		most        uint64
	}{
		{"MATCH (:P {id: 0})-[:KNOWS*]->(b) RETURN count(DISTINCT b)", "2000", 10_000},
		{"MATCH (:P {id: 0})-[:KNOWS*3..]-(b) RETURN count(DISTINCT b)", "2000", 500_000},
		{"MATCH (a:P {id: 0}), (v:Visitor {phone: 'p0'}) RETURN EXISTS { (a)-[:KNOWS*]-(v) }", "false", 20_000},
		{"MATCH w = (:P {id: 0})-[:KNOWS*]->(b) WHERE b.phone = 'p0' RETURN min(length(w))", "667", 15_000},
		{"MATCH w = shortestPath((a:P {id: 0})-[:KNOWS*..2]->(b:P)) RETURN count(*), sum(length(w))", "6 | 9", 100},
		{"MATCH w = allShortestPaths((b:P)<-[:KNOWS*0..2]-(a:P {id: 0})) RETURN count(*), sum(length(w))", "10 | 15", 100},
		{"MATCH w = SHORTEST 2 (:P {id: 0})-[:IN]-+(b) RETURN count(w)", "2000", 60_000},
		{"MATCH (v:Visitor) MATCH (p:P) WHERE p.phone = v.phone RETURN count(*)", "667", 25_000},
		{"MATCH (v:Visitor) WHERE NOT EXISTS { MATCH (p:P) WHERE toUpper(p.phone) = toUpper(v.phone) } RETURN count(*)", "333", 25_000},
		{"MATCH (p:P) MATCH (p)-[:KNOWS]->(:P {id: 7}) RETURN sum(p.id)", "15", 30},
		{"MATCH (p:P) WITH p AS q WHERE q.id = 7 RETURN q.age", "7", 10},
		{"MATCH (p:P) OPTIONAL MATCH (p)-[:KNOWS]->(q) WITH p, count(q) AS n WHERE p.id = 7 RETURN n", "3", 20},
		{"MATCH (p:P) WHERE p.id = 7 OR p.id = 9 RETURN sum(p.id)", "16", 20},
		{"MATCH (p) WHERE elementId(p) IN ['n:3', 'n:5'] RETURN count(*)", "2", 10},
		{"MATCH (p:P) WHERE (p)-[:KNOWS]->(:P {id: 7}) RETURN sum(p.id)", "15", 30},
		{"MATCH (:City {id: 1})<-[r:IN]-(:P {id: 7}) RETURN count(r)", "1", 20},
		{"MATCH (a:P)-[:IN]->(c)<-[:IN]-(b:P) WHERE a.age < 25 AND b.age > 9 RETURN count(*)", "1599400", 30_000},
	} {
		if got, looked := hits(t, g, c.query); got != c.want || looked > c.most {
			t.Errorf("%s: got %s after %d hits, want %s after at most %d\n%s", c.query, got, looked, c.want, c.most, plan.Make(prepare(t, c.query), g, plan.AllRules))
		}
	}
}

func TestPages_WithTiesHaveEachRowOnce(t *testing.T) {
	g := write(t, graph.Empty(), "UNWIND range(0, 2999) AS i CREATE (:Post {id: i, stars: i * 13 % 7, public: i % 11 > 0})")
	g = write(t, g, "UNWIND range(0, 19) AS k CREATE (t:Topic {id: k}) WITH t MATCH (p:Post) WHERE p.id % 20 = t.id CREATE (p)-[:ABOUT]->(t)")
	for where, index := range map[string]string{"": "p.stars", " WHERE p.public": "p.stars", " WHERE p.stars > 0": "p.stars, p.public"} {
		g := write(t, g, "CREATE INDEX FOR (p:Post) ON ("+index+")")
		list := "MATCH (p:Post)-[:ABOUT]->(t:Topic)" + where + " RETURN p.id ORDER BY p.stars DESC"
		all := rowsOf(t, g, list)
		paged := rowsOf(t, g, list+" LIMIT 100")
		for skip := 100; skip < len(all); skip += 100 {
			paged = append(paged, rowsOf(t, g, list+" SKIP "+strconv.Itoa(skip)+" LIMIT 100")...)
		}
		if slices.Sort(paged); !slices.Equal(paged, all) {
			t.Errorf("%s: the pages have %d different rows of %d", list, len(slices.Compact(paged)), len(all))
		}
	}
}

// peak is a Pacer that notes the most memory that a run has held.
type peak struct{ bytes int64 }

func (p *peak) Pace(_ uint64, bytes int64) error {
	p.bytes = max(p.bytes, bytes)
	return nil
}

func (*peak) Over() {}

// TestCaches_AreChargedAndGiveWay: a query that fits into a limit without its caches does so with them.
func TestCaches_AreChargedAndGiveWay(t *testing.T) {
	g := town(t)
	run := func(query string, rules plan.Rules, limit uint64) ([]string, int64) {
		var sink rows
		var held peak
		in := exec.Inputs{Basis: &plan.Basis{Rules: rules}, Pacer: &held, MaxMemoryBytes: limit}
		if _, err := exec.Run(context.Background(), prepare(t, query), &exec.Plans{}, g, nil, in, &sink); err != nil {
			t.Fatalf("%s within %d bytes: %v", query, limit, err)
		}
		return sink.list, held.bytes
	}
	const join = "MATCH (v:Visitor) WITH v LIMIT 20 MATCH (p:P) WHERE p.phone = v.phone "
	for _, query := range []string{join + "RETURN count(*)", "MATCH (a:P)-[:KNOWS]->(b)-[:KNOWS]->(c) WHERE c.age > 9 RETURN count(*)"} {
		want, _ := run(query, plan.WrittenOrderRules, 0)
		if got, held := run(query, plan.AllRules, 1<<30); !slices.Equal(got, want) || held < 2000*16 {
			t.Errorf("%s: got %v with %d bytes, want %v with a table of all people", query, got, held, want)
		}
		if got, _ := run(query, plan.AllRules, 4096); !slices.Equal(got, want) {
			t.Errorf("%s without room for a table: got %v, want %v", query, got, want)
		}
	}
	const large = join + "WITH count(*) AS n RETURN size(range(1, n * 1000))"
	_, needed := run(large, plan.WrittenOrderRules, 1<<30)
	if got, _ := run(large, plan.AllRules, uint64(max(needed, 20_000*24)+8192)); !slices.Equal(got, []string{"20000"}) {
		t.Errorf("got %v, want 20000", got)
	}
}

func TestBranches_ReadAVariableThatWithPassesOn(t *testing.T) {
	g := write(t, graph.Empty(), `UNWIND range(1, 10) AS i CREATE (c:Customer) WITH c UNWIND range(1, 20) AS j CREATE (c)-[:PLACED]->(o:Order {due: 5})
		WITH o UNWIND range(1, 8) AS k CREATE (o)-[:SHIPPED]->(:Parcel {day: k})`)
	const match = "MATCH (c:Customer)-[:PLACED]->(o:Order) WITH c, o MATCH (o)-[:SHIPPED]->(p:Parcel) "
	if got, _ := hits(t, g, match+"WHERE p.day > o.due WITH c, count(p) AS n RETURN count(c), sum(n)"); got != "10 | 600" {
		t.Errorf("got %s, want 10 customers with 600 late parcels", got)
	}
	if after := write(t, g, match+"WHERE o.due IS NULL OR p.day > 100 WITH DISTINCT c DETACH DELETE c"); after.Meta().Nodes != g.Meta().Nodes {
		t.Error("a customer that does not match was deleted")
	}
}

// TestJoinOrder_LeavesOnlyAnUnselectiveStart compares a query with one whose clauses cannot be planned together.
func TestJoinOrder_LeavesOnlyAnUnselectiveStart(t *testing.T) {
	g := write(t, town(t), "UNWIND range(0, 39) AS i CREATE (s:Street {id: i}) WITH s UNWIND range(s.id, 1999, 40) AS j MATCH (p:P {id: j}) CREATE (p)-[:AT]->(s)")
	const far = " MATCH (a)-[:KNOWS*1..5]->(:P)-[:AT]->(:Street {id: 3}) RETURN count(*)"
	for first, most := range map[string]float64{
		"MATCH (a:P) WHERE toUpper(a.phone) = 'P1234'":                                      1,
		"MATCH (a:P) WHERE a.phone CONTAINS '1234'":                                         1,
		"MATCH (a:P) WHERE a.id > 1997":                                                     1,
		"WITH 1997 AS n MATCH (a:P) WHERE a.id > n":                                         1,
		"MATCH w = (:P {id: 1})-[:KNOWS*1..4]->(a) WHERE all(n IN nodes(w) WHERE n.id < 3)": 1,
		"MATCH (a:P) WHERE a.phone CONTAINS 'p'":                                            0.1,
		"MATCH (a:P) WHERE a.id > 7":                                                        0.1,
	} {
		want, written := hits(t, g, first+" WITH * SKIP 0"+far)
		if got, looked := hits(t, g, first+far); got != want || float64(looked) > most*float64(written) {
			t.Errorf("%s: got %s after %d hits; the written order gives %s after %d", first, got, looked, want, written)
		}
	}
}

func TestProbes_FollowTheParametersOfEachRun(t *testing.T) {
	g, plans := town(t), &exec.Plans{}
	q := prepare(t, "PROFILE MATCH (a:P) WHERE a.id > $from MATCH (a)-[:KNOWS*1..4]->(b:P {age: 3}) RETURN a, b")
	for _, from := range []int64{1997, 7, 1996, 8} {
		var basis *plan.Basis
		in := exec.Inputs{Parameters: value.NewMap([]string{"from"}, []value.Value{value.Int(from)}), Planned: func(b *plan.Basis) { basis = b }}
		result, err := exec.Run(context.Background(), q, plans, g, nil, in, &rows{})
		if err != nil || strings.HasPrefix(result.Profile, "IndexRange a") != (from > 1000) {
			t.Errorf("from %d: got the error %v and the plan\n%s", from, err, result.Profile)
		}
		in.Basis = basis
		if again, err := exec.Run(context.Background(), q, &exec.Plans{}, g, nil, in, &rows{}); err != nil || again.Profile != result.Profile {
			t.Errorf("from %d: the plan's basis gives the error %v and the plan\n%s", from, err, again.Profile)
		}
	}
}
