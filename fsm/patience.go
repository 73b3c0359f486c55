package fsm

import (
	"errors"
	"time"
)

// maxSearchIndexTime is the limit of a state machine's patience.
const maxSearchIndexTime = 500 * time.Millisecond

// errOutOfPatience ends the work on search indexes that holds up the log.
var errOutOfPatience = errors.New("the update of search indexes takes too long")

// patience bounds how long one write may update vector and full-text indexes while the log waits. What it has not updated by then is left
// to the Indexer. That decides nothing: indexes belong to their node, and their storage size is counted without their contents.
// Only one goroutine may use it at a time. That of the state machine is guarded by apply.
type patience struct {
	limit time.Duration
	began time.Time
	pause func() error // check, bound once so that a write allocates nothing
}

func newPatience() *patience {
	p := &patience{limit: maxSearchIndexTime}
	p.pause = p.check
	return p
}

// renew returns the pause for the next write. The time counts from its first call, which only long work makes.
func (p *patience) renew() func() error {
	p.began = time.Time{}
	return p.pause
}

func (p *patience) check() error {
	if p.began.IsZero() {
		p.began = time.Now()
	}
	if time.Since(p.began) > p.limit {
		return errOutOfPatience
	}
	return nil
}
