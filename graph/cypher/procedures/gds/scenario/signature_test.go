package scenario

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
)

func TestList_HasTypesAndDefaults(t *testing.T) {
	const want = "gds.degree.stream(graphName :: STRING, configuration = {} :: MAP) :: (nodeId :: INTEGER, score :: FLOAT)"
	if got := newDatabase(t).must("CALL gds.list() YIELD name, signature WHERE name = 'gds.degree.stream' RETURN signature").String(); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	for _, p := range gds.Procedures() {
		if at := slices.Index(p.Yields, 0); at >= 0 {
			t.Errorf("the column %s of %s has no type", p.Columns[at], p.Name)
		}
	}
}
