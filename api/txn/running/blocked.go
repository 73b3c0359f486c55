package running

import "github.com/hivellm/nexus/api/txn/lock"

// These limit how many queries, per tenant and per node, may release their slots while they wait for locks. Queries
// beyond the limits keep their slots.
const (
	maxBlockedPerTenant = 2048
	maxBlocked          = 16 << 10
)

// These take their place for queries that wait for another node, and leave most of the exchanges with that node to the others.
const (
	maxElsewherePerTenant = 1024
	maxElsewhere          = 2048
)

// Number returns the number that identifies the query on this node.
func (q *Query) Number() uint64 { return q.number }

// Block marks the query as waiting for locks, and charges it the bytes that the locks occupy. It releases the query's
// slot, because the lock holder may need a slot to finish. The only error is ErrMemory.
func (q *Query) Block(o *lock.Owner, bytes int64) error {
	t := q.table
	if err := t.setMemory(q, &q.memory, bytes); err != nil {
		return err
	}
	q.Set(Waiting)
	q.blocked.Store(o)
	t.mu.Lock()
	defer t.mu.Unlock()
	q.releaseSlot(maxBlockedPerTenant, maxBlocked)
	return nil
}

// BlockElsewhere releases the slot of a query that another node takes long to answer, since it may wait for locks there. Any goroutine
// may call it. It does nothing unless the state is Elsewhere, so Unblock must follow the end of that state.
func (q *Query) BlockElsewhere() {
	q.table.mu.Lock()
	defer q.table.mu.Unlock()
	if q.State() == Elsewhere && !q.slotReleased {
		q.releaseSlot(maxElsewherePerTenant, maxElsewhere)
	}
}

// releaseSlot releases the query's slot, unless that many queries have done so. The caller holds mu.
func (q *Query) releaseSlot(perTenant, total int) {
	t := q.table
	q.slotReleased = q.tenant.blocked < perTenant && t.blocked < total
	if q.slotReleased {
		t.countBlocked(q.tenant, 1)
		t.promote()
	}
}

// Unblock reverses Block. The query regains a slot immediately, even if none is free, because it now holds locks that
// other queries may be waiting for.
func (q *Query) Unblock() {
	q.blocked.Store(nil)
	t := q.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if q.slotReleased {
		q.slotReleased = false
		t.countBlocked(q.tenant, -1)
	}
}

// countBlocked moves n of a tenant's queries from running to blocked; a negative n moves them back. The caller holds
// mu.
func (t *Table) countBlocked(owner *tenant, n int) {
	owner.running -= n
	owner.blocked += n
	t.blocked += n
	t.eligible.update(owner, t.config.PerTenant)
}
