package running

import "github.com/hivellm/nexus/api/internal/lock"

// Bounds of the queries that wait for locks without a place, of a tenant and of the node. Further ones keep their places.
const (
	maxBlockedPerTenant = 2048
	maxBlocked          = 16 << 10
)

// Number returns the number that identifies the query on this node.
func (q *Query) Number() uint64 { return q.number }

// Block says that the query waits for locks, which take some memory. Its place goes to another query meanwhile, since the holder of
// the locks may need one to finish. The error is ErrMemory.
func (q *Query) Block(o *lock.Owner, bytes int64) error {
	t := q.table
	if err := t.hold(q, &q.memory, bytes); err != nil {
		return err
	}
	q.Set(Waiting)
	q.blocked.Store(o)
	t.mu.Lock()
	defer t.mu.Unlock()
	if q.placeless = q.tenant.blocked < maxBlockedPerTenant && t.blocked < maxBlocked; q.placeless {
		t.countBlocked(q.tenant, 1)
		t.promote()
	}
	return nil
}

// Unblock ends Block. The query has its place back at once, even if none is free: others wait for its locks now.
func (q *Query) Unblock() {
	q.blocked.Store(nil)
	t := q.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if q.placeless {
		q.placeless = false
		t.countBlocked(q.tenant, -1)
	}
}

// countBlocked moves queries from the running ones to the blocked ones, or back. The caller holds mu.
func (t *Table) countBlocked(owner *tenant, n int) {
	owner.running -= n
	owner.blocked += n
	t.blocked += n
	t.eligible.update(owner, t.config.PerTenant)
}
