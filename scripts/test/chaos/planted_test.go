//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// outside lists the planted bugs that whole-product checks catch over HTTP, each with the scenario that fails. The
// tests that catch every bug from inside are listed in scripts/test/planted/run. The comments say what a client sees.
var outside = []struct{ plant, scenario string }{
	{"op-less-forgotten", "KeyOfNothing"},            // a key that was answered has an effect later
	{"kept-lookup-off", "KeyAnswered"},               // an answered key asked again runs again, and fails
	{"in-flight-off", "KeyInFlight"},                 // of two requests with one key, one fails or both have effect
	{"ddl-beside-lane", "ConstraintAmongWrites"},     // a unique constraint is online over values that double, or nodes stop at an entry that cannot be applied
	{"one-global-lane", "LanesApart"},                // a single create stands behind another tenant's long write
	{"forget-prefix", "AllRestarted"},                // after a start a tenant has lost its nodes or has another's
	{"skipped-record", "AllRestarted"},               // after a start a change is gone, or the database cannot be read
	{"rerun-on-unknown", "LeaderStalled"},            // a write is there twice
	{"503-by-raft-term", "LeaderStalled"},            // a write that was refused is there
	{"forward-again", "LeaderKilled"},                // a write is there twice
	{"answered-early", "BatchLost"},                  // what MERGE found, and was answered, is not there
	{"read-set-unchecked", "Transactions"},           // two transactions replaced the same version, or no order fits
	{"absent-reads-untracked", "Transactions"},       // a slot is taken twice
	{"ranges-untracked", "Transactions"},             // a room for two is booked thrice
	{"tx-commit-409-though-applied", "Transactions"}, // a transaction did not happen, and is there
}

// envPlanted runs scenarios on clusters with planted bugs: all of them if "1", or a list of names.
const envPlanted = "NEXUS_PLANTED"

const (
	plantedAttempts = 8
	plantedPatience = 3 * time.Minute
)

// TestPlanted_CaughtFromOutside runs each bug's scenario on a cluster with the bug until it fails: a check that cannot
// fail is a defect.
func TestPlanted_CaughtFromOutside(t *testing.T) {
	wanted := os.Getenv(envPlanted)
	if wanted == "" {
		t.Skipf("set %s=1 to run scenarios on clusters with planted bugs (`make chaos`)", envPlanted)
	}
	var caught []string
	for _, o := range outside {
		if wanted != "1" && !strings.Contains(","+wanted+",", ","+o.plant+",") {
			continue
		}
		t.Run(o.plant, func(t *testing.T) {
			c := cluster.New(t, cluster.Options{Variant: cluster.Variant{Planted: true}, Plant: o.plant})
			found := runUntilCaught(t, c, o.scenario)
			if found == nil {
				t.Fatalf("%s was not caught by %s in %d attempts", o.plant, o.scenario, plantedAttempts)
			}
			caught = append(caught, fmt.Sprintf("%-18s %-22s %.140s", o.plant, o.scenario, found))
		})
	}
	t.Logf("caught from outside:\n%s", strings.Join(caught, "\n"))
}

// runUntilCaught repeats a scenario and returns the violation that it found, nil if there was none. Scenarios that fail
// for other reasons do not count.
func runUntilCaught(t *testing.T, c *cluster.Cluster, name string) error {
	t.Helper()
	random := seed.Rand(t)
	ctx, cancel := context.WithTimeout(t.Context(), plantedPatience)
	defer cancel()
	for _, s := range scenarios {
		if s.name != name {
			continue
		}
		for attempt := 0; attempt < plantedAttempts && ctx.Err() == nil; attempt++ {
			err := runScenario(ctx, t, c, s, random, attempt)
			if errors.Is(err, errViolation) {
				return err
			}
			if err != nil {
				t.Logf("attempt %d: %v", attempt, err)
			}
		}
		return nil
	}
	t.Fatalf("there is no scenario %s", name)
	return nil
}

// TestPlanted_NamesExist checks that every scenario of the table exists.
func TestPlanted_NamesExist(t *testing.T) {
	known := map[string]bool{}
	for _, s := range scenarios {
		known[s.name] = true
	}
	for _, o := range outside {
		if !known[o.scenario] {
			t.Errorf("%s: there is no scenario %s", o.plant, o.scenario)
		}
	}
}
