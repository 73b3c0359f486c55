package exec

import (
	"time"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// ParallelPacer is a Pacer that also schedules further goroutines of a run.
type ParallelPacer interface {
	// Processors returns how many goroutines can run at once.
	Processors() int
	// Assist returns Pace and Over for a further goroutine.
	Assist() (pace func() error, over func())
}

var _ fn.Scheduler = (*run)(nil)

// Checkpoint implements fn.Scheduler.
func (r *run) Checkpoint() error { return r.checkpoint() }

// Processors implements fn.Scheduler.
func (r *run) Processors() int {
	if p, ok := r.inputs.Pacer.(ParallelPacer); ok {
		return p.Processors()
	}
	return 1
}

// Assist implements fn.Scheduler. It must only be called if there are several processors.
func (r *run) Assist() (func() error, func()) {
	pace, over := r.inputs.Pacer.(ParallelPacer).Assist()
	throttle := r.throttle
	return func() error {
		if err := checkpoint(r.ctx, time.Now(), &throttle, nil, 0, 0); err != nil {
			return err
		}
		if err := pace(); err != nil {
			return &LimitError{Limit: "time", Cause: err}
		}
		return nil
	}, over
}

// Idle implements fn.Scheduler.
func (r *run) Idle() {
	if r.inputs.Pacer != nil {
		r.inputs.Pacer.Over()
	}
}
