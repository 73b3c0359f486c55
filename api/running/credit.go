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
)

// credit is a token bucket for the processor time that a tenant uses outside of time slices. When it is empty, short
// queries need slices too, so that a flood of them cannot bypass the scheduler.
type credit struct {
	processors int

	mu      sync.Mutex // guards spent and counted
	spent   time.Duration
	counted time.Time
}

// spend refills the bucket up to now, charges used, and returns the outstanding amount. That amount is capped, so that
// a tenant recovers soon after a burst.
func (c *credit) spend(now time.Time, used time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if past := min(now.Sub(c.counted), time.Hour); past > 0 {
		c.spent, c.counted = max(0, c.spent-past*time.Duration(c.processors)/creditShare), now
	}
	c.spent = min(c.spent+used, 2*fullCredit)
	return c.spent
}

func (c *credit) available(now time.Time) bool { return c.spend(now, 0) < fullCredit }

func (c *credit) full(now time.Time) bool { return c.spend(now, 0) == 0 }
