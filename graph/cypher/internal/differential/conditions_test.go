package differential

import (
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/plan"
)

// A guard that reads nothing of its pattern fails a query without matches too. The normal form must not make such a guard out of a
// condition that reads the pattern.
func TestNormalForm_AddsNoErrorOfAGuard(t *testing.T) {
	d := load(t, []string{"CREATE INDEX FOR (a:A) ON (a.x)", "CREATE (:User {x: 1}), (:A {x: 1})"})
	for condition, fails := range map[string]bool{
		"NOT (a.x = 1 OR NOT guard($one = 1))":                             false,
		"NOT (a.x = 1 OR NOT guard(u.x = 1))":                              false,
		"NOT (guard(a.x = 0) OR guard(1 < 2))":                             false,
		"($one IS NULL OR a.x = 2 AND guard($one = 1))":                    false,
		"CASE WHEN $one = 1 THEN a.x = 2 AND guard(true) ELSE a.x = 1 END": false,
		"NOT (a.x = 2 OR NOT guard($one = 1))":                             true,
		"a.x = 2 AND guard($one = 1)":                                      true,
		"a.x = 2 AND ($one IS NULL OR guard($one = 1))":                    true,
	} {
		text := "MATCH (u:User) WITH u LIMIT 1 MATCH (a:A) WHERE " + withGuards(condition) + " RETURN a.x"
		if got, want := d.run(text, allRules, smallBudget), d.run(text, plan.Basis{}, smallBudget); (got.err != nil) != fails || (want.err != nil) != fails {
			t.Errorf("%s gives the error %v, and without rules %v", condition, got.err, want.err)
		}
	}
	text := withGuards("MATCH (a:A) WHERE $one IS NULL OR a.x = $one AND guard(a.x = 0) RETURN a.x")
	if planned := d.planner(text)(d.run(text, allRules, smallBudget).basis).String(); !strings.Contains(planned, "IndexSeek") {
		t.Errorf("a guard that reads the pattern prevents the use of an index:\n%s", planned)
	}
}

func withGuards(text string) string {
	return regexp.MustCompile(`guard\((.*?)\)`).ReplaceAllString(text, "apoc.util.validatePredicate($1, 'Forbidden', [0])")
}

// The written order checks the last condition before it looks for b, and so never counts the paths. A plan that begins at b has both
// conditions ready at once.
func TestJoinOrders_KeepConditionsBeforeASubquery(t *testing.T) {
	d := load(t, []string{
		"CREATE INDEX FOR (a:A) ON (a.x)",
		"CREATE (hub:Hub) WITH hub UNWIND range(1, 3000) AS i CREATE (:A {x: i % 300})-[:R]->(hub)",
		"UNWIND range(1, 2) AS i CREATE (:B {x: i})",
	})
	for _, last := range []string{"a.hidden", "EXISTS { (a)-[:S]->() }", "(a)-[:S]->()", "size([(a)-[:S]->(n) | n]) > 0"} {
		text := "PROFILE MATCH (a:A) MATCH (b:B) WHERE a.x = b.x AND COUNT { (a)-->()<--(c) WHERE c.x > b.x } > 5 AND (" + last + " OR a.x < 0) RETURN a.x"
		got, written := d.run(text, allRules, slack*largeBudget), d.run(text, writtenOrder, slack*largeBudget)
		if got.err != nil || written.err != nil || len(got.rows) > 0 || got.hits > written.hits/10 {
			t.Errorf("%s takes %d hits, and %d as written (%v, %v):\n%s", text, got.hits, written.hits, got.err, written.err, d.planner(text)(got.basis))
		}
	}
}
