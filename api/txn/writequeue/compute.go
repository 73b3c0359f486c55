package writequeue

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hivellm/nexus/graph/phase"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/raft/proposer"
)

// member is an executed job in a batch.
type member struct {
	ticket *ticket
	// after is the member that produced the graph version on which this one was executed. It is nil if this one was
	// executed on the applied version.
	after *member

	// write is nil if the job changed nothing. Its result is then withheld until the version that it read has been
	// applied.
	write    *command.GraphWrite
	encoded  []byte
	dryRun   *fsm.DryRun
	watch    *fsm.Watch
	proposal *proposer.Proposal

	result Result
	err    error
	// applied is set by settle once the state machine has applied this member's command.
	applied bool
}

// batch is a sequence of jobs that are executed and proposed together. A write queue has at most one batch in flight.
type batch struct {
	members []*member
	pinned  fsm.Pinned  // the applied version on which the batch started
	large   *largeWrite // set if the batch consists of a single write that is proposed in parts
}

// compute executes queued jobs until the batch is full or the queue is empty. Each job sees the changes of the previous
// ones.
func (q *writeQueue) compute() *batch {
	q.publishFreeIDs(nil)
	b := &batch{}
	pinned, err := q.base()
	if err == nil {
		b.pinned = pinned
		err = q.set.config.Machine.Integrity().CheckWritable(q.place.Tenant, q.place.Database)
	}
	if err != nil {
		for t := range q.dequeue(func() bool { return len(b.members) < maxBatchJobs }) {
			b.members = append(b.members, &member{ticket: t, err: err})
		}
		return b
	}
	var last *member
	applied := pinned.Graph
	current := applied
	started := time.Now()
	size := 0
	hasRoom := func() bool {
		return len(b.members) < q.batchJobs && size < maxBatchBytes && time.Since(started) < q.batchTime
	}
	for t := range q.dequeue(hasRoom) {
		if q.handleIDRequest(t, current) {
			continue
		}
		draft, large := q.draft(t, current, len(b.members) == 0)
		m, built := q.execute(t, current, last, draft, large)
		if large.begun() {
			b.large = large
			break
		}
		if m == nil { // the write is too large for one command, so it must be the first job of the next batch
			q.requeue([]*ticket{t})
			break
		}
		if m.err == errLocked {
			t.answer(Result{}, errLocked)
			continue
		}
		b.members = append(b.members, m)
		if m.write != nil {
			q.locks.NoteWrite(t.job.locks)
			last, current = m, built
			size += len(m.encoded)
		}
	}
	if b.large == nil {
		q.publishFreeIDs(current)
	}
	return b
}

// base returns the applied graph version on which the next batch starts. It waits until the indexes that check
// constraints are built, and for the first batch of a term until all range indexes are (R19). The tenant must also fit
// into memory (R21). Queued jobs may expire during this wait.
func (q *writeQueue) base() (fsm.Pinned, error) {
	if q.set.config.Machine.Registry().Retained(q.place) {
		return fsm.Pinned{}, ErrReplaced
	}
	need := graph.NeedConstraints
	if !q.indexesReady {
		need = graph.NeedRanges
	}
	pinned, err := q.set.config.Machine.Writable(q.alive, q.place.Tenant, q.place.Database, need)
	q.indexesReady = q.indexesReady || err == nil
	return pinned, err
}

// draft returns the draft to which a job writes. Only the first job of a batch may exceed the size of one command,
// because its parts must not depend on uncommitted writes.
func (q *writeQueue) draft(t *ticket, on *graph.Graph, first bool) (*graph.Draft, *largeWrite) {
	stamp := q.nextStamp(on.Stamp())
	limits := graph.DraftLimits{MaxOperations: MaxOperations, MaxBytes: MaxCommandBytes}
	if !first {
		// A job that hits one of these bounds is executed again as the first job of a batch.
		limits.BoundIndexWork = true
		limits.MaxApplyTime = maxApplyTime
		limits.MaxIndexBytes = graph.MaxEntityIndexBytes
		return graph.NewDraft(on, stamp, limits), nil
	}
	limits.MaxOperations = math.MaxInt
	draft := graph.NewDraft(on, stamp, limits)
	w := &largeWrite{writeQueue: q, ticket: t, base: on, draft: draft}
	draft.HandOut(w.firstPart(), func() graph.VersionID { return q.nextStamp(on.Stamp()) }, w.send)
	return draft, w
}

// ErrNeedsApplied is the error of a job that must read stored records, such as events, but runs on a version that is not stored yet.
// The write queue runs it again as the first of a batch, which begins on the applied version.
var ErrNeedsApplied = errors.New("the version is not applied yet")

// execute runs one job on a draft of current. It returns the job's batch member and, if the job has a command to
// propose, the resulting graph version. The member is nil if the job was proposed in parts, or must be executed again
// as the first job of a batch.
func (q *writeQueue) execute(t *ticket, current *graph.Graph, after *member, draft *graph.Draft, large *largeWrite) (*member, *graph.Graph) {
	m := &member{ticket: t, after: after}
	if t.ctx.Err() != nil {
		m.err = ErrExpired
		return m, nil
	}
	if replayed := q.replay(m); replayed {
		return m, nil
	}
	if m.err = q.checkIDForm(t.job); m.err != nil {
		return m, nil
	}
	if _, replacing := q.set.replacing.Load(q.place); replacing {
		m.err = ErrReplacing
		return m, nil
	}
	t.phases.next(phase.Execute)
	defer t.work.end()
	err := q.runLocking(m, current, draft)
	if large.begun() {
		large.member, large.err = m, err
		return nil, nil
	}
	switch {
	case err == errLocked:
		m.err = err
		return m, nil
	case large == nil && (tooLarge(err) || errors.Is(err, ErrNeedsApplied)):
		return nil, nil
	case err != nil && t.job.Idempotency != nil && isViolation(err):
		return q.stageViolation(m, current, q.nextStamp(current.Stamp()), err)
	case err != nil:
		m.result, m.err = Result{}, err
		t.work.end()
		if t.ctx.Err() != nil { // a cancelled job can be answered now, because its error does not depend on uncommitted writes
			t.answer(Result{}, err)
		}
		return m, nil
	case draft.Empty() && t.job.Idempotency == nil:
		return m, nil
	}
	return q.stage(m, current, draft)
}

// run executes the job on a draft of current, notes when data expires next, captures its changes, and frees the labels, types and
// property keys that it leaves unused. Names that were unused before are freed first, since they count towards the limit on names.
func (q *writeQueue) run(m *member, current *graph.Graph, draft *graph.Draft) error {
	if current.NamesMayBeInTheWay() {
		if err := draft.FreeUnusedNames(); err != nil {
			return err
		}
	}
	step := m.ticket.job.Migration
	if step != nil {
		if err := step.Check(current); err != nil {
			return err
		}
	}
	err := q.evaluate(m, current, draft)
	if err == nil {
		err = q.paceRest(m.ticket, draft, current)
	}
	if err == nil && step != nil {
		err = step.Write(current, draft)
	} else if err == nil {
		err = migration.KeepMarkers(current, draft)
	}
	if err == nil && (step != nil || !graph.StateOf(current).Empty()) {
		err = migration.CheckMarkers(draft.Peek())
	}
	if err == nil {
		err = graph.NoteExpiry(draft)
	}
	if err == nil {
		err = q.captureChanges(m.ticket, draft, current)
	}
	if err != nil {
		return err
	}
	return draft.FreeUnusedNames()
}

// describe returns the origin of a job's events.
func (q *writeQueue) describe(job *Job) (origin graph.EventOrigin) {
	if job.Origin != nil {
		origin = job.Origin()
	}
	origin.Server, origin.CommitMs = q.set.config.Node.Self().Name, q.set.config.NowMs()
	if origin.StartMs == 0 || origin.StartMs > origin.CommitMs {
		origin.StartMs = origin.CommitMs
	}
	return origin
}

// evaluate writes the job's changes to the draft, and stores its result in m.
func (q *writeQueue) evaluate(m *member, current *graph.Graph, draft *graph.Draft) error {
	job := m.ticket.job
	if job.Draft != nil {
		q.releaseIDs(job)
		if job.NewIDs {
			q.skipReserved(draft, current.Meta())
		}
		if job.FreeIDs != nil {
			*job.FreeIDs = q.freeIDs(current.Meta())
		}
		if job.Owner.Job != "" && !job.Brief {
			q.beginWork(m.ticket)
			if err := q.paceRest(m.ticket, draft, current); err != nil {
				return err
			}
		}
		draft.OnLongWork(q.longWork(m.ticket))
		summary, err := runDraft(job, current, draft)
		m.result = Result{Summary: summary}
		return err
	}
	q.skipReserved(draft, current.Meta())
	rows := NewRowBuffer(job.Encode, job.Options.Limits.MaxMemoryBytes, job.ReserveRows)
	summary, err := runQuery(m.ticket, draft, rows)
	m.result = rows.Result()
	m.result.Summary = summary
	return err
}

// runQuery evaluates the job's query. It turns a panic into an error, so that other jobs in the write queue are not affected.
func runQuery(t *ticket, draft *graph.Draft, rows *RowBuffer) (summary cypher.Summary, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("evaluate: panic: %v", p)
		}
	}()
	return cypher.Write(t.ctx, t.job.Query, draft, t.job.Options, rows)
}

// stage builds the log command for a finished draft, and verifies it in a dry run (R12).
func (q *writeQueue) stage(m *member, base *graph.Graph, draft *graph.Draft) (*member, *graph.Graph) {
	if err := draft.Check(); err != nil { // a Cypher statement has already checked this, but Job.Draft may not have
		m.result, m.err = Result{}, err
		return m, nil
	}
	built := draft.Graph()
	m.ticket.work.rest()
	changes := draft.Changes()
	err := q.awaitFollowers(m.ticket, draft.ApplyTime())
	if err == nil {
		err = q.checkCapacity(base, graph.Part{Changes: changes, On: base, Built: built})
	}
	if err == nil {
		err = m.ticket.work.pace()
	}
	if err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	write := q.command(m, changes)
	addRows(m, write)
	return q.dryRun(m, write, base, built, nil)
}

// addRows stores the result rows in the command if another node may need them: to replay an idempotent request, or to
// answer a forwarded one.
func addRows(m *member, write *command.GraphWrite) {
	switch job := m.ticket.job; {
	case job.Idempotency != nil:
		write.Rows = recordedRows(m.result)
	case job.Forwarded && len(m.result.Columns) > 0:
		write.Rows = forwardedRows(m.result)
	}
}

// stageViolation builds a command that changes no data, and only records a constraint violation under the client's
// idempotency key (R10).
func (q *writeQueue) stageViolation(m *member, base *graph.Graph, stamp graph.VersionID, refused error) (*member, *graph.Graph) {
	m.result = Result{}
	m.err = refused
	draft := graph.NewDraft(base, stamp, graph.DraftLimits{})
	write := q.command(m, draft.Changes())
	write.Refusal = encodeViolation(refused)
	return q.dryRun(m, write, base, draft.Graph(), nil)
}

// dryRun verifies a write, or the last part of large, which is otherwise nil.
func (q *writeQueue) dryRun(m *member, write *command.GraphWrite, base, built *graph.Graph, large *largeWrite) (*member, *graph.Graph) {
	dryRun, err := q.set.config.Machine.DryRun(write, base, built)
	if err == nil && large != nil {
		err = q.claimForRewrites(large.base.Meta(), dryRun, &large.rewritten)
	} else if err == nil {
		err = q.claimForRewrites(base.Meta(), dryRun, nil)
	}
	if err == nil {
		err = q.claimForRecord(write, large != nil || built.Meta().Bytes < base.Meta().Bytes)
	}
	if err == nil {
		m.encoded, err = q.set.config.Machine.Encode(write)
	}
	if err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	m.write = write
	m.dryRun = dryRun
	return m, built
}

func (q *writeQueue) command(m *member, changes graph.Changes) *command.GraphWrite {
	return &command.GraphWrite{
		Header:      command.Header{Term: q.term, TimeMs: q.set.config.NowMs(), Request: m.ticket.job.Request},
		Tenant:      q.place.Tenant,
		Database:    q.place.Database,
		Idempotency: m.ticket.job.Idempotency,
		Changes:     changes,
		Stats:       q.encodeSummary(m),
	}
}
