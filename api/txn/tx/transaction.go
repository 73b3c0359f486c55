package tx

import (
	"context"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/phase"
	"github.com/hivellm/nexus/graph/value"
)

// Bounds of one transaction.
const (
	// MaxBusy bounds the total running time of the statements of one that may write.
	MaxBusy = 60 * time.Second
	// MaxDefinitions bounds its schema commands, because each may read much data again at the commit.
	MaxDefinitions = 100
	// bytesPerOperation is what an operation counts until its pages are measured, and the most that they count for the limits.
	bytesPerOperation = 1 << 10
)

// LimitError means that a statement reached a limit of its transaction. The statement was undone; the transaction stays
// open.
type LimitError struct{ What string }

// Error implements error.
func (e *LimitError) Error() string { return "the transaction reached its limit of " + e.What }

// APIError implements apierror.Coded.
func (e *LimitError) APIError() *apierror.Error {
	return apierror.New(apierror.QueryLimitExceeded, "%s; commit it or roll it back, and continue in another one", apierror.Sentence(e.Error()))
}

// ErrEnding means that a commit has begun and the transaction accepts no more statements.
var ErrEnding = apierror.Sentinel(apierror.NotFound, "the transaction's commit has begun")

// Spec describes a new transaction.
type Spec struct {
	ID    ID
	Place fsm.Place
	// Database is the name of the place's database.
	Database string
	// ReadOnly transactions refuse statements that write.
	ReadOnly bool
	// Idle is how long it may wait for its next step; 0 = DefaultIdle.
	Idle time.Duration
	// Base is the applied version on which it begins, and Index the log index at which a strong read saw it.
	Base  *graph.Graph
	Index uint64
	// Release allows Base to leave memory. It is called once, when the transaction ends. May be nil.
	Release func()
	// Reserve reserves ids in the write queue.
	Reserve func(ctx context.Context, kind graph.EntityKind, count uint64) (graph.Block, error)
	// GiveBack returns unused ids of an ended transaction to the write queue. It must not block.
	GiveBack func(unused [2]graph.Block)
	// Now is when the transaction began, for Cypher's transaction clock.
	Now time.Time
	// Locks, if not nil, is the table in which its statements take locks. Newest then returns the applied version of the database,
	// with its log index.
	Locks  *lock.Table
	Newest func(ctx context.Context) (*graph.Graph, uint64, error)
	// Confirm, if not nil, waits until all that was committed is applied. A statement that writes then runs on the newest data, or has
	// a conflict. It needs Newest.
	Confirm func(ctx context.Context) error
	// ReadCommitted makes every statement run on the newest data, whatever earlier ones have read. It needs Locks and Confirm.
	ReadCommitted bool
	// ViewBytes is nil unless Base is the view of a data role. It returns the memory that only the transaction's view keeps.
	ViewBytes func(view *graph.Graph) uint64
}

// Transaction is an open transaction. Between Table.Take and Release or End it belongs to the caller of Take.
type Transaction struct {
	idForms writequeue.IDForms

	id          ID
	place       fsm.Place
	database    string
	readOnly    bool
	idleFor     time.Duration
	release     func()
	viewBytes   func(*graph.Graph) uint64 // see Spec
	began       value.Instant
	locks       *lock.Owner            // nil if it takes none
	client      atomic.Pointer[client] // nil before the first statement, and without locks
	recheck     func() error           // see SetCommitter; nil for none
	writers     []Writer               // see AddWriter
	commitWaits atomic.Bool            // its commit waits for locks

	turn chan struct{} // full while a step runs

	// Written by Table.Begin:
	table  *Table
	memory *running.Retained
	// Guarded by the table:
	clock  *time.Timer // runs between steps
	until  time.Time   // when clock fires
	ends   time.Time   // when it reaches MaxAge
	steps  int         // running and waiting
	held   int         // bytes counted for it
	copies int         // the last result of copiedBytes
	pinned int         // its part of the memory of an old version
	lost   error       // why it was terminated; nil if it was not

	// The rest belongs to the running step.
	base       *graph.Graph // written while also holding the table's lock
	index      uint64
	pageBytes  int // of the draft beyond base, when it had measuredAt operations
	measuredAt int
	metadata   value.Value       // see SetMetadata; null before
	origin     graph.EventOrigin // see SetOrigin
	hasRead    bool              // a statement has run
	waiter     lock.Waiter       // the running statement's query
	waited     time.Duration
	draft      *graph.Draft // nil for a read-only transaction
	mode       mode
	reserve    func(ctx context.Context, kind graph.EntityKind, count uint64) (graph.Block, error)
	giveBack   func(unused [2]graph.Block)
	reserved   [2]uint64       // size of the last block, by kind
	statement  context.Context // the running statement's
	pacer      exec.Pacer      // the running statement's; may be nil
	side       sideWork        // the running statement's
	busy       time.Duration
	defined    int // schema commands that changed something
	stats      cypher.Stats
	committing bool // written while holding both the turn and the table's lock
	arrivedMs  int64
}

// New returns a transaction; Table.Begin opens it.
func New(s Spec) *Transaction {
	if s.Idle == 0 {
		s.Idle = DefaultIdle
	}
	t := &Transaction{
		id: s.ID, place: s.Place, database: s.Database, readOnly: s.ReadOnly, idleFor: min(s.Idle, MaxIdle),
		base: s.Base, index: s.Index, release: s.Release, began: value.Instant{EpochSeconds: s.Now.Unix(), Nano: int32(s.Now.Nanosecond())},
		turn: make(chan struct{}, 1), reserve: s.Reserve, giveBack: s.GiveBack, viewBytes: s.ViewBytes,
	}
	if t.release == nil {
		t.release = func() {}
	}
	if !s.ReadOnly {
		limits := graph.DraftLimits{ // a commit may be larger than one command, so it is limited by its memory alone
			MaxOperations: math.MaxInt, MaxBytes: MaxTenantBytes, MaxOperationBytes: writequeue.MaxCommandBytes, MaxIndexBytes: MaxTenantBytes,
		}
		t.draft = graph.NewDraft(s.Base, s.Base.Stamp(), limits)
		t.draft.UseBlocks(t.block)
	}
	t.chooseMode(s)
	return t
}

// ID returns the transaction's id.
func (t *Transaction) ID() ID { return t.id }

// Place returns the tenant and database that the transaction belongs to.
func (t *Transaction) Place() fsm.Place { return t.place }

// Database returns the name of its database.
func (t *Transaction) Database() string { return t.database }

// ReadOnly reports whether it refuses to write.
func (t *Transaction) ReadOnly() bool { return t.readOnly }

// Idle returns how long it may wait for its next step.
func (t *Transaction) Idle() time.Duration { return t.idleFor }

// Index returns the log index at which a strong read saw the version that it began on, or has moved to.
func (t *Transaction) Index() uint64 { return t.index }

// Committing reports whether its commit has begun.
func (t *Transaction) Committing() bool { return t.committing }

// Changed reports whether there is anything to commit.
func (t *Transaction) Changed() bool { return t.draft != nil && !t.draft.Empty() }

// firstBlock and lastBlock are the sizes of the first and the largest block of reserved ids. Each block is twice the size of
// the last.
const (
	firstBlock = 8
	lastBlock  = 8192
)

// block reserves the draft's next ids.
func (t *Transaction) block(kind graph.EntityKind) (graph.Block, error) {
	size := min(max(2*t.reserved[kind], firstBlock), lastBlock)
	if t.pacer != nil {
		t.pacer.Over() // the write queue may be busy
	}
	began := time.Now()
	block, err := t.reserve(t.statement, kind, size)
	t.waited += time.Since(began)
	if expired := t.statement.Err(); err != nil && expired != nil {
		err = expired // whether ids were reserved makes no difference then
	}
	if err != nil {
		return graph.Block{}, fmt.Errorf("reserve ids: %w", err)
	}
	t.reserved[kind] = size
	return block, nil
}

// Run runs one statement. A statement that fails leaves the transaction unchanged. Errors are those of cypher.Write and
// Spec.Reserve, a *LimitError, ErrNodeFull, ErrEnding, ErrSchemaAfterData and ErrDataAfterSchema. With locks they are also those of
// lock.Owner.Wait and a *writequeue.ConflictError; after a conflict, lock.ErrDeadlock or lock.ErrStarved the caller must end the
// transaction.
func (t *Transaction) Run(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error) {
	defer func() {
		t.hasRead, t.waiter = true, nil
		t.side = sideWork{}
	}()
	if t.committing {
		return cypher.Summary{}, ErrEnding
	}
	ctx, executing := phase.Enter(ctx, phase.Execute)
	defer executing.End()
	t.side.ctx = ctx
	t.side.query, _ = opts.Pacer.(*running.Query)
	opts.Clock.Transaction = t.began
	t.idForms = t.idForms.With(opts.IDForm)
	if err := t.mode.beforeStatement(ctx, q); err != nil {
		return cypher.Summary{}, err
	}
	if t.readOnly {
		return recovered(func() (cypher.Summary, error) { return cypher.Read(ctx, q, t.base, opts, sink) })
	}
	if err := t.accepts(q); err != nil {
		return cypher.Summary{}, err
	}
	defer func() { t.draft.Trim() }()
	if q.Writes() {
		return t.mode.write(ctx, q, opts, sink)
	}
	return t.write(ctx, q, opts, sink, nil)
}

// accepts checks what a statement may do after those before it.
func (t *Transaction) accepts(q *cypher.Query) error {
	defines := q.Kind() == cypher.KindSchemaWrite && q.Writes()
	switch {
	case t.busy >= MaxBusy:
		return &LimitError{fmt.Sprintf("%v of running time", MaxBusy)}
	case defines && t.defined == 0 && t.Changed():
		return ErrSchemaAfterData
	case defines && t.defined >= MaxDefinitions:
		return &LimitError{fmt.Sprintf("%d schema commands", MaxDefinitions)}
	case t.defined > 0 && q.Kind() == cypher.KindWrite:
		return ErrDataAfterSchema
	}
	return nil
}

// write runs a statement on the draft, and undoes it if it or check fails. check may be nil.
func (t *Transaction) write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink, check func() error) (cypher.Summary, error) {
	ctx, cancel := context.WithTimeout(ctx, MaxBusy-t.busy)
	defer cancel()
	started := time.Now()
	t.statement = ctx
	t.pacer = opts.Pacer
	defer func() {
		t.statement, t.pacer = nil, nil
		t.busy += time.Since(started)
	}()
	saved := t.draft.Savepoint()
	before := t.draft.Operations()
	summary, err := recovered(func() (cypher.Summary, error) { return cypher.Write(ctx, q, t.draft, opts, sink) })
	if err == nil && check != nil {
		err = check()
	}
	if err == nil {
		err = t.table.hold(t, t.bytes())
	}
	if err != nil {
		t.draft.RollbackTo(saved)
		t.table.note(t, t.bytes()) // its reads stay in the read set
		return cypher.Summary{}, err
	}
	if q.Kind() == cypher.KindSchemaWrite && t.draft.Operations() > before {
		t.defined++
	}
	t.stats.Add(summary.Stats)
	return summary, nil
}

// recovered turns a panic into an error, so that it affects only one statement.
func recovered(run func() (cypher.Summary, error)) (summary cypher.Summary, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("evaluate in a transaction: panic: %v", p)
		}
	}()
	return run()
}

// bytes estimates the transaction's memory.
func (t *Transaction) bytes() int {
	bytes := t.draftBytes() + t.mode.bytes() + t.locks.Bytes()
	if c := t.client.Load(); c != nil && c.metadata != nil {
		bytes += int(value.MapOf(c.metadata).Spread())
	}
	if t.origin.Metadata != nil {
		bytes += int(value.MapOf(t.origin.Metadata).Spread())
	}
	return bytes
}

// draftBytes is what the draft counts for the limits of transactions: its operations and the pages that they have written.
func (t *Transaction) draftBytes() int {
	return max(t.draft.Bytes()+min(t.measurePages(), t.draft.Operations()*bytesPerOperation), int(t.draft.IndexBytes()))
}

// measurePages returns the memory of the draft's pages. Measuring visits all of them, so it is repeated only when the operations have
// grown by a sixteenth.
func (t *Transaction) measurePages() int {
	n := t.draft.Operations()
	if n < t.measuredAt || n > t.measuredAt+t.measuredAt/16 {
		t.measuredAt, t.pageBytes = n, int(t.draft.PageBytes())
	}
	return t.pageBytes + (n-t.measuredAt)*bytesPerOperation
}

// copiedBytes is what large values take beyond draftBytes. They count once for the limits of transactions, but the node holds them
// in operations, in records and in index entries.
func (t *Transaction) copiedBytes() int {
	return max(0, t.draft.Bytes()+max(t.draft.Bytes(), t.measurePages())+int(t.draft.IndexBytes())-t.draftBytes())
}
