package exec_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

func TestPathSearch_RemovesCliffs(t *testing.T) {
	g := town(t)
	for _, c := range []struct {
		query, want string
		most        uint64
	}{
		{"MATCH p = (:P {id: 0})-[:KNOWS*]->() WHERE all(n IN nodes(p) WHERE n.age < 4) RETURN count(*)", "7", 100},
		{"MATCH p = (:P {id: 0})-[:KNOWS*]->() WHERE NOT any(n IN nodes(p)[1..-1] WHERE n.age > 1) RETURN count(*)", "6", 100},
		{"MATCH p = (:P {id: 0})-[:KNOWS*]->() WHERE length(p) < 3 RETURN count(*)", "12", 100},
		{"MATCH (:P {id: 0})-[rs*]->(b) WHERE none(r IN rs WHERE type(r) = 'IN') RETURN count(DISTINCT b)", "2000", 25_000},
		{"MATCH (:P {id: 0}) ((x)-[:KNOWS]->(y) WHERE x.id < y.id)+ (b) RETURN count(DISTINCT b)", "1999", 25_000},
		{"MATCH (:P {id: 0}) (()-[:KNOWS]-(y))+ (b) WHERE all(n IN y WHERE n.age < 40) RETURN count(DISTINCT b)", "40", 1000},
		{"MATCH (:P {id: 0}) (()-[:KNOWS]->()-[:KNOWS]->()){1,20} (b) RETURN count(DISTINCT b)", "119", 5000},
		{"MATCH (:P {id: 0})-[:KNOWS*..20]->(:P {id: 59}) RETURN count(*)", "20", 5000},
		{"MATCH p = shortestPath((a:P)-[:KNOWS*]-(:P {id: 500})) WHERE a.age = 1 RETURN max(length(p))", "333", 50_000},
		{"MATCH (a:P {age: 1}), (b:P {id: 500}) MATCH p = ANY SHORTEST (a)-[:KNOWS]-+(b) RETURN max(length(p))", "333", 50_000},
	} {
		if got, total := hits(t, g, c.query); got != c.want || total > c.most {
			t.Errorf("%s gives %s with %d hits; want %s with at most %d", c.query, got, total, c.want, c.most)
		}
	}
}

func TestPathSearch_RaisesTheErrorsOfMatchesOnly(t *testing.T) {
	g := town(t)
	for _, pattern := range []string{"-[:KNOWS*..4]->", " (()-[:KNOWS]->(:P)){1,4} ", " (()-[:KNOWS]->()-[:KNOWS]->()){1,3} "} {
		for end, raises := range map[string]bool{"(b)": true, "(b:P {id: 6})": true, "(b:P {id: 4})": false, "(b {age: 4})": false} {
			for _, returned := range []string{"count(*)", "count(DISTINCT b)"} {
				query := "MATCH p = (:P {id: 0})" + pattern + end + " WHERE all(n IN nodes(p) WHERE 1 / (n.id - 6) < 9) RETURN " + returned
				_, err := exec.Run(t.Context(), prepare(t, query), &exec.Plans{}, g, nil, exec.Inputs{}, &rows{})
				if (err != nil) != raises || raises && !strings.Contains(err.Error(), "division by zero") {
					t.Errorf("%s: got %v, want an error: %t", query, err, raises)
				}
			}
		}
	}
}

func TestPathSearch_SharesTreesWithinAnyMemory(t *testing.T) {
	g := town(t)
	for _, query := range []string{
		"UNWIND range(0, 39) AS i UNWIND range(50, 55) AS j MATCH p = shortestPath((:P {id: i})-[:KNOWS*]->(:P {id: j})) RETURN sum(length(p))",
		"UNWIND range(0, 39) AS i MATCH p = allShortestPaths((:P {id: i})-[:KNOWS*]->(:P {id: 40})) RETURN count(p)",
		"UNWIND range(0, 39) AS i MATCH (:P {id: i})-[:KNOWS*..5]->(:P {id: 20}) RETURN count(*)",
	} {
		var want rows
		for i, limit := range []uint64{0, 0, 7000, 10_000, 20_000, 100_000} {
			var got rows
			in := exec.Inputs{MaxMemoryBytes: limit}
			if i == 0 {
				in.Basis = &plan.Basis{Rules: plan.WrittenOrderRules}
			}
			_, err := exec.Run(t.Context(), prepare(t, query), &exec.Plans{}, g, nil, in, &got)
			if i == 0 {
				want = got
			}
			if err != nil || !slices.Equal(got.list, want.list) {
				t.Errorf("%s within %d bytes: got %v, %v; want %v", query, limit, got.list, err, want.list)
			}
		}
	}
}
