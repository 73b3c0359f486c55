package tx

import (
	"errors"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// Up to these operations and bytes, a commit without events takes less time than scheduling it would.
const smallCommit, smallCommitBytes = 64, 4 << 10

// smallCommitTime is the same bound for the time that the changes take to apply.
const smallCommitTime = 5 * time.Millisecond

// Commit freezes the transaction and returns the job for its write queue, which gets the unused ids. The job may still run when
// nobody waits for it any more. arrivedMs is when the request arrived, in Unix milliseconds; if a commit is sent again, the
// first one's counts. The error is ErrGone if the transaction has ended.
func (t *Table) Commit(transaction *Transaction, arrivedMs int64) (*writequeue.Job, error) {
	t.mu.Lock()
	open := t.open[transaction.id.Text] == transaction
	if open && !transaction.committing {
		transaction.committing = true
		transaction.arrivedMs = arrivedMs
	}
	t.mu.Unlock()
	if !open {
		return nil, ErrGone
	}
	c := &commit{base: transaction.base, mode: transaction.mode, written: transaction.draft.Freeze(), stats: transaction.stats}
	job := &writequeue.Job{
		Draft: c.draft, Request: transaction.id.Request(), Idempotency: transaction.id.IdempotencyKey(transaction.arrivedMs), Unused: transaction.draft.TakeUnused(),
		IDForms: transaction.idForms,
	}
	large := c.written.Changes.Count > smallCommit || len(c.written.Changes.Ops) > smallCommitBytes || c.written.IndexWorkBytes() > smallCommitBytes ||
		c.written.ApplyTime > smallCommitTime
	job.Owner = running.Owner{Tenant: transaction.Place().Tenant, EndsWithTenant: true, Job: "commit", Database: transaction.Database()}
	job.Brief = !large && c.base.Meta().Capture.Mode == graph.CaptureOff
	origin := transaction.origin
	job.Origin = func() graph.EventOrigin { return origin }
	transaction.mode.beforeCommit(job)
	return job, nil
}

// finish releases the locks of an ended transaction, and gives its unused ids back. It drops the data, since a stopped timer may
// keep the transaction reachable until it would have fired.
func (t *Transaction) finish() {
	defer func() {
		t.base = nil
		t.draft = nil
		t.mode = snapshot{}
	}()
	t.locks.Release()
	if t.draft == nil {
		return
	}
	if unused := t.draft.TakeUnused(); unused != ([2]graph.Block{}) {
		t.giveBack(unused)
	}
}

// Reopen undoes Commit if the job certainly did not begin.
func (t *Table) Reopen(transaction *Transaction) {
	t.setCommitting(transaction, false)
	transaction.locks.Undo()
}

// setCommitting says whether the commit of a transaction has begun, and reports whether the transaction is open.
func (t *Table) setCommitting(transaction *Transaction, committing bool) (open bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	transaction.committing = committing
	return t.open[transaction.id.Text] == transaction
}

// commit is the write queue's copy of a transaction. It is immutable.
type commit struct {
	base    *graph.Graph
	mode    mode
	written *graph.Frozen
	stats   cypher.Stats
}

// draft applies the changes to the write queue's newest version, with all constraints, if nothing that was read has changed (R15).
// A transaction without changes never conflicts.
func (c *commit) draft(on *graph.Graph, draft *graph.Draft) (cypher.Summary, error) {
	summary := cypher.Summary{Stats: c.stats}
	if c.written.Changes.Count == 0 {
		return summary, nil
	}
	if err := c.mode.validate(c.base, on, draft.Pause); err != nil {
		return cypher.Summary{}, err
	}
	if err := draft.Continue(c.written); err != nil {
		return cypher.Summary{}, conflicting(err)
	}
	return summary, nil
}

// conflicting marks those errors of a replay as a conflict that only other writes can have caused.
func conflicting(err error) error {
	var (
		missing   *graph.NotFoundError
		connected *graph.ConnectedError
		doubled   *graph.UniqueViolation
		lacking   *graph.MissingPropertyError
		defined   *graph.AlreadyExistsError
		written   *graph.OverwriteError
		rule      *graph.ExpiryError
	)
	switch {
	case errors.Is(err, graph.ErrRoleChanged):
		return &writequeue.ConflictError{About: graph.ErrRoleChanged.Error()}
	case errors.As(err, &rule):
		return &writequeue.ConflictError{About: rule.Message}
	case errors.As(err, &written):
		return &writequeue.ConflictError{About: written.Error()}
	case errors.As(err, &defined):
		return &writequeue.ConflictError{About: "the " + defined.What + " `" + defined.Name + "`"}
	case errors.As(err, &missing):
		return &writequeue.ConflictError{About: "a node or relationship that it modifies, which was deleted"}
	case errors.As(err, &connected):
		return &writequeue.ConflictError{About: "the relationships of a node that it deletes"}
	case errors.As(err, &doubled):
		return &writequeue.ConflictError{About: "what the constraint `" + doubled.Constraint + "` allows"}
	case errors.As(err, &lacking):
		return &writequeue.ConflictError{About: "what the constraint `" + lacking.Constraint + "` allows"}
	}
	return err
}
