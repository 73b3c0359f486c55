package writequeue

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/phase"
	"github.com/hivellm/nexus/graph/value"
)

// Errors that are caused by load or concurrency rather than by the query itself.
var (
	// ErrQueueFull means that the database's write queue is full.
	ErrQueueFull = apierror.Overload("writes", "too many writes are queued for this database")
	// ErrConflict matches every *ConflictError under errors.Is.
	ErrConflict = errors.New("a transaction conflicts with other writes")
	// ErrExpired means that the write's deadline passed while it was queued, so it was not executed.
	ErrExpired = apierror.Define(errors.New("the deadline passed before the write ran"), func(_, _ error) *apierror.Error {
		return apierror.TimedOut()
	})
)

// ExplainGone returns ErrReplaced in the place of fsm.ErrDatabaseUnknown if a job's database is gone because its name was replaced
// more than once.
func ExplainGone(machine *fsm.StateMachine, at fsm.Place, name string, err error) error {
	if !errors.Is(err, fsm.ErrDatabaseUnknown) {
		return err
	}
	if registry := machine.Registry(); !registry.Has(at.Tenant, at.Database) && registry.Restored(at.Tenant, name) {
		return ErrReplaced
	}
	return err
}

// ErrReplaced means that a copy or a restore has replaced the job's database, so the job had no effect.
var ErrReplaced error = &ConflictError{About: "the database was replaced by a copy or a restore"}

// ConflictError means that a transaction was not committed because data that it read has changed since it began.
type ConflictError struct {
	// About describes the changed data. It contains no property values.
	About string
}

// Error implements error.
func (e *ConflictError) Error() string {
	return "data that the transaction read was changed since it began: " + e.About + ". Nothing was applied: begin again"
}

// APIError implements apierror.Coded.
func (e *ConflictError) APIError() *apierror.Error {
	return apierror.New(apierror.Conflict, "%s", apierror.Sentence(e.Error()))
}

// Is makes the error match ErrConflict.
func (e *ConflictError) Is(target error) bool { return target == ErrConflict }

// Job is a write request that has been admitted and is ready to execute.
type Job struct {
	// Query is the prepared write or schema statement. It is nil if Draft is set.
	Query *cypher.Query
	// Draft is the alternative to Query for other writes, such as committing a transaction. It writes its changes to
	// draft, which is based on the version on. The write queue's goroutine calls it each time the job is executed.
	Draft func(on *graph.Graph, draft *graph.Draft) (cypher.Summary, error)
	// Migration, if not nil, is checked before Query runs, and written together with its changes.
	Migration *migration.Step
	// NewIDs means that Draft allocates new node and relationship ids instead of using ids that it reserved earlier.
	NewIDs bool
	// FreeIDs, if not nil, is set before each call of Draft to the lowest unused and unreserved ids, indexed by
	// graph.EntityKind.
	FreeIDs *[2]uint64
	// Patience is how much longer to wait for the outcome of an already proposed write after its context has ended.
	Patience time.Duration
	// Unused is the remainder of the id blocks that were reserved for Draft. The write queue may allocate these ids to other
	// writes.
	Unused [2]graph.Block
	// Options holds the query's parameters, the statement's timestamp and the tenant's limits.
	Options cypher.Options
	// IDForms are the forms of element ids with which the write's statements run. The job fails unless that is only the tenant's.
	IDForms IDForms
	// Request identifies the write in the Raft log, so that a node can watch for its outcome. It must not be zero.
	Request command.RequestID
	// Idempotency is the client's idempotency key, or nil if the client sent none.
	Idempotency *command.IdempotencyKey
	// Forwarded means that another node received the request. A small result is then included in the log command, so
	// that the other node can still answer its client if this node fails.
	Forwarded bool
	// Wrote, if not nil, is called with the number of operations in each part of a large write, to report progress.
	Wrote func(operations int)
	// Encode appends one result row to dst in the client's wire format. It is called on the write queue's goroutine.
	Encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error)
	// ReserveRows, if not nil, charges the memory of the encoded rows until the client has read them. Its error fails the write before
	// it has an effect. It is called on the write queue's goroutine.
	ReserveRows func(bytes int64) error
	// Waiter, if not nil, makes the job wait for transactions that have locked data that it writes.
	Waiter lock.Waiter
	// Locks, if not nil, holds the locks of the transaction that the job commits. The write queue takes what the commit needs in addition, and
	// releases them all once it is applied. AwaitLocks then takes the place of Waiter: it calls Locks.Wait.
	Locks      *lock.Owner
	AwaitLocks func(context.Context) error
	// Origin, if not nil, says who writes, for the events of a database that captures its changes. It is called after the job has run.
	Origin func() graph.EventOrigin
	// Owner, unless it is zero, lists, schedules and bills a job whose Options have no running query as their Pacer.
	Owner running.Owner
	// Brief says that Draft usually takes less time than scheduling it would. Owner then accounts for it only from its first pause.
	Brief bool
	// Background makes a large write use small parts and pauses from its start, so that it does not delay other requests.
	Background bool

	locks         *lock.Owner // Locks, or a single statement's own; nil if the job takes none
	locked        bool        // the last execution was stopped by a lock conflict
	reservation   *reservation
	withoutEvents bool // the disks had no room for the events of an earlier execution
	releasesIDs   bool // the job writes nothing and only releases the ids in Unused
}

// Result is the outcome of a successful write. Its rows are in the format that Job.Encode produced.
type Result struct {
	Columns []string
	Rows    [][]byte
	// RowsLost means that the result was recovered from the log, and the rows were too large to be stored there.
	RowsLost bool
	Summary  cypher.Summary
	Index    uint64
	Replayed bool
	// RecordedAt is the log index of the write whose record is replayed, or 0. Index may be later.
	RecordedAt uint64
	// RecordedIn is the origin of the database that took that write, or nil if the record lacks it.
	RecordedIn *uint32
}

// ticket tracks a job from the moment it is queued until it is answered. done is closed once result and err are final.
type ticket struct {
	ctx    context.Context
	job    *Job
	work   work
	phases *phases
	done   chan struct{}
	// proposed is closed just before the job's command, or a command on which its result depends, is proposed to Raft.
	proposed chan struct{}

	commits sync.Once // closes proposed only once, although a job may be executed again
	once    sync.Once
	result  Result
	err     error
}

func newTicket(ctx context.Context, job *Job) *ticket {
	return &ticket{ctx: ctx, job: job, phases: phasesOf(ctx), done: make(chan struct{}), proposed: make(chan struct{})}
}

// markProposed records that the job can no longer be cancelled: the Raft log now decides its outcome.
func (t *ticket) markProposed() {
	t.commits.Do(func() {
		t.phases.next(phase.Commit)
		close(t.proposed)
	})
}

// waitFor waits until the job is answered or the given time has passed.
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
		t.phases.end()
		close(t.done)
	})
}
