package cypher_test

import "testing"

func TestRun_SortsByMapProjections(t *testing.T) { scenarios(t, "sortedmaps.txt") }
