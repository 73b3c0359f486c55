package budget

import (
	"slices"
	"strings"
	"testing"
)

func TestCompare_NoticesEveryKindOfChange(t *testing.T) {
	_, rows, err := parse("# a comment\nread calls 2 ± 0.5\nwrite calls 9 ± 0\n")
	if err != nil {
		t.Fatal(err)
	}
	for want, counts := range map[string]Counts{
		"":                                    {"calls": 2.5},
		"calls: 2.60, want 2 ± 0.5":           {"calls": 2.6},
		"calls: 1.00, want 2 ± 0.5":           {"calls": 1},
		"calls has a row, but is not counted": {},
		"syncs has no row":                    {"calls": 2, "syncs": 0},
	} {
		updated, changes := compare(rows, "read", counts)
		if got := strings.Join(changes, "; "); got != want {
			t.Errorf("%v: got %q, want %q", counts, got, want)
		}
		if _, changes := compare(updated, "read", counts); changes != nil || !slices.Contains(updated, rows[1]) {
			t.Errorf("%v: the update leaves %v, with the differences %q", counts, updated, changes)
		}
	}
	if _, _, err := parse("read calls 2\n"); err == nil {
		t.Error("a row without a tolerance was accepted")
	}
}
