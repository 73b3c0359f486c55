package cypher_test

import "testing"

func TestRun_Cypher25(t *testing.T) { scenarios(t, "cypher25.txt") }
