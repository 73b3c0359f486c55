// Package budget compares what the shipped node does for a request, in counts, with the table in budgets.txt. Counts do not
// depend on the machine's speed, so CI notices an optimisation that has stopped working.
//
// A count that has fallen fails too, so that every change of cost shows in the diff. `make budgets` rewrites the rows that are
// outside their tolerance, and adds new ones.
package budget

import (
	"bytes"
	_ "embed"
	"fmt"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
)

//go:embed budgets.txt
var table string

// updateVariable names the file to rewrite, in place of failing.
const updateVariable = "NEXUS_BUDGETS"

// Counts are the costs of one scenario, by name.
type Counts map[string]float64

// row is a line of the table.
type row struct {
	scenario, count  string
	value, tolerance float64
}

// Check fails the test unless the table has exactly these counts for the scenario, each within its tolerance.
func Check(t testing.TB, scenario string, counts Counts) {
	t.Helper()
	if path := os.Getenv(updateVariable); path != "" {
		if err := update(path, scenario, counts); err != nil {
			t.Fatal(err)
		}
		return
	}
	_, rows, err := parse(table)
	if err != nil {
		t.Fatal(err)
	}
	if _, changes := compare(rows, scenario, counts); len(changes) > 0 {
		t.Errorf("%s: %s. If that is intended, run make budgets.", scenario, strings.Join(changes, "; "))
	}
}

// compare returns the rows with which the counts would pass, and how they differ from the given ones. A count of NaN was not
// measured, and agrees with any row.
func compare(rows []row, scenario string, counts Counts) (updated []row, changes []string) {
	unlisted := maps.Clone(counts)
	for _, r := range rows {
		if r.scenario == scenario {
			got, counted := unlisted[r.count]
			delete(unlisted, r.count)
			if !counted {
				changes = append(changes, r.count+" has a row, but is not counted")
				continue
			}
			if math.Abs(got-r.value) > r.tolerance {
				changes = append(changes, fmt.Sprintf("%s: %.2f, want %v ± %v", r.count, got, r.value, r.tolerance))
				r.value = rounded(got)
			}
		}
		updated = append(updated, r)
	}
	for _, name := range slices.Sorted(maps.Keys(unlisted)) {
		changes = append(changes, name+" has no row")
		updated = append(updated, row{scenario, name, rounded(counts[name]), rounded(max(counts[name]/10, 0.1))})
	}
	return updated, changes
}

func rounded(x float64) float64 {
	if x >= 10 {
		return math.Round(x)
	}
	return math.Round(100*x) / 100
}

// parse returns the comments of a table and its rows.
func parse(text string) (comments string, rows []row, err error) {
	for line := range strings.Lines(text) {
		if strings.HasPrefix(line, "#") {
			comments += line
			continue
		}
		var r row
		if _, err := fmt.Sscanf(line, "%s %s %g ± %g", &r.scenario, &r.count, &r.value, &r.tolerance); err != nil {
			return "", nil, fmt.Errorf("budgets.txt: %q is not SCENARIO COUNT VALUE ± TOLERANCE: %w", line, err)
		}
		rows = append(rows, r)
	}
	return comments, rows, nil
}

func update(path, scenario string, counts Counts) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	comments, rows, err := parse(string(text))
	if err != nil {
		return err
	}
	rows, _ = compare(rows, scenario, counts)
	out := bytes.NewBufferString(comments)
	for _, r := range rows {
		fmt.Fprintf(out, "%-22s %-28s %10.10g ± %.10g\n", r.scenario, r.count, r.value, r.tolerance)
	}
	return os.WriteFile(path, out.Bytes(), 0o644)
}
