package ledger

import (
	"math"
	"math/bits"
)

// Bucket is a node's token bucket for one tenant, in one word that a compare-and-swap can change. Its value is the time at
// which the bucket will be full again, in nanoseconds of the node's monotonic clock (the generic cell rate algorithm). It
// has a meaning only together with its [Pace].
type Bucket int64

// BucketClosed marks a bucket whose pace was replaced; requests must load the new one. The control path swaps it in, and so
// gets the exact last value.
const BucketClosed Bucket = math.MaxInt64

// maxTolerance prevents overflows: 36 years in nanoseconds.
const maxTolerance = int64(1) << 60

// Pace is a [Rate] in the form that the hot path needs.
type Pace struct {
	// interval is the time in which one request grows back, in nanoseconds, rounded up so that the rate is never exceeded.
	interval int64
	// tolerance is interval × burst: how far a bucket's value may be ahead of now. 0 admits nothing.
	tolerance int64
}

// PaceOf converts a rate. A rate or burst of 0 admits nothing.
func PaceOf(r Rate) Pace {
	const nanosMicro = uint64(1_000_000_000) * Micro
	if r.PerSecond == 0 || r.Burst == 0 {
		return Pace{}
	}
	interval := int64((nanosMicro + r.PerSecond - 1) / r.PerSecond)
	burst := min(int64(min(r.Burst, MaxBurst)), maxTolerance/interval)
	return Pace{interval: interval, tolerance: interval * burst}
}

// IntervalNs returns the time in which one request grows back; 0 for a pace that admits nothing.
func (p Pace) IntervalNs() int64 { return p.interval }

// Empty returns the value of an empty bucket.
func (p Pace) Empty(now int64) Bucket { return Bucket(now + p.tolerance) }

// Admit takes one request from a bucket. It returns the next value, or the old one and false.
func (p Pace) Admit(b Bucket, now int64) (Bucket, bool) {
	next := max(int64(b), now) + p.interval
	if next-now > p.tolerance || p.tolerance == 0 {
		return b, false
	}
	return Bucket(next), true
}

// Wait returns how long, in nanoseconds, until a bucket admits a request; math.MaxInt64 for never.
func (p Pace) Wait(b Bucket, now int64) int64 {
	if p.tolerance == 0 {
		return math.MaxInt64
	}
	return max(0, max(int64(b), now)+p.interval-p.tolerance-now)
}

// level returns the content of a bucket in millionths of a request, rounded down.
func (p Pace) level(b Bucket, now int64) uint64 {
	if p.tolerance == 0 {
		return 0
	}
	debt := min(max(int64(b)-now, 0), p.tolerance)
	high, low := bits.Mul64(uint64(p.tolerance-debt), Micro)
	level, _ := bits.Div64(high, low, uint64(p.interval))
	return level
}

// at returns the value of a bucket with the given level, in millionths of a request, rounded down and limited to the burst.
func (p Pace) at(level uint64, now int64) Bucket {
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

// Switch converts a bucket to another pace and adds fill requests. Its content stays, as far as it fits; a larger burst adds
// space but no tokens.
func (p Pace) Switch(b Bucket, now int64, to Pace, fill uint64) Bucket {
	return to.at(plus(p.level(b, now), min(fill, MaxBurst)*Micro), now)
}

// Take takes up to n whole requests from a bucket. It returns the next value and the number.
func (p Pace) Take(b Bucket, now int64, n uint64) (Bucket, uint64) {
	n = min(n, p.level(b, now)/Micro)
	if n == 0 {
		return b, 0
	}
	return Bucket(max(int64(b), now) + int64(n)*p.interval), n
}
