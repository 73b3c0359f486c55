package running

import (
	"cmp"
	"slices"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// Retained accounts for memory that outlives a request, such as that of a projection or an open transaction. It counts towards
// the same limit as query memory, from the first byte. It is safe for concurrent use. A nil Retained accounts for nothing.
type Retained struct {
	table  *Table
	tenant tenancy.ID
	evict  func()
	bytes  int64 // guarded by the table
}

// Retain returns an account without bytes. When other tenants need the memory, the table calls evict, without
// a lock and perhaps repeatedly, to have it freed.
func (t *Table) Retain(of tenancy.ID, evict func()) *Retained {
	return &Retained{table: t, tenant: of, evict: evict}
}

// Reserve is Set, but refuses growth with ErrMemory if the node is short of memory and the tenant is over its share.
func (r *Retained) Reserve(bytes int64) error {
	if r == nil {
		return nil
	}
	r.table.mu.Lock()
	defer r.table.mu.Unlock()
	before := r.bytes
	r.set(bytes)
	if bytes <= before {
		return nil
	}
	err := r.table.overMemory(r.table.tenantEntry(r.tenant))
	if err != nil {
		r.set(before)
	}
	return err
}

// Set sets the charged bytes. The owner must set 0 in the end.
func (r *Retained) Set(bytes int64) {
	if r != nil {
		r.table.mu.Lock()
		defer r.table.mu.Unlock()
		r.set(bytes)
	}
}

// SlowWriteBytes is the size of a write to a client from which CountWhileSlow is needed.
const SlowWriteBytes = 256 << 10

// slowWriteAfter is how long such a write may take without being counted.
const slowWriteAfter = 100 * time.Millisecond

// CountWhileSlow runs a write to a client, and counts its bytes twice if it takes long: as they are, and for what they were made of.
// Whatever built them should have reserved their memory. This is the bound for anything that has not: once the node is short of memory,
// the largest of such writes are evicted.
func (r *Retained) CountWhileSlow(bytes int, write func()) {
	counted := make(chan struct{})
	timer := time.AfterFunc(slowWriteAfter, func() {
		r.Set(2 * int64(bytes))
		close(counted)
	})
	defer func() {
		if !timer.Stop() {
			<-counted
			r.Set(0)
		}
	}()
	write()
}

func (r *Retained) set(bytes int64) {
	if bytes == r.bytes {
		return
	}
	t := r.table
	t.charge(t.tenantEntry(r.tenant), bytes-r.bytes)
	r.bytes = bytes
	if bytes > 0 {
		t.retained[r] = struct{}{}
	} else {
		delete(t.retained, r)
	}
}

// consumer is a query, a Retained, or the Load of a request.
type consumer struct {
	tenant *tenant
	bytes  int64
	evict  func()
}

// reclaim brings the node back within its memory limit. A tenant within its share is never refused, so the memory has to come
// from those that took more earlier. Otherwise n tenants could hold 1 + 1/2 + … + 1/n times the limit.
func (t *Table) reclaim() {
	for _, h := range t.excess() {
		h.evict()
	}
}

// leavingTime is how long a request that was ended may keep its memory, before others have to go in its place.
const leavingTime = 3 * recheckInterval

// excess returns the largest consumers of tenants over their share, as many as the limit requires, and those that were evicted
// and are still there.
func (t *Table) excess() (chosen []consumer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	over := t.held - t.config.MemoryBytes
	if over <= 0 {
		return nil
	}
	share := t.config.MemoryBytes / t.holding
	freed := map[*tenant]int64{}
	var all []consumer
	for _, q := range t.queries {
		if bytes := q.heldBytes(); q.leaving || q.evicted.Load() {
			over -= bytes
			freed[q.tenant] += bytes
			if q.evicted.Load() {
				chosen = append(chosen, consumer{q.tenant, bytes, q.evict})
			}
		} else if bytes > 0 {
			all = append(all, consumer{q.tenant, bytes, q.evict})
		}
	}
	for r := range t.retained {
		all = append(all, consumer{t.tenants[r.tenant], r.bytes, r.evict})
	}
	for l := range t.holdingLoads {
		if l.ended == nil {
			all = append(all, consumer{l.tenant, l.held, l.Evict})
			continue
		}
		chosen = append(chosen, consumer{l.tenant, l.held, l.Evict})
		if time.Since(l.endedAt) < leavingTime {
			over -= l.held
			freed[l.tenant] += l.held
		}
	}
	all = slices.DeleteFunc(all, func(h consumer) bool { return h.tenant.held <= share })
	slices.SortFunc(all, func(a, b consumer) int { return cmp.Compare(b.bytes, a.bytes) })
	for _, h := range all {
		if over > 0 && h.tenant.held-freed[h.tenant] > share {
			chosen = append(chosen, h)
			over -= h.bytes
			freed[h.tenant] += h.bytes
		}
	}
	return chosen
}

// evict ends a query at its next checkpoint, and a read also while it waits for its client. A write that is past its last checkpoint has
// until the next call to learn its outcome, which is unknown after a cancellation.
func (q *Query) evict() {
	again := q.evicted.Swap(true)
	if !again {
		q.table.counts.overMemory.Add(1)
	}
	if again || q.version.Load() != nil {
		q.context.cancel(ErrMemory)
	}
}
