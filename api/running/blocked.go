package running

import "github.com/hivellm/nexus/api/internal/lock"

// These limit how many queries, per tenant and per node, may release their slots while they wait for locks. Queries
// beyond the limits keep their slots.
const (
	maxBlockedPerTenant = 2048
	maxBlocked          = 16 << 10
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
	if q.slotReleased = q.tenant.blocked < maxBlockedPerTenant && t.blocked < maxBlocked; q.slotReleased {
		t.countBlocked(q.tenant, 1)
		t.promote()
	}
	return nil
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
