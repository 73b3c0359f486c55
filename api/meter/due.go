package meter

import (
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// A node reports the tenants that have spent something, in the order in which they began to. It reports up to leastPerSecond
// of them every second. If there are more, it takes spreadSeconds for all, so that an item of the log covers several
// requests of a tenant. It reports mostPerSecond when it has too few requests to gain anything by that, and never more.
const (
	leastPerSecond = 256
	mostPerSecond  = ledger.MaxTickItems / 2
	spreadSeconds  = 30
)

// due holds the tenants that must be reported. A tenant is in each list at most once.
type due struct {
	// charged counts the requests since the last regular report.
	charged atomic.Uint64

	mu sync.Mutex // guards all below
	// regular waits for its turn, urgent for the next report.
	regular, urgent []*Tenant
	// peak is the greatest length of regular since it was last empty.
	peak int
}

// touch notes that a tenant has something to report. Call it after the counts have changed.
func (t *Tenant) touch() {
	if !t.touched.Load() && !t.touched.Swap(true) {
		d := &t.meter.due
		d.mu.Lock()
		d.regular = append(d.regular, t)
		d.mu.Unlock()
	}
}

// ask has a tenant reported at once.
func (m *Meter) ask(t *Tenant) {
	if m.due.urge(t) {
		m.wake()
	}
}

// urge adds a tenant to the urgent ones, and reports whether it was missing.
func (d *due) urge(t *Tenant) bool {
	if t.asking.Swap(true) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.urgent = append(d.urgent, t)
	return true
}

// takeUrgent removes as many urgent tenants as a report holds.
func (d *due) takeUrgent() []*Tenant {
	d.mu.Lock()
	defer d.mu.Unlock()
	taken := takeFirst(&d.urgent, ledger.MaxReportEntries)
	for _, t := range taken {
		t.asking.Store(false)
	}
	return taken
}

// takeRegular removes one second's tenants; with hurry, as many as possible.
func (d *due) takeRegular(hurry bool) []*Tenant {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.peak = max(d.peak, len(d.regular))
	count := min(max(leastPerSecond, (d.peak+spreadSeconds-1)/spreadSeconds), mostPerSecond)
	if charged := d.charged.Swap(0); hurry || charged < leastPerSecond {
		count = mostPerSecond
	}
	taken := takeFirst(&d.regular, count)
	if len(d.regular) == 0 {
		d.peak = 0
	}
	for _, t := range taken {
		t.touched.Store(false) // before its counts are read
	}
	return taken
}

func (d *due) hasUrgent() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.urgent) > 0
}

// takeFirst removes up to count items from the front of a queue.
func takeFirst[T any](queue *[]T, count int) []T {
	count = min(count, len(*queue))
	taken := (*queue)[:count:count]
	if *queue = (*queue)[count:]; len(*queue) == 0 {
		*queue = nil
	}
	return taken
}
