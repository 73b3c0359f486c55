package fsm

import (
	"log/slog"
	"sync"

	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// environment is what the components that work on databases share with Apply: the two locks, the live store and the
// published registry. It gives them no way to change the replicated state.
type environment struct {
	logger *slog.Logger
	// handles and apply are the machine's locks. handles is acquired first.
	handles *sync.RWMutex
	apply   *sync.Mutex
	// store returns the live store, or nil once it is closed. Its caller holds handles or apply.
	store func() *store.Store
	// registry returns the newest published tenants and databases.
	registry func() *Registry
	patience *patience
}

// newMachine creates a machine without a store, and connects its components.
func newMachine(config Config) *StateMachine {
	m := &StateMachine{
		config: config, watches: newWatches(), offers: newOffers(), unbuilt: &indexQueue{work: make(chan struct{}, 1)},
	}
	m.events = m.watches
	m.expiries.machine = m
	m.feed.machine = m
	m.feed.waiting = map[tenancy.ID]*feedWaiters{}
	m.patience = newPatience()
	m.reclaimer = &Reclaimer{machine: m}
	env := environment{logger: config.Logger, handles: &m.handles, apply: &m.apply, registry: m.Registry,
		store: func() *store.Store { return m.store }, patience: m.patience,
	}
	m.integrity = &Integrity{env: env, damaged: make(chan struct{}, 1)}
	m.integrity.impaired.places = newIndex(Place.Compare)
	m.cache = newCache(env, config.Cache)
	m.residency = &GraphCache{
		env: env, cache: m.cache, integrity: m.integrity, unbuilt: m.unbuilt,
		tenant: func(number uint64) (*tenant, bool) { return m.state.tenants.Get(number) },
		wanted: make(chan []tenancy.ID, 1), configuredBytes: config.MemoryBudgetBytes,
	}
	m.residency.tenants.init()
	m.residency.setBudget(config.MemoryBudgetBytes)
	m.indexer = &Indexer{env: env, unbuilt: m.unbuilt, residency: m.residency, progress: &m.progress}
	m.ledgerFeed = &LedgerFeed{ledger: m.Ledger, changed: make(chan struct{}, 1)}
	m.merger = &LayerMerger{env: env, work: make(chan struct{}, 1), layered: func() []*database {
		if m.StoreUnreadable() != nil {
			return nil
		}
		return m.state.layered
	}}
	m.merger.signal() // the previous run may have left unmerged layers
	return m
}

// Residency returns the component that decides which databases are in memory.
func (m *StateMachine) Residency() *GraphCache { return m.residency }

// Cache returns the component that keeps images of large databases on disk.
func (m *StateMachine) Cache() *Cache { return m.cache }

// Indexer returns the component that builds indexes in the background.
func (m *StateMachine) Indexer() *Indexer { return m.indexer }

// Integrity returns the component that detects damaged databases.
func (m *StateMachine) Integrity() *Integrity { return m.integrity }

// LayerMerger returns the component that merges the layers of multi-part writes in the background.
func (m *StateMachine) LayerMerger() *LayerMerger { return m.merger }

// LedgerFeed returns the component that reports changes of the ledger.
func (m *StateMachine) LedgerFeed() *LedgerFeed { return m.ledgerFeed }
