package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
)

func (r *rig) forkAt(clusterID string, nowMs int64) History {
	r.t.Helper()
	if _, err := (&Offline{r.m}).Fork(Fork{ClusterID: clusterID, NowMs: nowMs}); err != nil {
		r.t.Fatal(err)
	}
	return r.m.History()
}

// Each restored cluster gives out 500 ids before the next restore, which knows nothing of them.
func TestFork_RepeatsNoTenantIDOfAnotherRestore(t *testing.T) {
	const hourMs, created = 3_600_000, 500
	for name, c := range map[string]struct{ firstBackupMs, firstRestoreMs, secondBackupMs, secondRestoreMs int64 }{
		"one backup twice":         {0, 2000, 0, 3000},
		"backups of the same age":  {0, hourMs, 24 * hourMs, 25 * hourMs},
		"a younger backup at last": {0, hourMs, 2 * hourMs, 2*hourMs + 1000},
	} {
		firstID := func(backupMs, restoreMs int64) uint64 {
			r := newRigAt(t, vfs.NewMem(), command.FeatureLevel)
			r.timeMs += backupMs
			r.must(&command.SetClock{Header: r.header(), NowMs: r.timeMs})
			return r.forkAt("restored", testTimeMs+restoreMs).FirstTenant
		}
		first, second := firstID(c.firstBackupMs, c.firstRestoreMs), firstID(c.secondBackupMs, c.secondRestoreMs)
		if second < first+created {
			t.Errorf("%s: the first restore begins at %d, and the second at %d", name, first, second)
		}
	}
}

func TestFork_SkipsTenantIDsIfTheClockIsBehind(t *testing.T) {
	r := newRigAt(t, vfs.NewMem(), command.FeatureLevel)
	first := r.forkAt("restored", testTimeMs).FirstTenant
	if second := r.forkAt("again", testTimeMs/2).FirstTenant; second < first+10_000 {
		t.Errorf("the first restore begins at %d, and the second at %d", first, second)
	}
}

// A restored or recovered cluster may have served an outdated copy. No move has carried those writes, even if a later backup has them.
func TestFork_TakesOnlyWritesBeforeTheFirstForkForOutdated(t *testing.T) {
	for _, firstID := range []string{testCluster, "restored"} {
		r := newRigAt(t, vfs.NewMem(), command.FeatureLevel)
		first := r.forkAt(firstID, testTimeMs)
		if want := map[string]uint64{"restored": first.Term}[firstID]; first.OutdatedTerm != want {
			t.Errorf("after a fork as %s: got the term %d, want %d", firstID, first.OutdatedTerm, want)
		}
		if second := r.forkAt("again", testTimeMs); second.OutdatedTerm != first.OutdatedTerm {
			t.Errorf("a second fork has raised the term from %d to %d", first.OutdatedTerm, second.OutdatedTerm)
		}
	}
}
