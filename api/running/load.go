package running

import (
	"context"
	"fmt"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// smallRequest is how many bytes a request may allocate before they are charged to its tenant.
	smallRequest = 64 << 10
	// arrivalRate limits how many bytes per second of large request bodies a node reads for one tenant. The kernel
	// copies incoming data outside of any time slice, so a few fast clients could otherwise use all processors.
	arrivalRate = 64 << 20
)

// ErrRequestMemory is the ErrMemory of a request that would not fit on this node even if it were the only one.
var ErrRequestMemory = fmt.Errorf("%w: this request alone needs more than all may hold; send or return fewer rows at once, or have memory.budget raised", ErrMemory)

// Load accounts for the resources that a request uses outside of query evaluation: memory for its body, the decoded
// body and a buffered response, and processor time for decoding. The memory counts towards the same limit as query
// memory: when the node is over that limit, tenants above their share get no more. Long decoding is scheduled in time
// slices, like a long query.
//
// A Load is not safe for concurrent use. A nil Load is valid and accounts for nothing.
type Load struct {
	table    *Table
	tenantID tenancy.ID
	context  context.Context

	tenant *tenant     // nil until the request has allocated more than smallRequest
	wanted int64       // bytes that the request has allocated
	held   int64       // bytes that are charged to the tenant
	work   *evaluation // scheduling state; nil before the first Pace and after Yield
	// delivering is the query whose rows are being sent; nil during AwaitClient.
	delivering *Query

	// evict is set while the request can give its memory back, and evicted once it was told to. The table guards both.
	evict   *func() // a pointer, so that a Load is comparable
	evicted bool
}

// Load returns the resource account for one request of a tenant. Its methods stop waiting when ctx ends.
func (t *Table) Load(ctx context.Context, of tenancy.ID) *Load {
	return &Load{table: t, tenantID: of, context: ctx}
}

// Grow charges memory that the caller is about to allocate. It returns ErrMemory, and charges nothing, if the node is
// short of memory and the tenant is over its share.
func (l *Load) Grow(bytes int64) error {
	if l == nil || bytes <= 0 {
		return nil
	}
	if l.wanted+bytes <= smallRequest {
		l.wanted += bytes
		return nil
	}
	t := l.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.tenant == nil {
		l.tenant = t.tenantEntry(l.tenantID)
	}
	more := l.wanted + bytes - l.held
	t.charge(l.tenant, more)
	if err := t.overMemory(l.tenant); err != nil {
		t.charge(l.tenant, -more)
		if l.wanted+bytes > t.config.MemoryBytes {
			return ErrRequestMemory
		}
		return err
	}
	l.wanted += bytes
	l.held = l.wanted
	if l.evict != nil {
		t.idleLoads[l] = struct{}{}
	}
	return nil
}

// Evictable marks a request that waits, for its client or for a token, until Settle or Release. When other tenants need its memory,
// the table calls evict to end that wait. evict runs under the table's lock, so it must not block.
func (l *Load) Evictable(evict func()) {
	if l == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	if l.evict = &evict; l.tenant != nil {
		l.table.idleLoads[l] = struct{}{}
	}
}

// Settle ends Evictable. It returns ErrMemory if the request was evicted.
func (l *Load) Settle() error {
	if l == nil {
		return nil
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.evict = nil
	if delete(l.table.idleLoads, l); l.evicted {
		return ErrMemory
	}
	return nil
}

func (l *Load) evictIfIdle() {
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	if l.evict == nil {
		return
	}
	l.table.counts.overMemory.Add(1)
	l.evicted = true
	(*l.evict)()
	delete(l.table.idleLoads, l) // if it keeps its memory, others have to go
}

// Arrived records that bytes of a large request body were received, and sleeps as long as is needed to keep the tenant
// within its transfer rate.
func (l *Load) Arrived(bytes int) error {
	if l == nil || l.tenant == nil {
		return nil
	}
	wait := time.NewTimer(l.tenant.throttle(time.Now(), bytes))
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-l.context.Done():
		return context.Cause(l.context)
	}
}

// Pace is a checkpoint in long-running work, like Query.Pace. It returns nil when the work may continue, or the reason
// to stop. The same goroutine must call Yield when the work is done.
func (l *Load) Pace() error {
	if l == nil {
		return nil
	}
	if err := context.Cause(l.context); err != nil {
		return err
	}
	if l.work == nil {
		l.begin()
	}
	if now := time.Now(); l.work.due(now) {
		return l.work.await(l.context, now)
	}
	return nil
}

func (l *Load) begin() {
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.work = &evaluation{scheduler: &l.table.scheduler, tenant: l.table.tenantEntry(l.tenantID)}
	l.work.tenant.loads++
}

// RunUninterrupted waits for a time slice and runs work, which has no checkpoints, to completion in it. If it returns
// an error, work did not run.
func (l *Load) RunUninterrupted(work func()) error {
	if l == nil {
		work()
		return nil
	}
	l.Yield()
	l.begin()
	defer l.Yield()
	l.work.neverWaits = true
	if err := l.Pace(); err != nil {
		return err
	}
	work()
	return nil
}

// Yield releases the time slice that Pace acquired. Call it before blocking, and before starting work that is scheduled
// separately, such as a query.
func (l *Load) Yield() {
	if l == nil || l.work == nil {
		return
	}
	l.work.stop()
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.work.tenant.loads--
	l.work = nil
}

// Release releases the time slice and all memory charged to the request.
func (l *Load) Release() {
	if l == nil {
		return
	}
	l.Yield()
	if l.tenant == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.table.charge(l.tenant, -l.held)
	delete(l.table.idleLoads, l)
	l.tenant, l.held, l.wanted, l.evict = nil, 0, 0, nil
}
