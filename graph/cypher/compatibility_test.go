package cypher_test

import (
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

// TestRun_APOCOptions runs APOC's procedures with the options and arguments that change what they do.
func TestRun_APOCOptions(t *testing.T) { scenarios(t, "apocoptions.txt") }

// TestRun_AcceptsWhatNeo4jAccepts runs what openCypher leaves open or refuses.
func TestRun_AcceptsWhatNeo4jAccepts(t *testing.T) { scenarios(t, "lenient.txt") }

func TestSchemaAssert_IsASchemaCommand(t *testing.T) {
	q := mustPrepare(t, "CALL apoc.schema.assert({}, {}) YIELD label RETURN count(label)")
	if q.Kind() != cypher.KindSchemaWrite || q.Effect() != cypher.EffectSchema || !q.Writes() {
		t.Errorf("got the kind %d and the effect %d, want those of a schema command", q.Kind(), q.Effect())
	}
}
