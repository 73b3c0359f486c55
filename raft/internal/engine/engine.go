package engine

import (
	"cmp"
	"fmt"
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/round"
)

// Machine is the replicated state machine.
type Machine interface {
	hraft.BatchingFSM
	Applied() uint64
}

// Config holds the settings of an Engine. The fields are documented in raft.Config.
type Config struct {
	NodeID, DataDir string
	Holds           *retention.Holds
	Factor          protocol.Factor
	CommitTimeout   time.Duration // 0 = the protocol's, times Factor
	Snapshots       hraft.SnapshotStore
	BeforeStart     func(firstLogIndex, lastLogIndex uint64, snapshots hraft.SnapshotStore) error
	Fatal           func(reason string)
	Logger          *slog.Logger
}

// Engine runs the library for one node. It is safe for concurrent use, except that Start, Rebuild and Stop must not overlap.
type Engine struct {
	config   Config
	machine  Machine
	store    *logstore.Log
	promises *round.Promises
	connect  func(hclog.Logger) *network.Transport // set by Start; nil without a peer port

	current    atomic.Pointer[instance] // nil until Start
	notify     chan bool
	rebuild    chan string // carries the reason
	installs   installWatch
	transfers  transferWatch
	latencies  latencies
	lastVoters atomic.Pointer[committedVoters]
	// compactedTo is the index of the last snapshot that this node took itself.
	compactedTo atomic.Uint64
	// startedFrom is the index of the newest snapshot at the start of the instance.
	startedFrom atomic.Uint64
	// committedTo is the last entry that the library has passed to the machine. The log is committed up to it.
	committedTo atomic.Uint64
	// resigned is the last term whose leadership this node has given up.
	resigned atomic.Uint64
}

// instance is one run of the library with its transport.
type instance struct {
	raft      *hraft.Raft
	log       retainedLog
	transport *network.Transport // nil without a peer port
}

// signalBuffer keeps the library from blocking while a leadership signal is handled.
const signalBuffer = 16

// New returns an engine that is not started yet.
func New(config Config, machine Machine, store *logstore.Log, promises *round.Promises) *Engine {
	return &Engine{
		config: config, machine: machine, store: store, promises: promises,
		notify: make(chan bool, signalBuffer), rebuild: make(chan string, 1), latencies: newLatencies(),
	}
}

// Start starts the first instance. connect creates the transport for each instance; it is nil for a node without a peer port.
func (e *Engine) Start(connect func(hclog.Logger) *network.Transport) error {
	e.connect = connect
	first, err := e.newInstance()
	if err != nil {
		return err
	}
	e.current.Store(first)
	return nil
}

// Started reports whether Start has succeeded.
func (e *Engine) Started() bool { return e.current.Load() != nil }

// Raft returns the current instance. It must not be called before Start has succeeded.
func (e *Engine) Raft() *hraft.Raft { return e.current.Load().raft }

// Transport returns the transport of the current instance, or nil before Start and without a peer port.
func (e *Engine) Transport() *network.Transport {
	if running := e.current.Load(); running != nil {
		return running.transport
	}
	return nil
}

// LeadershipSignals receives a value when the instance gains or loses leadership. A signal is only a hint to call Elected.
func (e *Engine) LeadershipSignals() <-chan bool { return e.notify }

// newInstance checks the data directory (R24) and starts an instance.
func (e *Engine) newInstance() (*instance, error) {
	last, err := e.store.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("read the raft log's last index: %w", err)
	}
	first, err := e.store.FirstIndex()
	if err != nil {
		return nil, fmt.Errorf("read the raft log's first index: %w", err)
	}
	if e.config.BeforeStart != nil {
		if err := e.config.BeforeStart(first, last, e.config.Snapshots); err != nil {
			return nil, err
		}
	}
	if err := e.checkNoGap(); err != nil {
		return nil, err
	}
	if err := e.continueFromSnapshot(first, last); err != nil {
		return nil, err
	}
	if !e.Started() {
		e.config.Holds.Opened(first, last, fullSegmentBytes(e.config.DataDir))
	}
	started := &instance{log: retainedLog{timedLog{logstore.NewCache(e.store), e.latencies.sync}, e}}
	var carrier hraft.Transport
	if e.connect == nil {
		_, carrier = hraft.NewInmemTransport(hraft.ServerAddress(e.config.NodeID))
	} else {
		started.transport = e.connect(libraryLogger(e.config.Logger))
		carrier = started.transport
	}
	err = e.store.Scan(func() error {
		started.raft, err = hraft.NewRaft(e.config.library(e.notify), watchedMachine{e.machine, &e.committedTo}, started.log,
			promisedStore{e.store, e.promises}, e.Snapshots(), carrier)
		return err
	})
	if err != nil {
		if started.transport != nil {
			_ = started.transport.Close() // the error of the start matters more
		}
		return nil, fmt.Errorf("start raft: %w", err)
	}
	if started.transport != nil {
		started.transport.Bind(started.raft)
	}
	return started, nil
}

// Stop shuts the current instance down, if there is one, and waits for it. It closes the connections before it waits, because
// the instance's goroutines may be blocked on them.
func (e *Engine) Stop() {
	running := e.current.Load()
	if running == nil {
		return
	}
	future := running.raft.Shutdown()
	if running.transport != nil {
		running.transport.Shutdown()
	}
	_ = future.Error() // only waits: the error is always nil
}

// RequestRebuild asks for a new instance because of a fault in the current one. It does not block.
func (e *Engine) RequestRebuild(reason string) {
	select {
	case e.rebuild <- reason:
	default: // already requested
	}
}

// RebuildRequests receives the reason of each request. The receiver must call Rebuild.
func (e *Engine) RebuildRequests() <-chan string { return e.rebuild }

// Rebuild replaces the instance. A failure is fatal.
func (e *Engine) Rebuild(reason string) {
	e.config.Logger.Warn("rebuilding the raft instance", "reason", reason)
	e.Stop()
	fresh, err := e.newInstance()
	if err != nil {
		e.config.Fatal(fmt.Sprintf("raft instance could not be rebuilt: %v", err))
		return
	}
	e.current.Store(fresh)
	e.transfers.reset()
}

// library returns the configuration of an instance.
func (c Config) library(notify chan<- bool) *hraft.Config {
	l := hraft.DefaultConfig()
	l.LocalID = hraft.ServerID(c.NodeID)
	l.HeartbeatTimeout = c.Factor.Scale(protocol.HeartbeatTimeout)
	l.ElectionTimeout = c.Factor.Scale(protocol.HeartbeatTimeout)
	l.LeaderLeaseTimeout = c.Factor.Scale(protocol.LeaseTimeout)
	l.CommitTimeout = cmp.Or(c.CommitTimeout, c.Factor.Scale(protocol.CommitTimeout))
	l.MaxAppendEntries = protocol.MaxAppendEntries
	l.SnapshotInterval = never // package maintenance triggers snapshots (R26)
	l.SnapshotThreshold = math.MaxUint64
	l.NoSnapshotRestoreOnStart = true
	l.ShutdownOnRemove = false // a removed node keeps answering, to say that it was removed
	l.NoLegacyTelemetry = true
	l.NotifyCh = notify
	l.Logger = libraryLogger(c.Logger)
	return l
}

// never is longer than any process lives. It disables a periodic task of the library.
const never = 20 * 365 * 24 * time.Hour

// promisedStore is the library's stable store. The library stores a new term before it acts on it in any way, so delaying that
// write is enough to honour this voter's lease promises.
type promisedStore struct {
	hraft.StableStore
	promises *round.Promises
}

// SetUint64 implements hraft.StableStore.
func (s promisedStore) SetUint64(key []byte, value uint64) error {
	if string(key) == logstore.TermKey {
		s.promises.Enter(value)
	}
	return s.StableStore.SetUint64(key, value)
}
