package running

import (
	"context"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// smallRequest is how much memory a request may hold without being counted.
	smallRequest = 64 << 10
	// arrivalRate is how many bytes per second of a tenant's large bodies a node accepts. The operating system copies
	// incoming data outside of any turn, so a few fast clients could otherwise take all processors.
	arrivalRate = 64 << 20
)

// Load counts the resources of a request other than its query's: memory for its body, for what was decoded from it and for a
// buffered answer, and the processor time for decoding. Memory counts like that of queries: if all together hold too much,
// tenants that hold more than their share get no more. Long work takes turns, like long queries. A Load is for one goroutine
// at a time; a nil Load counts nothing.
type Load struct {
	table   *Table
	of      tenancy.ID
	context context.Context

	tenant *tenant     // nil up to smallRequest
	wanted int64       // total requested
	held   int64       // the part that the table has counted
	work   *evaluation // holds the turn; nil before the first Pace and after Rest
}

// Load returns a counter for a request of a tenant. Its methods wait no longer than ctx lasts.
func (t *Table) Load(ctx context.Context, of tenancy.ID) *Load {
	return &Load{table: t, of: of, context: ctx}
}

// Grow counts memory that is about to be allocated. If it returns ErrMemory, the tenant may have no more now, and nothing
// was counted.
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
		l.tenant = t.owner(l.of)
	}
	more := l.wanted + bytes - l.held
	t.charge(l.tenant, more)
	if err := t.overMemory(l.tenant); err != nil {
		t.charge(l.tenant, -more)
		return err
	}
	l.wanted += bytes
	l.held = l.wanted
	return nil
}

// Arrived counts received bytes of a large body, and returns when the tenant may send more.
func (l *Load) Arrived(bytes int) error {
	if l == nil || l.tenant == nil {
		return nil
	}
	wait := time.NewTimer(l.tenant.arrived(time.Now(), bytes))
	defer wait.Stop()
	select {
	case <-wait.C:
		return nil
	case <-l.context.Done():
		return context.Cause(l.context)
	}
}

// Pace is a checkpoint of long work, as Query.Pace is for a query: it returns when the work may continue, or the reason to
// stop. Rest must follow on the same goroutine.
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
	l.work = &evaluation{scheduler: &l.table.scheduler, tenant: l.table.owner(l.of)}
	l.work.tenant.loads++
}

// Piece runs work without checkpoints in a single turn. If it returns an error, the work did not run.
func (l *Load) Piece(work func()) error {
	if l == nil {
		work()
		return nil
	}
	l.Rest()
	l.begin()
	defer l.Rest()
	l.work.neverWaits = true
	if err := l.Pace(); err != nil {
		return err
	}
	work()
	return nil
}

// Rest gives the turn back. What follows waits, or has checkpoints of its own.
func (l *Load) Rest() {
	if l == nil || l.work == nil {
		return
	}
	l.work.over()
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.work.tenant.loads--
	l.work = nil
}

// Release frees everything that was counted.
func (l *Load) Release() {
	if l == nil {
		return
	}
	l.Rest()
	if l.tenant == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.table.charge(l.tenant, -l.held)
	l.tenant, l.held, l.wanted = nil, 0, 0
}
