package bolt_test

import (
	"testing"

	"github.com/dlclark/regexp2/v2"

	"github.com/hivellm/nexus/scripts/test/neo4j"
	"github.com/hivellm/nexus/scripts/test/neo4j/nexus"
	"github.com/hivellm/nexus/tenancy"
)

// replayRecorded compares with the answers of Neo4j 5.26 that scripts/test/neo4j has recorded.
func replayRecorded(t *testing.T, cypher tenancy.Cypher, strict bool, files ...string) {
	t.Cleanup(regexp2.StopTimeoutClock) // it would outlive the tests, and count as a leak
	comparison := neo4j.NewComparison(t, nexus.Start(t, cypher))
	comparison.Strict = strict
	for _, name := range files {
		cases, err := neo4j.ReadCases("../../scripts/test/neo4j/testdata/" + name + ".jsonl")
		if err != nil || len(cases) == 0 {
			t.Fatalf("%s: %d cases, %v", name, len(cases), err)
		}
		for _, c := range cases {
			comparison.Check(&c)
		}
	}
}

func TestRecorded_EverybodyGetsNeo4jsAnswers(t *testing.T) {
	replayRecorded(t, tenancy.CypherNexus, true, "everyone")
}

func TestRecorded_TheSettingGivesNeo4jsElementIDs(t *testing.T) {
	replayRecorded(t, tenancy.CypherNeo4j, true, "elementids")
}

func TestRecorded_ASampleOfTheDrawnCases(t *testing.T) {
	replayRecorded(t, tenancy.CypherNeo4j, false, "sample")
}
