package running

import (
	"sync"
	"time"
)

const (
	// fullCredit is how much processor time a tenant's head starts may take at once.
	fullCredit = 50 * time.Millisecond
	// creditShare says which part of the processors they may take in the long run: an eighth.
	creditShare = 8
)

// credit bounds what a tenant computes without a turn, so that a flood of short queries takes turns like a long one.
type credit struct {
	processors int

	mu      sync.Mutex // guards both below
	spent   time.Duration
	counted time.Time
}

// spend counts processor time, and returns how much is spent. The debt is bounded, so that a tenant recovers soon.
func (c *credit) spend(now time.Time, used time.Duration) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if past := min(now.Sub(c.counted), time.Hour); past > 0 {
		c.spent, c.counted = max(0, c.spent-past*time.Duration(c.processors)/creditShare), now
	}
	c.spent = min(c.spent+used, 2*fullCredit)
	return c.spent
}

func (c *credit) left(now time.Time) bool { return c.spend(now, 0) < fullCredit }

func (c *credit) full(now time.Time) bool { return c.spend(now, 0) == 0 }
