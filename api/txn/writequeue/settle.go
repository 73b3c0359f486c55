package writequeue

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/proposer"
)

// propose registers a watch for each command in the batch, then proposes the commands to Raft in order. A command that
// is still waiting for room in the proposal queue when the write queue closes is never appended to the log.
func (q *writeQueue) propose(b *batch) {
	machine := q.set.config.Machine
	var writes []*member
	var commands [][]byte
	for _, m := range b.members {
		if m.write != nil || m.after != nil {
			m.ticket.markProposed()
		}
		if m.write == nil {
			continue
		}
		m.watch = machine.Watches().Add(m.write.Request, q.term)
		machine.Offers().Offer(m.dryRun)
		q.billStoring(m.ticket.job, m.encoded, m.write.Changes.Count, m.dryRun)
		writes = append(writes, m)
		commands = append(commands, m.encoded)
	}
	if len(commands) > 0 {
		q.set.proposed.Store(int64(time.Since(q.set.began)))
	}
	for i, proposal := range q.set.config.Node.ProposeAll(q.alive, commands, q.term) {
		writes[i].proposal = proposal
	}
}

// settle waits until every command in the batch has been applied, has been rejected, or is known not to be in the log.
// It answers the finished jobs, and puts those that must be executed again at the front of the queue.
func (q *writeQueue) settle(b *batch) {
	var again []*ticket
	var unproposed []*member
	for _, m := range b.members {
		switch {
		case m.write != nil:
			if q.await(m) {
				again = append(again, m.ticket)
			}
		case m.after == nil:
			unproposed = append(unproposed, m)
		case m.after.applied:
			m.result.Index = m.after.result.Index
			m.ticket.answer(m.result, m.err)
		default:
			again = append(again, m.ticket)
		}
	}
	q.confirmAndAnswer(unproposed)
	if len(again) == 0 {
		q.batchJobs = min(2*q.batchJobs, maxBatchJobs)
		return
	}
	q.batchJobs = 1 // shrink the next batch: a rejected write, as at a full quota, wastes the work of all jobs after it
	q.requeue(again)
}

// await waits for the outcome of one command (R10) and answers its job. It returns true instead if the command had no
// effect and the job must be executed again.
func (q *writeQueue) await(m *member) (again bool) {
	defer m.watch.Cancel()
	select {
	case <-m.watch.Done():
	case <-m.proposal.Done():
		if m.proposal.Wait(context.Background()).Kind == proposer.NotAppended {
			return q.notAppended(m)
		}
		<-m.watch.Done() // the command may be in the log, so only the state machine knows its outcome
	}
	return q.outcome(m, m.watch.Outcome())
}

func (q *writeQueue) outcome(m *member, outcome fsm.WatchOutcome) (again bool) {
	switch outcome.Kind {
	case fsm.OutcomeApplied:
		return q.applied(m, outcome.Result)
	case fsm.OutcomeLaterTerm:
		m.ticket.answer(Result{}, leader.ErrNotTaken)
	default: // a snapshot replaced the log entries, or the node is stopping or cut off
		m.ticket.answer(q.recorded(m.ticket.job.Idempotency))
	}
	return false
}

// recorded returns the result of a write that this node did not see applied. Without an idempotency record, the outcome
// is unknown.
func (q *writeQueue) recorded(key *command.IdempotencyKey) (Result, error) {
	if key != nil {
		if result, found, err := Replay(q.set.config.Machine, q.place, key); found {
			return result, err
		}
	}
	return Result{}, leader.ErrUnknownOutcome
}

func (q *writeQueue) applied(m *member, r fsm.Result) (again bool) {
	switch {
	case errors.Is(r.Err, fsm.ErrConflict):
		return true
	case r.Replay != nil:
		m.ticket.answer(replayed(r.Replay))
	case r.Err != nil:
		m.ticket.answer(Result{}, r.Err)
	default:
		m.applied = true
		q.locks.NoteWrite(m.ticket.job.locks)
		m.ticket.job.locks.Applied()
		m.result.Index = r.Index
		m.ticket.answer(m.result, m.err)
	}
	return false
}

// notAppended handles a command that is known never to have entered the log. The job is executed again here if the term
// has not ended, and is otherwise retried on the next leader (docs/decisions/replication.md).
func (q *writeQueue) notAppended(m *member) (again bool) {
	q.set.config.Machine.Offers().Withdraw(q.place.Tenant, q.place.Database, m.write.Changes.Stamp)
	if term, leading := q.set.config.Node.Leadership(); leading && term == q.term {
		q.refused = true
		return true
	}
	m.ticket.answer(Result{}, leader.ErrNotTaken)
	return false
}

// confirmAndAnswer answers jobs that read the applied version and proposed nothing. It first confirms with a quorum,
// once for all of them, that the write queue's term is still current (R9): a newer leader may have acknowledged writes that
// this node has not seen. A job whose context ends before the confirmation fails with leader.ErrNotTaken.
func (q *writeQueue) confirmAndAnswer(members []*member) {
	if len(members) == 0 {
		return
	}
	timely := make([]func() bool, len(members))
	for i, m := range members {
		timely[i] = context.AfterFunc(m.ticket.ctx, func() { m.ticket.answer(Result{}, leader.ErrNotTaken) })
	}
	q.set.goroutines.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), roundTimeout)
		defer cancel()
		index, err := q.set.config.Node.ConfirmTerm(ctx, q.term)
		for i, m := range members {
			timely[i]()
			if err != nil { // leadership is not confirmed; the job changed nothing, so it is safe to retry
				m.ticket.answer(Result{}, leader.ErrNotTaken)
				continue
			}
			m.result.Index = index
			m.ticket.answer(m.result, m.err)
		}
	})
}
