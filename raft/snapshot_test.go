package raft

import (
	"testing"

	hraft "github.com/hashicorp/raft"
)

// slowSnapshots is a machine whose snapshots are written while a test watches.
type slowSnapshots struct {
	*listMachine
	begun, release chan struct{}
}

func (m slowSnapshots) Snapshot() (hraft.FSMSnapshot, error) {
	made, err := m.listMachine.Snapshot()
	return slowSnapshot{made, m}, err
}

type slowSnapshot struct {
	hraft.FSMSnapshot
	machine slowSnapshots
}

func (s slowSnapshot) Persist(sink hraft.SnapshotSink) error {
	close(s.machine.begun)
	<-s.machine.release
	return s.FSMSnapshot.Persist(sink)
}

// TestInstall_DuringOwnSnapshotIsWatched starts an install, as the library does, while this node writes its own
// snapshot. The install must be watched as such, and the log must count from this node's own snapshot.
func TestInstall_DuringOwnSnapshotIsWatched(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	node := c.nodes[0]
	machine := slowSnapshots{node.machine, make(chan struct{}), make(chan struct{})}
	c.startOn(node, machine)
	c.write("before")
	done := make(chan error, 1)
	go func() { done <- node.Compactor().Compact() }()
	<-machine.begun
	sink, err := node.engine.Snapshots().Create(hraft.SnapshotVersionMax, 1000, 1, hraft.Configuration{}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sink.Write([]byte("from the leader")); err != nil {
		t.Fatal(err)
	}
	installs := node.engine.ConsecutiveInstalls()
	if err := sink.Cancel(); err != nil || installs != 1 {
		t.Errorf("cancel: error %v, %d installs recorded; want 1", err, installs)
	}
	close(machine.release)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	c.write("after")
	if entries, _ := node.store.Since(); entries == 0 {
		t.Error("no entry is counted after this node's own snapshot")
	}
}
