package running

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Spec describes a query when it begins.
type Spec struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	// KeyID identifies the API key and AuthVersion the revision of its record. Permission is the one that the
	// query needs.
	KeyID       string
	AuthVersion uint64
	Permission  tenancy.Permission
	// DatabaseName and Fingerprint are shown in lists of queries and in the slow-query log. Fingerprint is computed
	// lazily.
	DatabaseName string
	Fingerprint  func() string
	// RequestID, TraceID and Shape, which may be nil, are for the slow-query log.
	RequestID string
	TraceID   string
	Shape     interface{ ShapeID() string }
	// Text is the query text. Only the API key that sent it may see it.
	Text string
	// Metadata is the client's transaction metadata. It is as private as Text.
	Metadata *value.Map
	// Forwarded means that another node sent the query.
	Forwarded bool
	Limit     TimeLimit
	// Load is that of the query's request, or nil. The two end together.
	Load *Load
}

// State is the current activity of a query.
type State uint32

// The states of a query.
const (
	// Waiting means that the query waits for a slot, for the leader, for this node to catch up with the log, for its
	// write write queue, or for locks.
	Waiting State = iota
	// Running means that the query is being evaluated on this node.
	Running
	// Paused means that the query waits for its next time slice.
	Paused
	// Elsewhere means that the query was forwarded. The node that runs it lists it and can kill it.
	Elsewhere
)

// String implements fmt.Stringer.
func (s State) String() string {
	return [...]string{"waiting", "running", "paused", "elsewhere"}[s]
}

// Errors with which a query is cancelled or rejected.
var (
	// ErrKilled means that an administrator ended the query.
	ErrKilled = apierror.Sentinel(apierror.QueryKilled, "the query was killed by an administrator")
	// ErrTerminated means that the client ended the query and its transaction with TERMINATE TRANSACTION.
	ErrTerminated = apierror.Sentinel(apierror.QueryKilled, "the query was ended by TERMINATE TRANSACTION")
	// ErrFull means that the tenant's queue on this node is full.
	ErrFull = apierror.Overload("queries", "the tenant has too many running and waiting queries on this node")
	// ErrMemory means that the node's queries together exceed the memory limit, and this query's tenant is over its
	// share.
	ErrMemory = apierror.Overload("memory", "the queries on this node hold too much memory")
)

// Query is a query in progress. Only the goroutine that evaluates it may call Pace, Wrote, Set and Over. The other
// methods are safe for concurrent use.
type Query struct {
	spec    Spec
	number  uint64
	started time.Time
	table   *Table
	tenant  *tenant
	context limitedContext

	state        atomic.Uint32
	rows, memory atomic.Int64
	changes      atomic.Int64
	used, peak   atomic.Int64                // processor time, as a time.Duration, and the most memory
	taken        atomic.Int64                // the part of used that TakeTime has returned
	version      atomic.Pointer[Version]     // the pinned graph version; nil before PinVersion
	output       atomic.Int64                // bytes charged for the buffer of encoded rows
	pinned       atomic.Int64                // bytes charged for the pinned version
	blocked      atomic.Pointer[lock.Owner]  // non-nil while the query waits for locks
	metadata     atomic.Pointer[value.Value] // replaces spec.Metadata; nil if nothing does
	replaced     atomic.Pointer[string]      // the name of the database that it replaces; nil for none
	position     int                         // in Table.queries, or -1 after its end; guarded by Table.mu
	slotReleased bool                        // the slot is released during a lock wait; guarded by Table.mu

	work evaluation

	// evicted means that other tenants need its memory, and leaving, which the table guards, that it was refused more.
	evicted atomic.Bool
	leaving bool
}

// Set sets the query's state.
func (q *Query) Set(s State) { q.state.Store(uint32(s)) }

// SetMetadata replaces Spec.Metadata in lists of queries.
func (q *Query) SetMetadata(metadata *value.Map) { q.metadata.Store(new(value.MapOf(metadata))) }

// SetReplaced notes that the query replaces a database, which all keys of that database may know.
func (q *Query) SetReplaced(database string) { q.replaced.Store(&database) }

func (q *Query) currentMetadata() *value.Map {
	if replaced := q.metadata.Load(); replaced != nil {
		return replaced.Map()
	}
	return q.spec.Metadata
}

// Ended returns the reason why the query was cancelled, or nil.
func (q *Query) Ended() error { return context.Cause(q.context.Context) }

// Pace is the evaluator's checkpoint. It records the rows returned so far and the bytes in use, and waits for a time
// slice if one is needed. It returns nil when the query may continue, or the reason to stop.
func (q *Query) Pace(rows uint64, memory int64) error {
	if err := context.Cause(q.context.Context); err != nil {
		return err
	}
	if q.evicted.Load() {
		return ErrMemory
	}
	now := time.Now()
	q.rows.Store(int64(rows))
	if memory > q.peak.Load() {
		q.peak.Store(memory)
	}
	if q.State() != Running {
		q.Set(Running)
	}
	if err := q.table.setMemory(q, &q.memory, memory); err != nil {
		return err
	}
	if !q.work.due(now) {
		return nil
	}
	q.Set(Paused)
	defer q.Set(Running)
	return q.work.await(q.context.Context, now)
}

// Adjust is Pace for memory that the evaluator does not know of. It counts until the evaluator's next checkpoint, if there is one.
func (q *Query) Adjust(bytes int64) error {
	return q.Pace(uint64(q.rows.Load()), max(0, q.memory.Load()+bytes))
}

// ReserveOutput is a checkpoint that raises the memory of the query's encoded rows to at least so many bytes, until the query ends.
func (q *Query) ReserveOutput(bytes int64) error {
	if err := q.table.setMemory(q, &q.output, max(bytes, q.output.Load())); err != nil {
		return err
	}
	return q.Checkpoint()
}

func (q *Query) heldBytes() int64 { return q.memory.Load() + q.output.Load() + q.pinned.Load() }

// Checkpoint is Pace for work that follows the evaluation, and changes neither its rows nor its memory.
func (q *Query) Checkpoint() error { return q.Pace(uint64(q.rows.Load()), q.memory.Load()) }

// Processors returns how many goroutines of a query can run at once.
func (q *Query) Processors() int { return q.table.scheduler.processors }

// Assist returns Pace and Over for a further goroutine of the query. It waits for time slices as another query of the tenant
// would, so the tenant's share stays the same. over must be called before End.
func (q *Query) Assist() (pace func() error, over func()) {
	work := &evaluation{scheduler: &q.table.scheduler, tenant: q.tenant, neverWaits: true, used: &q.used}
	return func() error {
		if now := time.Now(); work.due(now) {
			return work.await(q.context.Context, now)
		}
		return nil
	}, work.stop
}

// Wrote adds to the progress counter of a large write. The counted changes become visible only when the write commits.
func (q *Query) Wrote(changes int) { q.changes.Add(int64(changes)) }

// Over releases the query's time slice, when evaluation ends or is about to block. The query keeps its slot until End.
func (q *Query) Over() { q.work.stop() }

// State returns the query's current activity.
func (q *Query) State() State { return State(q.state.Load()) }

// TakeTime returns the query's processor time since the last call, without its waits for time slices or anything else, for a caller that
// bills it. End bills the rest. Over must have followed the last checkpoint.
func (q *Query) TakeTime() time.Duration {
	used := q.used.Load()
	return time.Duration(used - q.taken.Swap(used))
}

// Cost returns when the query began, its processor time so far, and the most memory that a checkpoint has seen.
func (q *Query) Cost() (began time.Time, processor time.Duration, peakBytes int64) {
	return q.started, time.Duration(q.used.Load()), q.peak.Load()
}

// End releases the query's slot and memory, and bills its time whatever its outcome. Call it exactly once.
func (q *Query) End() { q.table.end(q) }

// Info describes a query in progress.
type Info struct {
	Number      uint64
	Tenant      tenancy.ID
	KeyID       string
	Permission  tenancy.Permission `msgpack:"Function"`
	Job         string             // of a Load, which has no Permission
	Database    string
	Fingerprint string
	Started     time.Time
	State       State
	Forwarded   bool
	// Rows is the number of rows returned and MemoryBytes the memory in use, as of the last checkpoint.
	Rows, MemoryBytes int64
	// Changes is the number of changes that a large write has made but not yet committed.
	Changes int64
}

func (q *Query) info() Info {
	return Info{
		Number: q.number, Tenant: q.spec.Tenant, KeyID: q.spec.KeyID, Permission: q.spec.Permission, Database: q.spec.DatabaseName,
		Fingerprint: q.spec.Fingerprint(), Started: q.started, State: q.State(), Forwarded: q.spec.Forwarded,
		Rows: q.rows.Load(), MemoryBytes: q.heldBytes(), Changes: q.changes.Load(),
	}
}
