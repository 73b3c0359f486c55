//go:build system

package chaos

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// idleMostPercent limits the CPU time of all nodes together, as a percentage of one core.
const idleMostPercent = 8.0

// checkIdle measures the CPU time of an idle cluster.
func checkIdle(t *testing.T, c *cluster.Cluster) {
	cluster.NeedsLinux(t)
	span := time.Duration(cluster.Size(3, 10)) * time.Second
	if _, err := c.Agree(cluster.Within(t, 30*time.Second)); err != nil {
		t.Fatal(err)
	}
	before := cpuTime(t, c)
	started := time.Now()
	<-time.After(span) // the measured time
	percent := 100 * (cpuTime(t, c) - before).Seconds() / time.Since(started).Seconds()
	t.Logf("idle: %d nodes take %.2f %% of one core together (over %v)", len(c.Nodes), percent, span)
	most := idleMostPercent
	if !cluster.Full() {
		most *= 2 // a short measurement, right after other checks and alongside other tests
	}
	if percent > most {
		t.Errorf("an idle cluster takes %.2f %% of a core, want at most %.0f %%", percent, most)
	}
}

func cpuTime(t *testing.T, c *cluster.Cluster) time.Duration {
	t.Helper()
	used, err := c.CPUTime()
	if err != nil {
		t.Fatal(err)
	}
	return used
}
