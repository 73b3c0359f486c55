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

// fromFirstRelease reports whether the earlier release under test is the one with feature level 1.
func fromFirstRelease() bool { return strings.HasPrefix(cluster.NeighbourCommit(), "a90bc24") }

// releases builds the previous release and this one, and skips the test if there is no previous one.
func releases(t *testing.T) (previous, current string) {
	t.Helper()
	if testing.Short() {
		t.Skip("whole-product checks do not run with -short")
	}
	ctx, cancel := context.WithTimeout(t.Context(), buildLimit)
	defer cancel()
	previous, err := cluster.BuildNeighbour(ctx)
	if errors.Is(err, cluster.ErrNoNeighbour) {
		t.Skipf("SKIPPED: %v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if current, err = cluster.Build(ctx, cluster.Variant{}); err != nil {
		t.Fatal(err)
	}
	return previous, current
}
