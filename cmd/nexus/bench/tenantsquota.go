package bench

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// spareTokens is how close to an empty bucket a tenant counts as at its rate. The cluster sees each request a little
// later than the client sends it, so the two buckets never agree exactly.
const spareTokens = 1

// quota is the client's account of what one tenant has asked for. It counts requests when they are sent, whatever
// their outcome, so it never shows less use than the cluster does. It is safe for concurrent use.
type quota struct {
	mu sync.Mutex // guards all fields
	// drawn is the number of tokens missing from the bucket at the time of the last request.
	drawn float64
	last  time.Time
	// exceeded is set from the request that empties the bucket until the bucket is full again. Meanwhile the cluster may
	// refuse any request, as the few tokens that are left may be on another node.
	exceeded         bool
	requests, writes uint64
}

// record counts a request that is sent now.
func (q *quota) record(limits *tenancy.Limits, now time.Time, write bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.requests++
	if write {
		q.writes++
	}
	rate, rated := limits.RequestsPerSecond.Number()
	burst, bounded := limits.Burst.Number()
	if !rated || !bounded {
		return
	}
	if now.After(q.last) {
		q.drawn = max(0, q.drawn-now.Sub(q.last).Seconds()*float64(rate))
		q.last = now
	}
	q.exceeded = q.exceeded && q.drawn > 0 || q.drawn+1+spareTokens > float64(burst)
	q.drawn = min(q.drawn+1, float64(burst))
}

// explains reports whether the tenant has asked for more than the limit that a refusal's code stands for.
func (q *quota) explains(limits *tenancy.Limits, code apierror.Code) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	monthly := above(q.requests, limits.RequestsPerMonth) || above(q.writes, limits.WritesPerMonth)
	switch code {
	case apierror.RateLimitExceeded:
		return q.exceeded || monthly
	case apierror.QuotaExceeded:
		return monthly
	case apierror.StorageQuotaExceeded:
		return above(q.writes+peopleEach, limits.MaxNodes)
	}
	return false
}

func above(used uint64, limit tenancy.Limit) bool {
	most, limited := limit.Number()
	return limited && used > most
}
