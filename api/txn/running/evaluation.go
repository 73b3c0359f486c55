package running

import (
	"context"
	"sync/atomic"
	"time"
)

// headStart is how long an evaluation may run before it needs a time slice, if its tenant has credit. Most queries
// finish within this time, and scheduling them would cost more than running them.
const headStart = 100 * time.Microsecond

// evaluation is a unit of scheduled work with checkpoints, such as running a query or decoding a request. Only one
// goroutine uses it at a time.
type evaluation struct {
	scheduler *scheduler
	tenant    *tenant
	// neverWaits marks work that never blocks, so its time slice is not revoked when it goes long without a checkpoint.
	neverWaits bool
	// free marks work that is not the tenant's use of the node, such as expiry. It is left out of the recent counters.
	free bool
	// used sums the processor time of a query or a load, as a time.Duration.
	used *atomic.Int64

	began   time.Time          // time of the first checkpoint; zero while the evaluation is stopped
	until   time.Time          // when the head start or the current time slice ends
	granted chan time.Duration // receives the length of each granted time slice; nil during the head start
	held    time.Duration      // total time spent in time slices; guarded by scheduler.mu
	wait    clientWait
	ahead   bool // it counts among its tenant's head starts
}

// nextSlice returns the length of the evaluation's next time slice. Slices start short and grow with the time already
// used, so that evaluations of equal size finish together even if they are short. The caller holds scheduler.mu.
func (e *evaluation) nextSlice() time.Duration { return min(max(headStart, e.held/4), maxSlice) }

// due reports whether the head start or time slice has run out, in which case the evaluation must call await before it
// continues.
func (e *evaluation) due(now time.Time) bool {
	if e.began.IsZero() {
		e.began, e.until = now, now
		e.ahead = !e.neverWaits && e.tenant.credit.beginHeadStart(now)
		if e.ahead {
			e.until = now.Add(headStart)
		}
	}
	return !now.Before(e.until)
}

// await waits for the next time slice. If ctx ends first, it returns the context's cause.
func (e *evaluation) await(ctx context.Context, now time.Time) error {
	first := e.granted == nil
	if first {
		e.endHeadStart(now)
		e.granted = make(chan time.Duration, 1)
	}
	length, err := e.scheduler.acquire(ctx, e, now)
	if err != nil {
		e.began = time.Time{}
		e.granted = nil
		return err
	}
	if first { // many queries finish within one short slice, and rescheduling them would add about 10 %
		length = shortSlice
	}
	e.until = time.Now().Add(length)
	return nil
}

// endHeadStart charges the tenant for the time that the evaluation ran without a time slice.
func (e *evaluation) endHeadStart(now time.Time) {
	ran := now.Sub(e.began)
	e.tenant.credit.spend(now, ran, e.ahead)
	e.ahead = false
	e.count(now, ran)
}

// count records processor time that was used until now.
func (e *evaluation) count(now time.Time, ran time.Duration) {
	if !e.free {
		e.scheduler.recent.Processor(e.tenant.id, now, ran)
	}
	if e.used != nil {
		e.used.Add(int64(ran))
	}
}

// stop releases the evaluation's time slice, or charges its head start to the tenant. The next checkpoint starts it
// again.
func (e *evaluation) stop() {
	if e.began.IsZero() {
		return
	}
	if now := time.Now(); e.granted != nil {
		e.scheduler.release(e, now)
	} else {
		e.endHeadStart(now)
		e.scheduler.noteShortQuery(&e.tenant.share, now)
	}
	e.began = time.Time{}
	e.granted = nil
}
