//go:build system

package simulation_test

import (
	"fmt"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/scripts/test/size"
)

// TestOnTheClock runs seeds in real time, where a call to the disk can hang while it holds a mutex. They mostly wait, so
// several run at once.
func TestOnTheClock(t *testing.T) {
	var runs errgroup.Group
	runs.SetLimit(4)
	for seed := range size.Long(4, 12) {
		source := fmt.Sprint("clock-", seed+1)
		runs.Go(func() error {
			t.Run(source, func(t *testing.T) { run(t, source) })
			return nil
		})
	}
	check(t, runs.Wait())
}
