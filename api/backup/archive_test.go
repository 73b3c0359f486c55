package backup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/hivellm/nexus/fsm"
)

// span is a node whose log has the entries first to last, all applied.
type span struct{ first, last uint64 }

func (span) ClusterID() string             { return "c" }
func (span) Epoch() uint32                 { return 0 }
func (s span) Applied() uint64             { return s.last }
func (s span) FirstIndex() (uint64, error) { return s.first, nil }

func (span) Entries(first, last uint64, visit func(*fsm.Entry) error) (err error) {
	for index := first; index <= last && err == nil; index++ {
		err = visit(&fsm.Entry{Index: index, Term: 2, Data: fmt.Append(nil, index)})
	}
	return err
}

func TestArchive_NodesFillEachOthersGaps(t *testing.T) {
	folder := t.TempDir()
	archive := ArchiveOf(folder, "c", 0)
	run := func(node string, log span) {
		ended, end := context.WithCancel(t.Context())
		end()
		NewArchiver(ArchiverConfig{Folder: folder, NodeID: node, Retention: time.Hour, Machine: log, Log: log, Logger: slog.New(slog.DiscardHandler)}).Run(ended)
	}
	want := func(what string, after, last uint64, gap bool) {
		t.Helper()
		err := archive.Entries(after, func(entry *fsm.Entry) error {
			if after++; entry.Index != after || entry.Term != 2 || string(entry.Data) != fmt.Sprint(after) {
				t.Fatalf("%s: got %+v for entry %d", what, entry, after)
			}
			return nil
		})
		if found := errors.As(err, new(*GapError)); after != last || found != gap || err != nil && !gap {
			t.Fatalf("%s: read to %d, then %v", what, after, err)
		}
	}
	run("a", span{1, 10})
	run("a", span{1, 20})
	want("after a restart", 3, 20, false)

	must(0, os.Truncate(archive.pathOf(11, "a"), 25))
	want("with a torn end", 3, 10, false)
	run("a", span{1, 25})
	want("after the next start", 3, 25, false)

	run("a", span{40, 50})
	want("after a compaction", 3, 25, true)
	want("from a later backup", 39, 50, false)
	run("b", span{20, 45})
	want("with another node", 3, 50, false)

	content := must(os.ReadFile(archive.pathOf(40, "a")))
	content[len(content)/2]++
	must(0, os.WriteFile(archive.pathOf(40, "a"), content, 0o600))
	want("with a damaged last file", 3, 45, true)

	must(0, os.Chtimes(archive.pathOf(1, "a"), time.Time{}, time.Now().Add(-2*time.Hour)))
	run("a", span{40, 60})
	want("beyond the retention", 3, 3, true)
	want("within it", 10, 60, false)
}
