package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/workload"
)

func TestRatio_IsOfTheSameRound(t *testing.T) {
	own := []float64{10, 40, 90}
	for _, c := range []struct {
		name  string
		other []float64
		want  string
	}{
		{"reads", []float64{2, 40, 30}, "| 3.00 (1.00 – 5.00) × | ≥ 2 × | met |"},
		{"reads", own, "| ≥ 2 × | **missed** |"},
		{"reads", nil, "| FalkorDB | **ABSENT** |"},
		{"growth-point", []float64{30, 40, 270}, "| 3.00 (1.00 – 3.00) × | ≤ 2 × | **missed** |"},
		{memoryContest, own, "| ≤ 2 × | met |"},
		{memoryContest, []float64{2, 40, 30}, "| ≤ 2 × | **missed** |"},
	} {
		if got := (contest{name: c.name}).ratioRow(pair{spread, falkor, 2}, own, c.other); !strings.Contains(got, c.want) {
			t.Errorf("%s against %v: got %q, want %q in it", c.name, c.other, got, c.want)
		}
	}
}

func TestContests_CanBeChosenAndHaveWorkloads(t *testing.T) {
	for _, c := range contests {
		if chosen, err := choose(c.name); err != nil || len(chosen) != 1 {
			t.Errorf("%s chooses %d contests, %v, want one", c.name, len(chosen), err)
		}
		if !slices.Contains(workload.Names(), c.workload) {
			t.Errorf("%s has the unknown workload %s", c.name, c.workload)
		}
	}
	if _, err := choose("reads,nothing"); err == nil {
		t.Error("an unknown name was accepted")
	}
}
