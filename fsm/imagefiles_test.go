package fsm

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/internal/imagefiles"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// journaled is a database with an image, whose writes the test hands to its files.
type journaled struct {
	*rig
	id    tenancy.ID
	dir   *imagefiles.Directory
	files *imagefiles.Pair
}

func newJournaled(t *testing.T) *journaled {
	r, ids, _ := filled(t, vfs.NewMem(), 1, 100)
	j := &journaled{rig: r, id: ids[0], dir: &imagefiles.Directory{CacheDir: imagefiles.CacheDir{Path: t.TempDir()}}}
	j.files = j.dir.Pair("db", false)
	j.files.Expect()
	if err := j.writeImage(func() {}); err != nil {
		t.Fatal(err)
	}
	return j
}

// writeImage writes the applied version's image, and calls meanwhile once before it ends.
func (j *journaled) writeImage(meanwhile func()) error {
	called := false
	return j.files.Write(j.version(j.id), func() error {
		if !called {
			called = true
			meanwhile()
		}
		return nil
	})
}

// grow applies a write, and appends it to the journal.
func (j *journaled) grow() (imagefiles.State, error) {
	write := j.write(j.id, 0, create(1, 0))
	j.must(write)
	j.files.Queue(write.Changes)
	return j.files.Flush()
}

func (j *journaled) load() (*graph.Graph, error) {
	return j.files.Load(j.m.store.Space(j.id, 0), j.version(j.id).Stamp(), graph.ImageLimit{Bytes: 1 << 30}, func() {})
}

func (j *journaled) wantNoFiles() {
	j.t.Helper()
	if _, err := j.load(); !errors.Is(err, imagefiles.ErrNoImage) || len(j.dir.List()) > 0 || j.dir.DiskBytes.Load() != 0 {
		j.t.Errorf("a load returns %v; the files are %v, and count %d bytes", err, j.dir.List(), j.dir.DiskBytes.Load())
	}
}

func TestImageFiles_ANewImageKeepsTheWritesThatCameMeanwhile(t *testing.T) {
	j := newJournaled(t)
	_, errBefore := j.grow()
	var errDuring error
	err := j.writeImage(func() { _, errDuring = j.grow() })
	state, errAfter := j.grow()
	if err := errors.Join(errBefore, errDuring, err, errAfter); err != nil || state.Operations != 2 {
		t.Fatalf("got %+v and %v, want a journal of the last two writes", state, err)
	}
	for _, files := range []*imagefiles.Pair{j.files, j.dir.Pair("db", true)} { // also after a restart
		j.files = files
		if g, err := j.load(); err != nil || g.Meta() != j.version(j.id).Meta() {
			t.Errorf("the files do not lead to the applied version: %v", err)
		}
	}
}

func TestImageFiles_ARemovalEndsTheWriteOfAnImage(t *testing.T) {
	j := newJournaled(t)
	var errRemove error
	if err := errors.Join(j.writeImage(func() { errRemove = j.files.Remove() }), errRemove); err != nil {
		t.Fatal(err)
	}
	j.wantNoFiles()
}

func TestImageFiles_OneFileIsOfNoUseWithoutTheOther(t *testing.T) {
	for _, suffix := range []string{imagefiles.ImageSuffix, imagefiles.JournalSuffix} {
		for _, written := range []bool{false, true} {
			j := newJournaled(t)
			_, err := j.grow()
			if err := errors.Join(err, os.Remove(filepath.Join(j.dir.Path, "db"+suffix))); err != nil {
				t.Fatal(err)
			}
			if written {
				if state, _ := j.grow(); state.ImageBytes != 0 {
					t.Errorf("without the %s, the journal has grown to %+v", suffix, state)
				}
			}
			j.wantNoFiles()
		}
	}
}
