package running

import (
	"context"
	"time"
)

// headStart is how long an evaluation runs before it needs a turn, while its tenant has credit. Most end within it, and
// waiting for a turn would cost more than they do.
const headStart = 100 * time.Microsecond

// evaluation is work with checkpoints that takes turns: running a query, or decoding a request. It belongs to one goroutine at
// a time.
type evaluation struct {
	scheduler *scheduler
	tenant    *tenant
	// neverWaits says that it computes all the time, however long it goes without a checkpoint.
	neverWaits bool

	began   time.Time          // its first checkpoint; zero while it does not run
	until   time.Time          // the end of its head start or slice
	granted chan time.Duration // tells of a turn and its length; nil during the head start
	held    time.Duration      // how long it has held turns; guarded by the scheduler's mu
}

// nextTurn returns how long its next turn may last. Turns grow with what it has had, so that equal evaluations end together,
// also short ones. The caller holds the scheduler's mu.
func (e *evaluation) nextTurn() time.Duration { return min(max(headStart, e.held/4), slice) }

// due is a checkpoint. It reports whether the evaluation must call await before it goes on.
func (e *evaluation) due(now time.Time) bool {
	if e.began.IsZero() {
		e.began, e.until = now, now
		if !e.neverWaits && e.tenant.credit.left(now) {
			e.until = now.Add(headStart)
		}
	}
	return !now.Before(e.until)
}

// await waits for the next turn. The error is the cause of ctx.
func (e *evaluation) await(ctx context.Context, now time.Time) error {
	first := e.granted == nil
	if first {
		e.tenant.credit.spend(now, now.Sub(e.began))
		e.granted = make(chan time.Duration, 1)
	}
	length, err := e.scheduler.turn(ctx, e, now)
	if err != nil {
		e.began, e.granted = time.Time{}, nil
		return err
	}
	if first { // many end within it, and a change of turns would cost them a tenth
		length = briefSlice
	}
	e.until = time.Now().Add(length)
	return nil
}

// over says that the evaluation needs no processor until its next checkpoint.
func (e *evaluation) over() {
	if e.began.IsZero() {
		return
	}
	if now := time.Now(); e.granted != nil {
		e.scheduler.leave(e, now)
	} else {
		e.tenant.credit.spend(now, now.Sub(e.began))
		e.scheduler.passed(&e.tenant.share, now)
	}
	e.began, e.granted = time.Time{}, nil
}
