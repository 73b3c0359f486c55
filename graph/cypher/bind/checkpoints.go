package bind

// This file lets the binder, the planner and the compiler share the processor and stop, although most of their functions
// return no error. Even a query of a few KiB can keep them busy for a second.
//
// Invariant: a function that passes a Checkpoints down recovers its stop, with a deferred CatchStop.

// stride is how many steps lie between two checkpoints. The first step is one, since time counts from there.
const stride = 128

// Checkpoints counts the steps of one goroutine's work. The zero value never stops it.
type Checkpoints struct {
	// Pace is the checkpoint. It may wait, and returns an error if the work must stop.
	Pace  func() error
	steps int
}

// stop is the value with which Step panics.
type stop struct{ cause error }

// Step counts a step. If a checkpoint says so, it unwinds the stack up to CatchStop.
func (c *Checkpoints) Step() {
	c.steps++
	if c.steps%stride != 1 || c.Pace == nil {
		return
	}
	if err := c.Pace(); err != nil {
		panic(stop{err})
	}
}

// CatchStop stores the error of a checkpoint that has stopped the work. It must be deferred directly.
func CatchStop(err *error) {
	switch thrown := recover().(type) {
	case nil:
	case stop:
		*err = thrown.cause
	default:
		panic(thrown)
	}
}
