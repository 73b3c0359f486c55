package neo4j

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// Difference is a way in which the answers of Nexus differ from those of Neo4j.
type Difference string

// The differences, the gravest first.
const (
	Crashed Difference = "internal error"
	// AcceptedWrite: Nexus runs a query that fails in Neo4j, and leaves another graph.
	AcceptedWrite Difference = "accepted, with another graph"
	OtherGraph    Difference = "other graph"
	OtherRows     Difference = "other rows"
	Refused       Difference = "refused"
	OtherColumns  Difference = "other columns"
	OtherCounters Difference = "other counters"
	// Accepted: Nexus answers a query that fails in Neo4j, and leaves the same graph.
	Accepted   Difference = "accepted"
	OtherError Difference = "other error code"
)

// Compare returns all ways in which the answers of Nexus differ, the gravest first. Each needs an allowance of its own.
func Compare(got, want []Answer) (all []Difference) {
	for i, a := range got {
		if a.Error == lostConnection && (i >= len(want) || want[i].Error != lostConnection) || strings.HasSuffix(a.Error, "General.UnknownError") {
			return []Difference{Crashed}
		}
	}
	a, b := got[0], want[0]
	otherGraph := !slices.Equal(a.Changes, b.Changes)
	for i := 1; i < min(len(got), len(want)); i++ {
		otherGraph = otherGraph || got[i].Error != want[i].Error || !slices.Equal(got[i].Rows, want[i].Rows)
	}
	note := func(differs bool, how Difference) {
		if differs {
			all = append(all, how)
		}
	}
	switch {
	case a.Error == "" && b.Error != "":
		note(otherGraph, AcceptedWrite)
		note(!otherGraph, Accepted)
	case a.Error != "" && b.Error == "":
		note(otherGraph && a.Changes != nil, OtherGraph)
		note(true, Refused)
	default:
		note(otherGraph, OtherGraph)
		note(!slices.Equal(a.Rows, b.Rows), OtherRows)
		note(!slices.Equal(a.Columns, b.Columns), OtherColumns)
		note(!maps.Equal(a.Counters, b.Counters), OtherCounters)
		note(a.Error != b.Error, OtherError)
	}
	return all
}

// judge returns the gravest difference that has no allowance. If there is none, it returns the row of the manual for the gravest
// that has one, or "" for equal answers.
func judge(c *Case, got []Answer) (unlisted Difference, row string) {
	for _, how := range Compare(got, c.Neo4j) {
		listed := allowed(outcome{c, how, got[0], c.Neo4j[0]})
		if listed == "" || how == Crashed {
			return how, ""
		}
		row = cmp.Or(row, listed)
	}
	return "", row
}

// Comparison compares Nexus with the answers in cases, and counts the outcomes.
type Comparison struct {
	t     testing.TB
	nexus *Server
	// Strict also fails for another error code, and for a query that only Nexus accepts and that changes nothing.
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
	how, row := judge(one, got)
	switch c.total++; {
	case row != "":
		c.outcomes["listed in the manual: "+row]++
		return
	case how == "":
		c.outcomes["equal"]++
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
		c.t.Errorf("%s: %s: %s\nnexus %s\nneo4j %s", one.Kind, how, c.nexus.inLanguage(one.String()), describe(got), describe(one.Neo4j))
	}
}

func describe(answers []Answer) string {
	parts := make([]string, len(answers))
	for i, a := range answers {
		if parts[i] = fmt.Sprintf("%q %.600s %v", a.Columns, fmt.Sprint(a.Rows), a.Counters); a.Error != "" {
			parts[i] = a.Error + ": " + a.Message
		}
		if a.Changes != nil {
			parts[i] += fmt.Sprintf(", changes %.900s", fmt.Sprint(a.Changes))
		}
	}
	return strings.Join(parts, "; then ")
}
