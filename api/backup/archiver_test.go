package backup

import (
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/hivellm/nexus/fsm"
)

func TestArchiver_TellsWhileItCannotWrite(t *testing.T) {
	folder, log := t.TempDir(), &span{1, 10}
	archive := ArchiveOf(folder, "c", 0)
	a := NewArchiver(ArchiverConfig{Folder: folder, NodeID: "a", Retention: time.Hour, Machine: log, Log: log, Logger: slog.New(slog.DiscardHandler)})
	defer a.closeFile()
	want := func(what string, failing bool) {
		t.Helper()
		log.last++
		_ = a.checkedStep() // Check has its error
		if err := a.Check(); (err != nil) != failing {
			t.Fatalf("%s: got %v", what, err)
		}
	}
	want("at first", false)
	must(0, os.RemoveAll(archive.dir))
	must(0, os.WriteFile(archive.dir, nil, 0o600))
	want("after the open file was deleted", true)
	want("while a file is in place of the folder", true)
	must(0, os.Remove(archive.dir))
	want("after the repair", false)
	var last uint64
	if err := archive.Entries(0, func(e *fsm.Entry) error { last = e.Index; return nil }); err != nil || last != log.last {
		t.Errorf("the archive ends at %d of %d: %v", last, log.last, err)
	}
	a.stepping.Store(new(time.Now().Add(-2 * stallAfter)))
	if a.Check() == nil {
		t.Error("a step that hangs is no failure")
	}
}

type setClock struct{ now *time.Time }

func (c setClock) SettledTime() time.Time { return *c.now }

func TestArchiver_PrunesByTheGivenTime(t *testing.T) {
	folder, log, now := t.TempDir(), span{1, 10}, time.Now().Add(-time.Hour)
	archive := ArchiveOf(folder, "c", 0)
	a := NewArchiver(ArchiverConfig{Folder: folder, NodeID: "a", Machine: log, Log: log, Clock: setClock{&now}, Logger: slog.New(slog.DiscardHandler)})
	defer a.closeFile()
	must(0, a.step())
	for _, want := range []int{1, 0} {
		if must(0, a.prune(archive)); len(must(archive.segments())) != want {
			t.Errorf("at %v, want %d files", now, want)
		}
		now = now.Add(2 * time.Hour)
	}
}
