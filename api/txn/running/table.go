package running

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Config limits the queries of a node. A zero field selects its default.
type Config struct {
	// PerTenant limits a tenant's queries in progress, and QueuePerTenant limits its queued queries.
	PerTenant, QueuePerTenant int
	// Total limits the queries in progress on the node.
	Total int
	// MemoryBytes limits the memory of all queries together.
	MemoryBytes int64
	// Processors is the number of evaluations that may hold a time slice at once.
	Processors int
	// Slow is the slow-query log; nil disables it.
	Slow *SlowLog
}

// Defaults for the fields of Config.
const (
	DefaultPerTenant      = 256
	DefaultQueuePerTenant = 256
	DefaultTotal          = 1536
	DefaultMemoryBytes    = 512 << 20
)

// recheckInterval is how often the table checks whether tenants, databases or API keys have changed.
const recheckInterval = 100 * time.Millisecond

// Table holds the queries in progress on a node. It is safe for concurrent use.
type Table struct {
	config    Config
	scheduler scheduler
	batched   BatchedWrites
	bill      func(tenancy.ID, time.Duration) // may be nil
	explain   func(error) error

	mu           sync.Mutex // guards the fields below, except counts
	queries      []*Query   // each at its position
	tenants      map[tenancy.ID]*tenant
	retained     map[*Retained]struct{} // those with bytes
	holdingLoads map[*Load]struct{}     // those with bytes
	loads        map[*Load]struct{}     // those that have taken processor time
	eligible     eligible
	holding      int64  // number of tenants that have memory charged
	queued       int    // number of queries that wait for a slot
	blocked      int    // number of queries that released their slots to wait for locks
	last         uint64 // the most recently assigned number of a query or a load
	started      uint64 // queries so far
	held         int64  // bytes charged to all queries

	counts counts
}

// Batched returns the requests of this node that commit more than once.
func (t *Table) Batched() *BatchedWrites { return &t.batched }

// counts are the cumulative counters behind Figures.
type counts struct{ killed, revoked, refused, queued, overMemory atomic.Uint64 }

// Figures are a table's metrics.
type Figures struct {
	// Running counts queries in progress and Queued those that wait for a slot. LongRunning counts evaluations that
	// hold a time slice and LongWaiting those that wait for one.
	Running, Queued, LongRunning, LongWaiting int
	MemoryBytes                               int64
	// Cumulative numbers of queries that were started, killed, cancelled because their access was revoked, rejected
	// because the queue was full, queued, and failed because the node was short of memory.
	Started, Killed, Revoked, Refused, Waited, OverMemory uint64
}

// NewTable returns an empty table.
func NewTable(c Config) *Table {
	for _, f := range []struct {
		of *int
		or int
	}{{&c.PerTenant, DefaultPerTenant}, {&c.QueuePerTenant, DefaultQueuePerTenant}, {&c.Total, DefaultTotal}, {&c.Processors, 1}} {
		if *f.of <= 0 {
			*f.of = f.or
		}
	}
	if c.MemoryBytes <= 0 {
		c.MemoryBytes = DefaultMemoryBytes
	}
	return &Table{
		config: c, scheduler: scheduler{processors: c.Processors},
		tenants: map[tenancy.ID]*tenant{}, retained: map[*Retained]struct{}{}, holdingLoads: map[*Load]struct{}{}, loads: map[*Load]struct{}{},
	}
}

// MemoryLimit returns the bytes that all queries together may hold.
func (t *Table) MemoryLimit() int64 { return t.config.MemoryBytes }

// CountProcessorTime makes the table report the time that each tenant's work runs. Call it before the first query.
func (t *Table) CountProcessorTime(recorder *Recent) { t.scheduler.recent = recorder }

// BillTo makes the table bill the processor time of loads, and that of queries which nobody has taken with Query.TakeTime. Call it before
// the first query.
func (t *Table) BillTo(bill func(tenancy.ID, time.Duration)) { t.bill = bill }

// ExplainBy gives the table what turns the reason for stopping a load into a client's error. Loads are paced in too many places for
// each to do that. Call it before the first query.
func (t *Table) ExplainBy(explain func(error) error) { t.explain = explain }

// Bill bills a tenant for processor time.
func (t *Table) Bill(tenant tenancy.ID, ran time.Duration) {
	if ran > 0 && t.bill != nil {
		t.bill(tenant, ran)
	}
}

// ticket is a query's entry in its tenant's queue.
type ticket struct {
	query   *Query
	granted chan struct{} // closed when the query is given a slot
}

// Begin gives a query a slot, immediately or after it has waited in its tenant's queue. The query must run under the
// returned context, whose cause is the reason for a cancellation. The error is ErrFull, the cause of ctx, or the reason why its
// request has ended.
func (t *Table) Begin(ctx context.Context, spec Spec) (context.Context, *Query, error) {
	q := &Query{spec: spec, started: time.Now(), table: t}
	q.context.begin(ctx, spec.Limit, q.started)
	ctx = &q.context
	wait, err := t.enter(q)
	if err != nil {
		q.context.end()
		return nil, nil, err
	}
	if wait == nil {
		return ctx, q, nil
	}
	select {
	case <-wait.granted:
		return ctx, q, nil
	case <-ctx.Done():
		t.abandonWait(wait)
		q.context.end()
		return nil, nil, context.Cause(ctx)
	}
}

// enter adds the query to the table, and returns a ticket if it has to wait.
func (t *Table) enter(q *Query) (*ticket, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := q.spec.Load.admitQuery(); err != nil {
		return nil, err
	}
	owner := t.tenantEntry(q.spec.Tenant)
	q.tenant = owner
	q.work = evaluation{scheduler: &t.scheduler, tenant: owner, used: &q.used}
	free := t.hasFreeSlot() && owner.running < t.config.PerTenant && len(owner.waiting) == 0
	if !free && len(owner.waiting) >= t.config.QueuePerTenant {
		t.counts.refused.Add(1)
		return nil, ErrFull
	}
	t.last++
	t.started++
	q.number = t.last
	q.position = len(t.queries)
	t.queries = append(t.queries, q)
	if free {
		owner.running++
		return nil, nil
	}
	t.queued++
	t.counts.queued.Add(1)
	wait := &ticket{query: q, granted: make(chan struct{})}
	owner.waiting = append(owner.waiting, wait)
	t.eligible.update(owner, t.config.PerTenant)
	return wait, nil
}

// hasFreeSlot reports whether the node can start another query. The caller holds mu.
func (t *Table) hasFreeSlot() bool { return len(t.queries)-t.queued-t.blocked < t.config.Total }

// tenantEntry returns a tenant's entry, creating it if necessary. The caller holds mu.
func (t *Table) tenantEntry(id tenancy.ID) *tenant {
	owner := t.tenants[id]
	if owner == nil {
		owner = &tenant{id: id, credit: credit{processors: t.config.Processors}}
		t.tenants[id] = owner
	}
	return owner
}

// abandonWait removes a query whose context ended while it was queued.
func (t *Table) abandonWait(wait *ticket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	owner := wait.query.tenant
	if i := slices.Index(owner.waiting, wait); i >= 0 {
		owner.waiting = slices.Delete(owner.waiting, i, i+1)
		t.queued--
	} else { // the query was given a slot concurrently
		owner.running--
	}
	t.remove(wait.query)
	t.promote()
}

func (t *Table) end(q *Query) {
	if t.config.Slow != nil {
		t.config.Slow.record(q)
	}
	q.context.end()
	if t.scheduler.busy.Load() { // q.Over would race with a write queue that still evaluates a write whose client already has an answer
		t.scheduler.release(&q.work, time.Now())
	}
	t.Bill(q.spec.Tenant, q.TakeTime())
	t.leave(q)
}

// leave gives a query's slot to the next one.
func (t *Table) leave(q *Query) {
	t.mu.Lock()
	defer t.mu.Unlock()
	q.tenant.running--
	t.remove(q)
	t.promote()
}

// remove deletes a query from the table and releases its memory. The caller holds mu.
func (t *Table) remove(q *Query) {
	last := len(t.queries) - 1
	t.queries[last].position = q.position
	t.queries[q.position] = t.queries[last]
	t.queries[last] = nil
	t.queries = t.queries[:last]
	q.position = -1
	t.charge(q.tenant, -(q.memory.Swap(0) + q.output.Swap(0) + q.pinned.Swap(0)))
	t.eligible.update(q.tenant, t.config.PerTenant)
}

// charge adds to the memory that a tenant holds; bytes may be negative. The caller holds mu.
func (t *Table) charge(owner *tenant, bytes int64) {
	if owner.held > 0 {
		t.holding--
	}
	t.held += bytes
	owner.held += bytes
	if owner.held > 0 {
		t.holding++
	}
}

// promote gives free slots to queued queries, preferring the tenant with the fewest queries in progress. The caller
// holds mu.
func (t *Table) promote() {
	for len(t.eligible) > 0 && t.hasFreeSlot() {
		next := t.eligible[0]
		close(next.waiting[0].granted)
		next.waiting = slices.Delete(next.waiting, 0, 1)
		next.running++
		t.queued--
		t.eligible.update(next, t.config.PerTenant)
	}
}

// setMemory updates one of a query's memory counters. It returns ErrMemory if the counter grew while the node is over
// its limit and the tenant is over its share.
func (t *Table) setMemory(q *Query, count *atomic.Int64, memory int64) error {
	if memory == count.Load() {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if q.position < 0 { // the query ended concurrently
		return nil
	}
	before := count.Swap(memory)
	t.charge(q.tenant, memory-before)
	q.leaving = false
	if memory <= before {
		return nil
	}
	err := t.overMemory(q.tenant)
	if err != nil { // its memory is about to be freed, so reclaim need not end others for it
		q.leaving = true
	}
	return err
}

// overMemory returns ErrMemory if the node is over its memory limit and the tenant uses more than an equal share of
// that limit. The caller holds mu.
func (t *Table) overMemory(of *tenant) error {
	if t.held <= t.config.MemoryBytes || of.held <= t.config.MemoryBytes/t.holding {
		return nil
	}
	t.counts.overMemory.Add(1)
	return ErrMemory
}

// Kill cancels a query or a load with ErrKilled or ErrTerminated as the cause. It returns false if no query has the number, or if
// the query was forwarded to another node.
func (t *Table) Kill(number uint64, cause error) bool {
	all := t.all()
	at := slices.IndexFunc(all, func(q *Query) bool { return q.number == number })
	switch {
	case at >= 0 && all[at].State() != Elsewhere:
		if l := all[at].spec.Load; l != nil { // the query may be too near its end to notice, and the request would go on with the next one
			t.mu.Lock()
			l.end(cause)
			t.mu.Unlock()
		}
		all[at].context.cancel(cause)
	case !t.killLoad(number, cause):
		return false
	}
	t.counts.killed.Add(1)
	return true
}

// List returns the queries and loads that run on this node, the oldest first.
func (t *Table) List() []Info {
	list := make([]Info, 0)
	for _, q := range t.all() {
		if q.State() != Elsewhere {
			list = append(list, q.info())
		}
	}
	list = append(list, t.listLoads()...)
	slices.SortFunc(list, func(a, b Info) int { return cmp.Compare(a.Number, b.Number) })
	return list
}

// KeyQuery describes a query in progress, including the details that only the API key that sent it may see.
type KeyQuery struct {
	Info
	Text     string
	Metadata *value.Map
	// Blocked is the query's lock owner while the query waits for locks, and nil otherwise.
	Blocked *lock.Owner
}

// OfKey returns the queries that an API key is running on this node, oldest first.
func (t *Table) OfKey(id string) []KeyQuery {
	var list []KeyQuery
	for _, q := range t.all() {
		if q.spec.KeyID == id && q.State() != Elsewhere {
			list = append(list, KeyQuery{q.info(), q.spec.Text, q.currentMetadata(), q.blocked.Load()})
		}
	}
	return list
}

// Replacements returns the queries on this node that replace a database of a tenant. Database is the one that is replaced.
func (t *Table) Replacements(tenant tenancy.ID) []Info {
	var list []Info
	for _, q := range t.all() {
		if replaced := q.replaced.Load(); replaced != nil && q.spec.Tenant == tenant && q.State() != Elsewhere {
			info := q.info()
			info.Database = *replaced
			list = append(list, info)
		}
	}
	return list
}

func (t *Table) all() []*Query {
	t.mu.Lock()
	list := slices.Clone(t.queries)
	t.mu.Unlock()
	slices.SortFunc(list, func(a, b *Query) int { return int(int64(a.number - b.number)) })
	return list
}

// Figures returns the table's metrics.
func (t *Table) Figures() Figures {
	f := Figures{
		Killed: t.counts.killed.Load(), Revoked: t.counts.revoked.Load(),
		Refused: t.counts.refused.Load(), Waited: t.counts.queued.Load(), OverMemory: t.counts.overMemory.Load(),
	}
	f.LongRunning, f.LongWaiting = t.scheduler.figures()
	t.mu.Lock()
	defer t.mu.Unlock()
	f.Queued = t.queued
	f.MemoryBytes = t.held
	f.Started = t.started
	f.Running = len(t.queries) - t.queued
	return f
}

// Watch does the table's periodic work until ctx ends: it cancels queries whose access was revoked, starts the timers
// of time limits, charges pinned versions, and reclaims memory. changed is polled, and reports whether access must be
// checked again. check returns the reason to cancel a query, or nil.
func (t *Table) Watch(ctx context.Context, changed func() bool, check func(Spec) error) {
	tick := time.NewTicker(recheckInterval)
	defer tick.Stop()
	measure := time.NewTicker(measureInterval)
	defer measure.Stop()
	for {
		select {
		case <-measure.C:
			t.chargePinnedVersions()
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if changed() {
			t.recheck(check)
			t.recheckLoads(check)
		}
		for _, q := range t.all() {
			q.context.arm()
		}
		t.reclaim()
		t.sweep()
	}
}

// recheck cancels each query for which check returns an error. A forwarded query is checked by the node that runs it.
func (t *Table) recheck(check func(Spec) error) {
	for _, q := range t.all() {
		if q.State() == Elsewhere || q.Ended() != nil {
			continue
		}
		if err := check(q.spec); err != nil {
			t.counts.revoked.Add(1)
			q.context.cancel(err)
		}
	}
}

// sweep drops the entries of tenants that have no queries, no charged memory and a full credit. The cost of a sweep is
// therefore proportional to the recently active tenants only.
func (t *Table) sweep() {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	for id, owner := range t.tenants {
		if owner.running == 0 && owner.blocked == 0 && len(owner.waiting) == 0 && owner.held == 0 && owner.loads == 0 && owner.credit.full(now) {
			delete(t.tenants, id)
		}
	}
}
