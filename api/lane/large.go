package lane

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/raft/proposer"
)

// A write that no single command holds goes to the log in parts, while it is computed. It is alone in its batch: what is behind
// it waits, and is computed on what it made. Of the parts nothing is seen before the last one, so what ends the write before that
// one is proposed ends it without a trace.

// wholeCommand is the size of the first part: that of a command, less what a command holds besides its changes. A write that
// fits into one command goes as one.
var wholeCommand = graph.PartLimits{MaxOperations: MaxOperations, MaxBytes: MaxCommandBytes - 256<<10}

// pace is how fast a large write goes on after its first part.
type pace struct {
	part     graph.PartLimits
	underWay int // parts that may be in the log at once
	// rest is how many times as long as a part took the write waits before the next one.
	rest time.Duration
}

// A large write alone takes what the nodes can give. Beside other databases' writes its parts are small, go one at a time, and
// leave the processors free for four fifths of the time: then the slowest of a hundred single creates takes less than twice as long
// as it does alone.
var (
	alone  = pace{part: graph.PartLimits{MaxOperations: 4096, MaxBytes: 256 << 10}, underWay: 2}
	beside = pace{part: graph.PartLimits{MaxOperations: 512, MaxBytes: 32 << 10}, underWay: 1, rest: 4}
)

// besideFor is how long after another write a large one goes on as if there were more.
const besideFor = 100 * time.Millisecond

// pace looks at what else is written.
func (l *Lanes) pace() pace {
	if last := l.proposed.Load(); last != 0 && time.Since(l.began)-time.Duration(last) < besideFor {
		return beside
	}
	return alone
}

// anyPart stands for all parts when the cluster's feature level is asked.
var anyPart = &fsm.GraphWrite{Part: &fsm.WritePart{}}

// largeWrite is one on its way.
type largeWrite struct {
	lane   *lane
	ticket *ticket
	base   *graph.Graph // the version it began on
	draft  *graph.Draft

	number  uint32    // of the next part
	since   time.Time // when the last part was begun
	pending []*proposer.Proposal

	// Set once it was computed:
	member *member
	err    error
}

// begun reports whether a part was proposed. No write is none that has begun.
func (w *largeWrite) begun() bool { return w != nil && w.number > 0 }

// tooLarge reports whether a job failed only because no command holds what it writes, and may go in parts.
func (l *lane) tooLarge(err error) bool {
	var limit *graph.LimitError
	return errors.As(err, &limit) && l.set.config.Machine.Can(anyPart)
}

// end proposes the last part, which is a member of a batch like any other write, or takes back what the others made.
func (w *largeWrite) end() {
	err := w.err
	if err == nil {
		err = w.drain(0)
	}
	if err != nil {
		w.giveUp()
		w.failed(w.member, err)
		return
	}
	l, m, last := w.lane, w.member, w.draft.LastPart()
	write := l.command(m, last.Changes)
	write.Part = &fsm.WritePart{Number: w.number, Last: true}
	addRows(m, write)
	if m, _ = l.rehearse(m, write, last.On, last.Built); m.write == nil {
		w.giveUp()
	}
	b := &batch{members: []*member{m}}
	l.propose(b)
	l.settle(b)
}

// send proposes a part that is not the last, once few enough are under way, and returns the limits of the next one.
func (w *largeWrite) send(p graph.Part) (next graph.PartLimits, err error) {
	machine, l, pace := w.lane.set.config.Machine, w.lane, w.lane.set.pace()
	if pacer := w.ticket.job.Options.Pacer; pacer != nil {
		pacer.Over() // waiting for the log takes no turn
	}
	if err := w.ticket.job.tryLocks(); err != nil {
		return next, err
	}
	if err := w.drain(pace.underWay - 1); err != nil {
		return next, err
	}
	if err := w.rest(pace); err != nil {
		return next, err
	}
	if err := l.checkRoom(w.base, p.Built); err != nil {
		return next, err
	}
	write := &fsm.GraphWrite{
		Header: fsm.Header{Term: l.term, TimeMs: l.set.config.NowMs()}, Tenant: l.place.Tenant, Database: l.place.Database,
		Changes: p.Changes, Part: &fsm.WritePart{Number: w.number},
	}
	if w.number == 0 {
		write.Idempotency = w.ticket.job.Idempotency
	}
	rehearsal, err := machine.Rehearse(write, p.On, p.Built)
	if err != nil {
		return next, err
	}
	encoded, err := machine.Encode(write)
	if err != nil {
		return next, err
	}
	machine.Offer(rehearsal)
	w.pending = append(w.pending, l.set.config.Node.ProposeAll(l.alive, [][]byte{encoded}, l.term)...)
	w.number++
	if wrote := w.ticket.job.Wrote; wrote != nil {
		wrote(p.Changes.Count)
	}
	return pace.part, nil
}

// rest leaves the processors to others for as long as the last part took.
func (w *largeWrite) rest(p pace) error {
	defer func() { w.since = time.Now() }()
	if w.number == 0 || p.rest == 0 {
		return nil
	}
	pause := time.NewTimer(p.rest * time.Since(w.since))
	defer pause.Stop()
	select {
	case <-pause.C:
		return nil
	case <-w.ticket.ctx.Done():
		return context.Cause(w.ticket.ctx)
	}
}

// drain waits until at most so many parts are under way. The error is why the write cannot go on.
func (w *largeWrite) drain(most int) error {
	for len(w.pending) > most {
		outcome := w.pending[0].Wait(w.ticket.ctx)
		w.pending = w.pending[1:]
		if err := context.Cause(w.ticket.ctx); outcome.Kind == proposer.Unknown && err != nil {
			return err
		}
		if outcome.Kind != proposer.Applied {
			return errTermOver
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

// errTermOver says that a part did not reach the log: whatever came before it dies with the term.
var errTermOver = errors.New("the term of a write ended")

// replayedError says that the write was done before, under its client's key.
type replayedError struct{ record *fsm.IdempotencyRecord }

// Error implements error.
func (*replayedError) Error() string { return "the write was done before" }

// failed answers a write that ended without its last part, or has it run again.
func (w *largeWrite) failed(m *member, err error) {
	l, t := w.lane, w.ticket
	var replay *replayedError
	switch {
	case errors.As(err, &replay):
		t.answer(replayed(replay.record))
	case errors.Is(err, fsm.ErrConflict):
		l.again([]*ticket{t})
	case errors.Is(err, errTermOver):
		if term, leading := l.set.config.Node.Leadership(); leading && term == l.term {
			l.again([]*ticket{t})
			return
		}
		t.answer(Result{}, leader.ErrNotTaken)
	case t.job.Idempotency != nil && isRefusal(err):
		m, _ = l.refusal(m, w.base, l.next(w.base.Stamp()), err)
		b := &batch{members: []*member{m}}
		l.propose(b)
		l.settle(b)
	default:
		t.answer(Result{}, err)
	}
}

// giveUp has every node take away what the parts have made. It needs no answer: another write, or the next term, does the same.
func (w *largeWrite) giveUp() {
	l := w.lane
	if w.number == 0 {
		return
	}
	encoded, err := l.set.config.Machine.Encode(&fsm.GiveUpWrite{
		Header: fsm.Header{Term: l.term, TimeMs: l.set.config.NowMs()}, Tenant: l.place.Tenant, Database: l.place.Database,
	})
	if err == nil {
		l.set.config.Node.ProposeAll(l.alive, [][]byte{encoded}, l.term)
	}
}
