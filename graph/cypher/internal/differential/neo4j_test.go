//go:build system

package differential

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/neo4j"
	"github.com/hivellm/nexus/scripts/test/neo4j/nexus"
	"github.com/hivellm/nexus/tenancy"
)

var idCall = regexp.MustCompile(`\b(id|elementId)\((\w+)\)`)

// withoutIDs reads the property id in the place of the ids that a database chooses. In a small graph they are equal.
func withoutIDs(text string) string {
	return idCall.ReplaceAllStringFunc(text, func(call string) string {
		if strings.HasPrefix(call, "id") {
			return idCall.ReplaceAllString(call, "$2.id")
		}
		return idCall.ReplaceAllString(call, "('n:' + $2.id)")
	})
}

// TestNeo4j_GivesTheSameAnswers runs queries that cannot fail: whether an error is met depends on the plan.
func TestNeo4j_GivesTheSameAnswers(t *testing.T) {
	running, nexus := neo4j.Running(t), nexus.Start(t, tenancy.CypherNeo4j)
	given, first := neo4j.ValueOf(parameters), firstSeed(t)
	var cases []neo4j.Case
	for seed := first; seed < first+setting(t, "NEXUS_SMALL_GRAPHS", 25); seed++ {
		g := newGenerator(uint64(seed))
		setup := slices.DeleteFunc(g.graph(g.fewNodes()), func(s string) bool { return strings.HasSuffix(s, "IS NOT NULL") }) // for Enterprise only
		d := load(t, setup)
		for i := range setup {
			setup[i] = withoutIDs(setup[i])
		}
		setup = append(setup, "CALL db.awaitIndexes()")
		add := func(kind string, q query) {
			cases = append(cases, neo4j.Case{
				Kind: kind, Setup: setup, Query: withoutIDs(q.written), Parameters: &given, Rollback: q.writes,
				Ordered: q.totalOrder || q.sorted != nil, SortedBy: q.sorted,
			})
		}
		for i := range 40 {
			q := g.next()
			if i%8 == 0 {
				q = g.pathQuery()
			}
			if q.total == q.plain && !d.run(q.written, allRules, smallBudget).tooLarge {
				add("generated query", q)
			}
		}
		for range 40 {
			add("names and scopes", g.scopeQuery(running.SpeaksCypher25()))
		}
	}
	neo4j.CompareAll(t, "queries", running, nexus, cases)
}
