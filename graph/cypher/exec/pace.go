package exec

import (
	"context"
	"time"
)

// Pacer is called at every checkpoint of a run with the number of rows returned and bytes held. It returns when the run
// may continue, or with the error that ends it.
type Pacer interface {
	Pace(rows uint64, memoryBytes int64) error
	// Over is called when the run has ended. What follows, such as a commit or a slow client, needs no processor.
	Over()
}

// checkpoint checks whether a run may continue, and makes a long one pause.
func checkpoint(ctx context.Context, now time.Time, throttle *Throttle, pacer Pacer, rows uint64, memory int64) error {
	if ctx.Err() != nil {
		return &LimitError{Limit: "time", Cause: context.Cause(ctx)}
	}
	throttle.offer(now)
	if pacer == nil {
		return nil
	}
	if err := pacer.Pace(rows, memory); err != nil {
		return &LimitError{Limit: "time", Cause: err}
	}
	return nil
}

const (
	// maxSteps and initialSteps are the maximum and the initial number of steps between two checkpoints.
	maxSteps, initialSteps = 1024, 64
	// tooLong and tooShort are the times between two checkpoints at which the number of steps is halved or doubled.
	tooLong, tooShort = 2 * time.Millisecond, 500 * time.Microsecond
)

// stride counts the steps to the next checkpoint. Their number adapts to how long steps take.
type stride struct {
	left, steps uint32
	since       time.Time
}

// next starts counting towards the next checkpoint.
func (s *stride) next(now time.Time) {
	switch took := now.Sub(s.since); {
	case s.steps == 0:
		s.steps = initialSteps
	case took > tooLong:
		s.steps = max(1, s.steps/2)
	case took < tooShort:
		s.steps = min(maxSteps, s.steps*2)
	}
	s.left, s.since = s.steps, now
}
