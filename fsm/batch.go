package fsm

import (
	"errors"

	"github.com/hivellm/nexus/graph/store"
)

// batch applies consecutive log entries and collects their effects in one store batch. The apply lock is held for its
// whole life. Each family of commands has a component, which holds what that family has yet to store or publish.
// A component's fields name the others that it calls; it has no reference to the batch.
type batch struct {
	batchContext
	machine *StateMachine
	events  []watchEvent

	tenants     tenantBatch
	keys        keyBatch
	databases   databaseBatch
	writes      writeBatch
	parts       partBatch
	streams     streamBatch
	quotas      quotaBatch
	idempotency idempotencyBatch
	restores    restoreBatch
	cells       cellBatch
	directory   directoryBatch
	moves       moveBatch
	imports     importBatch
	ledger      ledgerBatch
	hub         hubBatch
	billing     billingBatch
	cluster     clusterBatch
	members     memberBatch
	clock       clockBatch
	audit       auditBatch
	skipped     skipBatch
}

// batchContext is what all components of a batch share.
type batchContext struct {
	state   *state
	records *store.Batch
	stopper interface{ fail(index uint64, err error) }
	// gateway follows the keys of HiveHub that end in a tenant's record, whichever command stores that.
	gateway  interface{ endAtGateway(hubID string) }
	patience *patience

	// entry and term are the index and term of the log entry that is being applied.
	entry, term uint64
	// registryChanged says that tenants, plans, keys, databases or cells have changed. They are published together.
	registryChanged bool
}

// committedState is the state that readers see, without the changes of the current batch.
type committedState interface {
	Registry() *Registry
	Members() Members
}

// begin resets the machine's batch and returns it. The caller holds apply, and releases the batch before the lock.
func (m *StateMachine) begin() *batch {
	b := &m.batch
	*b = batch{machine: m, batchContext: batchContext{state: m.state, records: m.store.NewBatch(), stopper: m, entry: m.Applied()}}
	b.patience = m.patience
	b.connect(m)
	return b
}

// connect gives each component its dependencies.
func (b *batch) connect(m *StateMachine) {
	c := &b.batchContext
	c.gateway = &b.hub
	b.tenants = tenantBatch{
		batchContext: c, keys: &b.keys, databases: &b.databases, cells: &b.cells, moves: &b.moves,
		ledger: &b.ledger, hub: &b.hub, billing: &b.billing,
	}
	b.keys = keyBatch{batchContext: c, tenants: &b.tenants, cells: &b.cells, clock: &b.clock}
	b.databases = databaseBatch{batchContext: c, tenants: &b.tenants, residency: m.residency, unbuilt: m.unbuilt, expiries: &m.expiries, streams: &b.streams}
	b.streams = streamBatch{batchContext: c}
	b.writes = writeBatch{
		batchContext: c, tenants: &b.tenants, databases: &b.databases, parts: &b.parts, quotas: &b.quotas, ledger: &b.ledger,
		idempotency: &b.idempotency, offers: m.offers, integrity: m.integrity, coldSchemas: &m.coldSchemas,
	}
	b.parts = partBatch{
		batchContext: c, databases: &b.databases, writes: &b.writes, quotas: &b.quotas, idempotency: &b.idempotency,
		offers: m.offers, residency: m.residency, merger: m.merger,
	}
	b.quotas = quotaBatch{batchContext: c, idempotency: &b.idempotency, cluster: &b.cluster}
	b.idempotency = idempotencyBatch{batchContext: c}
	b.restores = restoreBatch{
		batchContext: c, tenants: &b.tenants, databases: &b.databases, parts: &b.parts, quotas: &b.quotas,
		ledger: &b.ledger, clock: &b.clock, idempotency: &b.idempotency, residency: m.residency,
	}
	b.cells = cellBatch{
		batchContext: c, tenants: &b.tenants, keys: &b.keys, databases: &b.databases, moves: &b.moves,
		hub: &b.hub, imports: &b.imports,
	}
	b.imports = importBatch{
		batchContext: c, tenants: &b.tenants, keys: &b.keys, restores: &b.restores, cells: &b.cells, directory: &b.directory, moves: &b.moves, hub: &b.hub,
	}
	b.directory = directoryBatch{batchContext: c}
	b.moves = moveBatch{
		batchContext: c, tenants: &b.tenants, keys: &b.keys, databases: &b.databases, parts: &b.parts,
		idempotency: &b.idempotency, restores: &b.restores, cells: &b.cells, ledger: &b.ledger, hub: &b.hub,
		billing: &b.billing, clock: &b.clock,
	}
	b.ledger = ledgerBatch{batchContext: c, tenants: &b.tenants, residency: m.residency}
	b.hub = hubBatch{
		batchContext: c, tenants: &b.tenants, keys: &b.keys, cells: &b.cells, billing: &b.billing,
		clock: &b.clock, logger: m.config.Logger,
	}
	b.billing = billingBatch{batchContext: c, tenants: &b.tenants, ledger: &b.ledger, cluster: &b.cluster}
	b.cluster = clusterBatch{
		batchContext: c, tenants: &b.tenants, keys: &b.keys, parts: &b.parts, quotas: &b.quotas,
		cells: &b.cells, ledger: &b.ledger, billing: &b.billing, members: &b.members, audit: &b.audit,
		offers: m.offers, integrity: m.integrity, committed: m,
	}
	b.members = memberBatch{batchContext: c, ledger: &b.ledger}
	b.clock = clockBatch{batchContext: c, keys: &b.keys, restores: &b.restores, hub: &b.hub, billing: &b.billing}
	b.audit = auditBatch{batchContext: c}
	b.skipped = skipBatch{batchContext: c, logger: m.config.Logger}
}

// release drops the batch's references, so that an idle machine retains neither results nor a replaced state.
func (b *batch) release() { *b = batch{} }

// must aborts the batch if err is not nil. Store corruption puts the machine into the unreadable state; any other error
// stops the node.
func (b *batchContext) must(err error) {
	if errors.Is(err, store.ErrCorrupt) {
		panic(&fatalError{b.entry, err}) // recovered by recoverCorruption
	}
	if err != nil {
		b.stopper.fail(b.entry, err)
	}
}

// atLevel reports whether the cluster has reached a feature level. Below that level, Apply must behave as older releases
// do.
func (b *batchContext) atLevel(level uint32) bool { return b.state.cluster.featureLevel >= level }

// commit writes the batch to the store and then makes it visible in this order: database versions, watch outcomes,
// applied index (R10). Finally it evicts tenants if the memory budget is exceeded.
func (b *batch) commit() {
	m := b.machine
	sys := b.records.System()
	sys.Set(store.Cluster, clockSuffix, encodeClock(b.state.clock))
	if b.state.clock.time.Begun() {
		sys.Set(store.Cluster, timeSuffix, b.state.clock.time.Encode())
	}
	if b.cluster.changed {
		sys.Set(store.Cluster, clusterSuffix, encodeCluster(b.state.cluster))
	}
	if b.skipped.changed {
		sys.Set(store.Cluster, unreadableSuffix, encodeUnreadable(b.state.unreadable))
	}
	if b.audit.changed {
		sys.Set(store.Cluster, auditSuffix, encodeAudit(b.state.audit))
	}
	b.billing.updateOutbox()
	b.streams.save()
	b.must(b.records.Commit(b.entry, b.term))
	b.databases.publish()
	if b.writes.deleted.Last != 0 { // before the write is answered, as its client may ask about erasure next
		m.reclaimer.note(b.writes.deleted)
	}
	b.tenants.publishUsage()
	m.events.Notify(b.events)
	now := m.published.Load()
	registry := now.registry
	members := now.members
	hub := now.hub
	if b.registryChanged || b.cluster.changed {
		registry = b.state.registry()
	}
	if b.members.changed {
		members = b.state.members.Copy()
	}
	books := now.ledger
	if b.ledger.changed {
		books = m.state.ledger.snapshot()
	}
	if b.hub.changed || b.billing.changed {
		hub = b.state.hub.snapshot()
	}
	m.ledgerFeed.record(b.tenants.changed, false, func() { m.publish(b.entry, registry, members, books, hub) })
	m.feed.publish(&b.streams)
	if b.ledger.changed || b.registryChanged || b.cluster.changed {
		m.ledgerFeed.signal()
	}
	m.residency.unloadDue(b.state.clock.elapsedMs())
	m.residency.makeRoom(0)
	m.residency.yieldToAccounts(0)
}
