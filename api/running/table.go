package running

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Config limits the queries of a node. Zero values stand for the defaults.
type Config struct {
	// PerTenant limits a tenant's queries in progress, QueuePerTenant those that wait.
	PerTenant, QueuePerTenant int
	// Total limits the queries in progress on the node.
	Total int
	// MemoryBytes limits the memory of all queries together.
	MemoryBytes int64
	// Processors is how many evaluations hold a turn at the same time.
	Processors int
	// Slow logs queries that took long; nil for none.
	Slow *SlowLog
}

// The defaults.
const (
	DefaultPerTenant      = 256
	DefaultQueuePerTenant = 256
	DefaultTotal          = 1536
	DefaultMemoryBytes    = 512 << 20
)

// judgeEvery is how often the table checks whether the registry has changed.
const judgeEvery = 100 * time.Millisecond

// Table holds the queries in progress on a node. It is safe for concurrent use.
type Table struct {
	config    Config
	scheduler scheduler

	mu       sync.Mutex // guards all below
	queries  map[uint64]*Query
	tenants  map[tenancy.ID]*tenant
	eligible eligible
	holding  int64  // how many of tenants hold memory
	queued   int    // how many of queries wait for a place
	blocked  int    // how many of queries wait for locks without a place
	last     uint64 // the last number given
	held     int64  // bytes held by all queries

	counts counts
}

// counts are totals since the start.
type counts struct{ started, killed, revoked, refused, queued, overMemory atomic.Uint64 }

// Figures are a table's metrics.
type Figures struct {
	// Running are in progress, Queued wait for a place, LongRunning hold a turn, LongWaiting wait for one.
	Running, Queued, LongRunning, LongWaiting int
	MemoryBytes                               int64
	// Totals since the start: begun, killed, ended because of the registry, refused because the queue was full, queued, and
	// ended because of the node's memory.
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
		queries: map[uint64]*Query{}, tenants: map[tenancy.ID]*tenant{},
	}
}

// ticket is a query's place in the queue.
type ticket struct {
	query *Query
	given chan struct{} // closed when the query gets a place
}

// Begin gives a query a place, at once or after waiting in its tenant's queue. The query must run with the returned context,
// whose cause tells why it was ended. The error is ErrFull or the cause of ctx.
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
	case <-wait.given:
		return ctx, q, nil
	case <-ctx.Done():
		t.leave(wait)
		q.context.end()
		return nil, nil, context.Cause(ctx)
	}
}

// enter adds the query to the table, and returns a ticket if it has to wait.
func (t *Table) enter(q *Query) (*ticket, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	owner := t.owner(q.spec.Tenant)
	q.tenant, q.work = owner, evaluation{scheduler: &t.scheduler, tenant: owner}
	free := t.hasPlace() && owner.running < t.config.PerTenant && len(owner.waiting) == 0
	if !free && len(owner.waiting) >= t.config.QueuePerTenant {
		t.counts.refused.Add(1)
		return nil, ErrFull
	}
	t.last++
	q.number = t.last
	t.queries[q.number] = q
	t.counts.started.Add(1)
	if free {
		owner.running++
		return nil, nil
	}
	t.queued++
	t.counts.queued.Add(1)
	wait := &ticket{query: q, given: make(chan struct{})}
	owner.waiting = append(owner.waiting, wait)
	t.eligible.update(owner, t.config.PerTenant)
	return wait, nil
}

// hasPlace reports whether the node has a free place. The caller holds mu.
func (t *Table) hasPlace() bool { return len(t.queries)-t.queued-t.blocked < t.config.Total }

// owner returns the entry of a tenant, creating it if necessary. The caller holds mu.
func (t *Table) owner(id tenancy.ID) *tenant {
	owner := t.tenants[id]
	if owner == nil {
		owner = &tenant{id: id, credit: credit{processors: t.config.Processors}}
		t.tenants[id] = owner
	}
	return owner
}

// leave removes a query that stopped waiting.
func (t *Table) leave(wait *ticket) {
	t.mu.Lock()
	defer t.mu.Unlock()
	owner := wait.query.tenant
	if i := slices.Index(owner.waiting, wait); i >= 0 {
		owner.waiting = slices.Delete(owner.waiting, i, i+1)
		t.queued--
	} else { // it has just got a place
		owner.running--
	}
	t.forget(wait.query)
	t.promote()
}

func (t *Table) end(q *Query) {
	if t.config.Slow != nil {
		t.config.Slow.note(q)
	}
	q.context.end()
	if t.scheduler.busy.Load() { // not Over: a lane may still be evaluating a write whose client was answered
		t.scheduler.leave(&q.work, time.Now())
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	q.tenant.running--
	t.forget(q)
	t.promote()
}

// forget removes a query. The caller holds mu.
func (t *Table) forget(q *Query) {
	delete(t.queries, q.number)
	t.charge(q.tenant, -(q.memory.Swap(0) + q.kept.Swap(0)))
	t.eligible.update(q.tenant, t.config.PerTenant)
}

// charge adds to the memory that a tenant holds; bytes may be negative. The caller holds mu.
func (t *Table) charge(owner *tenant, bytes int64) {
	if owner.held > 0 {
		t.holding--
	}
	t.held += bytes
	if owner.held += bytes; owner.held > 0 {
		t.holding++
	}
}

// promote gives free places to waiting queries, first to the tenant with the fewest in progress. The caller holds mu.
func (t *Table) promote() {
	for len(t.eligible) > 0 && t.hasPlace() {
		next := t.eligible[0]
		close(next.waiting[0].given)
		next.waiting = slices.Delete(next.waiting, 0, 1)
		next.running++
		t.queued--
		t.eligible.update(next, t.config.PerTenant)
	}
}

// hold sets one of a query's counts of memory. If all queries hold too much, those of tenants above their share end.
func (t *Table) hold(q *Query, count *atomic.Int64, memory int64) error {
	if memory == count.Load() {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.queries[q.number] == nil { // it has just ended
		return nil
	}
	before := count.Swap(memory)
	t.charge(q.tenant, memory-before)
	if memory <= before {
		return nil
	}
	return t.overMemory(q.tenant)
}

// overMemory returns ErrMemory if all queries hold too much and the tenant more than its share. The caller holds mu.
func (t *Table) overMemory(of *tenant) error {
	if t.held <= t.config.MemoryBytes || of.held <= t.config.MemoryBytes/t.holding {
		return nil
	}
	t.counts.overMemory.Add(1)
	return ErrMemory
}

// Kill ends a query with ErrKilled or ErrTerminated. It returns false if there is none with the number, or if another node runs it.
func (t *Table) Kill(number uint64, cause error) bool {
	t.mu.Lock()
	q := t.queries[number]
	t.mu.Unlock()
	if q == nil || q.State() == Elsewhere {
		return false
	}
	t.counts.killed.Add(1)
	q.context.cancel(cause)
	return true
}

// List returns the queries that run on this node, the oldest first.
func (t *Table) List() []Info {
	list := make([]Info, 0)
	for _, q := range t.all() {
		if q.State() != Elsewhere {
			list = append(list, q.info())
		}
	}
	return list
}

// KeyQuery is a query in progress as its own key may see it.
type KeyQuery struct {
	Info
	Text     string
	Metadata *value.Map
	// Blocked is the owner that waits for locks; nil if the query does not.
	Blocked *lock.Owner
}

// OfKey returns the queries of a key that run on this node, the oldest first.
func (t *Table) OfKey(id string) []KeyQuery {
	var list []KeyQuery
	for _, q := range t.all() {
		if q.spec.KeyID == id && q.State() != Elsewhere {
			list = append(list, KeyQuery{q.info(), q.spec.Text, q.spec.Metadata, q.blocked.Load()})
		}
	}
	return list
}

func (t *Table) all() []*Query {
	t.mu.Lock()
	defer t.mu.Unlock()
	list := make([]*Query, 0, len(t.queries))
	for _, q := range t.queries {
		list = append(list, q)
	}
	slices.SortFunc(list, func(a, b *Query) int { return int(int64(a.number - b.number)) })
	return list
}

// Figures returns the table's metrics.
func (t *Table) Figures() Figures {
	f := Figures{
		Started: t.counts.started.Load(), Killed: t.counts.killed.Load(), Revoked: t.counts.revoked.Load(),
		Refused: t.counts.refused.Load(), Waited: t.counts.queued.Load(), OverMemory: t.counts.overMemory.Load(),
	}
	f.LongRunning, f.LongWaiting = t.scheduler.figures()
	t.mu.Lock()
	defer t.mu.Unlock()
	f.Queued, f.MemoryBytes = t.queued, t.held
	f.Running = len(t.queries) - t.queued
	return f
}

// Watch ends queries that are no longer allowed or run out of time, until ctx ends. changed is called often and reports whether they need to be
// checked again; may returns the reason to end a query, or nil.
func (t *Table) Watch(ctx context.Context, changed func() bool, may func(Spec) error) {
	tick := time.NewTicker(judgeEvery)
	defer tick.Stop()
	weigh := time.NewTicker(weighEvery)
	defer weigh.Stop()
	for {
		select {
		case <-weigh.C:
			t.weigh()
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		if changed() {
			t.judge(may)
		}
		for _, q := range t.all() {
			q.context.arm()
		}
		t.sweep()
	}
}

// judge ends the queries that may refuses. Queries that run on another node are checked there.
func (t *Table) judge(may func(Spec) error) {
	for _, q := range t.all() {
		if q.State() == Elsewhere || q.Ended() != nil {
			continue
		}
		if err := may(q.spec); err != nil {
			t.counts.revoked.Add(1)
			q.context.cancel(err)
		}
	}
}

// sweep removes tenants without queries, memory or used credit. So the next sweep visits only those that were active since.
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
