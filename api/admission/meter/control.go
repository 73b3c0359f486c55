package meter

import (
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// A request may not wait for a lock or for the log, yet its limits change with every plan, grant and month. So requests read only
// atomic values of their Tenant, and this file derives those values from the state machine.
//
// Invariants:
//
//   - Only the holder of Meter.mu replaces a tenant's limiter, terms or month.
//   - A limiter is never changed in place. Its bucket is closed with one swap, and the successor begins from the value that the swap
//     returns. So each token is taken from the old bucket or carried over, and never both.
//
// An example: a node's part of a rate limit is halved while three tokens are left. syncLimiter closes the bucket, and stores a new
// limiter with the slower rate and those tokens, as far as they fit. A request that meets the closed bucket tries again at the new one.

// control is the per-tenant state of the meter's background goroutine (the control path). Meter.mu guards it.
type control struct {
	tracker *ledger.Tracker
	started bool // the tenant's token bucket has been initialized
	// hadLocal means that the tenant has had local tokens in this process.
	hadLocal bool
	holding  ledger.Holding
	// closing holds the trackers of past billing periods until the state machine has recorded their final usage.
	closing []closedPeriod
	// deleted means that the tenant was deleted: its tracker is closed and no more usage is counted.
	deleted bool
	// admission is that of the account when the tenant was last synced.
	admission uint64
	// surrendered means that the tenant is fenced for a move, and that its usage has been passed on (Meter.Surrender).
	surrendered bool
	// sentNs is when the tenant's usage was last reported, and lastReport the number of the first report in that batch.
	// awaitsRecheck means that the tenant is in Meter.reported.
	sentNs        int64
	lastReport    uint64
	awaitsRecheck bool
	// askedNs is when the node last asked for quota for the tenant, and askedSpent the tenant's request count at that
	// time.
	askedNs    int64
	askedSpent uint64
	// removed means that the tenant no longer exists in the ledger and was dropped from this meter.
	removed bool
}

// syncTenant brings a tenant's limits, billing period, quota balance and rate allowance up to date with the state
// machine. The caller holds mu.
func (m *Meter) syncTenant(t *Tenant, view View, now int64) {
	m.counts.visits.Add(1)
	defer t.epoch.Store(m.epoch.Load())
	c := &t.control
	account, ok := view.Account(t.id)
	if !ok || c.removed {
		m.removeTenant(t)
		return
	}
	book := view.Book(t.id)
	before := c.holding
	node, _ := view.Cluster().NodeByID(m.header.node)
	if account.Admission != c.admission && !m.followImport(t, account, book, node) {
		return
	}
	c.holding, _ = ledger.HoldingOf(view, m.header.node, m.header.incarnation, t.id)
	h := c.holding
	delete(m.watched, t)
	switch {
	case c.deleted:
	case account.Status == tenancy.StatusDeleted:
		m.closeDeleted(t)
	case h.Period != c.tracker.Period && !m.startPeriod(t, book, h.Period):
		m.watched[t] = struct{}{} // no slot for the new period; retry in a second
		return
	}
	m.settleLeases(t, book, node)
	if c.deleted {
		return
	}
	if old := t.terms.Load(); t.terms.Swap(m.termsOf(account.EnforcedLimits(), old)) != t.terms.Load() && t.dirty.Load() {
		m.reportNow(t) // report now, so that the new limits apply to all usage so far
	}
	used := t.publishUsage(h, book, node.Number)
	watch := m.syncUnits(t, h, now)
	if (used || h.Left != before.Left) && t.waiters.count.Load() > 0 {
		t.waiters.wake()
	}
	if now < m.consentEndsNs.Load() && c.tracker.ReleaseShare() { // the leader is lending, so it needs the share back
		m.reportNow(t)
	}
	m.syncLimiter(t, h, now)
	if watch || c.tracker.Holds(ledger.Counters{}) {
		m.watched[t] = struct{}{}
	}
}

// publishUsage stores for the hot path which kinds of units are limited, and how many other nodes and earlier processes
// have used. It reports whether the limited kinds or the request count changed.
func (t *Tenant) publishUsage(h ledger.Holding, book *ledger.Book, node ledger.NodeNumber) bool {
	var limited uint32
	if h.Requests {
		limited |= limitsRequests
	}
	if h.Writes {
		limited |= limitsWrites
	}
	changed := t.limited.Swap(limited) != limited
	if limited == 0 || book == nil {
		return changed
	}
	month, _ := book.Month(h.Period)
	used := ledger.Units{Requests: month.Totals.Requests + month.Lost.Requests, Writes: month.Totals.Writes + month.Lost.Writes}
	if own, found := month.Lease(node); found && own.Incarnation == t.meter.header.incarnation {
		used = ledger.Units{Requests: minus(used.Requests, own.Spent.Requests), Writes: minus(used.Writes, own.Spent.Writes)}
	}
	t.elsewhereWrites.Store(used.Writes)
	return t.elsewhereRequests.Swap(used.Requests) != used.Requests || changed
}

func minus(a, b uint64) uint64 {
	if a < b {
		return 0
	}
	return a - b
}

// syncLimiter replaces a tenant's rate limiter if the node's part of the rate limit has changed. It closes the old
// token bucket first, so that the tokens carried over are exact.
func (m *Meter) syncLimiter(t *Tenant, h ledger.Holding, now int64) {
	c, old := &t.control, t.limiter.Load()
	next, fill, changed := c.tracker.Allowance(h, &m.clock, now)
	if !changed {
		if old.local == h.Local && old.whole == h.Whole {
			return
		}
		next = old.allowance
	}
	p := &limiter{rateLimit: m.rates.of(rateLimit{
		limited: h.Limited, whole: h.Whole, wholeAllowance: ledger.AllowanceOf(h.Whole, ledger.Rate{}, 0), local: h.Local,
		intervalNs: ledger.PaceOf(h.Whole).IntervalNs(),
	}), allowance: next, mayGrow: !next.Shared() && h.Whole != ledger.Rate{}}
	// The first local tokens of a tenant that never had shares need no reset: nobody has used them since this node's
	// local lease began.
	if old.local != h.Local && (c.hadLocal || h.EverShared) {
		t.tokens.Resize(old.local, h.Local, now)
	}
	c.hadLocal = c.hadLocal || h.Local != ledger.LocalSize{}
	var bucket ledger.Bucket
	if c.started {
		last := ledger.Bucket(old.bucket.Swap(int64(ledger.BucketClosed)))
		bucket = old.allowance.Replace(last, now, next, fill)
		p.resumedAt = old.resumedAt
	} else {
		bucket = next.Start(m.clock.MinShareSince(h.FloorSeq, now), now)
		bucket = next.Replace(bucket, now, next, fill)
	}
	c.started = true
	p.bucket.Store(int64(bucket))
	t.limiter.Store(p)
	t.waiters.wake()
}

// expireShare replaces a tenant's rate limiter after the node's lease has expired, leaving only the minimum share.
func (m *Meter) expireShare(t *Tenant, expired *limiter) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t.limiter.Load() != expired {
		return // another goroutine has already replaced the limiter
	}
	last := ledger.Bucket(expired.bucket.Swap(int64(ledger.BucketClosed)))
	next, bucket := expired.allowance.Expire(last, m.now())
	p := &limiter{rateLimit: expired.rateLimit, allowance: next, mayGrow: expired.whole != ledger.Rate{}, resumedAt: expired.resumedAt}
	p.bucket.Store(int64(bucket))
	t.limiter.Store(p)
	m.reportNow(t)
}

// resumeMinShare lets the node use its minimum share again after its consent to lending has expired. The bucket
// restarts empty, because the leader has lent its tokens to other nodes.
func (m *Meter) resumeMinShare(t *Tenant, suspended *limiter, ended int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t.limiter.Load() != suspended {
		return // another goroutine has already replaced the limiter
	}
	suspended.bucket.Store(int64(ledger.BucketClosed))
	p := &limiter{rateLimit: suspended.rateLimit, allowance: suspended.allowance, mayGrow: suspended.mayGrow, resumedAt: ended}
	p.bucket.Store(int64(p.allowance.Empty(ended)))
	t.limiter.Store(p)
}

// counters returns a snapshot of a tenant's counters, read in the order that ledger.Counters requires.
func (t *Tenant) counters(s *slot) ledger.Counters {
	u := ledger.Counters{Rooms: ledger.Balance(t.month.Load().balance.Load()), Drawn: s.drawn(), Spent: s.spent()}
	u.Arrived, u.Starved = t.arrived.Load(), t.starved.Load()
	u.Dry = ledger.Units{Requests: t.requestAsks.Load(), Writes: t.writeAsks.Load()}
	u.LastNs = t.lastNs.Load()
	return u
}
