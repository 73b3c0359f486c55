package load

import (
	"math/bits"
	"time"
)

// Histogram counts durations in buckets about 3 % wide, from a microsecond up. The zero value is empty.
type Histogram struct {
	counts  [64 * subBuckets]uint64
	total   uint64
	longest time.Duration
}

// subBuckets is the number of buckets from one power of two to the next.
const subBuckets = 32

func bucketOf(us uint64) int {
	if us < subBuckets {
		return int(us)
	}
	shift := bits.Len64(us) - 6 // leaves subBuckets..2*subBuckets-1
	return (shift+1)*subBuckets + int(us>>shift) - subBuckets
}

// topOf returns the largest number of microseconds in a bucket.
func topOf(bucket int) uint64 {
	if bucket < subBuckets {
		return uint64(bucket)
	}
	shift := bucket/subBuckets - 1
	return (uint64(bucket%subBuckets+subBuckets+1) << shift) - 1
}

// Add counts one duration.
func (h *Histogram) Add(d time.Duration) {
	h.counts[bucketOf(uint64(max(0, d.Microseconds())))]++
	h.total++
	h.longest = max(h.longest, d)
}

// Merge adds the counts of another histogram.
func (h *Histogram) Merge(o *Histogram) {
	for i, n := range o.counts {
		h.counts[i] += n
	}
	h.total += o.total
	h.longest = max(h.longest, o.longest)
}

// Count returns how many durations were added.
func (h *Histogram) Count() uint64 { return h.total }

// Max returns the longest duration.
func (h *Histogram) Max() time.Duration { return h.longest }

// Quantile returns the duration that the given share of all durations (0 to 1) does not exceed, to within a bucket.
func (h *Histogram) Quantile(part float64) time.Duration {
	wanted := uint64(part * float64(h.total))
	seen := uint64(0)
	for i, n := range h.counts {
		seen += n
		if n > 0 && seen > wanted || seen == h.total && seen > 0 {
			return min(h.longest, time.Duration(topOf(i))*time.Microsecond)
		}
	}
	return 0
}
