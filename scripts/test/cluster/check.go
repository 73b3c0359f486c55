package cluster

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

// EnvFull set to "1" runs the checks in full size (`make chaos`). Otherwise they are quick.
const EnvFull = "NEXUS_FULL"

// EnvKeep is a folder in which to create and keep the clusters.
const EnvKeep = "NEXUS_KEEP"

// Full reports whether checks run in full size.
func Full() bool { return os.Getenv(EnvFull) == "1" }

// Size returns quick or full, depending on Full.
func Size(quick, full int) int {
	if Full() {
		return full
	}
	return quick
}

// NeedsLinux skips a test that measures the memory or processor time of a node, unless it runs on Linux.
func NeedsLinux(t testing.TB) {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux: it reads the memory or processor time of a process from /proc")
	}
}

// aloneTimeout is the time limit for other whole-product checks on this machine to finish.
const aloneTimeout = 10 * time.Minute

// New starts a cluster for one check, while no other check runs on this machine; -short skips the check. The cluster
// ends with the test. If the test fails, the nodes' logs are shown.
func New(t testing.TB, options Options) *Cluster {
	t.Helper()
	if testing.Short() {
		t.Skip("whole-product checks do not run with -short")
	}
	waiting, cancel := context.WithTimeout(t.Context(), aloneTimeout)
	defer cancel()
	release, err := Alone(waiting)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	options.Variant.Race = options.Variant.Race || os.Getenv("NEXUS_RACE") == "1"
	c, err := Start(t.Context(), folder(t), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Died(); err != nil && options.Plant == "" {
			t.Error(err)
		}
		if t.Failed() {
			t.Log(c.Tail(tailLines))
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

func folder(t testing.TB) string {
	keep := os.Getenv(EnvKeep)
	if keep == "" {
		return t.TempDir()
	}
	if err := os.MkdirAll(keep, 0o700); err != nil {
		t.Fatal(err)
	}
	dir, err := os.MkdirTemp(keep, filepath.Base(t.Name())+"-")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("the cluster's files are kept in %s", dir)
	return dir
}

// Within returns the test's context with a time limit.
func Within(t testing.TB, bound time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), bound)
	t.Cleanup(cancel)
	return ctx
}

// Ask runs a query that must succeed and returns the response.
func Ask(t testing.TB, ctx context.Context, k *Client, n *Node, q Query) *Answer {
	t.Helper()
	answer, _, err := k.Cypher(ctx, n, q)
	if err == nil {
		err = answer.Err()
	}
	if err != nil {
		t.Fatalf("%s on %s: %v", q.Text, n.Name, err)
	}
	return answer
}

// AskInt runs a query that returns a single integer.
func AskInt(t testing.TB, ctx context.Context, k *Client, n *Node, q Query) int64 {
	t.Helper()
	number, err := Ask(t, ctx, k, n, q).Int()
	if err != nil {
		t.Fatalf("%s on %s: %v", q.Text, n.Name, err)
	}
	return number
}
