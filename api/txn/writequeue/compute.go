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
func (l *writeQueue) compute() *batch {
	l.publishFreeIDs(nil)
	b := &batch{}
	pinned, err := l.base()
	if err == nil {
		b.pinned = pinned
		err = l.set.config.Machine.Integrity().CheckWritable(l.place.Tenant, l.place.Database)
	}
	if err != nil {
		for t := range l.dequeue(func() bool { return len(b.members) < maxBatchJobs }) {
			b.members = append(b.members, &member{ticket: t, err: err})
		}
		return b
	}
	var last *member
	applied := pinned.Graph
	current, started, size := applied, time.Now(), 0
	hasRoom := func() bool {
		return len(b.members) < l.batchJobs && size < maxBatchBytes && time.Since(started) < l.batchTime
	}
	for t := range l.dequeue(hasRoom) {
		if l.handleIDRequest(t, current) {
			continue
		}
		draft, large := l.draft(t, current, len(b.members) == 0)
		m, built := l.execute(t, current, last, draft, large)
		if large.begun() {
			b.large = large
			break
		}
		if m == nil { // the write is too large for one command, so it must be the first job of the next batch
			l.requeue([]*ticket{t})
			break
		}
		if m.err == errLocked {
			t.answer(Result{}, errLocked)
			continue
		}
		b.members = append(b.members, m)
		if m.write != nil {
			l.locks.NoteWrite(t.job.locks)
			last, current = m, built
			size += len(m.encoded)
		}
	}
	if b.large == nil {
		l.publishFreeIDs(current)
	}
	return b
}

// base returns the applied graph version on which the next batch starts. It waits until the indexes that check
// constraints are built, and for the first batch of a term until all range indexes are (R19). The tenant must also fit
// into memory (R21). Queued jobs may expire during this wait.
func (l *writeQueue) base() (fsm.Pinned, error) {
	if l.set.config.Machine.Registry().Retained(l.place) {
		return fsm.Pinned{}, ErrReplaced
	}
	need := graph.NeedConstraints
	if !l.indexesReady {
		need = graph.NeedRanges
	}
	pinned, err := l.set.config.Machine.Writable(l.alive, l.place.Tenant, l.place.Database, need)
	l.indexesReady = l.indexesReady || err == nil
	return pinned, err
}

// draft returns the draft to which a job writes. Only the first job of a batch may exceed the size of one command,
// because its parts must not depend on uncommitted writes.
func (l *writeQueue) draft(t *ticket, on *graph.Graph, first bool) (*graph.Draft, *largeWrite) {
	stamp := l.nextStamp(on.Stamp())
	limits := graph.DraftLimits{MaxOperations: MaxOperations, MaxBytes: MaxCommandBytes}
	if !first {
		limits.BoundIndexWork = true // a job that hits this bound is executed again as the first job of a batch
		limits.MaxIndexBytes = graph.MaxEntityIndexBytes
		return graph.NewDraft(on, stamp, limits), nil
	}
	limits.MaxOperations = math.MaxInt
	draft := graph.NewDraft(on, stamp, limits)
	w := &largeWrite{writeQueue: l, ticket: t, base: on, draft: draft}
	draft.HandOut(w.firstPart(), func() graph.VersionID { return l.nextStamp(on.Stamp()) }, w.send)
	return draft, w
}

// ErrNeedsApplied is the error of a job that reads from the store what belongs to its version. The write queue runs it again as the first of
// a batch, which begins on the applied version.
var ErrNeedsApplied = errors.New("the version is not applied yet")

// execute runs one job on a draft of current. It returns the job's batch member and, if the job has a command to
// propose, the resulting graph version. The member is nil if the job was proposed in parts, or must be executed again
// as the first job of a batch.
func (l *writeQueue) execute(t *ticket, current *graph.Graph, after *member, draft *graph.Draft, large *largeWrite) (*member, *graph.Graph) {
	m := &member{ticket: t, after: after}
	if t.ctx.Err() != nil {
		m.err = ErrExpired
		return m, nil
	}
	if replayed := l.replay(m); replayed {
		return m, nil
	}
	if m.err = l.checkIDForm(t.job); m.err != nil {
		return m, nil
	}
	if _, replacing := l.set.replacing.Load(l.place); replacing {
		m.err = ErrReplacing
		return m, nil
	}
	t.phases.next(phase.Execute)
	defer t.work.end()
	err := l.runLocking(m, current, draft)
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
		return l.stageViolation(m, current, l.nextStamp(current.Stamp()), err)
	case err != nil:
		m.result, m.err = Result{}, err
		if t.work.end(); t.ctx.Err() != nil { // a cancelled job can be answered now, because its error does not depend on uncommitted writes
			t.answer(Result{}, err)
		}
		return m, nil
	case draft.Empty() && t.job.Idempotency == nil:
		return m, nil
	}
	return l.stage(m, current, draft)
}

// run executes the job on a draft of current, notes when data expires next, captures its changes, and frees the names that it leaves unused.
// Those that old data has left unused go first, since they count for the limit.
func (l *writeQueue) run(m *member, current *graph.Graph, draft *graph.Draft) error {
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
	err := l.evaluate(m, current, draft)
	if err == nil {
		err = l.paceRest(m.ticket, draft, current)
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
		err = l.captureChanges(m.ticket, draft, current)
	}
	if err != nil {
		return err
	}
	return draft.FreeUnusedNames()
}

// describe returns the origin of a job's events.
func (l *writeQueue) describe(job *Job) (origin graph.EventOrigin) {
	if job.Origin != nil {
		origin = job.Origin()
	}
	origin.Server, origin.CommitMs = l.set.config.Node.Self().Name, l.set.config.NowMs()
	if origin.StartMs == 0 || origin.StartMs > origin.CommitMs {
		origin.StartMs = origin.CommitMs
	}
	return origin
}

// evaluate writes the job's changes to the draft, and stores its result in m.
func (l *writeQueue) evaluate(m *member, current *graph.Graph, draft *graph.Draft) error {
	job := m.ticket.job
	if job.Draft != nil {
		l.releaseIDs(job)
		if job.NewIDs {
			l.skipReserved(draft, current.Meta())
		}
		if job.FreeIDs != nil {
			*job.FreeIDs = l.freeIDs(current.Meta())
		}
		if job.Owner.Job != "" {
			l.beginWork(m.ticket)
			if err := l.paceRest(m.ticket, draft, current); err != nil {
				return err
			}
		}
		draft.OnLongWork(l.longWork(m.ticket))
		summary, err := runDraft(job, current, draft)
		m.result = Result{Summary: summary}
		return err
	}
	l.skipReserved(draft, current.Meta())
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
func (l *writeQueue) stage(m *member, base *graph.Graph, draft *graph.Draft) (*member, *graph.Graph) {
	if err := draft.Check(); err != nil { // a Cypher statement has already checked this, but Job.Draft may not have
		m.result, m.err = Result{}, err
		return m, nil
	}
	built := draft.Graph()
	m.ticket.work.rest()
	changes := draft.Changes()
	err := l.checkCapacity(base, graph.Part{Changes: changes, On: base, Built: built})
	if err == nil {
		err = m.ticket.work.pace()
	}
	if err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	write := l.command(m, changes)
	addRows(m, write)
	return l.dryRun(m, write, base, built, nil)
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
func (l *writeQueue) stageViolation(m *member, base *graph.Graph, stamp graph.VersionID, refused error) (*member, *graph.Graph) {
	m.result, m.err = Result{}, refused
	draft := graph.NewDraft(base, stamp, graph.DraftLimits{})
	write := l.command(m, draft.Changes())
	write.Refusal = encodeViolation(refused)
	return l.dryRun(m, write, base, draft.Graph(), nil)
}

// dryRun verifies a write, or the last part of large, which is otherwise nil.
func (l *writeQueue) dryRun(m *member, write *command.GraphWrite, base, built *graph.Graph, large *largeWrite) (*member, *graph.Graph) {
	dryRun, err := l.set.config.Machine.DryRun(write, base, built)
	if err == nil && large != nil {
		err = l.claimForRewrites(large.base.Meta(), base.Meta(), dryRun, &large.rewritten)
	} else if err == nil {
		err = l.claimForRewrites(base.Meta(), base.Meta(), dryRun, nil)
	}
	if err == nil {
		m.encoded, err = l.set.config.Machine.Encode(write)
	}
	if err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	m.write, m.dryRun = write, dryRun
	return m, built
}

func (l *writeQueue) command(m *member, changes graph.Changes) *command.GraphWrite {
	return &command.GraphWrite{
		Header:      command.Header{Term: l.term, TimeMs: l.set.config.NowMs(), Request: m.ticket.job.Request},
		Tenant:      l.place.Tenant,
		Database:    l.place.Database,
		Idempotency: m.ticket.job.Idempotency,
		Changes:     changes,
		Stats:       l.encodeSummary(m),
	}
}
