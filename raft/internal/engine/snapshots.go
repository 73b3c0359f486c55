package engine

import (
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/network"
)

// Snapshots returns the snapshot store as the library sees it, which watches installs.
func (e *Engine) Snapshots() hraft.SnapshotStore { return watchedSnapshots{e.config.Snapshots, e} }

// LastOwnSnapshot returns the index of the last snapshot that this node has taken itself since it was opened.
func (e *Engine) LastOwnSnapshot() uint64 { return e.compactedTo.Load() }

// ConsecutiveInstalls returns how many snapshots have been installed in a row without an entry in between.
func (e *Engine) ConsecutiveInstalls() int {
	e.installs.mu.Lock()
	defer e.installs.mu.Unlock()
	return e.installs.installs
}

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

// watchedSnapshots wraps each sink in an installSink. The library creates sinks both for this node's own snapshots and for installs
// from the leader, possibly at the same time. They can only be told apart by their use: see ownSnapshot.
type watchedSnapshots struct {
	hraft.SnapshotStore
	engine *Engine
}

// Create implements hraft.SnapshotStore.
func (s watchedSnapshots) Create(version hraft.SnapshotVersion, index, term uint64, configuration hraft.Configuration,
	configurationIndex uint64, carrier hraft.Transport) (hraft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, configuration, configurationIndex, carrier)
	if err != nil {
		return nil, err
	}
	watched := newInstallSink(sink, s.engine.config.Factor.Scale(network.IdleLimit), s.engine.abortInstall)
	watched.install = func() {
		if s.engine.installs.begin(s.engine.store.Stored()) {
			s.engine.RequestRebuild("it installs snapshots without making progress")
		}
	}
	watched.own = func() { s.engine.compactedTo.Store(index) }
	return watched, nil
}

// watchedMachine wraps the machine for the library. It records how far the log is committed, and marks this node's own snapshots.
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

// ownSnapshot is a snapshot that this node takes itself. The library never calls Persist for an install.
type ownSnapshot struct{ hraft.FSMSnapshot }

// Persist implements hraft.FSMSnapshot. It unwraps the sink, so that the machine gets the one that its own store created.
func (s ownSnapshot) Persist(sink hraft.SnapshotSink) error {
	if watched, is := sink.(*installSink); is {
		sink = watched.claim()
	}
	return s.FSMSnapshot.Persist(sink)
}

// abortInstall ends an install that makes no progress by closing its connection. The install runs in the library's main loop, which
// would otherwise block for hours.
func (e *Engine) abortInstall() {
	if current := e.Transport(); current != nil {
		e.config.Logger.Warn("aborting a snapshot install that makes no progress", "limit", network.IdleLimit)
		current.CloseInbound()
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

// decide calls is, unless the purpose of the sink has already been decided.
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
