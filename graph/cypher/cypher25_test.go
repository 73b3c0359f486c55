package cypher_test

import (
	"testing"
)

func TestRun_Cypher25(t *testing.T) { scenarios(t, "cypher25.txt") }

func TestRun_Neo4jsRules(t *testing.T) { scenarios(t, "neo4j.txt") }
