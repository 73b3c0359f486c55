package tx

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Bounds per tenant (docs/TRANSACTIONS.md) and per node.
const (
	// MaxOpen is how many open transactions a tenant may have on a node: more than drivers with full pools bring. What they
	// may take is bounded by their memory.
	MaxOpen = 1000
	// DefaultIdle and MaxIdle are how long a transaction may wait for its next step.
	DefaultIdle = 30 * time.Second
	MaxIdle     = 300 * time.Second
	// MaxAge is how long a transaction may be open. During that time its id reveals the outcome (R14).
	MaxAge = 10 * time.Minute
	// maxOpenNode is how many transactions a node holds, for all tenants.
	maxOpenNode = 10_000
	// maxSteps is how many steps of one transaction may run or wait at the same time.
	maxSteps = 16
)

// Table holds the open transactions of the term that this node leads. It is safe for concurrent use.
type Table struct {
	// Set by ChargeTo, or nil:
	queries  *running.Table
	replaced func(fsm.Place, *graph.Graph) uint64
	// measured has the last results of chargeVersions, to which it belongs.
	measured map[versionPair]uint64

	mu      sync.Mutex // guards all below
	term    uint64     // 0 while closed
	open    map[string]*Transaction
	tenants map[tenancy.ID]*holding
	bytes   int // of all tenants
	ended   map[string]End
	// measuring means that chargeVersions runs, or its timer.
	measuring bool
}

// holding is the table's entry for a tenant.
type holding struct {
	open, bytes int
	ended       []string // oldest first
}

// NewTable returns a table that is closed until Open is called.
func NewTable() *Table { return &Table{} }

// Open opens the table for a term.
func (t *Table) Open(term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.term == term {
		return
	}
	t.shut()
	t.term = term
	t.open = map[string]*Transaction{}
	t.tenants = map[tenancy.ID]*holding{}
	t.ended = map[string]End{}
}

// Close ends all transactions, because leadership has moved or the node is stopping. A running step ends by itself.
func (t *Table) Close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.shut()
}

// shut closes the table. The caller holds mu.
func (t *Table) shut() {
	for _, transaction := range t.open {
		transaction.clock.Stop()
		transaction.release()
		transaction.memory.Set(0)
	}
	t.term = 0
	t.open = nil
	t.tenants = nil
	t.bytes = 0
	t.ended = nil
}

// Begin adds a transaction. Errors are ErrGone if the table is not open for its term, ErrTooMany and ErrNodeFull.
func (t *Table) Begin(transaction *Transaction) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.term == 0 || t.term != transaction.id.Term {
		return ErrGone
	}
	mine := t.of(transaction.place.Tenant)
	switch {
	case mine.open >= MaxOpen:
		return ErrTooMany
	case len(t.open) >= maxOpenNode:
		return ErrNodeFull
	}
	mine.open++
	t.open[transaction.id.Text] = transaction
	transaction.table = t
	transaction.ends = time.Now().Add(MaxAge)
	if t.queries != nil {
		transaction.memory = t.queries.Retain(transaction.place.Tenant, func() { t.terminate(transaction, func() {}, ErrEvicted) })
		t.measureLater()
	}
	transaction.until = time.Now().Add(transaction.idleFor)
	transaction.clock = time.AfterFunc(transaction.idleFor, func() { t.expire(transaction) })
	return nil
}

// of returns the entry of a tenant, creating it if necessary. The caller holds mu.
func (t *Table) of(tenant tenancy.ID) *holding {
	mine := t.tenants[tenant]
	if mine == nil {
		mine = &holding{}
		t.tenants[tenant] = mine
	}
	return mine
}

// Take waits for a transaction's turn and begins a step; Release or End must follow. Errors are ErrGone if the transaction
// is not open here or ended meanwhile, and ErrBusy if too many steps are waiting.
func (t *Table) Take(ctx context.Context, id ID) (*Transaction, error) {
	transaction, err := t.enter(id)
	if err != nil {
		return nil, err
	}
	select {
	case transaction.turn <- struct{}{}:
	case <-ctx.Done():
		t.leave(transaction)
		return nil, context.Cause(ctx)
	}
	if t.holds(transaction) {
		return transaction, nil
	}
	t.Release(transaction)
	return nil, ErrGone
}

// enter counts a step and stops the timer. A transaction that has reached MaxAge ends here, even while a step runs, unless
// its commit has begun.
func (t *Table) enter(id ID) (*Transaction, error) {
	t.mu.Lock()
	transaction := t.open[id.Text]
	switch {
	case transaction == nil:
		t.mu.Unlock()
		return nil, ErrGone
	case transaction.steps >= maxSteps:
		t.mu.Unlock()
		return nil, ErrBusy
	}
	transaction.steps++
	transaction.clock.Stop()
	old := !transaction.committing && !time.Now().Before(transaction.ends)
	if old {
		t.remove(transaction, End{Kind: Lost, Err: &ExpiredError{After: MaxAge}})
	}
	t.mu.Unlock()
	if old {
		t.leave(transaction)
		return nil, ErrGone
	}
	return transaction, nil
}

// leave undoes enter. The last step of a transaction that has ended finishes it, since nobody else uses it any more.
func (t *Table) leave(transaction *Transaction) {
	t.mu.Lock()
	transaction.steps--
	last := transaction.steps == 0
	open := t.open[transaction.id.Text] == transaction
	if last && open {
		t.rest(transaction)
	}
	t.mu.Unlock()
	if last && !open {
		transaction.finish()
	}
}

// rest starts the timer of a transaction without a running step. After a commit has begun, the transaction is kept until
// MaxAge, so that the same commit, sent again, finds the outcome. The caller holds mu.
func (t *Table) rest(transaction *Transaction) {
	wait := max(time.Until(transaction.ends), 0)
	if !transaction.committing {
		wait = min(wait, transaction.idleFor)
	}
	transaction.until = time.Now().Add(wait)
	transaction.clock.Reset(wait)
}

func (t *Table) holds(transaction *Transaction) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.open[transaction.id.Text] == transaction
}

// Release ends a step; the transaction stays open. If its commit has begun, it stays only to tell the outcome, and its locks end
// when the write queue is done with it.
func (t *Table) Release(transaction *Transaction) {
	if transaction.committing {
		transaction.locks.Release()
	}
	<-transaction.turn
	t.leave(transaction)
}

// End ends a step and its transaction.
func (t *Table) End(transaction *Transaction, end End) {
	t.mu.Lock()
	t.remove(transaction, end)
	t.mu.Unlock()
	t.Release(transaction)
}

// expire ends a transaction that has been idle or open for too long.
func (t *Table) expire(transaction *Transaction) {
	t.mu.Lock()
	if transaction.steps > 0 || t.open[transaction.id.Text] != transaction || time.Now().Before(transaction.until) { // a step is running, or has restarted the timer
		t.mu.Unlock()
		return
	}
	end := End{Kind: Lost, Err: &ExpiredError{After: transaction.idleFor, Idle: true}}
	switch {
	case transaction.committing:
		end = End{Kind: Uncertain}
	case !time.Now().Before(transaction.ends):
		end.Err = &ExpiredError{After: MaxAge}
	}
	t.remove(transaction, end)
	t.mu.Unlock()
	transaction.finish()
}

// remove ends a transaction and records how. It does nothing if the transaction has ended before, or with its term. The
// caller holds mu.
func (t *Table) remove(transaction *Transaction, end End) {
	text := transaction.id.Text
	if t.open[text] != transaction {
		return
	}
	transaction.clock.Stop()
	transaction.release()
	delete(t.open, text)
	mine := t.of(transaction.place.Tenant)
	mine.open--
	transaction.copies = 0
	transaction.pinned = 0
	t.count(mine, transaction, 0)
	t.remember(mine, transaction.id, end)
}

// Count returns the number of open transactions, for all tenants.
func (t *Table) Count() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.open)
}

// Term returns the term that the table is open for, 0 if it is closed.
func (t *Table) Term() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.term
}
