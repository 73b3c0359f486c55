package meter

import (
	"runtime"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Tenant meters the requests of one tenant on this node. It is safe for concurrent use.
type Tenant struct {
	// The fields that a low-traffic tenant's request needs come first and fill two cache lines, because such a request
	// usually finds none of them in the CPU cache.
	meter *Meter
	// epoch is the value of Meter.epoch when the tenant was last synced with the state machine.
	epoch   atomic.Uint64
	limiter atomic.Pointer[limiter]
	month   atomic.Pointer[month]
	terms   atomic.Pointer[Terms] // nil if the tenant has no limit
	// limited says which monthly limits the tenant has, as a bit set of limitsRequests and limitsWrites.
	limited atomic.Uint32
	// dirty means that the tenant is queued for a regular usage report.
	dirty atomic.Bool
	// lastNs is when the tenant's last request arrived, on the meter's clock. It is maintained only for tenants that
	// have a limit.
	lastNs atomic.Int64
	// debt tracks the requests that this node has admitted and not yet told the leader about. It is a ledger.Bucket
	// with the tenant's full rate, charged only for those requests.
	debt atomic.Int64
	// lenderBucket is the tenant's cluster-wide token bucket as of the leader's last answer, stored as a ledger.Bucket
	// for rateLimit.wholeAllowance.
	lenderBucket atomic.Int64
	// elsewhereRequests and elsewhereWrites are the period's usage on other nodes and in earlier processes, according
	// to the state machine.
	elsewhereRequests, elsewhereWrites atomic.Uint64
	// billed means that HiveHub bills the tenant.
	billed bool
	tokens ledger.LocalTokens

	id      tenancy.ID
	advance advance
	// urgent means that the tenant is queued for an immediate usage report. expedite means that the report may follow
	// the previous one after the shorter of the two minimum gaps.
	urgent, expedite atomic.Bool
	// arrived counts the requests that found no local token, and starved those for which the node's part of the rate
	// was too small. requestAsks and writeAsks count how often the node needed more monthly quota.
	arrived, starved       atomic.Uint64
	requestAsks, writeAsks atomic.Uint64
	// usageQueryBucket is the token bucket for requests in which the tenant reads its own usage.
	usageQueryBucket atomic.Int64
	// askedAgainNs is when a request last asked the leader for quota although none seemed to be left.
	askedAgainNs atomic.Int64
	// recallBackoffNs is the time until which requests do not wait for a recall of other nodes' quota, because such a
	// wait has recently timed out.
	recallBackoffNs atomic.Int64
	// emptyNs is the time until which the leader's token pool for this tenant is known to be empty.
	emptyNs atomic.Int64

	waiters waiters
	turns   atomic.Pointer[turns] // nil while no statement waits
	queue   borrowQueue
	// control is the tenant's state on the control path. Meter.mu guards it.
	control control
}

// The bits of Tenant.limited, which say whether the tenant has a monthly limit on requests and on writes.
const (
	limitsRequests uint32 = 1 << iota
	limitsWrites
)

// rateLimit is a tenant's rate limit in the precomputed form that the hot path needs. It is immutable.
type rateLimit struct {
	limited bool
	local   ledger.LocalSize
	// whole is the tenant's cluster-wide rate limit, and intervalNs the time in which it refills one token.
	// wholeAllowance is the same limit as an Allowance, for computing a QuotaStatus.
	intervalNs     int64
	whole          ledger.Rate
	wholeAllowance ledger.Allowance
}

// limiter enforces this node's part of a tenant's rate limit. It pairs an immutable allowance with its token bucket.
type limiter struct {
	*rateLimit
	allowance ledger.Allowance
	bucket    atomic.Int64
	// mayGrow means that the node has only its minimum share and could be assigned more, so a request that finds no
	// token may wait.
	mayGrow bool
	// resumedAt is when the node's last consent to lending expired, at which time the bucket restarted empty.
	resumedAt int64
}

// month is a tenant's hot-path state for one billing period: its usage counters in the spending file, and its balance
// of granted quota.
type month struct {
	period   ledger.Period
	endsAtMs int64 // end of the period in Unix milliseconds; cached because every response includes it
	// users is the number of goroutines that are using the counters. The slot can be closed only when it is zero.
	users   atomic.Int64
	balance atomic.Uint64
	// lowWater is the balance at which the node asks for more quota in the background. ledger.MaxBalance disables that
	// for a kind of unit.
	lowWater atomic.Uint64
	slot     *slot
}

func newMonth(period ledger.Period, s *slot) *month {
	m := &month{period: period, endsAtMs: period.EndsAtMs(), slot: s}
	m.lowWater.Store(uint64(ledger.BalanceOf(noLowWater)))
	return m
}

// enter returns the current period's counters and keeps them from being closed until the caller calls leave.
func (t *Tenant) enter() *month {
	for {
		m := t.month.Load()
		m.users.Add(1)
		if t.month.Load() == m { // otherwise the month was replaced, and awaitUsers may have missed the increment
			return m
		}
		m.users.Add(-1)
	}
}

func (m *month) leave() { m.users.Add(-1) }

// awaitUsers spins until no goroutine is using the month's counters. Each use lasts only a few instructions.
func (m *month) awaitUsers() {
	for m.users.Load() != 0 {
		runtime.Gosched()
	}
}

// takeShare takes one token from this node's own part of the tenant's rate limit.
func (t *Tenant) takeShare(now int64) (ledger.Verdict, *limiter) {
	for {
		p := t.limiter.Load()
		if consentEnds := t.meter.consentEndsNs.Load(); p.limited && p.resumedAt != consentEnds {
			if now < consentEnds {
				return ledger.RateExceeded, p
			}
			t.meter.resumeMinShare(t, p, consentEnds)
			continue
		}
		bucket := p.bucket.Load()
		next, verdict := p.allowance.Admit(ledger.Bucket(bucket), now)
		switch verdict {
		case ledger.Admitted:
			if !p.limited || int64(next) == bucket || p.bucket.CompareAndSwap(bucket, int64(next)) {
				return verdict, p
			}
		case ledger.BucketReplaced:
			runtime.Gosched() // the new limiter is about to be published
		case ledger.LeaseExpired:
			t.meter.expireShare(t, p)
		default:
			return verdict, p
		}
	}
}

// spend takes a request's units from this node's quota balance and counts the request in the spending file.
func (t *Tenant) spend(write bool, now int64) ledger.Verdict {
	t.meter.queue.charged.Add(1)
	m := t.enter()
	defer m.leave()
	limited := t.limited.Load()
	if limited == 0 {
		first := t.billed && m.slot.requests.Load() == 0
		m.slot.count(write, ledger.Units{})
		t.markDirty()
		if first { // report early: a deleted tenant's book is kept for billing only if it has an open lease
			t.meter.reportNow(t)
		}
		return ledger.Admitted
	}
	check := ledger.QuotaCheck{Requests: limited&limitsRequests != 0, Writes: limited&limitsWrites != 0, EndsNs: t.meter.spendsUntil()}
	for {
		balance := m.balance.Load()
		next, drawn, verdict := check.Spend(ledger.Balance(balance), write, now)
		switch {
		case verdict != ledger.Admitted:
			return verdict
		case uint64(next) == balance || m.balance.CompareAndSwap(balance, uint64(next)):
			m.slot.count(write, drawn)
			t.markDirty()
			t.topUp(next.Units(), ledger.Balance(m.lowWater.Load()).Units(), drawn)
			return verdict
		}
	}
}

// RequestCost is the usage of a request that is known only after it has run.
type RequestCost struct {
	RowsOut, BytesIn, BytesOut uint64
	// ComputeUs is the time spent executing the request, in microseconds.
	ComputeUs uint64
}

// Count adds the rows, bytes and compute time of a finished request to the tenant's usage in the current period.
func (t *Tenant) Count(d RequestCost) {
	m := t.enter()
	defer m.leave()
	for _, one := range [...]struct {
		counter *atomic.Uint64
		more    uint64
	}{{&m.slot.rowsOut, d.RowsOut}, {&m.slot.bytesIn, d.BytesIn}, {&m.slot.bytesOut, d.BytesOut}, {&m.slot.computeUs, d.ComputeUs}} {
		if one.more != 0 {
			one.counter.Add(one.more)
		}
	}
	t.markDirty()
}
