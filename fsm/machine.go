package fsm

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// StoreOptions configures the store. It is aliased here because only fsm and graph may import package store (LAW 3).
type StoreOptions = store.Options

// Config configures a StateMachine.
type Config struct {
	// Dir is the directory that holds the live store and the snapshots.
	Dir string
	// ClusterID is the id of the cluster that this node belongs to. Snapshots of other clusters are rejected. If it is
	// empty, this check is skipped.
	ClusterID string
	Logger    *slog.Logger
	Store     StoreOptions
	Cache     CacheOptions
	// MemoryBudgetBytes limits the total size of the databases in memory. 0 means no limit.
	MemoryBudgetBytes uint64
	// SkipEntries lists the indexes of log entries to skip without applying them. It is an operator's last resort for
	// an entry that crashes every node (R34), and must be the same on all nodes.
	SkipEntries []uint64
	// Fatal is called when the machine cannot continue at a log index, and should exit the process. If it is nil or
	// returns, the machine panics.
	Fatal func(index uint64, err error)
}

// StateMachine is the replicated state machine. Raft calls Apply, ApplyBatch, Snapshot and Restore; everything else is safe
// for concurrent use.
type StateMachine struct {
	config    Config
	live      *store.Live
	snapshots *snapshot.Store

	watches    *Watches
	events     eventSink // receives the outcomes of applied commands, for the watches
	offers     *Offers
	residency  *GraphCache
	cache      *Cache
	indexer    *Indexer
	unbuilt    *indexQueue
	integrity  *Integrity
	merger     *LayerMerger
	ledgerFeed *LedgerFeed
	reclaimer  *Reclaimer
	patience   *patience
	expiries   Expiries
	feed       Feed

	progress      condition // signalled whenever a state is published
	unreadableErr atomic.Pointer[error]
	stale         atomic.Bool // set when the newest Raft snapshot is found corrupt
	isShadow      bool        // set for the temporary machine that Adopt replays the log into

	published atomic.Pointer[published]

	// restoring is held while a snapshot is installed or the store is discarded. It is acquired before handles.
	restoring sync.Mutex
	// handles guards store. Readers of the store hold it shared; replacing or closing the store holds it exclusively.
	// It is acquired before apply.
	handles sync.RWMutex
	store   *store.Store // nil once closed

	// apply is the apply lock, held while a batch of entries is applied (R21). It guards state, batch, coldSchemas and the
	// mutable fields of each database.
	apply       sync.Mutex
	state       *state
	batch       batch // reused, so that applying an entry allocates no batch
	coldSchemas coldSchemas
}

var _ hraft.BatchingFSM = (*StateMachine)(nil)

// published is the immutable snapshot of the state that readers see, at one applied index.
type published struct {
	applied  uint64
	at       time.Time // of the publication, only for StateMachine.Time
	cluster  clusterRecord
	clock    clockRecord
	registry *Registry
	members  ordered.Map[string, memberMark]
	ledger   ledgerState
	hub      hubState
	audit    auditState
	passed   unreadableState
	lost     bool
}

// Close ends all watches, then flushes and closes the store. Raft must be shut down first.
func (m *StateMachine) Close() error {
	m.watches.EndAll(OutcomeClosed, 0)
	m.handles.Lock()
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.store == nil {
		return nil
	}
	m.cache.flushChanged()
	err := errors.Join(m.integrity.scrub.end(), m.store.Close())
	m.store = nil
	return err
}

// Applied returns the index of the last entry whose effect is published.
func (m *StateMachine) Applied() uint64 { return m.published.Load().applied }

// AppliedTerm returns the Raft term of the last successfully applied TermStart command, or 0 if there was none.
func (m *StateMachine) AppliedTerm() uint64 { return m.published.Load().clock.term }

// TermIndex returns the log index of the last successfully applied TermStart command.
func (m *StateMachine) TermIndex() uint64 { return m.published.Load().clock.termIndex }

// LogTimeMs returns the time of the last applied entry, with provisional jumps, in Unix milliseconds (R29).
func (m *StateMachine) LogTimeMs() int64 { return m.published.Load().clock.logTimeMs }

// ClusterID returns the cluster's id, or "" until the ClusterInit command is applied.
func (m *StateMachine) ClusterID() string { return m.published.Load().cluster.id }

// Epoch returns how often the cluster was restored or recovered.
func (m *StateMachine) Epoch() uint32 { return m.published.Load().cluster.epoch }

// FeatureLevel returns the cluster's feature level, which determines the commands that the leader may propose (R17).
func (m *StateMachine) FeatureLevel() uint32 { return m.published.Load().cluster.featureLevel }

// MaxDatabaseBytes returns the cluster-wide limit on a database's stored size. tenancy.MaxLimit means no limit.
func (m *StateMachine) MaxDatabaseBytes() uint64 { return m.published.Load().cluster.maxDatabaseBytes }

// Registry returns the newest published snapshot of tenants, keys and databases.
func (m *StateMachine) Registry() *Registry { return m.published.Load().registry }

// Snapshots returns the store of Raft's snapshots.
func (m *StateMachine) Snapshots() hraft.SnapshotStore { return m.snapshots }

// SnapshotTaken returns when the newest snapshot was written; zero if there is none.
func (m *StateMachine) SnapshotTaken() (time.Time, error) { return m.snapshots.Taken() }

// Flush writes the applied state to disk, so that a restart does not have to replay it from the log.
func (m *StateMachine) Flush() error {
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return errClosed
	}
	return m.store.Flush()
}

// DiskUsage returns how many bytes of disk the live store takes.
func (m *StateMachine) DiskUsage() uint64 {
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return 0
	}
	return m.store.DiskUsage()
}

// WaitApplied blocks until the applied index is at least index. If the context ends first, it returns the context's
// cause.
func (m *StateMachine) WaitApplied(ctx context.Context, index uint64) error {
	return m.progress.Wait(ctx, func() bool { return m.Applied() >= index })
}

// WaitTerm blocks until the applied term is greater than after, and returns it.
func (m *StateMachine) WaitTerm(ctx context.Context, after uint64) (uint64, error) {
	err := m.progress.Wait(ctx, func() bool { return m.AppliedTerm() > after })
	return m.AppliedTerm(), err
}

// Meta returns the metadata (counts, size, digest, stamp) of a database's applied version without loading the database.
func (m *StateMachine) Meta(t tenancy.ID, db tenancy.DatabaseID) (graph.Meta, error) {
	d := m.Registry().find(place{t, db})
	if d == nil {
		return graph.Meta{}, ErrDatabaseUnknown
	}
	return d.published.Load().meta, nil
}

// Digests returns the metadata of all databases at one applied index, ordered by tenant and database number. For a
// database that is damaged on this node, the digest reflects the damaged records instead of the stored metadata. The name
// of a database that is not live is followed by the id of its set.
func (m *StateMachine) Digests() (applied uint64, list []DatabaseDigest) {
	registry := m.Registry()
	databases := slices.Collect(registry.databasesFrom(Place{}))
	versions := make([]*version, 0, len(databases))
	m.apply.Lock() // held only to read one pointer per database
	now := m.published.Load()
	if now.registry != registry {
		databases = slices.AppendSeq(databases[:0], now.registry.databasesFrom(Place{}))
	}
	for _, d := range databases {
		versions = append(versions, d.published.Load())
	}
	m.apply.Unlock()
	list = slices.Grow(list, len(databases))
	for i, d := range databases {
		digest := digestOf(d, versions[i].meta)
		if t, ok := now.registry.tenants.Get(d.place.tenant.Number()); ok && !t.isLive(d) {
			digest.Name = fmt.Sprintf("%s (restore %d)", d.Name, t.setOf(d.Number).ID)
		}
		list = append(list, digest)
	}
	return now.applied, list
}

// publishAll publishes the entire state at an applied index. The caller holds apply, or has exclusive access to the
// machine.
func (m *StateMachine) publishAll(applied uint64) {
	m.ledgerFeed.record(nil, true, func() {
		m.publish(applied, m.state.registry(), m.state.members.Copy(), m.state.ledger.snapshot(), m.state.hub.snapshot())
	})
	m.ledgerFeed.signal()
}

func (m *StateMachine) publish(applied uint64, registry *Registry, members ordered.Map[string, memberMark], books ledgerState, hub hubState) {
	m.published.Store(&published{
		applied: applied, at: time.Now(), cluster: m.state.cluster, clock: m.state.clock, registry: registry, members: members,
		ledger: books, hub: hub, audit: m.state.audit, passed: m.state.unreadable, lost: m.state.lost,
	})
	m.progress.Broadcast()
}

// publishedIndex returns the applied index, or 0 if nothing has been published yet during Open.
func (m *StateMachine) publishedIndex() uint64 {
	if p := m.published.Load(); p != nil {
		return p.applied
	}
	return 0
}

// fail logs a fatal error at a log index and stops the node. It does not return.
func (m *StateMachine) fail(index uint64, err error) {
	m.config.Logger.Error("the state machine cannot continue", "index", index, "error", err.Error())
	if m.config.Fatal != nil {
		m.config.Fatal(index, err)
	}
	panic(&fatalError{index, err})
}

// fatalError is the panic value of a machine that cannot continue.
type fatalError struct {
	index uint64
	err   error
}

// Error implements error.
func (e *fatalError) Error() string {
	return fmt.Sprintf("state machine stopped at index %d: %v", e.index, e.err)
}
