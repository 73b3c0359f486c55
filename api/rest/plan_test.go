package rest_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// A plan comes as rows of text and as a tree. EXPLAIN runs nothing.
func TestExplain_ReturnsTextAndTree(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	w.cypher(w.keyA, "UNWIND range(1, 20) AS i CREATE (:P {id: i})")
	before := w.digests()
	a := w.cypher(w.keyA, "EXPLAIN MATCH (p:P) WHERE p.id > 10 SET p.seen = true RETURN p.id AS id")
	if rows, err := json.Marshal(a.fields["rows"]); err != nil || !strings.HasPrefix(string(rows), `[["LabelScan p:P"],["Filter p.id`) {
		t.Errorf("the rows are %s, want LabelScan, then Filter", rows)
	}
	type node struct {
		Operator, Details string
		Identifiers       []string
		EstimatedRows     *float64 `json:"estimated_rows"`
		Rows, Hits        *uint64
		Children          []node
	}
	var tree struct{ Plan *node }
	read := func(raw string) []string {
		t.Helper()
		tree.Plan = nil
		if err := json.Unmarshal([]byte(raw), &tree); err != nil || tree.Plan == nil {
			t.Fatalf("no plan in %s: %v", raw, err)
		}
		var line []string
		for n := tree.Plan; ; n = &n.Children[0] {
			line = append(line, n.Operator)
			if n.EstimatedRows == nil || n.Identifiers == nil || n.Children == nil {
				t.Fatalf("an operator lacks estimated_rows, identifiers or children: %s", raw)
			}
			if len(n.Children) == 0 {
				return line
			}
		}
	}
	if line := strings.Join(read(a.raw), " "); line != "ProduceResults Project Update Filter LabelScan" {
		t.Errorf("the tree is %s, want ProduceResults Project Update Filter LabelScan", line)
	}
	if tree.Plan.Rows != nil || w.digests() != before {
		t.Error("EXPLAIN ran the query")
	}
	a = w.cypher(w.keyA, "PROFILE MATCH (p:P) WHERE p.id > 10 SET p.seen = true RETURN p.id AS id")
	read(a.raw)
	if strings.Count(a.raw, `"time_ms":`) != 5 || strings.Contains(a.raw, `"time_ms":-`) {
		t.Errorf("want a time for each operator: %s", a.raw)
	}
	filter := tree.Plan.Children[0].Children[0].Children[0]
	if filter.Operator != "Filter" || *filter.Rows != 10 || *filter.Hits != 20 {
		t.Errorf("the profile has %+v, want a Filter with 10 rows and 20 hits", filter)
	}
	a = w.cypher(w.keyA, "MATCH (p:P) RETURN p.id AS id")
	if _, there := a.fields["plan"]; there {
		t.Error("a query without EXPLAIN or PROFILE returned a plan")
	}
	lines := w.do("POST", "/cypher", w.keyA, `{"query":"EXPLAIN MATCH (p:P) RETURN p"}`, "Accept", mediaNDJSON).Body.String()
	last := lines[strings.LastIndex(strings.TrimSpace(lines), "\n")+1:]
	var end struct {
		Summary struct {
			Plan *node `json:"plan"`
		}
	}
	if err := json.Unmarshal([]byte(last), &end); err != nil || end.Summary.Plan == nil {
		t.Errorf("the last line has no plan: %s", last)
	}
}

// Another tenant with the same labels, but other sizes and indexes, and the same queries must not change a tenant's
// plans.
func TestExplain_DoesNotDependOnOtherTenants(t *testing.T) {
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	texts := []string{
		"MATCH (p:Person)-[:LIKES]->(t:Tag) WHERE p.id > 2 RETURN p.id AS p, t.id AS t",
		"MATCH (t:Tag {id: 3})<-[:LIKES]-(p:Person) RETURN count(*) AS n",
		"MATCH (a:Person), (b:Tag) WHERE a.id = b.id RETURN count(*) AS n",
		"MATCH (n) WHERE exists { (n)-[:LIKES]->(:Tag {id: 1}) } RETURN count(n) AS n",
	}
	ask := func(key string) []string {
		var out []string
		for _, text := range texts {
			for _, word := range []string{"EXPLAIN ", "PROFILE ", ""} {
				a := w.cypher(key, word+text)
				encoded, err := json.Marshal([]any{a.fields["columns"], a.fields["rows"], a.fields["plan"], a.fields["notifications"]})
				if err != nil {
					t.Fatal(err)
				}
				out = append(out, regexp.MustCompile(`"time_ms":[0-9.]+`).ReplaceAllString(string(encoded), ""))
			}
		}
		return out
	}
	w.cypher(w.keyA, "UNWIND range(1, 5) AS i CREATE (:Person {id: i})-[:LIKES]->(:Tag {id: i % 3})")
	alone := ask(w.keyA)
	w.cypher(w.keyB, "CREATE INDEX people FOR (p:Person) ON (p.id)")
	w.cypher(w.keyB, "UNWIND range(1, 300) AS i CREATE (:Person {id: i})")
	w.cypher(w.keyB, "MATCH (p:Person) WHERE p.id < 9 CREATE (p)-[:LIKES]->(:Tag {id: p.id})")
	if others := ask(w.keyB); others[0] == alone[0] {
		t.Fatal("the other tenant's plan is the same: this test cannot fail")
	}
	for i, beside := range ask(w.keyA) {
		if beside != alone[i] {
			t.Errorf("%s\nalone:             %s\nwith other tenant: %s", texts[i/3], alone[i], beside)
		}
	}
}
