package exec_test

import (
	"context"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

func TestMovedConditions_RaiseOnlyWhereTheyAreWritten(t *testing.T) {
	const byZero, visitor = "division by zero", "MATCH (v:Visitor)-[:KNOWS]->() "
	g := write(t, town(t), "CREATE TEXT INDEX FOR (p:P) ON (p.phone)")
	for query, want := range map[string]string{
		"WITH 0 AS n MATCH (p:P) OPTIONAL MATCH (p)-->(x) WITH * WHERE n > 0 AND p.id > 1 / n RETURN count(*)":  "0",
		"WITH 0 AS n MATCH (p:P) OPTIONAL MATCH (p)-->(x) WITH * WHERE n >= 0 AND p.id > 1 / n RETURN count(*)": byZero,
		"UNWIND [1, -1] AS i MATCH (p:P {id: i}) WITH p, i WHERE 2 / (i + 1) > 0 RETURN p.id":                   "1",
		"UNWIND [1, -1] AS i MATCH (p:P {id: i}) WITH p, i WHERE 2 / (i - 1) > 0 RETURN p.id":                   byZero,
		"WITH 0 AS n MATCH (p:P) WHERE n = 0 AND p.id = 7 OR n > 0 AND p.id = 7 / n RETURN p.id":                "7",
		"WITH 0 AS n MATCH (p:P) WHERE p.age < 0 AND p.phone CONTAINS toString(1 / n) RETURN count(*)":          "0",
		"WITH 0 AS n MATCH (p:$('P')) WHERE p.age < 0 AND p.id = 1 / n RETURN count(*)":                         "0",
		"MATCH (p) WHERE p.age < 0 AND id(p) = 1 / 0 RETURN count(*)":                                           "0",
		"MATCH (p) WHERE id(p) = 1 / 0 RETURN p":                                                                byZero,
		"MATCH ()-[r]->() WHERE id(r) = 1 / 0 RETURN r":                                                         byZero,
		"MATCH (p:P {id: 1 / 0}) RETURN p":                                                                      byZero,
		"MATCH (p:P)-[:KNOWS]->(q) WHERE 1 / p.age >= 0 RETURN count(*)":                                        byZero,
		"MATCH (p:P)-[:KNOWS]->(q) WHERE 1 / p.age >= 0 RETURN count(DISTINCT q)":                               byZero,
		"MATCH (a:P)-[:IN]->(c)<-[:IN]-(b:P) WHERE a.age = 1 AND 1 / b.age > 0 RETURN count(*)":                 byZero,
		"MATCH (p:P) WHERE (p)-[:KNOWS]->(:P {id: 1 / 0}) RETURN count(*)":                                      byZero,
		"MATCH (p:P) WHERE p.age < 0 AND (p)-[:KNOWS]->(:P {id: 1 / 0}) RETURN count(*)":                        "0",
		"MATCH (p:P {id: 0}) WHERE 1 / p.age > 0 MATCH (p)-[:KNOWS]->()-[:IN]->(:P) RETURN count(*)":            byZero,
		"UNWIND [1, 'a'] AS x " + visitor + "MATCH (v)--(y) WHERE x * 2 = 2 RETURN count(*)":                    "0",
		"WITH {n: 1}.n AS x " + visitor + "MATCH (x)--(v) RETURN count(*)":                                      "0",
		"WITH 9000000 AS n " + visitor + "WITH * WHERE size(range(1, n)) > 0 RETURN count(*)":                   "0",
	} {
		var sink rows
		_, err := exec.Run(context.Background(), prepare(t, query), &exec.Plans{}, g, nil, exec.Inputs{}, &sink)
		if got := strings.Join(sink.list, "; "); err == nil && got != want || err != nil && (want != byZero || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %s and the error %v, want %s\n%s", query, got, err, want, plan.Make(prepare(t, query), g, plan.AllRules))
		}
	}
}
