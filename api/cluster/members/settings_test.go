package members

import (
	"slices"
	"testing"
	"time"
)

func TestDifferences_ComparesAmongThoseThatReport(t *testing.T) {
	got := Differences([]NodeSettings{
		{Name: "n1", Settings: Settings{Values: map[string]string{"a": "1", "b": "x", "c": "y"}}},
		{Name: "n2", Settings: Settings{Values: map[string]string{"a": "2", "b": "x"}}},
		{Name: "earlier"},
	})
	if want := []string{"a is 1 on n1 but 2 on n2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestHandover_SlowsDownIfLeadershipKeepsReturning, whatever the reason.
func TestHandover_SlowsDownIfLeadershipKeepsReturning(t *testing.T) {
	var w settingsWatch
	var at []int
	start := time.Now()
	for second := range 1500 {
		if w.allowHandover(start.Add(time.Duration(second) * time.Second)) {
			at = append(at, second)
		}
	}
	if want := []int{0, 5, 25, 105, 425, 1025}; !slices.Equal(at, want) {
		t.Errorf("handovers at %v s, want %v", at, want)
	}
	if later := start.Add(time.Hour); !w.allowHandover(later) || !w.allowHandover(later.Add(leastPause)) {
		t.Error("the pause does not start again after a quiet time")
	}
}
