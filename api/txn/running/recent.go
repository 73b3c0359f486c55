package running

import (
	"maps"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// This file counts each tenant's requests, refusals and processor time on this node over the last minute.
//
// Package lifecycle adds requests and the Table adds processor time; health.Top reads both, for operators
// and to tell expiry which tenants are in use. The counters are not replicated, billed or kept across a restart.
//
// Invariants: memory is proportional to the number of tenants that were active in the last few minutes. Counting allocates
// only for a tenant that was not.

const (
	// bucketLength is the resolution of the counters. Buckets are aligned to the wall clock, so all nodes agree on them.
	bucketLength = 10 * time.Second
	// windowBuckets make up a window. Its last bucket may still be in progress.
	windowBuckets = 6
	// keptBuckets exceeds windowBuckets so that the later pages of a listing can read the window of the first.
	keptBuckets = 2 * windowBuckets
	// RecentMaxAge is how long after its end a window can still be read.
	RecentMaxAge = (keptBuckets - windowBuckets) * bucketLength

	shardCount = 64
)

// RecentCounts are one tenant's figures in a window. They travel between nodes, and so must not get another field.
type RecentCounts struct {
	// Requests includes Refused.
	Requests, Refused uint64
	ProcessorUs       uint64
}

// Plus returns the sum of two counts.
func (c RecentCounts) Plus(other RecentCounts) RecentCounts {
	return RecentCounts{c.Requests + other.Requests, c.Refused + other.Refused, c.ProcessorUs + other.ProcessorUs}
}

// RecentWindow returns the length of the window that ends at a moment: at least 50 seconds, and less than 60.
func RecentWindow(end time.Time) time.Duration {
	return (windowBuckets-1)*bucketLength + time.Duration(end.UnixNano())%bucketLength
}

func bucketOf(moment time.Time) int64 { return moment.UnixNano() / int64(bucketLength) }

// bucket holds ten seconds. Its processor time would overflow only with more than 400 processors.
type bucket struct{ requests, refused, processorUs uint32 }

// history is a ring of one tenant's latest buckets.
type history struct {
	newest  int64
	buckets [keptBuckets]bucket
}

// advance returns the bucket with a number, after clearing the buckets that it replaces.
func (h *history) advance(number int64) *bucket {
	if number <= h.newest-keptBuckets { // the clock was set back
		*h = history{newest: number}
	}
	for next := max(h.newest, number-keptBuckets) + 1; next <= number; next++ {
		h.buckets[next%keptBuckets] = bucket{}
	}
	h.newest = max(h.newest, number)
	return &h.buckets[number%keptBuckets]
}

// window sums the window whose last bucket has a number.
func (h *history) window(last int64) (sum RecentCounts) {
	for number := max(last-windowBuckets, h.newest-keptBuckets) + 1; number <= min(last, h.newest); number++ {
		b := h.buckets[number%keptBuckets]
		sum = sum.Plus(RecentCounts{uint64(b.requests), uint64(b.refused), uint64(b.processorUs)})
	}
	return sum
}

type shard struct {
	mu      sync.Mutex
	tenants map[tenancy.ID]*history
	swept   int64    // the bucket in which idle tenants were last removed
	_       [40]byte // keeps shards in separate cache lines
}

// bucket returns a tenant's bucket for a moment. The caller holds mu.
func (s *shard) bucket(tenant tenancy.ID, now time.Time) *bucket {
	number := bucketOf(now)
	if since := number - s.swept; since >= keptBuckets || since <= -keptBuckets {
		s.swept = number
		maps.DeleteFunc(s.tenants, func(_ tenancy.ID, h *history) bool { return h.newest <= number-keptBuckets })
	}
	h := s.tenants[tenant]
	if h == nil {
		if s.tenants == nil {
			s.tenants = map[tenancy.ID]*history{}
		}
		h = &history{newest: number}
		s.tenants[tenant] = h
	}
	return h.advance(number)
}

// Recent holds a node's counters. It is safe for concurrent use. The zero value is ready, and a nil Recent counts nothing.
type Recent struct{ shards [shardCount]shard }

// Request counts a request that ended now.
func (r *Recent) Request(tenant tenancy.ID, now time.Time, refused bool) {
	if r == nil || tenant.IsZero() {
		return
	}
	s := &r.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	b := s.bucket(tenant, now)
	b.requests++
	if refused {
		b.refused++
	}
}

// Processor counts processor time that a tenant used until now.
func (r *Recent) Processor(tenant tenancy.ID, now time.Time, used time.Duration) {
	if r == nil || tenant.IsZero() || used <= 0 {
		return
	}
	s := &r.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bucket(tenant, now).processorUs += uint32((used + time.Microsecond/2) / time.Microsecond)
}

// Waiting notes that a request of a tenant is waiting now. It counts nothing, but Window lists the tenant.
func (r *Recent) Waiting(tenant tenancy.ID, now time.Time) {
	if r == nil || tenant.IsZero() {
		return
	}
	s := &r.shards[tenant.Number()%shardCount]
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bucket(tenant, now)
}

// RecentEntry is a tenant's counts. It travels between nodes, and so must not get another field.
type RecentEntry struct {
	Tenant uint64 // tenancy.ID.Number
	Counts RecentCounts
}

// Window lists, in no order, the tenants that were active in the window that ends at a moment.
func (r *Recent) Window(end time.Time) (entries []RecentEntry) {
	last := bucketOf(end)
	var part []RecentEntry // entries grows outside of the shards' locks
	for i := range r.shards {
		s := &r.shards[i]
		s.mu.Lock()
		for tenant, h := range s.tenants {
			if counts := h.window(last); counts != (RecentCounts{}) || last-windowBuckets < h.newest && h.newest <= last {
				part = append(part, RecentEntry{tenant.Number(), counts})
			}
		}
		s.mu.Unlock()
		entries = append(entries, part...)
		part = part[:0]
	}
	return entries
}
