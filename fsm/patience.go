package fsm

import (
	"cmp"
	"errors"
	"time"
)

// patience is how long one write may update vector and full-text indexes while the log waits. What it has not updated by then is left to
// the Indexer. That decides nothing: indexes belong to their node, and their storage size is counted without their contents.
type patience time.Duration

// defaultPatience stands for a patience of zero.
const defaultPatience = 500 * time.Millisecond

// errOutOfPatience ends the work on search indexes that holds up the log.
var errOutOfPatience = errors.New("the update of search indexes takes too long")

// pause returns the pause for one write. The time counts from its first call, which only long work makes.
func (p patience) pause() func() error {
	var began time.Time
	return func() error {
		if began.IsZero() {
			began = time.Now()
		}
		if time.Since(began) > cmp.Or(time.Duration(p), defaultPatience) {
			return errOutOfPatience
		}
		return nil
	}
}
