package meter

import (
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// A node reports usage for tenants in the order in which they became active. Up to minReportedPerSecond tenants are
// reported every second. If more are waiting, their reports are spread over spreadSeconds, so that one log item covers
// several requests of a tenant. If traffic is too low for such batching to help, the node reports maxReportedPerSecond
// tenants a second, which is also the upper bound.
const (
	minReportedPerSecond = 256
	maxReportedPerSecond = ledger.MaxTickItems / 2
	spreadSeconds        = 30
)

// reportQueue holds the tenants whose usage must be reported to the leader. A tenant is in each list at most once.
type reportQueue struct {
	// charged counts the requests of all tenants since the last regular report.
	charged atomic.Uint64

	mu sync.Mutex // guards the fields below
	// regular holds the tenants for the once-a-second reports, and urgent those that go into the very next report.
	regular, urgent []*Tenant
	// peak is the greatest length of the regular queue since it was last empty.
	peak int
}

// markDirty queues the tenant for a regular usage report. Call it after changing the tenant's counters.
func (t *Tenant) markDirty() {
	if !t.dirty.Load() && !t.dirty.Swap(true) {
		d := &t.meter.queue
		d.mu.Lock()
		d.regular = append(d.regular, t)
		d.mu.Unlock()
	}
}

// reportNow queues a tenant for an immediate usage report and wakes the control path.
func (m *Meter) reportNow(t *Tenant) {
	if m.queue.addUrgent(t) {
		m.wake()
	}
}

// addUrgent queues a tenant for the next usage report. It returns false if the tenant was already queued.
func (d *reportQueue) addUrgent(t *Tenant) bool {
	if t.urgent.Swap(true) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.urgent = append(d.urgent, t)
	return true
}

// takeUrgent dequeues as many urgent tenants as fit into one usage report.
func (d *reportQueue) takeUrgent() []*Tenant {
	d.mu.Lock()
	defer d.mu.Unlock()
	taken := takeFirst(&d.urgent, ledger.MaxReportEntries)
	for _, t := range taken {
		t.urgent.Store(false)
	}
	return taken
}

// takeRegular dequeues the tenants to report in this second. If hurry is set, it takes the maximum number instead of
// spreading them over time.
func (d *reportQueue) takeRegular(hurry bool) []*Tenant {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.peak = max(d.peak, len(d.regular))
	count := min(max(minReportedPerSecond, (d.peak+spreadSeconds-1)/spreadSeconds), maxReportedPerSecond)
	if charged := d.charged.Swap(0); hurry || charged < minReportedPerSecond {
		count = maxReportedPerSecond
	}
	taken := takeFirst(&d.regular, count)
	if len(d.regular) == 0 {
		d.peak = 0
	}
	for _, t := range taken {
		t.dirty.Store(false) // clear before the counters are read, so that no update is missed
	}
	return taken
}

func (d *reportQueue) hasUrgent() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.urgent) > 0
}

// takeFirst removes up to count items from the front of a queue.
func takeFirst[T any](queue *[]T, count int) []T {
	count = min(count, len(*queue))
	taken := (*queue)[:count:count]
	*queue = (*queue)[count:]
	if len(*queue) == 0 {
		*queue = nil
	}
	return taken
}
