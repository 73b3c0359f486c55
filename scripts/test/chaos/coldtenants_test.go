//go:build system

package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	coldClients = 16
	// coldMemory and coldDisk are how many bytes of a node's memory and disk one more empty tenant with a key may take.
	coldMemory, coldDisk = 16 << 10, 16 << 10
	// A start with many empty tenants may take coldPercent longer than with few, and coldStart for each.
	coldPercent, coldStart = 20, 10 * time.Microsecond
	// coldLog is the number of log entries before each timed start. A start reads the log's last segment, so all must have as many.
	coldLog = 1 << 14
)

// TestColdTenants measures from outside what empty tenants cost a node: memory and disk per tenant, and the time of a
// start. Status, metrics, ledger ticks and snapshots load none of them.
func TestColdTenants(t *testing.T) {
	cluster.NeedsLinux(t)
	counts := []int{10, 300}
	if cluster.Full() {
		counts = []int{10, 1_000, 10_000}
	}
	c := cluster.New(t, cluster.Options{Nodes: 1})
	ctx := cluster.Within(t, 5*time.Minute)
	n := c.Nodes[0]
	var all []startFigures
	for i, count := range counts {
		k := createTenants(t, ctx, c, append([]int{0}, counts...)[i], count)
		all = append(all, startFigures{dir: fmt.Sprint(n.Dir, "-with-", count)})
		shortLog := n.Dir + "-next"
		must(t, errors.Join(n.Stop(ctx), exec.CommandContext(ctx, "cp", "-a", n.Dir, shortLog).Run(), n.Start(), c.ReadyNode(ctx, n)))
		for cluster.Full() && applied(t, ctx, c) < coldLog {
			compactLog(t, ctx, c, k)
		}
		checkStaysCold(t, ctx, c, k)
		must(t, errors.Join(n.Stop(ctx), os.Rename(n.Dir, all[i].dir), os.Rename(shortLog, n.Dir), n.Start(), c.ReadyNode(ctx, n)))
	}
	measureStarts(t, ctx, c, all, cluster.Size(2, 15))
	for i, s := range all {
		t.Logf("%6d tenants: ready after %v, %d KiB of memory, %d KiB on disk", counts[i], s.took.Round(time.Millisecond), s.memory>>10, s.disk>>10)
	}
	first, last, more := all[0], all[len(all)-1], int64(counts[len(counts)-1]-counts[0])
	memory, disk := (int64(last.memory)-int64(first.memory))/more, (last.disk-first.disk)/more
	t.Logf("one more empty tenant: %d bytes of memory, %d of disk", memory, disk)
	if !cluster.Full() {
		return // the effect of so few tenants is lost in the noise
	}
	if memory > coldMemory || disk > coldDisk {
		t.Errorf("one more empty tenant takes %d bytes of memory and %d of disk, want at most %d and %d", memory, disk, coldMemory, coldDisk)
	}
	for i, s := range all {
		if most := first.took*(100+coldPercent)/100 + time.Duration(counts[i])*coldStart; s.took > most {
			t.Errorf("%d tenants: ready after %v, want at most %v", counts[i], s.took, most)
		}
	}
}

// createTenants creates tenants with a key each, up to the given number, and returns the last one.
func createTenants(t *testing.T, ctx context.Context, c *cluster.Cluster, from, to int) (k *cluster.Tenant) {
	t.Helper()
	operator, n := c.Client(c.Operator), c.Nodes[0]
	err := parallel(ctx, coldClients, func(ctx context.Context, client int) error {
		for i := from + client; i < to; i += coldClients {
			made := &cluster.Tenant{Name: fmt.Sprint("cold-", i)}
			if err := operator.Call(ctx, http.MethodPost, n, "/admin/tenants", map[string]any{"name": made.Name, "plan": "pro"}, made); err != nil {
				return err
			}
			var key struct{ Key string }
			if err := operator.Call(ctx, http.MethodPost, n, "/admin/keys", map[string]any{"tenant_id": made.ID, "name": made.Name}, &key); err != nil {
				return err
			}
			if made.Client = c.Client(key.Key); i == to-1 {
				k = made
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// startFigures are the figures of several starts from one data directory. The time is the shortest one.
type startFigures struct {
	dir    string
	took   time.Duration
	memory uint64
	disk   int64
}

// measureStarts starts the node from each directory in rotation, so that a change of the machine's speed affects all alike.
func measureStarts(t *testing.T, ctx context.Context, c *cluster.Cluster, all []startFigures, rounds int) {
	t.Helper()
	n := c.Nodes[0]
	must(t, errors.Join(n.Stop(ctx), os.RemoveAll(n.Dir)))
	for i := range rounds * len(all) {
		s := &all[i%len(all)]
		must(t, os.Rename(s.dir, n.Dir))
		s.disk = diskUse(t, filepath.Join(n.Dir, "machine"))
		r := startTimed(t, ctx, c, n)
		s.took, s.memory = min(cmp.Or(s.took, r.took), r.took), r.memory
		must(t, errors.Join(n.Stop(ctx), os.Rename(n.Dir, s.dir)))
	}
}

// compactLog changes a tenant until the node has compacted its log into a snapshot, which must not load any data.
func compactLog(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant) {
	t.Helper()
	n := c.Nodes[0]
	before, loaded := snapshots(t, n), residentBytes(t, ctx, c, n)
	for i := 0; slices.Equal(snapshots(t, n), before); i++ { // sequentially, so that each is a log entry of its own
		change := map[string]any{"name": fmt.Sprint(k.Name, "-", i)}
		if err := c.Client(c.Operator).Call(ctx, http.MethodPatch, n, "/admin/tenants/"+k.ID, change, nil); err != nil {
			t.Fatal(err)
		}
	}
	if now := residentBytes(t, ctx, c, n); now != loaded {
		t.Errorf("%d bytes of tenants' data are in memory after a snapshot, want %d as before", now, loaded)
	}
}

// checkStaysCold checks that neither requests about all tenants nor ledger ticks load any data. Then one tenant creates
// a database and reads another, and only that is loaded.
func checkStaysCold(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant) {
	t.Helper()
	n := c.Nodes[0]
	readOverviews(t, ctx, c, k)
	if loaded := residentBytes(t, ctx, c, n); loaded != 0 {
		t.Errorf("%d bytes of tenants' data are in memory before any tenant's request, want 0", loaded)
	}
	if err := k.Call(ctx, http.MethodPost, n, "/databases", map[string]string{"name": "another"}, nil); err != nil {
		t.Fatal(err)
	}
	spent, own := applied(t, ctx, c), residentBytes(t, ctx, c, n)
	err := cluster.Until(ctx, "the ledger to tick", func() (bool, error) { return applied(t, ctx, c) > spent, ctx.Err() })
	if err != nil {
		t.Fatal(err)
	}
	readOverviews(t, ctx, c, k)
	if loaded := residentBytes(t, ctx, c, n); loaded != own {
		t.Errorf("%d bytes of tenants' data are in memory, want %d as before", loaded, own)
	}
	cluster.Ask(t, ctx, k.Client, n, cluster.Query{Text: "MATCH (n) RETURN count(n)"})
	if loaded := residentBytes(t, ctx, c, n); loaded <= own {
		t.Errorf("%d bytes are in memory after a database was read, want more than before", loaded)
	}
}

// readOverviews sends the requests whose responses cover every tenant.
func readOverviews(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant) {
	t.Helper()
	for _, path := range []string{"/cluster/status", "/metrics", "/cluster/digest", "/admin/tenants", "/admin/tenants/" + k.ID + "/usage"} {
		if err := c.Client(c.Operator).Call(ctx, http.MethodGet, c.Nodes[0], path, nil, nil); err != nil {
			t.Fatal(err)
		}
	}
}

func applied(t *testing.T, ctx context.Context, c *cluster.Cluster) uint64 {
	t.Helper()
	d, err := c.Digest(ctx, c.Nodes[0])
	if err != nil {
		t.Fatal(err)
	}
	return d.AppliedIndex
}

// snapshots returns the paths of a node's snapshots.
func snapshots(t *testing.T, n *cluster.Node) []string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(n.Dir, "machine", "snapshots", "*"))
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// diskUse returns the size of the files in a folder, without snapshots, which are hard links to the same files.
func diskUse(t *testing.T, dir string) (bytes int64) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && entry.Name() == "snapshots" {
			return fs.SkipDir
		}
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err == nil {
			bytes += info.Size()
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return bytes
}
