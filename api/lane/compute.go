package lane

import (
	"fmt"
	"math"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/raft/proposer"
)

// member is one job of a batch, computed.
type member struct {
	ticket *ticket
	// after is the member whose version this one was computed on; nil = the applied version.
	after *member

	// write is nil for a member that changes nothing: its answer is held until the version it saw is made.
	write     *fsm.GraphWrite
	encoded   []byte
	rehearsal *fsm.Rehearsal
	watch     *fsm.Watch
	proposal  *proposer.Proposal

	result Result
	err    error
	// made says that the machine made this member's version; settle sets it.
	made bool
}

// batch is what a lane computed in one go. One batch of a lane is in flight.
type batch struct {
	members []*member
	pinned  fsm.Pinned  // the version it began on
	large   *largeWrite // a write that went in parts, which is a batch by itself; nil for an ordinary batch
}

// compute runs what waits, each job on its predecessor's result, until the batch closes.
func (l *lane) compute() *batch {
	l.shareIDs(nil)
	b := &batch{}
	pinned, err := l.base()
	if err == nil {
		b.pinned = pinned
		err = l.set.config.Machine.CheckWritable(l.place.Tenant, l.place.Database)
	}
	if err != nil {
		for t := range l.waiting(func() bool { return len(b.members) < maxBatchJobs }) {
			b.members = append(b.members, &member{ticket: t, err: err})
		}
		return b
	}
	var last *member
	applied := pinned.Graph
	current, started, size := applied, time.Now(), 0
	hasRoom := func() bool {
		return len(b.members) < l.room && size < maxBatchBytes && time.Since(started) < l.span
	}
	for t := range l.waiting(hasRoom) {
		if l.aside(t, current) {
			continue
		}
		draft, large := l.draft(t, current, len(b.members) == 0)
		m, built := l.execute(t, current, last, draft, large)
		if large.begun() {
			b.large = large
			break
		}
		if m == nil { // no command holds what it writes, and its turn comes when all before it is made
			l.again([]*ticket{t})
			break
		}
		if m.err == errLocked {
			t.answer(Result{}, errLocked)
			continue
		}
		b.members = append(b.members, m)
		if m.write != nil {
			last, current = m, built
			size += len(m.encoded)
		}
	}
	if b.large == nil {
		l.shareIDs(current)
	}
	return b
}

// base is the version that a batch begins on: the applied one, once its constraints can be decided here. A new leader's
// lane opens when all indexes are built (R19), and there must be room in memory for its tenant (R21). Meanwhile what waits in the queue may reach its deadline and leave.
func (l *lane) base() (fsm.Pinned, error) {
	need := graph.NeedConstraints
	if !l.open {
		need = graph.NeedRanges
	}
	pinned, err := l.set.config.Machine.Writable(l.alive, l.place.Tenant, l.place.Database, need)
	l.open = l.open || err == nil
	return pinned, err
}

// draft is what a job writes on. The first job of a batch may write more than a command holds, where the cluster can take that:
// nothing is under way that its parts would build on.
func (l *lane) draft(t *ticket, on *graph.Graph, first bool) (*graph.Draft, *largeWrite) {
	stamp := l.next(on.Stamp())
	limits := graph.DraftLimits{MaxOperations: MaxOperations, MaxBytes: MaxCommandBytes, NoSearch: l.set.config.Machine.CheckSearch()}
	limits.NoTypedSchema = l.set.config.Machine.CheckTypedSchema()
	limits.NoNewAnalyzers = l.set.config.Machine.CheckAnalyzers()
	if inParts := l.set.config.Machine.Can(anyPart); !first || !inParts {
		limits.BoundIndexWork = inParts // then it runs again, as the first job
		limits.MaxIndexBytes = graph.MaxEntityIndexBytes
		return graph.NewDraft(on, stamp, limits), nil
	}
	limits.MaxOperations = math.MaxInt
	draft := graph.NewDraft(on, stamp, limits)
	w := &largeWrite{lane: l, ticket: t, base: on, draft: draft}
	draft.HandOut(wholeCommand, func() graph.Stamp { return l.next(on.Stamp()) }, w.send)
	return draft, w
}

// execute runs one job on a draft over current. The version it built is returned when the member proposes one; no member when
// the job must be the first one of its batch.
func (l *lane) execute(t *ticket, current *graph.Graph, after *member, draft *graph.Draft, large *largeWrite) (*member, *graph.Graph) {
	m := &member{ticket: t, after: after}
	if t.ctx.Err() != nil {
		m.err = ErrExpired
		return m, nil
	}
	if replayed := l.replay(m); replayed {
		return m, nil
	}
	err := l.runLocking(m, current, draft)
	if large.begun() {
		large.member, large.err = m, err
		return nil, nil
	}
	switch {
	case err == errLocked:
		m.err = err
		return m, nil
	case large == nil && l.tooLarge(err):
		return nil, nil
	case err != nil && t.job.Idempotency != nil && isRefusal(err):
		return l.refusal(m, current, l.next(current.Stamp()), err)
	case err != nil:
		m.result, m.err = Result{}, err
		if t.ctx.Err() != nil { // it ended by its own context, whatever becomes of what it saw
			t.answer(Result{}, err)
		}
		return m, nil
	case draft.Empty() && t.job.Idempotency == nil:
		return m, nil
	}
	return l.stage(m, current, draft)
}

// runLocking is run, and takes the job's locks. The error is errLocked if it cannot.
func (l *lane) runLocking(m *member, current *graph.Graph, draft *graph.Draft) error {
	job := m.ticket.job
	if job.locks == nil {
		return l.run(m, current, draft)
	}
	job.locked = false
	job.locks.Begin()
	draft.ReportLocks(job.locks)
	err := l.run(m, current, draft)
	switch {
	case job.locked: // a part of a large write could not, whatever the query has made of that error
		return errLocked
	case err != nil:
		return err
	}
	return job.tryLocks()
}

// run has the job write on a draft over current, and notes its answer.
func (l *lane) run(m *member, current *graph.Graph, draft *graph.Draft) error {
	job := m.ticket.job
	if job.Draft != nil {
		l.giveBack(job)
		if job.NewIDs {
			l.passReserved(draft, current.Meta())
		}
		if job.FreeIDs != nil {
			*job.FreeIDs = l.freeIDs(current.Meta())
		}
		summary, err := runDraft(job, current, draft)
		m.result = Result{Summary: summary}
		return err
	}
	l.passReserved(draft, current.Meta())
	rows := NewHeld(job.Encode, job.Options.Limits.MaxMemoryBytes)
	began := time.Now()
	summary, err := runQuery(m.ticket, draft, rows)
	m.result = rows.Result()
	m.result.Summary, m.result.Compute = summary, time.Since(began)
	return err
}

// runQuery evaluates; a panic of the evaluator is this query's error and nobody else's.
func runQuery(t *ticket, draft *graph.Draft, rows *Held) (summary cypher.Summary, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("evaluate: panic: %v", p)
		}
	}()
	return cypher.Write(t.ctx, t.job.Query, draft, t.job.Options, rows)
}

// stage turns a draft into the command that will be proposed, and rehearses it (R12).
func (l *lane) stage(m *member, base *graph.Graph, draft *graph.Draft) (*member, *graph.Graph) {
	if err := draft.Check(); err != nil { // a statement has asked; whatever else makes a draft has not
		m.result, m.err = Result{}, err
		return m, nil
	}
	built := draft.Graph()
	if err := l.checkRoom(base, built); err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	write := l.command(m, draft.Changes())
	addRows(m, write)
	return l.rehearse(m, write, base, built)
}

// checkRoom refuses growth for which a voter's disk (R28) or this node's memory (R21) has no room.
func (l *lane) checkRoom(base, built *graph.Graph) error {
	if err := l.set.config.Node.CheckDisks(); err != nil && built.Meta().Bytes > base.Meta().Bytes {
		return err
	}
	return l.set.config.Machine.CheckRoom(l.place.Tenant, l.place.Database, base, built)
}

// addRows lets the answer travel with its command where somebody may ask for it without this node.
func addRows(m *member, write *fsm.GraphWrite) {
	switch job := m.ticket.job; {
	case job.Idempotency != nil:
		write.Rows = recordedRows(m.result)
	case job.Forwarded && len(m.result.Columns) > 0:
		write.Rows = passedRows(m.result)
	}
}

// refusal stages an answer that must be remembered under the client's key although it changed nothing (R10).
func (l *lane) refusal(m *member, base *graph.Graph, stamp graph.Stamp, refused error) (*member, *graph.Graph) {
	m.result, m.err = Result{}, refused
	draft := graph.NewDraft(base, stamp, graph.DraftLimits{})
	write := l.command(m, draft.Changes())
	write.Refusal = encodeRefusal(refused)
	return l.rehearse(m, write, base, draft.Graph())
}

func (l *lane) rehearse(m *member, write *fsm.GraphWrite, base, built *graph.Graph) (*member, *graph.Graph) {
	rehearsal, err := l.set.config.Machine.Rehearse(write, base, built)
	if err == nil {
		m.encoded, err = l.set.config.Machine.Encode(write)
	}
	if err != nil {
		m.result, m.err = Result{}, err
		return m, nil
	}
	m.write, m.rehearsal = write, rehearsal
	return m, built
}

func (l *lane) command(m *member, changes graph.Changes) *fsm.GraphWrite {
	return &fsm.GraphWrite{
		Header:      fsm.Header{Term: l.term, TimeMs: l.set.config.NowMs(), Request: m.ticket.job.Request},
		Tenant:      l.place.Tenant,
		Database:    l.place.Database,
		Idempotency: m.ticket.job.Idempotency,
		Changes:     changes,
		Stats:       l.summary.encode(m.result.Summary),
	}
}
