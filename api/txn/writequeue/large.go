package writequeue

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/proposer"
)

// A write that is too large for one command is proposed in parts while it executes. It forms a batch of its own, so
// later jobs wait and then see its result. The parts stay invisible until the last one is applied. A write that fails
// before its last part is proposed therefore has no effect.

// firstPart limits the first part to the size of a full command, minus room for the command's other fields. A write
// that fits into one command is therefore split only if it takes long to apply.
var firstPart = graph.PartLimits{MaxOperations: MaxOperations, MaxBytes: MaxCommandBytes - 256<<10, MaxApplyTime: maxApplyTime}

// pace controls the rate at which a large write proposes its parts after the first.
type pace struct {
	part        graph.PartLimits
	maxInFlight int // maximum number of parts that are proposed but not yet applied
	// pauseFactor is the length of the pause after each part, as a multiple of the time that the part took.
	pauseFactor time.Duration
}

// A large write runs at full speed while no other database is written. Otherwise it sends small parts, one at a time,
// and pauses for four fifths of the time. That keeps the 99th percentile latency of other tenants' single writes below
// twice its normal value.
var (
	exclusivePace = pace{part: graph.PartLimits{MaxOperations: 4096, MaxBytes: 256 << 10, MaxApplyTime: 100 * time.Millisecond}, maxInFlight: 2}
	sharedPace    = pace{part: graph.PartLimits{MaxOperations: 512, MaxBytes: 32 << 10, MaxApplyTime: 20 * time.Millisecond}, maxInFlight: 1, pauseFactor: 4}
)

// contentionWindow is how long a large write stays at the slower pace after another write was proposed.
const contentionWindow = 100 * time.Millisecond

// pace chooses the rate of a large write, depending on whether other writes were proposed recently.
func (l *Set) pace() pace {
	if last := l.proposed.Load(); last != 0 && time.Since(l.began)-time.Duration(last) < contentionWindow {
		return sharedPace
	}
	return exclusivePace
}

// largeWrite is the state of a write that is being proposed in parts.
type largeWrite struct {
	writeQueue *writeQueue
	ticket     *ticket
	base       *graph.Graph // the graph version on which the write started
	draft      *graph.Draft

	number  uint32    // sequence number of the next part
	since   time.Time // when work on the current part started
	pending []*proposer.Proposal
	// rewritten is the size of the existing records that the parts have stored again.
	rewritten uint64

	// These are set when the query has finished executing.
	member *member
	err    error
}

// firstPart returns the limits of the write's first part.
func (w *largeWrite) firstPart() graph.PartLimits {
	if w.ticket.job.Background {
		return sharedPace.part
	}
	return firstPart
}

// hurryWithin is how long before its deadline a background write stops pausing. Where commits are slow, it would otherwise
// time out on every attempt.
const hurryWithin = 15 * time.Second

// pace chooses the rate of the write's next part.
func (w *largeWrite) pace() pace {
	if !w.ticket.job.Background || w.writeQueue.set.Queued(w.writeQueue.place) > 0 { // its pauses would hold up its own database's writes
		return w.writeQueue.set.pace()
	}
	if deadline, ok := w.ticket.ctx.Deadline(); ok && time.Until(deadline) < hurryWithin {
		return exclusivePace
	}
	return sharedPace
}

// begun reports whether at least one part has been proposed. It returns false for a nil write.
func (w *largeWrite) begun() bool { return w != nil && w.number > 0 }

// tooLarge reports whether a job failed because its changes exceed one command.
func tooLarge(err error) bool {
	var limit *graph.LimitError
	return errors.As(err, &limit)
}

// end finishes a large write. On success it proposes the last part like an ordinary write. On failure it rolls back the
// parts that were already proposed.
func (w *largeWrite) end() {
	err := w.err
	if err == nil {
		err = w.drain(0)
	}
	l := w.writeQueue
	m := w.member
	last := graph.Part{}
	if err == nil {
		last = w.draft.LastPart()
		err = l.awaitFollowers(w.ticket, last.ApplyTime)
	}
	if err == nil {
		err = l.claimForEvents(w.base.Meta(), last.On.Meta(), last.Built.Meta())
	}
	if err != nil {
		w.abort()
		w.failed(m, err)
		return
	}
	write := l.command(m, last.Changes)
	write.Part = &command.Part{Number: w.number, Last: true}
	addRows(m, write)
	if m, _ = l.dryRun(m, write, last.On, last.Built, w); m.write == nil {
		w.abort()
	}
	b := &batch{members: []*member{m}}
	l.propose(b)
	l.settle(b)
}

// send proposes one part other than the last, after waiting until few enough parts are in flight. It returns the size
// limits of the next part.
func (w *largeWrite) send(p graph.Part) (next graph.PartLimits, err error) {
	machine := w.writeQueue.set.config.Machine
	l := w.writeQueue
	pace := w.pace()
	l.beginWork(w.ticket)
	work := w.ticket.work
	work.rest() // while waiting for Raft
	if err := w.ticket.job.tryLocks(); err != nil {
		return next, err
	}
	if err := w.drain(pace.maxInFlight - 1); err != nil {
		return next, err
	}
	if err := w.pause(pace); err != nil {
		return next, err
	}
	if err := l.awaitFollowers(w.ticket, p.ApplyTime); err != nil {
		return next, err
	}
	if err := l.checkCapacity(w.base, p); err != nil {
		return next, err
	}
	if err := work.pace(); err != nil {
		return next, err
	}
	write := &command.GraphWrite{
		Header: command.Header{Term: l.term, TimeMs: l.set.config.NowMs()}, Tenant: l.place.Tenant, Database: l.place.Database,
		Changes: p.Changes, Part: &command.Part{Number: w.number},
	}
	if w.number == 0 {
		write.Idempotency = w.ticket.job.Idempotency
	}
	dryRun, err := machine.DryRun(write, p.On, p.Built)
	if err != nil {
		return next, err
	}
	if err := l.claimForRewrites(w.base.Meta(), dryRun, &w.rewritten); err != nil {
		return next, err
	}
	encoded, err := machine.Encode(write)
	if err != nil {
		return next, err
	}
	machine.Offers().Offer(dryRun)
	l.billStoring(w.ticket.job, encoded, p.Changes.Count, dryRun)
	work.rest()
	w.pending = append(w.pending, l.set.config.Node.ProposeAll(l.alive, [][]byte{encoded}, l.term)...)
	w.number++
	if wrote := w.ticket.job.Wrote; wrote != nil {
		wrote(p.Changes.Count)
	}
	return pace.part, work.pace()
}

// maxPause bounds the pause after a part. The database's other writes wait for it too.
const maxPause = 500 * time.Millisecond

// pause sleeps for a multiple of the time that the previous part took, to leave processor time to other writes.
func (w *largeWrite) pause(p pace) error {
	defer func() { w.since = time.Now() }()
	if w.number == 0 || p.pauseFactor == 0 {
		return nil
	}
	return w.ticket.sleep(min(p.pauseFactor*time.Since(w.since), maxPause))
}

// drain waits until no more than the given number of parts are in flight. It returns an error if a part failed, in
// which case the write cannot continue.
func (w *largeWrite) drain(most int) error {
	for len(w.pending) > most {
		outcome := w.pending[0].Wait(w.ticket.ctx)
		w.pending = w.pending[1:]
		if err := context.Cause(w.ticket.ctx); outcome.Kind == proposer.Unknown && err != nil {
			return err
		}
		if outcome.Kind != proposer.Applied {
			return errTermEnded
		}
		switch r := outcome.Result.(fsm.Result); {
		case r.Replay != nil:
			return &replayedError{r.Replay}
		case r.Err != nil:
			return r.Err
		}
	}
	return nil
}

// errTermEnded means that a part was not applied, usually because the leader's term ended. The earlier parts are
// discarded at the start of the next term.
var errTermEnded = errors.New("the leader's term ended during the write")

// replayedError means that a write with the same idempotency key was already applied.
type replayedError struct{ record *fsm.IdempotencyRecord }

// Error implements error.
func (*replayedError) Error() string { return "the write was already applied" }

// failed handles a large write that ended before its last part: it requeues the job if a retry can succeed, and answers
// it otherwise.
func (w *largeWrite) failed(m *member, err error) {
	l, t := w.writeQueue, w.ticket
	var replay *replayedError
	switch {
	case errors.As(err, &replay):
		t.answer(replayed(replay.record))
	case errors.Is(err, fsm.ErrConflict):
		l.requeue([]*ticket{t})
	case errors.Is(err, errTermEnded):
		if term, leading := l.set.config.Node.Leadership(); leading && term == l.term {
			l.refused = true
			l.requeue([]*ticket{t})
			return
		}
		t.answer(Result{}, leader.ErrNotTaken)
	case t.job.Idempotency != nil && isViolation(err):
		m, _ = l.stageViolation(m, w.base, l.nextStamp(w.base.Stamp()), err)
		b := &batch{members: []*member{m}}
		l.propose(b)
		l.settle(b)
	default:
		t.answer(Result{}, err)
	}
}

// abort proposes a command that rolls back the applied parts on every node. It does not wait for the outcome, because
// the database's next write or the next term would roll them back too.
func (w *largeWrite) abort() {
	l := w.writeQueue
	if w.number == 0 {
		return
	}
	encoded, err := l.set.config.Machine.Encode(&command.GiveUpWrite{
		Header: command.Header{Term: l.term, TimeMs: l.set.config.NowMs()}, Tenant: l.place.Tenant, Database: l.place.Database,
	})
	if err == nil {
		l.set.config.Node.ProposeAll(l.alive, [][]byte{encoded}, l.term)
	}
}
