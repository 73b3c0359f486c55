package raft

import (
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"
)

// installWatch detects snapshots that are installed again and again without an entry in between.
type installWatch struct {
	mu       sync.Mutex
	installs int    // guarded by mu: without progress, in a row
	stored   uint64 // guarded by mu: entries stored by the last install
}

// maxIdleInstalls is how many installs without progress are tolerated in a row.
const maxIdleInstalls = 2

// begin records an install and reports whether the instance must be rebuilt.
func (w *installWatch) begin(stored uint64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if stored != w.stored {
		w.installs = 0
	}
	w.stored = stored
	w.installs++
	if w.installs <= maxIdleInstalls {
		return false
	}
	w.installs = 0
	return true
}

// watchedSnapshots is the snapshot store that the library uses. The library creates sinks both for this node's own
// snapshots and for installs from the leader, possibly at the same time. Only their use shows which is which: see
// watchedMachine.
type watchedSnapshots struct {
	hraft.SnapshotStore
	node *Node
}

// Create implements hraft.SnapshotStore.
func (s watchedSnapshots) Create(version hraft.SnapshotVersion, index, term uint64, configuration hraft.Configuration,
	configurationIndex uint64, transport hraft.Transport) (hraft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, configuration, configurationIndex, transport)
	if err != nil {
		return nil, err
	}
	watched := newInstallSink(sink, s.node.config.scale(streamIdleLimit), s.node.cutInstall)
	watched.install = func() {
		if s.node.installs.begin(s.node.store.Stored()) {
			s.node.requestRebuild("it installs snapshots without making progress")
		}
	}
	watched.own = func() { s.node.compactedTo.Store(index) }
	return watched, nil
}

// watchedMachine is the machine that the library uses. Persist is called only for this node's own snapshots.
type watchedMachine struct {
	hraft.BatchingFSM
	committedTo *atomic.Uint64
}

// ApplyBatch implements hraft.BatchingFSM. The library calls it instead of Apply, from one goroutine.
func (m watchedMachine) ApplyBatch(entries []*hraft.Log) []any {
	m.committedTo.Store(max(m.committedTo.Load(), entries[len(entries)-1].Index)) // a rebuilt instance passes entries again
	return m.BatchingFSM.ApplyBatch(entries)
}

// Snapshot implements hraft.FSM.
func (m watchedMachine) Snapshot() (hraft.FSMSnapshot, error) {
	made, err := m.BatchingFSM.Snapshot()
	if err != nil {
		return nil, err
	}
	return ownSnapshot{made}, nil
}

type ownSnapshot struct{ hraft.FSMSnapshot }

// Persist implements hraft.FSMSnapshot. It passes on the sink of the machine's own store.
func (s ownSnapshot) Persist(sink hraft.SnapshotSink) error {
	if watched, is := sink.(*installSink); is {
		sink = watched.claim()
	}
	return s.FSMSnapshot.Persist(sink)
}

// cutInstall aborts an install that makes no progress. It runs inside the library's main loop, which would otherwise
// wait for hours.
func (n *Node) cutInstall() {
	if running := n.engine.Load(); running != nil && running.streams != nil {
		n.config.Logger.Warn("aborting a snapshot install that makes no progress", "limit", streamIdleLimit)
		running.streams.cutAccepted()
	}
}

// installSink detects an install without progress, unless claim marks it as this node's own snapshot.
type installSink struct {
	hraft.SnapshotSink
	limit        time.Duration
	idle         *time.Timer
	once         sync.Once
	install, own func() // exactly one of them is called, once; may be nil
}

func newInstallSink(sink hraft.SnapshotSink, limit time.Duration, stuck func()) *installSink {
	return &installSink{SnapshotSink: sink, limit: limit, idle: time.AfterFunc(limit, stuck)}
}

// decide calls is, unless the purpose of the sink is already known.
func (s *installSink) decide(is func()) {
	s.once.Do(func() {
		if is != nil {
			is()
		}
	})
}

// claim marks the sink as that of this node's own snapshot, which has no time limit.
func (s *installSink) claim() hraft.SnapshotSink {
	s.decide(s.own)
	s.idle.Stop()
	return s.SnapshotSink
}

// Write implements io.Writer.
func (s *installSink) Write(data []byte) (int, error) {
	s.decide(s.install)
	s.idle.Reset(s.limit)
	return s.SnapshotSink.Write(data)
}

// Close implements io.Closer.
func (s *installSink) Close() error {
	s.decide(s.install)
	s.idle.Stop()
	return s.SnapshotSink.Close()
}

// Cancel implements hraft.SnapshotSink.
func (s *installSink) Cancel() error {
	s.decide(s.install)
	s.idle.Stop()
	return s.SnapshotSink.Cancel()
}
