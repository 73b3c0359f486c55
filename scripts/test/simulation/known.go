package simulation

import (
	"regexp"
	"slices"

	"github.com/hivellm/nexus/scripts/test/simulation/history"
)

// Fault is a fault of the product that is known and not yet fixed. Runs avoid it unless they seek it, and testdata/known/NAME.txt
// reproduces it. With its fix, delete it here and where it is avoided, and move that file to testdata/histories.
type Fault struct {
	Name string
	// Symptom is a regular expression for the failure.
	Symptom string
}

// Known lists the exclusions.
var Known []Fault

// avoid is asked where a known fault could show. It reports whether to steer clear of it.
func (w *world) avoid(f Fault) bool {
	if !slices.Contains(w.options.Seek, f.Name) {
		return true
	}
	if !slices.Contains(w.report.Risked, f.Name) {
		w.report.Risked = append(w.report.Risked, f.Name)
		w.check(w.report.Save(w.options.Dir))
	}
	return false
}

// Recognize returns the name of the known fault whose circumstances and symptom a run has, or "".
func Recognize(r history.Report) string {
	for _, f := range Known {
		if slices.Contains(r.Risked, f.Name) && regexp.MustCompile(f.Symptom).MatchString(r.Failure) {
			return f.Name
		}
	}
	return ""
}
