package tcp

import (
	"sync/atomic"
	"time"
)

const (
	// probeEvery is after how many transfers a port tries whether gathering pays.
	probeEvery = 256
	// maxTrust is how often in a row gathering may be in vain before it ends.
	maxTrust = 16
	// slowCompany is the time for each of the other transfers from which a yield has let long work in, and not a cohort.
	slowCompany = 250 * time.Microsecond
)

// cohort makes the connections of a busy port advance together: all read, then all compute, then all write. The kernel's
// network code and the code of a request then no longer push each other out of the processor's caches for each request
// (Larus and Parkes, "Using Cohort Scheduling to Enhance Server Performance", 2002).
//
// A goroutine lets the others catch up by yielding. Alone it would pay for that and gain nothing, so a port yields only while
// it has lately found company.
type cohort struct {
	yield     func()
	transfers atomic.Uint64
	trust     atomic.Int32 // 0 to maxTrust; an update that is lost does no harm
}

// gather is called after a read and before a write. It reports whether it has yielded. A nil cohort never does.
func (c *cohort) gather() bool {
	if c == nil {
		return false
	}
	mine := c.transfers.Add(1)
	if c.trust.Load() == 0 && mine%probeEvery != 0 {
		return false
	}
	began := time.Now()
	c.yield()
	company, trust := c.transfers.Load()-mine, c.trust.Load()
	switch {
	case time.Since(began) > time.Duration(company+1)*slowCompany:
		trust /= 2
	case company > 0:
		trust = min(trust+2, maxTrust)
	default:
		trust = max(trust-1, 0)
	}
	c.trust.Store(trust)
	return true
}
