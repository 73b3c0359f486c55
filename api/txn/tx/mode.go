package tx

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// mode is how a transaction meets other writers. It is one of:
//
//	snapshot        only reads, and stays on its version
//	optimistic      serializable; waits for nobody, and is validated at its commit
//	locking         optimistic, but its statements take locks, and run again on newer data where that avoids a conflict
//	current         locking, and a statement that writes runs on the newest data or has a conflict
//	readCommitted   each statement runs on the newest data, and locks take the place of validation
type mode interface {
	// beforeStatement precedes each statement.
	beforeStatement(ctx context.Context, q *cypher.Query) error
	// write runs a statement that may write.
	write(ctx context.Context, q *cypher.Query, opts cypher.Options, sink cypher.Sink) (cypher.Summary, error)
	// beforeCommit completes the job of the commit.
	beforeCommit(job *writequeue.Job)
	// validate returns a conflict unless the changes that were made on base may be replayed on the write queue's newest version.
	validate(base, newest *graph.Graph, pause func() error) error
	// bytes estimates the memory of what the mode records, without the locks.
	bytes() int
}

// chooseMode gives a new transaction its mode and its locks.
func (t *Transaction) chooseMode(s Spec) {
	if s.Locks != nil && !s.ReadOnly {
		t.locks = s.Locks.Transaction()
	}
	applied := appliedVersions{t, s.Newest, s.Confirm}
	switch {
	case s.ReadCommitted:
		t.mode = newReadCommitted(t, applied)
	case s.ReadOnly:
		t.mode = snapshot{}
	case s.Confirm != nil:
		t.mode = current{newLocking(t, applied)}
	case s.Locks != nil:
		t.mode = newLocking(t, applied)
	default:
		t.mode = newOptimistic(t)
	}
}

// snapshot is the mode of a serializable transaction that only reads. Other modes embed it for the steps in which they do nothing.
type snapshot struct{}

func (snapshot) beforeStatement(context.Context, *cypher.Query) error { return nil }

func (snapshot) write(context.Context, *cypher.Query, cypher.Options, cypher.Sink) (cypher.Summary, error) {
	panic("tx: a transaction without a draft writes")
}

func (snapshot) beforeCommit(*writequeue.Job) {}

func (snapshot) validate(_, _ *graph.Graph, _ func() error) error { return nil }

func (snapshot) bytes() int { return 0 }

// appliedVersions gives a transaction the later versions of its database. The functions are Spec.Newest and Spec.Confirm.
type appliedVersions struct {
	transaction *Transaction
	newest      func(ctx context.Context) (*graph.Graph, uint64, error)
	confirm     func(ctx context.Context) error
}

// awaitCommitted waits until all that was committed is applied.
func (v appliedVersions) awaitCommitted(ctx context.Context) error {
	defer v.transaction.countWait(time.Now())
	return v.confirm(ctx)
}

// countWait adds the time since began to Waited.
func (t *Transaction) countWait(began time.Time) { t.waited += time.Since(began) }

// outdated is graph.Draft.Outdated as work of the running statement.
func (t *Transaction) outdated(later *graph.Graph) (bool, error) {
	defer t.side.end()
	return t.draft.Outdated(later, t.side.pause)
}

// moveTo makes a later version the transaction's base.
func (t *Transaction) moveTo(later *graph.Graph, index uint64) (err error) {
	moved := t.draft
	if moved != nil {
		moved, err = t.draft.Rebase(later, t.side.pause, &t.side)
		t.side.end()
		if err != nil {
			return conflicting(err)
		}
	}
	t.table.mu.Lock()
	defer t.table.mu.Unlock()
	t.draft = moved
	t.base = later
	t.index = max(t.index, index)
	return nil
}
