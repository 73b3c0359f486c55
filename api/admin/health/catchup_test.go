package health

import (
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/retention"
)

func TestChecks_DescribeWhoCatchesUp(t *testing.T) {
	gaining := retention.Status{LogBytes: 200 << 20, Left: time.Minute, Replaying: true}
	for want, change := range map[string]func(*world){
		"warning archive n1: 9 entries behind; the archive needs 200 MiB of log, caught up in about 1m0s": func(w *world) {
			w.e.Archives, w.e.ArchiveBehind, w.e.ArchiveBacklog = true, 9, gaining
		},
		"ago); the archive needs 200 MiB of log": func(w *world) {
			w.e.Backups, w.e.TargetBacklog = backupFacts{Target: "b/", Known: true}, gaining
		},
		"warning lag n1: is 9 entries behind and needs 1.0 KiB of log, not gaining on the writes; writes are slowed for it": func(w *world) {
			w.m.Behind, w.m.Progress = 9, &retention.Progress{Backlog: retention.Status{LogBytes: 1024, Replaying: true, Slowing: true}}
		},
		"(1 B of 2 B sent), and then needs more log than is kept for it": func(w *world) {
			w.m.Progress = &retention.Progress{BytesPerSecond: 1, Backlog: retention.Status{SnapshotBytes: 2, SentBytes: 1, Dropped: true}}
		},
	} {
		if got := complaints(t, change); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
