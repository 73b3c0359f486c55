package neo4j_test

import (
	"testing"

	"github.com/hivellm/nexus/scripts/test/neo4j"
	"github.com/hivellm/nexus/tenancy"
)

func read(t *testing.T, name string) []neo4j.Case {
	cases, err := neo4j.ReadCases("testdata/" + name + ".jsonl")
	if err != nil || len(cases) == 0 {
		t.Fatalf("%s: %d cases, %v", name, len(cases), err)
	}
	return cases
}

func replay(t *testing.T, cypher tenancy.Cypher, strict bool, files ...string) {
	comparison := neo4j.NewComparison(t, neo4j.StartNexus(t, cypher))
	comparison.Strict = strict
	for _, name := range files {
		for _, c := range read(t, name) {
			comparison.Check(&c)
		}
	}
}

func TestRecorded_EverybodyGetsNeo4jsAnswers(t *testing.T) {
	replay(t, tenancy.CypherNexus, true, "everyone")
}

func TestRecorded_TheSettingGivesNeo4jsAnswers(t *testing.T) {
	replay(t, tenancy.CypherNeo4j, true, "everyone", "dialect")
}

func TestRecorded_ASampleOfTheDrawnCases(t *testing.T) {
	replay(t, tenancy.CypherNeo4j, false, "sample")
}
