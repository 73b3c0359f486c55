package neo4j

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// Difference is the gravest way in which the answers of Nexus differ from those of Neo4j.
type Difference string

// The differences, the gravest first.
const (
	Crashed       Difference = "internal error"
	OtherRows     Difference = "other rows"
	Refused       Difference = "refused"
	OtherColumns  Difference = "other columns"
	OtherCounters Difference = "other counters"
	// Accepted: Nexus answers a query that fails in Neo4j.
	Accepted   Difference = "accepted"
	OtherError Difference = "other error code"
	None       Difference = "equal"
)

// Compare returns how the answers of Nexus differ.
func Compare(got, want []Answer) Difference {
	for i, a := range got {
		switch {
		case a.Error == lostConnection && (i >= len(want) || want[i].Error != lostConnection), strings.HasSuffix(a.Error, "General.UnknownError"):
			return Crashed
		case i >= len(want):
		case a.Error != "" && want[i].Error == "":
			return Refused
		case a.Error == "" && want[i].Error != "":
			return Accepted
		case !slices.Equal(a.Rows, want[i].Rows):
			return OtherRows
		}
	}
	switch a, b := got[0], want[0]; {
	case !slices.Equal(a.Columns, b.Columns):
		return OtherColumns
	case !maps.Equal(a.Counters, b.Counters):
		return OtherCounters
	case a.Error != b.Error:
		return OtherError
	}
	return None
}

// Comparison compares Nexus with the answers in cases, and counts the outcomes.
type Comparison struct {
	t     testing.TB
	nexus *Server
	// Strict also fails for another error code, and for a query that only Nexus accepts.
	Strict bool
	// Report, if set, is told every difference that has no allowance.
	Report   func(c *Case, how Difference, got []Answer)
	outcomes map[string]int
	total    int
	failures map[string]int // by kind
}

// shownPerKind is how many failures of one kind are printed.
const shownPerKind = 3

// NewComparison returns a comparison that logs its counts when the test ends.
func NewComparison(t testing.TB, nexus *Server) *Comparison {
	c := &Comparison{t: t, nexus: nexus, outcomes: map[string]int{}, failures: map[string]int{}}
	t.Cleanup(func() {
		for _, outcome := range slices.Sorted(maps.Keys(c.outcomes)) {
			t.Logf("%7d of %d (%.2f %%): %s", c.outcomes[outcome], c.total, 100*float64(c.outcomes[outcome])/float64(c.total), outcome)
		}
	})
	return c
}

// Check runs a case on Nexus. The case has Neo4j's answers.
func (c *Comparison) Check(one *Case) {
	c.t.Helper()
	got := c.nexus.Play(one)
	how := Compare(got, one.Neo4j)
	c.total++
	if how == None {
		c.outcomes[string(how)]++
		return
	}
	if row := allowed(outcome{one, how, got[0], one.Neo4j[0]}); row != "" && how != Crashed {
		c.outcomes["listed in the manual: "+row]++
		return
	}
	c.outcomes[string(how)]++
	if c.Report != nil {
		c.Report(one, how, got)
	}
	if !c.Strict && (how == Accepted || how == OtherError) {
		return
	}
	if c.failures[one.Kind]++; c.failures[one.Kind] <= shownPerKind {
		c.t.Errorf("%s: %s: %s\nnexus %s\nneo4j %s", one.Kind, how, one, describe(got), describe(one.Neo4j))
	}
}

func describe(answers []Answer) string {
	parts := make([]string, len(answers))
	for i, a := range answers {
		if parts[i] = fmt.Sprintf("%q %.600s %v", a.Columns, fmt.Sprint(a.Rows), a.Counters); a.Error != "" {
			parts[i] = a.Error + ": " + a.Message
		}
	}
	return strings.Join(parts, "; then ")
}
