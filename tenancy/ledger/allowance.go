package ledger

import (
	"math"
)

// Verdict is the outcome of checking a request against a tenant's rate limit or monthly quota.
type Verdict uint8

// The possible outcomes of a rate or quota check.
const (
	// Admitted means that the request may run.
	Admitted Verdict = iota
	// RateExceeded means that this node has used up its part of the tenant's rate limit. The caller answers 429, or
	// waits briefly for the leader to assign a larger part.
	RateExceeded
	// LeaseExpired means that the node's lease has expired. The caller must replace the allowance ([Allowance.Expire])
	// or have the lease renewed, and then check the request again.
	LeaseExpired
	// BucketReplaced means that the token bucket was replaced concurrently. The caller must load the new one and retry.
	BucketReplaced
	// NoRequestUnits and NoWriteUnits mean that the node has spent all the monthly quota of that kind that it was
	// granted. The node asks the leader for more immediately, and the request may wait briefly for the answer.
	NoRequestUnits
	NoWriteUnits
)

// Allowance is the part of a tenant's rate limit that one node may use without asking the leader. It is immutable and
// shared by all of the tenant's requests until it is replaced. Each allowance has its own [Bucket].
type Allowance struct {
	pace    Pace
	minPace Pace
	// ends is when the node's lease expires, in nanoseconds of its monotonic clock, or forever if the allowance needs
	// no lease.
	ends      int64
	unlimited bool
}

// forever is the expiry time of something that never expires.
const forever = int64(math.MaxInt64)

// unlimited returns the allowance of a tenant without a rate limit.
func unlimited() Allowance { return Allowance{unlimited: true, ends: forever} }

// AllowanceOf returns an allowance of minShare plus share until the time ends, and of minShare alone afterwards. If
// share is zero, the allowance never expires.
func AllowanceOf(minShare, share Rate, ends int64) Allowance {
	if share == (Rate{}) {
		return Allowance{pace: PaceOf(minShare), minPace: PaceOf(minShare), ends: forever}
	}
	return Allowance{pace: PaceOf(minShare.plus(share)), minPace: PaceOf(minShare), ends: ends}
}

// Shared reports whether the allowance includes a share on top of the node's minimum share. It can be false while the
// state machine still lists a share that the node has already released.
func (a Allowance) Shared() bool { return a.ends != forever }

// Admit checks one request against the token bucket b and returns the bucket's next value and the verdict. The caller
// stores that value with compare-and-swap, and reloads and retries if the swap fails. Admit reads no clock, takes no
// lock and does not allocate.
func (a Allowance) Admit(b Bucket, now int64) (Bucket, Verdict) {
	switch {
	case a.unlimited:
		return b, Admitted
	case b == BucketClosed:
		return b, BucketReplaced
	case now >= a.ends:
		return b, LeaseExpired
	}
	next, ok := a.pace.Admit(b, now)
	if !ok {
		return b, RateExceeded
	}
	return next, Admitted
}

// Wait returns the nanoseconds until the token bucket can admit a request.
func (a Allowance) Wait(b Bucket, now int64) int64 {
	if a.unlimited {
		return 0
	}
	return a.pace.Wait(b, now)
}

// Level returns the number of tokens in the bucket and the nanoseconds until it is full. Both are 0 if the tenant has
// no rate limit.
func (a Allowance) Level(b Bucket, now int64) (requests uint64, fullIn int64) {
	if a.unlimited || b == BucketClosed {
		return 0, 0
	}
	return a.pace.level(b, now) / Micro, max(0, int64(b)-now)
}

// Start returns the initial token bucket of a tenant in this process. An earlier process of the node may have used
// every token, so the bucket counts as empty at the time the node got its minimum share ([Clock.MinShareSince]) and as
// refilling since then.
func (a Allowance) Start(minShareSince, now int64) Bucket {
	if a.unlimited {
		return 0
	}
	return a.minPace.Switch(a.minPace.Empty(minShareSince), now, a.pace, 0)
}

// Empty returns a token bucket that is empty at the given time.
func (a Allowance) Empty(at int64) Bucket {
	if a.unlimited {
		return 0
	}
	return a.pace.Empty(at)
}

// BucketWith returns a token bucket that holds tokens for the given number of requests.
func (a Allowance) BucketWith(requests uint64, now int64) Bucket {
	return a.pace.withLevel(min(requests, MaxBurst)*Micro, now)
}

// Expire returns the allowance and token bucket that remain after the node's lease has expired: only the minimum share
// is left. The bucket refills at the full rate up to the expiry, and at the rate of the minimum share after it.
func (a Allowance) Expire(b Bucket, now int64) (Allowance, Bucket) {
	if now < a.ends {
		return a, b
	}
	next := Allowance{pace: a.minPace, minPace: a.minPace, ends: forever}
	return next, a.pace.Switch(b, a.ends, a.minPace, 0)
}

// Replace converts the token bucket b for use with another allowance and adds fill tokens to it. If the node's lease
// has expired, the old allowance is first reduced to the minimum share.
func (a Allowance) Replace(b Bucket, now int64, to Allowance, fill uint64) Bucket {
	if to.unlimited {
		return 0
	}
	if a.unlimited {
		return to.pace.Empty(now)
	}
	if now >= a.ends {
		a, b = a.Expire(b, now)
	}
	return a.pace.Switch(b, now, to.pace, fill)
}
