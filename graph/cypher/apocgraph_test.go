package cypher_test

import (
	"testing"
)

// TestRun_APOCGraph runs APOC's searches, descriptions and refactorings of whole graphs.
func TestRun_APOCGraph(t *testing.T) { scenarios(t, "apocgraph.txt") }

// TestRun_APOCOddArguments runs calls that could lose data.
func TestRun_APOCOddArguments(t *testing.T) { scenarios(t, "apocodd.txt") }
