//go:build system

package simulation_test

import (
	"path/filepath"
	"testing"

	"github.com/hivellm/nexus/scripts/test/simulation"
	"github.com/hivellm/nexus/scripts/test/simulation/history"
	"github.com/hivellm/nexus/scripts/test/simulation/search"
)

// TestKnownFaults_StillShow keeps an exclusion from outliving its fault.
func TestKnownFaults_StillShow(t *testing.T) {
	const attempts = 3 // a history does not repeat the order of goroutines
	for _, f := range simulation.Known {
		name := f.Name
		t.Run(name, func(t *testing.T) {
			h, err := load(filepath.Join("testdata", "known", name+".txt"))
			check(t, err)
			var r history.Report
			for range attempts {
				r, err = search.Run(h, []string{name}, t.TempDir())
				if check(t, err); simulation.Recognize(r) == name {
					return
				}
			}
			t.Errorf("its history ends with %q; if the fault is fixed, remove its exclusion", r.Failure)
		})
	}
}
