package cypher_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

func warnings(t *testing.T, g *graph.Graph, text string) []string {
	t.Helper()
	d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: 1000}, graph.DraftLimits{})
	summary, err := cypher.Write(t.Context(), mustPrepare(t, text), d, cypher.Options{WarnOfUnknownNames: true}, &lines{})
	if err != nil {
		t.Fatal(err)
	}
	var list []string
	for _, n := range summary.Notifications {
		list = append(list, n.Description)
	}
	return list
}

func TestRun_WarnsOfUnknownNames(t *testing.T) {
	g := write(t, graph.Empty(), nil, `CREATE (:Person {name: 'Ada', names: 1})-[:KNOWS {since: 1}]->()`)
	for text, want := range map[string]string{
		`MATCH (p:Person {name: 'Ada'})-[r:KNOWS]->() RETURN p.name, r.since`: "",
		`MATCH (p:Persno|!Persno) RETURN p`:                                   "The label `Persno` does not exist. Did you mean `Person`?",
		`EXPLAIN MATCH (p:KNOWS) RETURN p`:                                    "The label `KNOWS` does not exist.",
		`MATCH (p) WHERE p:person RETURN p`:                                   "The label `person` does not exist. Did you mean `Person`?",
		`MATCH ()-[r]->() WHERE r:KNOW RETURN r`:                              "The relationship type `KNOW` does not exist. Did you mean `KNOWS`?",
		`RETURN COUNT { ((a)-[:LIKES]->(b))+ }`:                               "The relationship type `LIKES` does not exist.",
		`MATCH (p {nam: 1}) RETURN p`:                                         "The property key `nam` does not exist. Did you mean `name`?",
		`MATCH (p) WITH p AS q RETURN q{.age}`:                                "The property key `age` does not exist.",
		`WITH {a: 1} AS m RETURN m.b, date('2020-01-01').year, null.c`:        "",
		`MERGE (p:New {fresh: 1}) RETURN p.other`:                             "",
		`EXPLAIN CREATE (:New)`:                                               "",
	} {
		if got := strings.Join(warnings(t, g, text), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestRun_BoundsTheSearchForSimilarNames(t *testing.T) {
	const stem = "a_long_name_that_all_of_these_keys_begin_with_"
	g := write(t, graph.Empty(), nil, `CREATE (n) FOREACH (i IN range(1000, 1500) | SET n['`+stem+`' + i] = 1)`)
	var items []string
	for i := range 200 {
		items = append(items, fmt.Sprintf("n.%s%dx", stem, 1000+i))
	}
	got := warnings(t, g, "MATCH (n) RETURN "+strings.Join(items, ", "))
	if len(got) != 16 || !strings.Contains(got[0], "Did you mean") || strings.Contains(got[15], "Did you mean") {
		t.Errorf("got %q, want 16 warnings of which only the first ones suggest a name", got)
	}
}

func TestRun_NeitherSuggestsNorWarnsOfANameThatWasJustInUse(t *testing.T) {
	g := write(t, graph.Empty(), nil, `CREATE (n:Patient) DELETE n`)
	freed := graph.NewDraft(g, g.Stamp(), graph.DraftLimits{})
	if err := freed.FreeUnusedNames(); err != nil {
		t.Fatal(err)
	}
	for _, g := range []*graph.Graph{g, freed.Graph()} {
		if got := strings.Join(warnings(t, g, `MATCH (n:Patient|Patien) RETURN n`), " "); got != "The label `Patien` does not exist." {
			t.Errorf("got %q", got)
		}
	}
}
