//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// checkDamagedFiles corrupts bytes of a node's files, as a failing disk does, while it is stopped or running, and kills
// it if it runs. It must start again, never serve corrupt data, and repair itself in time.
func checkDamagedFiles(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 3*time.Minute)
	owner := tenant(t, ctx, c, "damaged-files")
	cluster.Ask(t, ctx, owner.Client, c.Nodes[0], cluster.Query{
		Text:       "UNWIND range(1, $n) AS i CREATE (:Text {n: i, text: CASE i WHEN 7 THEN $original ELSE 'some text' END})",
		Parameters: map[string]any{"n": cluster.Size(2_000, 40_000), "original": originalText},
	})
	for _, one := range []struct {
		name           string
		prefix, suffix string
		part           float64 // position of the byte, as a fraction of the file's size
		running, leads bool
	}{
		{name: "first block of every SSTable", suffix: ".sst"},
		{name: "middle of every SSTable, running", suffix: ".sst", part: 0.5, running: true},
		{name: "end of every SSTable, running leader", suffix: ".sst", part: 0.999, running: true, leads: true},
		{name: "every MANIFEST", prefix: "MANIFEST", part: 0.5},
		{name: "CURRENT", prefix: "CURRENT", part: 0.3},
	} {
		damaged := victim(t, ctx, c, one.leads)
		for one.running && len(filesOf(t, damaged, one.prefix, one.suffix)) == 0 { // a restart writes them
			if err := damaged.Stop(ctx); err != nil {
				t.Fatal(err)
			}
			restart(t, ctx, c, damaged)
			damaged = victim(t, ctx, c, one.leads)
		}
		if !one.running {
			if err := damaged.Stop(ctx); err != nil {
				t.Fatal(err)
			}
		}
		changed := changeFiles(t, filesOf(t, damaged, one.prefix, one.suffix), one.part)
		if one.running {
			if err := damaged.Kill(); err != nil {
				t.Fatal(err)
			}
		}
		started := time.Now()
		restart(t, ctx, c, damaged)
		awaitRepair(t, ctx, owner, damaged)
		awaitIntact(t, ctx, c)
		took := time.Since(started)
		t.Logf("%s (%d files): repaired %v after the start", one.name, changed, took.Round(time.Millisecond))
		if took > repairLimit {
			t.Errorf("%s: the repair took %v, want at most %v", one.name, took, repairLimit)
		}
		agree(t, c, owner.ID)
	}
}

// awaitIntact waits until every node has recounted all its records without a finding, and reports the same digests. One
// database that reads correctly does not show that: it may come from its image, or from a file that was not hit.
func awaitIntact(t *testing.T, ctx context.Context, c *cluster.Cluster) {
	t.Helper()
	var last error
	err := cluster.Until(ctx, "intact records on all nodes", func() (bool, error) {
		var found types.Diagnosis
		if last = c.Client(c.Operator).Call(ctx, http.MethodGet, c.Nodes[0], "/cluster/doctor", nil, &found); last != nil {
			return false, nil
		}
		recounts := slices.DeleteFunc(found.Findings, func(f types.Finding) bool { return f.Check != "recount" })
		if len(recounts) != len(c.Nodes) || slices.ContainsFunc(recounts, func(f types.Finding) bool { return f.Result != types.ResultOK }) {
			last = fmt.Errorf("the doctor's recounts: %+v", recounts)
			return false, nil
		}
		if _, last = c.Agree(ctx); errors.Is(last, cluster.ErrDigestsDiffer) {
			return false, nil
		}
		return true, last
	})
	if err != nil {
		t.Fatalf("%v; last seen: %v", err, last)
	}
}

// victim returns the leader, or a node that does not lead.
func victim(t *testing.T, ctx context.Context, c *cluster.Cluster, leads bool) *cluster.Node {
	t.Helper()
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return c.Nodes[slices.IndexFunc(c.Nodes, func(n *cluster.Node) bool { return (n == leader) == leads })]
}

// filesOf returns the matching files in a node's store, one path per file if there are hard links.
func filesOf(t *testing.T, n *cluster.Node, prefix, suffix string) (paths []string) {
	t.Helper()
	var found []fs.FileInfo
	err := filepath.WalkDir(filepath.Join(n.Dir, "machine"), func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) { // a running node removes files that it replaced
			return nil
		}
		if err != nil || entry.IsDir() || !strings.HasPrefix(entry.Name(), prefix) || !strings.HasSuffix(entry.Name(), suffix) {
			return err
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || info.Size() == 0 || slices.ContainsFunc(found, func(one fs.FileInfo) bool { return os.SameFile(one, info) }) {
			return err
		}
		found, paths = append(found, info), append(paths, path)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// changeFiles changes one byte of every file and returns the number of changed files.
func changeFiles(t *testing.T, paths []string, part float64) (changed int) {
	t.Helper()
	for _, path := range paths {
		switch err := changeByte(path, part); {
		case err == nil:
			changed++
		case !errors.Is(err, fs.ErrNotExist):
			t.Fatal(err)
		}
	}
	if changed == 0 {
		t.Fatal("no file was changed")
	}
	return changed
}

func changeByte(path string, part float64) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	one, at := make([]byte, 1), int64(part*float64(info.Size()))
	if _, err := file.ReadAt(one, at); err != nil {
		return err
	}
	one[0] ^= 0x20
	_, err = file.WriteAt(one, at)
	return err
}
