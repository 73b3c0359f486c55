package cypher_test

import (
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

// TestRun_APOCGraph runs APOC's searches, descriptions and refactorings of whole graphs.
func TestRun_APOCGraph(t *testing.T) { scenarios(t, "apocgraph.txt") }

// TestRun_APOCOddArguments runs calls that could lose data, and those whose answers depend on the dialect.
func TestRun_APOCOddArguments(t *testing.T) {
	t.Run("nexus", func(t *testing.T) { scenarios(t, "apocodd.txt") })
	t.Run("neo4j", func(t *testing.T) { scenariosIn(t, cypher.Neo4j, "apocodd-neo4j.txt") })
}
