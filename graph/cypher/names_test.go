package cypher_test

import "testing"

// TestRun_Names runs queries in which a name could be taken for another variable.
func TestRun_Names(t *testing.T) { scenarios(t, "names.txt") }

// TestRun_Visibility runs queries whose clauses must see all writes before them, and no state in between.
func TestRun_Visibility(t *testing.T) { scenarios(t, "visibility.txt") }
