//go:build system

package main

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/bench/report"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestBreadth_MeasuresItsRows runs the rows of one node once, on a tiny graph, and does not wait for deferred work.
// The rows of three nodes have the same tasks. Expiry waits for up to two minutes, so only the full size has it.
func TestBreadth_MeasuresItsRows(t *testing.T) {
	cluster.NeedsLinux(t)
	var names []string
	for _, g := range breadthGroups() {
		for _, row := range g.rows {
			if row.baseline.name == "" {
				t.Errorf("the baseline of %s has no name", row.name)
			}
			if g.nodes == 1 && (row.name != "expiry" || cluster.Full()) {
				names = append(names, regexp.QuoteMeta(row.name))
			}
		}
	}
	b := breadth{options: options{scale: 0.01, runs: 1}, out: report.New(io.Discard), settle: serverUsage, growths: map[string]float64{}}
	if err := b.measure(t.Context(), regexp.MustCompile(strings.Join(names, "|"))); err != nil || len(b.growths) != len(names) {
		t.Errorf("%d of %d rows were measured: %v", len(b.growths), len(names), err)
	}
}

func TestBreadth_ReportsEachRowThatGrowsTooMuch(t *testing.T) {
	b := breadth{out: report.New(io.Discard), growths: map[string]float64{"steep": 13.1, "steeper": 19, "linear": 13}}
	b.summarize()
	if got := b.out.Details.String(); strings.Count(got, "**missed**") != 2 || strings.Contains(got, "linear") {
		t.Errorf("want two missed targets in\n%s", got)
	}
}
