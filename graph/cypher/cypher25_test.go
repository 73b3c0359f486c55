package cypher_test

import (
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

func TestRun_Cypher25(t *testing.T) { scenarios(t, "cypher25.txt") }

func TestRun_Neo4jDialect(t *testing.T) { scenariosIn(t, cypher.Neo4j, "neo4j.txt") }
