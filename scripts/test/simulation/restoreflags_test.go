package simulation

import (
	"maps"
	"slices"
	"testing"
)

func TestRestoreFlags_AreDrawnOrExcluded(t *testing.T) {
	var defined []string
	for _, command := range restoreCommands {
		for _, name := range flagsOf(command) {
			defined = append(defined, name)
			if _, drawn := drawnFlags[name]; drawn == (undrawnFlags[name] != "") {
				t.Errorf("%v has --%s: add it to either drawnFlags or, with a reason, undrawnFlags", command, name)
			}
		}
	}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(drawnFlags)), maps.Keys(undrawnFlags)) {
		if !slices.Contains(defined, name) {
			t.Errorf("no command that restores a tenant has --%s", name)
		}
	}
}
