package running

import (
	"sync"
	"time"
)

const (
	// fullCredit is the burst size: the processor time that a tenant's queries may use at once without a time slice.
	fullCredit = 50 * time.Millisecond
	// creditShare sets the refill rate of a tenant's credit, as a divisor of the node's total processor time.
	creditShare = 8
	// headStartsEach bounds a tenant's head starts at one time, for each processor. The credit pays for one only when it ends, so any
	// number of queries could otherwise begin a long stretch without a checkpoint.
	headStartsEach = 2
)

// credit is a token bucket for the processor time that a tenant uses outside of time slices. When it is empty, short
// queries need slices too, so that a flood of them cannot bypass the scheduler.
type credit struct {
	processors int

	mu      sync.Mutex // guards the fields below
	ahead   int        // head starts that have not ended
	spent   time.Duration
	counted time.Time
}

// refill brings the bucket up to now. The caller holds mu.
func (c *credit) refill(now time.Time) {
	if past := min(now.Sub(c.counted), time.Hour); past > 0 {
		c.spent = max(0, c.spent-past*time.Duration(c.processors)/creditShare)
		c.counted = now
	}
}

// beginHeadStart reports whether an evaluation may begin without a time slice. If so, spend must follow.
func (c *credit) beginHeadStart(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refill(now)
	if c.spent >= fullCredit || c.ahead >= headStartsEach*c.processors {
		return false
	}
	c.ahead++
	return true
}

// spend charges time that was used without a time slice, and may end a head start. The debt is capped, so that a tenant recovers
// soon after a burst.
func (c *credit) spend(now time.Time, used time.Duration, endsHeadStart bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refill(now)
	c.spent = min(c.spent+used, 2*fullCredit)
	if endsHeadStart {
		c.ahead--
	}
}

func (c *credit) full(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refill(now)
	return c.spent == 0
}
