package fsm

import (
	"errors"

	"github.com/hivellm/nexus/fsm/internal/watch"
	"github.com/hivellm/nexus/graph/store"
)

// batch applies consecutive log entries and collects their effects in one store batch. The apply lock is held for its
// whole life. Each family of commands has a component, which holds what that family has yet to store or publish.
type batch struct {
	machine *Machine
	state   *state
	records *store.Batch

	// entry and term are the index and term of the log entry that is being applied.
	entry, term uint64
	events      []watch.Event
	// registryChanged says that tenants, plans, keys, databases or cells have changed. They are published together.
	registryChanged bool

	tenants     tenantBatch
	keys        keyBatch
	databases   databaseBatch
	writes      writeBatch
	parts       partBatch
	quotas      quotaBatch
	idempotency idempotencyBatch
	restores    restoreBatch
	cells       cellBatch
	directory   directoryBatch
	moves       moveBatch
	ledger      ledgerBatch
	hub         hubBatch
	billing     billingBatch
	cluster     clusterBatch
	members     memberBatch
	clock       clockBatch
	audit       auditBatch
	skipped     skipBatch
}

// begin resets the machine's batch and returns it. The caller holds apply, and releases the batch before the lock.
func (m *Machine) begin() *batch {
	b := &m.batch
	*b = batch{machine: m, state: m.state, records: m.store.NewBatch(), entry: m.Applied()}
	b.tenants.batch, b.keys.batch, b.databases.batch = b, b, b
	b.writes.batch, b.parts.batch, b.quotas.batch, b.idempotency.batch = b, b, b, b
	b.restores.batch, b.cells.batch, b.directory.batch, b.moves.batch = b, b, b, b
	b.ledger.batch, b.hub.batch, b.billing.batch = b, b, b
	b.cluster.batch, b.members.batch, b.clock.batch, b.audit.batch, b.skipped.batch = b, b, b, b, b
	return b
}

// release drops the batch's references, so that an idle machine retains neither results nor a replaced state.
func (b *batch) release() { *b = batch{} }

// must aborts the batch if err is not nil. Store corruption puts the machine into the unreadable state; any other error
// stops the node.
func (b *batch) must(err error) {
	if errors.Is(err, store.ErrCorrupt) {
		panic(&fatalError{b.entry, err}) // recovered by recoverCorruption
	}
	if err != nil {
		b.machine.fail(b.entry, err)
	}
}

// atLevel reports whether the cluster has reached a feature level. Below that level, Apply must behave as older releases
// do.
func (b *batch) atLevel(level uint32) bool { return b.state.cluster.featureLevel >= level }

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
	b.must(b.records.Commit(b.entry, b.term))
	b.databases.publish()
	if b.writes.deleted.Last != 0 { // before the write is answered, as its client may ask about erasure next
		m.reclaimer.note(b.writes.deleted)
	}
	b.tenants.publishUsage()
	m.events.Notify(b.events)
	now := m.published.Load()
	registry, members, hub := now.registry, now.members, now.hub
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
	if b.ledger.changed || b.registryChanged || b.cluster.changed {
		m.ledgerFeed.signal()
	}
	m.residency.unloadDue(b.state.clock.elapsedMs())
	m.residency.makeRoom(0)
	m.residency.yieldToAccounts(0)
}
