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

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/fsm/snapshot"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// StoreOptions tune the store. Its name stands here because only this package and graph may know the store's (LAW 3).
type StoreOptions = store.Options

// Config is what Open needs.
type Config struct {
	// Dir is the machine's own directory: the live store and the snapshots.
	Dir string
	// ClusterID is the cluster that the node's files say; a snapshot of another one is refused. "" checks nothing.
	ClusterID string
	Logger    *slog.Logger
	Store     StoreOptions
	// MemoryBudgetBytes bounds what the databases in memory take together; 0 = no bound.
	MemoryBudgetBytes uint64
	// SkipEntries are entries of the log that are passed over whole, whatever they say: an operator's last way out (R34). All
	// nodes must pass over the same.
	SkipEntries []uint64
	// Fatal ends the process: the machine cannot go on at an index. It should not return; nil or returning panics.
	Fatal func(index uint64, err error)
}

// Machine is the replicated state machine. Raft calls Apply, ApplyBatch, Snapshot and Restore; everything else is safe
// for concurrent use.
type Machine struct {
	config    Config
	live      *store.Live
	snapshots *snapshot.Store
	watches   *watches
	offers    *offers
	voted     marks
	window    windowCursor
	impaired  impaired
	scrub     scrub
	progress  progress
	damaged   chan struct{}
	residency residency
	loads     loadCalls
	blind     atomic.Pointer[error]
	stale     atomic.Bool // Raft's snapshot is damaged
	twinned   bool        // it is a twin: see Adopt

	published atomic.Pointer[published]

	// handles guards store: readers of the store hold it shared, Restore and Close alone. Taken before apply.
	handles sync.RWMutex
	store   *store.Store // nil once closed

	// apply is held for a batch (R21). It guards state and what database says.
	apply sync.Mutex
	state *state
	// unbuilt are the databases in memory that lack indexes; guarded by apply. indexWork is told when one is added.
	unbuilt   []*database
	indexWork chan struct{}
	// foldWork is told when a layer may be folded.
	foldWork chan struct{}
	// ledgerNews and wanted are told by apply; each holds one.
	ledgerNews chan struct{}
	wanted     chan []tenancy.ID

	ledgerChanges ledgerChanges
	// disagreements are the last ones found by digest marks; guarded by apply.
	disagreements []Disagreement
}

var _ hraft.BatchingFSM = (*Machine)(nil)

// published is what readers see of the machine, at one applied index.
type published struct {
	applied  uint64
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

func newMachine(config Config) *Machine {
	m := &Machine{
		config: config, watches: newWatches(), offers: newOffers(), damaged: make(chan struct{}, 1), indexWork: make(chan struct{}, 1),
		foldWork: make(chan struct{}, 1), ledgerNews: make(chan struct{}, 1), wanted: make(chan []tenancy.ID, 1),
	}
	m.impaired.places = newIndex(Place.Compare)
	m.residency.tenants.init()
	m.residency.setBudget(config.MemoryBudgetBytes)
	m.wantFold() // a node that stopped may have left some
	return m
}

// Close tells the watches and closes the store with a flush. Raft must be shut down before.
func (m *Machine) Close() error {
	m.watches.endAll(OutcomeClosed, 0)
	m.handles.Lock()
	defer m.handles.Unlock()
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.store == nil {
		return nil
	}
	err := errors.Join(m.scrub.end(), m.store.Close())
	m.store = nil
	return err
}

// Applied returns the index of the last entry whose effect is published.
func (m *Machine) Applied() uint64 { return m.published.Load().applied }

// AppliedTerm returns the term of the last TermStart applied in an entry of its own term, 0 before the first.
func (m *Machine) AppliedTerm() uint64 { return m.published.Load().clock.term }

// TermIndex returns the index of that TermStart.
func (m *Machine) TermIndex() uint64 { return m.published.Load().clock.termIndex }

// LogTimeMs returns log time in Unix milliseconds (R29).
func (m *Machine) LogTimeMs() int64 { return m.published.Load().clock.logTimeMs }

// ClusterID returns the id that ClusterInit gave, "" before it.
func (m *Machine) ClusterID() string { return m.published.Load().cluster.id }

// Epoch returns how often the cluster was restored or recovered.
func (m *Machine) Epoch() uint32 { return m.published.Load().cluster.epoch }

// FeatureLevel returns the level that the leader may propose (R17).
func (m *Machine) FeatureLevel() uint32 { return m.published.Load().cluster.featureLevel }

// HasBoltRows reports whether all nodes know rows in Bolt's form.
func (m *Machine) HasBoltRows() bool { return m.FeatureLevel() >= command.LevelBoltRows }

// HasRPCRows reports whether all nodes know rows in the form of RPC.
func (m *Machine) HasRPCRows() bool { return m.FeatureLevel() >= command.LevelOperations }

// AllowsSegments reports whether no node will go back to a release that keeps its Raft log in one file.
func (m *Machine) AllowsSegments() bool { return m.FeatureLevel() >= command.LevelSegments }

// AllowsLeases reports whether no node will go back to a release that knows no read leases.
func (m *Machine) AllowsLeases() bool { return m.FeatureLevel() >= command.LevelSegments }

// CheckSearch returns a *LevelError unless all nodes know vectors as values, and vector and full-text indexes. A draft takes it
// as [graph.DraftLimits].NoSearch.
func (m *Machine) CheckSearch() error {
	if has := m.FeatureLevel(); has < command.LevelSearch {
		return &LevelError{What: "vectors and search indexes", Needs: command.LevelSearch, Has: has}
	}
	return nil
}

// CheckTypedSchema is CheckSearch for [graph.DraftLimits].NoTypedSchema.
func (m *Machine) CheckTypedSchema() error {
	if has := m.FeatureLevel(); has < command.LevelOperations {
		return &LevelError{What: "text, point and lookup indexes and property type constraints", Needs: command.LevelOperations, Has: has}
	}
	return nil
}

// CheckAnalyzers is CheckSearch for [graph.DraftLimits].NoNewAnalyzers.
func (m *Machine) CheckAnalyzers() error {
	if has := m.FeatureLevel(); has < command.LevelAnalyzers {
		return &LevelError{What: "full-text indexes with version 2 of the analysers", Needs: command.LevelAnalyzers, Has: has}
	}
	return nil
}

// MaxDatabaseBytes returns what one database may hold in storage bytes; tenancy.MaxLimit stands for no limit.
func (m *Machine) MaxDatabaseBytes() uint64 { return m.published.Load().cluster.maxDatabaseBytes }

// Registry returns the newest published snapshot of tenants, keys and databases.
func (m *Machine) Registry() *Registry { return m.published.Load().registry }

// Snapshots returns the store of Raft's snapshots.
func (m *Machine) Snapshots() hraft.SnapshotStore { return m.snapshots }

// SnapshotTaken returns when the newest snapshot was written; zero if there is none.
func (m *Machine) SnapshotTaken() (time.Time, error) { return m.snapshots.Taken() }

// Flush writes what has been applied to disk, so that a start has it without the log.
func (m *Machine) Flush() error {
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return errClosed
	}
	return m.store.Flush()
}

// DiskUsage returns how many bytes of disk the live store takes.
func (m *Machine) DiskUsage() uint64 {
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return 0
	}
	return m.store.DiskUsage()
}

// WaitApplied returns once Applied is at least index, or with the context's cause.
func (m *Machine) WaitApplied(ctx context.Context, index uint64) error {
	return m.progress.wait(ctx, func() bool { return m.Applied() >= index })
}

// WaitTerm returns the term of the last TermStart applied, once it is above after.
func (m *Machine) WaitTerm(ctx context.Context, after uint64) (uint64, error) {
	err := m.progress.wait(ctx, func() bool { return m.AppliedTerm() > after })
	return m.AppliedTerm(), err
}

// Meta returns the figures of a database's applied version, without loading it.
func (m *Machine) Meta(t tenancy.ID, db tenancy.DatabaseID) (graph.Meta, error) {
	d := m.Registry().find(place{t, db})
	if d == nil {
		return graph.Meta{}, ErrDatabaseUnknown
	}
	return d.published.Load().meta, nil
}

// Digests returns the figures of all databases, by tenant and number, at one applied index. Where this node found its
// records damaged, the digest is theirs and not what the meta record says.
func (m *Machine) Digests() (applied uint64, list []DatabaseDigest) {
	registry := m.Registry()
	databases := slices.Collect(registry.databasesFrom(Place{}))
	versions := make([]*version, 0, len(databases))
	m.apply.Lock() // only while a pointer is read for each database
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
		list = append(list, digestOf(d, versions[i].meta))
	}
	return now.applied, list
}

// publishAll shows the whole state as it stands at an applied index. It needs apply, or nobody else yet.
func (m *Machine) publishAll(applied uint64) {
	m.ledgerChanges.record(nil, true, func() {
		m.publish(applied, m.state.registry(), m.state.members.Copy(), m.state.ledger.shown(), m.state.hub.copied())
	})
	m.tellLedger()
}

func (m *Machine) publish(applied uint64, registry *Registry, members ordered.Map[string, memberMark], books ledgerState, hub hubState) {
	m.published.Store(&published{
		applied: applied, cluster: m.state.cluster, clock: m.state.clock, registry: registry, members: members,
		ledger: books, hub: hub, audit: m.state.audit, passed: m.state.unreadable, lost: m.state.lost,
	})
	m.progress.broadcast()
}

// publishedIndex is the applied index, 0 while the machine opens.
func (m *Machine) publishedIndex() uint64 {
	if p := m.published.Load(); p != nil {
		return p.applied
	}
	return 0
}

// fail stops the node: it cannot go on at an index. It does not return.
func (m *Machine) fail(index uint64, err error) {
	m.config.Logger.Error("the state machine cannot go on", "index", index, "error", err.Error())
	if m.config.Fatal != nil {
		m.config.Fatal(index, err)
	}
	panic(&fatalError{index, err})
}

// fatalError is what fail panics with.
type fatalError struct {
	index uint64
	err   error
}

// Error implements error.
func (e *fatalError) Error() string {
	return fmt.Sprintf("state machine stopped at index %d: %v", e.index, e.err)
}

// progress lets readers wait for what is published.
type progress struct {
	mu      sync.Mutex
	changed chan struct{} // guarded by mu; nil while nobody waits; closed by the next broadcast
}

func (p *progress) broadcast() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed != nil {
		close(p.changed)
		p.changed = nil
	}
}

// next is closed by the next broadcast.
func (p *progress) next() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return p.changed
}

func (p *progress) wait(ctx context.Context, reached func() bool) error {
	for !reached() {
		changed := p.next()
		if reached() {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}
