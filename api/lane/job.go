package lane

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/internal/lock"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// Errors of a lane that speak of the cluster, not of the query.
var (
	// ErrQueueFull says that the lane's queue has reached its bound.
	ErrQueueFull = errors.New("too many writes wait for this database")
	// ErrConflict is any *ConflictError.
	ErrConflict = errors.New("a transaction conflicts with other writes")
	// ErrExpired says that the write did not run: its deadline passed while it waited.
	ErrExpired = errors.New("the deadline passed before the write ran")
)

// ConflictError says that what a transaction read was changed since it began: it did not happen.
type ConflictError struct {
	// About names what was changed, without its values.
	About string
}

// Error implements error.
func (e *ConflictError) Error() string {
	return "what the transaction read was changed since it began: " + e.About + ". Nothing was applied: begin again"
}

// Is makes every conflict an ErrConflict.
func (e *ConflictError) Is(target error) bool { return target == ErrConflict }

// Job is one write, admitted and prepared.
type Job struct {
	// Query is prepared text that can write, or data definition; nil for a job with Draft.
	Query *cypher.Query
	// Draft writes what no Query does, such as a transaction's changes, on a draft over the version it gets. It is called in
	// the lane's goroutine, each time the job is run.
	Draft func(on *graph.Graph, draft *graph.Draft) (cypher.Summary, error)
	// NewIDs means that Draft creates nodes and relationships with ids that are free now, and not with reserved ones.
	NewIDs bool
	// FreeIDs, if not nil, gets the lowest of those before each call of Draft, by graph.EntityKind.
	FreeIDs *[2]uint64
	// Patience is how long the outcome of a write in the log is waited for after its context has ended.
	Patience time.Duration
	// Unused is what is left of the blocks that were reserved for Draft; the lane may give it to others.
	Unused [2]graph.Block
	// Options carry parameters, the statement's time and the limits of the tenant.
	Options cypher.Options
	// Request is the id that watches and replays know this write by. Never zero.
	Request fsm.RequestID
	// Kept is set for a client's own idempotency key.
	Idempotency *fsm.IdempotencyKey
	// Forwarded says that another node holds the request: its rows, where they are small, travel with the command, so that
	// they are not lost with this node.
	Forwarded bool
	// Wrote is told how many changes a large write has put down, again and again; nil for nobody.
	Wrote func(operations int)
	// Encode appends one row, as it goes to the client, to dst. It is called in the lane's goroutine.
	Encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error)
	// Waiter, if not nil, makes the job wait while transactions have locked what it writes.
	Waiter lock.Waiter

	locks       *lock.Owner // nil without a Waiter, or if locks are turned off
	locked      bool        // its last run was ended by tryLocks
	reservation *reservation
	returns     bool // it only gives Unused back
}

// Result is what a write left behind. Rows are as Job.Encode made them.
type Result struct {
	Columns []string
	Rows    [][]byte
	// RowsLost says that the write is known from the log alone, which does not have its rows: they were too many.
	RowsLost bool
	Summary  cypher.Summary
	Index    uint64
	Replayed bool
	// Compute is how long the query ran, the last time it did; 0 of a replay.
	Compute time.Duration
}

// ticket is a job on its way through a lane. done is closed once, after result and err are final.
type ticket struct {
	ctx  context.Context
	job  *Job
	done chan struct{}
	// proposed is closed before anything that the answer waits for goes to the log.
	proposed chan struct{}

	commits sync.Once // closes proposed: a job may be run again
	once    sync.Once
	result  Result
	err     error
}

func newTicket(ctx context.Context, job *Job) *ticket {
	return &ticket{ctx: ctx, job: job, done: make(chan struct{}), proposed: make(chan struct{})}
}

// committing says that the outcome is the log's from now on.
func (t *ticket) committing() { t.commits.Do(func() { close(t.proposed) }) }

// waitFor waits for the answer, but not longer than patience.
func (t *ticket) waitFor(patience time.Duration) {
	if patience == 0 {
		return
	}
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-t.done:
	case <-timer.C:
	}
}

func (t *ticket) answer(result Result, err error) {
	t.once.Do(func() {
		t.result, t.err = result, err
		close(t.done)
	})
}
