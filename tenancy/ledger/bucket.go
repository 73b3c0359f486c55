package ledger

import (
	"math"
	"math/bits"
)

// Bucket is the state of a token bucket, held in one word so that it can be updated by compare-and-swap. The value is
// the time at which the bucket will be full again, in nanoseconds of the node's monotonic clock (the generic cell rate
// algorithm, GCRA). It can be interpreted only together with a [Pace].
type Bucket int64

// BucketClosed marks a token bucket that has been replaced; a request that sees it must load the new bucket. The
// control path swaps this value in atomically, which gives it the old bucket's exact final state.
const BucketClosed Bucket = math.MaxInt64

// maxTolerance caps a bucket's refill time at about 36 years, in nanoseconds, to prevent integer overflow.
const maxTolerance = int64(1) << 60

// Pace holds the parameters of a token bucket: a [Rate] converted to time intervals, so that admitting a request needs
// no division.
type Pace struct {
	// interval is the time to refill one token, in nanoseconds. It is rounded up so that the rate is never exceeded.
	interval int64
	// tolerance is the time to refill an empty bucket (interval × burst), and so the furthest that a Bucket value can
	// be in the future. If it is 0, no request is admitted.
	tolerance int64
}

// PaceOf returns the token bucket parameters for a rate. If the rate or burst is 0, the bucket admits no request.
func PaceOf(r Rate) Pace {
	const nanosMicro = uint64(1_000_000_000) * Micro
	if r.PerSecond == 0 || r.Burst == 0 {
		return Pace{}
	}
	interval := int64((nanosMicro + r.PerSecond - 1) / r.PerSecond)
	burst := min(int64(min(r.Burst, MaxBurst)), maxTolerance/interval)
	return Pace{interval: interval, tolerance: interval * burst}
}

// IntervalNs returns the nanoseconds it takes to refill one token, or 0 if the bucket admits no request.
func (p Pace) IntervalNs() int64 { return p.interval }

// Empty returns a token bucket that is empty at the time now.
func (p Pace) Empty(now int64) Bucket { return Bucket(now + p.tolerance) }

// Admit takes one token from a bucket and returns the bucket's next value. If there is no token, it returns b and
// false.
func (p Pace) Admit(b Bucket, now int64) (Bucket, bool) {
	next := max(int64(b), now) + p.interval
	if next-now > p.tolerance || p.tolerance == 0 {
		return b, false
	}
	return Bucket(next), true
}

// Wait returns the nanoseconds until a bucket has a token, or math.MaxInt64 if it never will.
func (p Pace) Wait(b Bucket, now int64) int64 {
	if p.tolerance == 0 {
		return math.MaxInt64
	}
	return max(0, max(int64(b), now)+p.interval-p.tolerance-now)
}

// level returns the content of a bucket in millionths of a token, rounded down.
func (p Pace) level(b Bucket, now int64) uint64 {
	if p.tolerance == 0 {
		return 0
	}
	debt := min(max(int64(b)-now, 0), p.tolerance)
	high, low := bits.Mul64(uint64(p.tolerance-debt), Micro)
	level, _ := bits.Div64(high, low, uint64(p.interval))
	return level
}

// withLevel returns a bucket that holds level millionths of a token, rounded down and capped at the burst.
func (p Pace) withLevel(level uint64, now int64) Bucket {
	if p.tolerance == 0 {
		return Bucket(now)
	}
	if level >= uint64(p.tolerance/p.interval)*Micro {
		return Bucket(now)
	}
	high, low := bits.Mul64(level, uint64(p.interval))
	full, _ := bits.Div64(high, low, Micro)
	return Bucket(now + p.tolerance - int64(full))
}

// Switch converts a bucket to other parameters and adds fill tokens. The bucket keeps its tokens up to the new burst; a
// larger burst adds capacity but no tokens.
func (p Pace) Switch(b Bucket, now int64, to Pace, fill uint64) Bucket {
	return to.withLevel(plus(p.level(b, now), min(fill, MaxBurst)*Micro), now)
}

// Take takes up to n tokens from a bucket. It returns the bucket's next value and the number of tokens taken.
func (p Pace) Take(b Bucket, now int64, n uint64) (Bucket, uint64) {
	n = min(n, p.level(b, now)/Micro)
	if n == 0 {
		return b, 0
	}
	return Bucket(max(int64(b), now) + int64(n)*p.interval), n
}
