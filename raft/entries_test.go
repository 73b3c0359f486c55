package raft

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"testing"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
)

// observedRestore calls a function when the restored state is visible, before the library deletes the log.
type observedRestore struct {
	*listMachine
	restored func()
}

func (m observedRestore) Restore(source io.ReadCloser) error {
	defer m.restored()
	return m.listMachine.Restore(source)
}

// TestEntries_AreOnlyCommittedOnes reads as the archiver does, on a former leader that is installing a snapshot.
func TestEntries_AreOnlyCommittedOnes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	lost, installed := []byte("never committed"), make(chan error, 16)
	for _, node := range c.nodes {
		c.startOn(node, observedRestore{node.machine, func() {
			var wrong error
			if first, err := node.FirstIndex(); first != 0 || err != nil {
				wrong = fmt.Errorf("the log is offered from %d on (%v), but does not lead up to the snapshot", first, err)
			}
			_ = node.Entries(1, node.machine.Applied(), func(entry *hraft.Log) error {
				if bytes.Contains(entry.Data, lost) {
					wrong = fmt.Errorf("entry %d was never committed", entry.Index)
				}
				return nil
			})
			installed <- wrong
		}})
	}
	c.write("before")
	former := c.leader()
	term, _ := former.Leadership()
	c.links.isolate(former.config.NodeID)
	former.Propose(testContext(t), lost, term).Wait(testContext(t))
	for i := range 10 {
		c.write(fmt.Sprint(i))
	}
	for _, node := range c.nodes {
		if node != former {
			settings := node.engine.Raft().ReloadableConfig()
			settings.TrailingLogs = 1
			if err := errors.Join(node.engine.Raft().ReloadConfig(settings), node.engine.Raft().Snapshot().Error()); err != nil {
				t.Fatal(err)
			}
		}
	}
	c.links.heal(former.config.NodeID)
	select {
	case err := <-installed:
		if err != nil {
			t.Fatal(err)
		}
	case <-testContext(t).Done():
		t.Fatal("no snapshot was installed")
	}
	after := c.write("after").Index
	wait(t, "the entries after the snapshot to be offered", func() bool {
		first, err := former.FirstIndex()
		return err == nil && first != 0 && former.Entries(first, after, func(*hraft.Log) error { return nil }) == nil
	})
}

// TestStart_DropsALogThatTheSnapshotContradicts has the directory of a node that died between installing a snapshot and
// deleting its log, which reaches beyond the snapshot.
func TestStart_DropsALogThatTheSnapshotContradicts(t *testing.T) {
	t.Parallel()
	for snapshotTerm, wantLast := range map[uint64]uint64{1: 3, 2: 0} {
		node := newCluster(t, 1).nodes[0]
		store, err := logstore.Open(node.config.DataDir, func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		sink, err := node.snapshots.Create(hraft.SnapshotVersionMax, 2, snapshotTerm, hraft.Configuration{}, 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(sink.Close(), store.SetUint64([]byte(logstore.TermKey), 2),
			store.StoreLogs([]*hraft.Log{{Index: 1, Term: 1}, {Index: 2, Term: 1}, {Index: 3, Term: 1}}), store.Close()); err != nil {
			t.Fatal(err)
		}
		stopped, err := OpenStopped(node.config.DataDir, node.snapshots)
		if err != nil {
			t.Fatal(err)
		}
		if err := stopped.Close(); err != nil || stopped.Last != wantLast {
			t.Errorf("snapshot of term %d: a recovery applies the log up to %d (%v), want %d", snapshotTerm, stopped.Last, err, wantLast)
		}
		started, err := Open(t.Context(), node.config, node.machine)
		if err != nil {
			t.Fatal(err)
		}
		last, err := started.store.LastIndex()
		if err := errors.Join(err, started.Close()); err != nil || last != wantLast {
			t.Errorf("snapshot of term %d: the log ends at %d (%v), want %d", snapshotTerm, last, err, wantLast)
		}
	}
}
