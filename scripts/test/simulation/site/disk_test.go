//go:build system

package site

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/raft/files"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// scribble creates, appends, syncs and renames at random.
func scribble(seed uint64, on store.Files, dir string) {
	random := rand.New(rand.NewPCG(seed, 0))
	must(0, on.MakeDir(dir))
	var open []store.File
	var paths []string
	for step := range 30 {
		path, at := filepath.Join(dir, fmt.Sprint(step)), random.IntN(max(1, len(open)))
		switch kind := random.IntN(6); {
		case kind == 0 || len(open) == 0:
			open, paths = append(open, must(on.Create(path))), append(paths, path)
		case kind == 1:
			must(0, open[at].Sync())
		case kind == 2:
			must(0, on.SyncDir(dir))
		case kind == 3:
			must(0, on.Rename(paths[at], path))
			paths[at] = path
		default:
			must(fmt.Fprint(open[at], step))
		}
	}
	for _, file := range open {
		must(0, file.Close())
	}
}

func contents(on vfs.FS, dir string) map[string]string {
	all := map[string]string{}
	for _, name := range must(on.List(dir)) {
		file := must(on.Open(filepath.Join(dir, name)))
		all[name] = string(must(io.ReadAll(file)))
		must(0, file.Close())
	}
	return all
}

func TestDisk_LosesWhatPebblesCrashableFileSystemLoses(t *testing.T) {
	for seed := range uint64(100) {
		d, reference, crashed := newDisk(t.TempDir()), vfs.NewCrashableMem(), filepath.Join(t.TempDir(), "crashed")
		scribble(seed, store.Options{}.Through(files.System{}.With(d.intercept)).Files(), filepath.Join(d.root, "store"))
		scribble(seed, store.Options{}.WithFS(reference).Files(), "/store")
		must(0, d.copyTree(d.root, crashed, true))
		d.close()
		got, want := contents(vfs.Default, filepath.Join(crashed, "store")), contents(reference.CrashClone(vfs.CrashCloneCfg{}), "/store")
		if !maps.Equal(got, want) {
			t.Fatalf("seed %d: got %v, want %v", seed, got, want)
		}
	}
}

func TestDisk_UndoesOverwritesOnlyWithoutPower(t *testing.T) {
	d := newDisk(t.TempDir())
	defer d.close()
	file := must(files.System{}.With(d.intercept).Open(filepath.Join(d.root, "log"), os.O_CREATE|os.O_RDWR))
	defer file.Close()
	must(file.WriteAt([]byte("synced"), 0))
	must(0, file.Sync())
	must(0, file.Truncate(3))
	must(file.WriteAt([]byte("omething"), 1))
	for losesPower, want := range map[bool]string{true: "synced", false: "something"} {
		crashed := filepath.Join(t.TempDir(), "crashed")
		must(0, d.copyTree(d.root, crashed, losesPower))
		if got := contents(vfs.Default, crashed)["log"]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// TestDisk_KeepsWhatALibraryWritesAfterTheNode follows raft.db, in which the node zeroes the pages that bbolt has freed.
func TestDisk_KeepsWhatALibraryWritesAfterTheNode(t *testing.T) {
	d, crashed := newDisk(t.TempDir()), filepath.Join(t.TempDir(), "crashed")
	defer d.close()
	system, path := files.System{}.With(d.intercept), filepath.Join(d.root, "log")
	must(0, system.Do(files.Call{Op: files.Update, Path: path}, func() error { return os.WriteFile(path, []byte("old"), 0o600) }))
	file := must(system.Open(path, os.O_RDWR))
	defer file.Close()
	must(file.WriteAt([]byte("0"), 0))
	must(0, file.Sync())
	must(0, os.WriteFile(path, []byte("grown"), 0o600))
	must(file.WriteAt([]byte("0"), 0))
	must(0, d.copyTree(d.root, crashed, true))
	if got := contents(vfs.Default, crashed)["log"]; got != "grown" {
		t.Errorf("got %q", got)
	}
}
