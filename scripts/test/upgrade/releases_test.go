//go:build system

package upgrade

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// buildLimit limits the time to build both binaries with a cold cache.
const buildLimit = 15 * time.Minute

// releases builds the previous release and this one, and skips the test if there is no previous one.
func releases(t *testing.T) (previous, current string) {
	t.Helper()
	return release(t, cluster.Neighbour), thisRelease(t)
}

// release builds the release of a commit, and skips the test if the history lacks it.
func release(t *testing.T, commit string) (binary string) {
	t.Helper()
	skipIfShort(t)
	binary, err := cluster.BuildRelease(cluster.Within(t, buildLimit), commit)
	if errors.Is(err, cluster.ErrNoNeighbour) {
		t.Skipf("SKIPPED: %v", err)
	}
	must(t, err)
	return binary
}

func thisRelease(t *testing.T) (binary string) {
	t.Helper()
	skipIfShort(t)
	binary, err := cluster.Build(cluster.Within(t, buildLimit), cluster.Variant{})
	must(t, err)
	return binary
}

func skipIfShort(t *testing.T) {
	if testing.Short() {
		t.Skip("whole-product checks do not run with -short")
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// nexus runs a command of a binary as the cluster's operator, and returns its output.
func nexus(t *testing.T, ctx context.Context, c *cluster.Cluster, binary string, arguments ...string) string {
	t.Helper()
	output, err := c.NexusOf(ctx, binary, arguments...)
	if err != nil {
		t.Fatalf("nexus %s: %v", strings.Join(arguments, " "), err)
	}
	return output
}
