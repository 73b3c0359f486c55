package running

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Spec describes a query when it begins.
type Spec struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	// KeyID and AuthVersion identify the key and its record; Function is the permission that the query uses.
	KeyID       string
	AuthVersion uint64
	Function    tenancy.Function
	// DatabaseName is for display. Fingerprint is called when queries are listed.
	DatabaseName string
	Fingerprint  func() string
	// Text is the query, which only its own key may see.
	Text string
	// Metadata is what the client says about the query, for its own key too.
	Metadata *value.Map
	// Forwarded means that another node sent the query.
	Forwarded bool
	Limit     TimeLimit
}

// State is what a query is doing.
type State uint32

// The states.
const (
	// Waiting: for a place, the leader, this node to catch up, its lane, or locks.
	Waiting State = iota
	// Running: it is being evaluated here.
	Running
	// Paused: it is waiting for its turn.
	Paused
	// Elsewhere: another node runs it, lists it, and can end it.
	Elsewhere
)

// String implements fmt.Stringer.
func (s State) String() string {
	return [...]string{"waiting", "running", "paused", "elsewhere"}[s]
}

// Reasons to end or refuse a query.
var (
	// ErrKilled means that an administrator ended the query.
	ErrKilled = errors.New("the query was killed by an administrator")
	// ErrTerminated means that its own key ended the query, and with it its transaction.
	ErrTerminated = errors.New("the query was ended by TERMINATE TRANSACTION")
	// ErrFull means that the tenant's queue on this node is full.
	ErrFull = errors.New("the tenant has too many running and waiting queries on this node")
	// ErrMemory means that all queries of this node together hold too much memory, and this query's tenant more than its
	// share.
	ErrMemory = errors.New("the queries on this node hold too much memory")
)

// Query is a query in progress. Pace, Wrote, Set and Over belong to the goroutine that evaluates it; the rest is safe for
// concurrent use.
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
	version      atomic.Pointer[Version]    // nil before Keep
	kept         atomic.Int64               // its bytes
	blocked      atomic.Pointer[lock.Owner] // nil unless it waits for locks
	placeless    bool                       // it has given its place up meanwhile; guarded by the table

	work evaluation
}

// Set sets the query's state.
func (q *Query) Set(s State) { q.state.Store(uint32(s)) }

// Ended returns why the query was told to end, nil if it was not.
func (q *Query) Ended() error { return context.Cause(q.context.Context) }

// Pace is a checkpoint. It records the number of rows returned so far and the bytes held, and returns when the query may
// continue, or the reason to end it.
func (q *Query) Pace(rows uint64, memory int64) error {
	if err := context.Cause(q.context.Context); err != nil {
		return err
	}
	now := time.Now()
	q.rows.Store(int64(rows))
	if q.State() != Running {
		q.Set(Running)
	}
	if err := q.table.hold(q, &q.memory, memory); err != nil {
		return err
	}
	if !q.work.due(now) {
		return nil
	}
	q.Set(Paused)
	defer q.Set(Running)
	return q.work.await(q.context.Context, now)
}

// Wrote counts further changes of a large write. They take effect when it ends.
func (q *Query) Wrote(changes int) { q.changes.Add(int64(changes)) }

// Over gives the turn back when the evaluation ends or has to wait. The query keeps its place until End.
func (q *Query) Over() { q.work.over() }

// State returns what the query is doing.
func (q *Query) State() State { return State(q.state.Load()) }

// End frees what the query holds. Call it once.
func (q *Query) End() { q.table.end(q) }

// Info describes a query in progress.
type Info struct {
	Number      uint64
	Tenant      tenancy.ID
	KeyID       string
	Function    tenancy.Function
	Database    string
	Fingerprint string
	Started     time.Time
	State       State
	Forwarded   bool
	// Rows is the number returned, and MemoryBytes the memory held, at the last checkpoint.
	Rows, MemoryBytes int64
	// Changes counts the changes of a large write, which take effect when it ends.
	Changes int64
}

func (q *Query) info() Info {
	return Info{
		Number: q.number, Tenant: q.spec.Tenant, KeyID: q.spec.KeyID, Function: q.spec.Function, Database: q.spec.DatabaseName,
		Fingerprint: q.spec.Fingerprint(), Started: q.started, State: q.State(), Forwarded: q.spec.Forwarded,
		Rows: q.rows.Load(), MemoryBytes: q.memory.Load() + q.kept.Load(), Changes: q.changes.Load(),
	}
}
