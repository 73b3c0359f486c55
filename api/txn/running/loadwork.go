package running

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// loadEntry is what the table knows of a Load that has taken processor time.
type loadEntry struct {
	number  uint64
	started time.Time
	context context.Context
	cancel  context.CancelCauseFunc
	used    atomic.Int64  // processor time, as a time.Duration
	billed  time.Duration // the part of it that the tenant has been billed
}

// Describe says what lists of queries show of the load from now on.
func (l *Load) Describe(job, database string) {
	if l == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.owner.Job = job
	l.owner.Database = database
}

// Identify names the principal of a load that began before its request was authenticated. The load then ends with that key, or with
// its tenant's suspension.
func (l *Load) Identify(p tenancy.Principal) {
	if l == nil {
		return
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	owner := RequestOf(p)
	l.owner.KeyID = owner.KeyID
	l.owner.AuthVersion = owner.AuthVersion
}

// Pace is a checkpoint in long-running work, like Query.Pace. It returns nil when the work may continue, or the reason
// to stop. Yield must follow when the work is done.
func (l *Load) Pace() error {
	if l == nil {
		return nil
	}
	if l.work == nil {
		l.begin()
	}
	if err := context.Cause(l.entry.context); err != nil {
		return err
	}
	if now := time.Now(); l.work.due(now) {
		return l.work.await(l.entry.context, now)
	}
	return nil
}

func (l *Load) begin() {
	t := l.table
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.entry == nil {
		t.last++
		l.entry = &loadEntry{number: t.last, started: time.Now()}
		l.entry.context, l.entry.cancel = context.WithCancelCause(l.context)
		t.loads[l] = struct{}{}
		if l.ended != nil && !l.queried {
			t.stopLoad(l.entry, l.ended)
		}
	}
	l.work = &evaluation{scheduler: &t.scheduler, tenant: t.tenantEntry(l.owner.Tenant), free: l.owner.Free, used: &l.entry.used}
	l.work.tenant.loads++
}

// Hold waits for a time slice for work that has no checkpoints and never blocks. The slice lasts until Yield, which must follow also
// after an error.
func (l *Load) Hold() error {
	if l == nil {
		return nil
	}
	l.Yield()
	l.begin()
	l.work.neverWaits = true
	return l.Pace()
}

// slowMessageBytes is the size of a message from which a single value of it may take long to decode.
const slowMessageBytes = 64 << 10

// HoldToDecode is Hold for decoding a message, unless that is small. Decoders have checkpoints only between values.
func (l *Load) HoldToDecode(message []byte) error {
	if len(message) < slowMessageBytes {
		return nil
	}
	return l.Hold()
}

// RunUninterrupted runs work between Hold and Yield. If it returns an error, work did not run.
func (l *Load) RunUninterrupted(work func()) error {
	defer l.Yield()
	if err := l.Hold(); err != nil {
		return err
	}
	work()
	return nil
}

// slowBufferBytes is the size from which allocating and filling a buffer takes about as long as a time slice.
const slowBufferBytes = 1 << 20

// Enlarge is slices.Grow for the buffer of a message that is arriving. It copies a large one in a time slice. The caller must have
// reserved the memory.
func (l *Load) Enlarge(buffer []byte, more int) ([]byte, error) {
	if size := len(buffer) + more; size <= cap(buffer) || size < slowBufferBytes {
		return slices.Grow(buffer, more), nil
	}
	err := l.RunUninterrupted(func() { buffer = slices.Grow(buffer, more) })
	return buffer, err
}

// Yield releases the time slice that Pace acquired, and bills it. Call it before blocking, and before starting work that is scheduled
// separately, such as a query.
func (l *Load) Yield() {
	if l == nil || l.work == nil {
		return
	}
	l.work.stop()
	if !l.owner.Free {
		unbilled := (l.Ran() - l.entry.billed).Truncate(time.Microsecond) // the unit of the bill
		l.entry.billed += unbilled
		l.table.Bill(l.owner.Tenant, unbilled)
	}
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	l.work.tenant.loads--
	l.work = nil
}

// Ran returns the processor time of the load's time slices that have ended.
func (l *Load) Ran() time.Duration {
	if l == nil || l.entry == nil {
		return 0
	}
	return time.Duration(l.entry.used.Load())
}

// Stopped returns the reason if the load was killed or has lost the right to run. The end of its context is no such reason.
func (l *Load) Stopped() error {
	if l == nil || l.entry == nil {
		return nil
	}
	if cause := context.Cause(l.entry.context); l.context.Err() == nil {
		return cause
	}
	return nil
}

// Done returns a channel that is closed when the load is stopped, or its context ends. It is nil until the load has taken processor time.
func (l *Load) Done() <-chan struct{} {
	if l == nil || l.entry == nil {
		return nil
	}
	return l.entry.context.Done()
}

func (l *Load) unlist() {
	if l.entry == nil {
		return
	}
	l.entry.cancel(nil)
	l.table.mu.Lock()
	defer l.table.mu.Unlock()
	delete(l.table.loads, l)
	l.entry = nil
}

// listLoads describes the loads that have or await a time slice, and those that wait between two queries.
func (t *Table) listLoads() (list []Info) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for l := range t.loads {
		state := Running
		if l.work == nil {
			state = Waiting
		}
		if (l.work != nil || l.queried && l.wake != nil) && l.owner.Job != "" {
			list = append(list, Info{
				Number: l.entry.number, Tenant: l.owner.Tenant, KeyID: l.owner.KeyID, Job: l.owner.Job, Database: l.owner.Database,
				Started: l.entry.started, State: state, MemoryBytes: l.held,
			})
		}
	}
	return list
}

// killLoad stops the load that has a number, and reports whether there is one.
func (t *Table) killLoad(number uint64, cause error) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for l := range t.loads {
		if l.entry.number == number && l.owner.Job != "" {
			t.stopLoad(l.entry, cause)
			l.end(cause)
			return true
		}
	}
	return false
}

// recheckLoads stops each load whose API key, or whose tenant if it has no key, check refuses.
func (t *Table) recheckLoads(check func(Spec) error) {
	owners := map[*Load]Owner{}
	t.mu.Lock()
	for l := range t.loads {
		if l.owner.KeyID != "" || l.owner.EndsWithTenant {
			owners[l] = l.owner
		}
	}
	t.mu.Unlock()
	for l, owner := range owners {
		if err := check(Spec{Tenant: owner.Tenant, KeyID: owner.KeyID, AuthVersion: owner.AuthVersion, Permission: tenancy.PermissionAnyKey}); err != nil {
			t.revokeLoad(l, err)
		}
	}
}

// revokeLoad stops a load unless it has ended meanwhile. A request that has had no effect yet also stops waiting, as for a slow upload.
func (t *Table) revokeLoad(l *Load, cause error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l.entry == nil {
		return
	}
	t.stopLoad(l.entry, cause)
	if !l.queried {
		l.end(context.Cause(l.entry.context))
	}
}

func (t *Table) stopLoad(entry *loadEntry, cause error) {
	if t.explain != nil {
		cause = t.explain(cause)
	}
	entry.cancel(cause)
}
