package running

import (
	"sync/atomic"
	"time"
)

const (
	// arrivalTime is how long after its beginning an evaluation makes way for those that were sent with it.
	arrivalTime = 3 * time.Millisecond
	// wayPenalty times the length of an offer that was in vain is the pause before the next.
	wayPenalty = 100
)

// way lets the rest of a wave arrive. The kernel may keep the threads that bring it behind an evaluation for milliseconds, in
// which a short one would end. So a young evaluation offers its processor to them, which costs nothing if there are none. If
// another program takes it instead, the offers pause.
type way struct {
	yield    func()
	arrivals atomic.Uint64 // evaluations that have begun
	resumes  atomic.Pointer[time.Time]
}

// give offers the processor, and returns the time after that.
func (w *way) give(now time.Time) time.Time {
	if resumes := w.resumes.Load(); resumes != nil && now.Before(*resumes) {
		return now
	}
	before := w.arrivals.Load()
	w.yield()
	after := time.Now()
	if took := after.Sub(now); took > slice && w.arrivals.Load() == before {
		resumes := after.Add(wayPenalty * took)
		w.resumes.Store(&resumes)
	}
	return after
}
