package meter

import (
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// control is a tenant's state on the control path; guarded by Meter.mu.
type control struct {
	slot    *ledger.Slot
	started bool // the bucket is initialized
	// hadLocal means that the tenant has had local tokens in this process.
	hadLocal bool
	holding  ledger.Holding
	// closing holds the slots of earlier periods until the machine shows that they are settled.
	closing []closing
	// over means that the tenant is deleted: its slot is closed and nothing more is spent.
	over bool
	// sentNs is when the tenant was last reported, and lastReport the number of the first report of that round. rechecks means
	// that it is in Meter.reported.
	sentNs     int64
	lastReport uint64
	rechecks   bool
	// askedNs and askedSpent are the time and the requests spent when the node last asked for units.
	askedNs    int64
	askedSpent uint64
	// gone means that the ledger no longer knows the tenant.
	gone bool
}

// follow applies the machine's state to a tenant. The caller holds mu.
func (m *Meter) follow(t *Tenant, view View, now int64) {
	m.counts.visits.Add(1)
	defer t.epoch.Store(m.epoch.Load())
	c := &t.control
	account, ok := view.Account(t.id)
	if !ok || c.gone {
		m.forget(t)
		return
	}
	book, before := view.Book(t.id), c.holding
	node, _ := view.Cluster().NodeByID(m.header.node)
	c.holding, _ = ledger.HoldingOf(view, m.header.node, m.header.incarnation, t.id)
	h := c.holding
	delete(m.watched, t)
	switch {
	case c.over:
	case account.Status == tenancy.StatusDeleted:
		m.closeDeleted(t)
	case h.Period != c.slot.Period && !m.startPeriod(t, book, h.Period):
		m.watched[t] = struct{}{} // try again in a second
		return
	}
	m.settleLeases(t, book, node)
	if c.over {
		return
	}
	if old := t.terms.Load(); t.terms.Swap(m.termsOf(account.Limits, old)) != t.terms.Load() && t.touched.Load() {
		m.ask(t) // new limits must apply to everything that was spent
	}
	used := t.remember(h, book, node.Number)
	watch := m.units(t, h, now)
	if (used || h.Left != before.Left) && t.waits.count.Load() > 0 {
		t.waits.wake()
	}
	if now < m.restsNs.Load() && c.slot.Yield() { // the lender holds it now
		m.ask(t)
	}
	if m.pace(t, h, now); watch || c.slot.Holds(ledger.Use{}) {
		m.watched[t] = struct{}{}
	}
}

// remember stores what the hot path needs: which units are limited, and what was used elsewhere. It reports whether that has
// changed.
func (t *Tenant) remember(h ledger.Holding, book *ledger.Book, node ledger.NodeNumber) bool {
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
	running, _ := book.Month(h.Period)
	known := book.Known(node, t.meter.header.incarnation, h.Period).Spent
	requests := minus(running.Totals.Requests+running.Lost.Requests, known.Requests)
	t.elsewhereWrites.Store(minus(running.Totals.Writes+running.Lost.Writes, known.Writes))
	return t.elsewhereRequests.Swap(requests) != requests || changed
}

func minus(a, b uint64) uint64 {
	if a < b {
		return 0
	}
	return a - b
}

// pace replaces the allowance if the machine says so. The old bucket is closed first, so that its last value is exact.
func (m *Meter) pace(t *Tenant, h ledger.Holding, now int64) {
	c, old := &t.control, t.pace.Load()
	next, fill, changed := c.slot.Allowance(h, &m.clock, now)
	if !changed {
		if old.local == h.Local && old.whole == h.Whole {
			return
		}
		next = old.allowance
	}
	p := &pace{rate: m.rates.of(rate{
		limited: h.Limited, whole: h.Whole, known: ledger.AllowanceOf(h.Whole, ledger.Rate{}, 0), local: h.Local,
		intervalNs: ledger.PaceOf(h.Whole).IntervalNs(),
	}), allowance: next, mayGrow: !next.Shared() && h.Whole != ledger.Rate{}}
	// The tokens of a tenant that was never shared have been unused since this node got the right to them.
	if old.local != h.Local && (c.hadLocal || h.Shared) {
		t.tokens.Resize(old.local, h.Local, now)
	}
	c.hadLocal = c.hadLocal || h.Local != ledger.Local{}
	var word ledger.Bucket
	if c.started {
		last := ledger.Bucket(old.word.Swap(int64(ledger.BucketClosed)))
		word = old.allowance.Replace(last, now, next, fill)
		p.rested = old.rested
	} else {
		word = next.Start(m.clock.FloorSince(h.FloorSeq, now), now)
		word = next.Replace(word, now, next, fill)
	}
	c.started = true
	p.word.Store(int64(word))
	t.pace.Store(p)
	t.waits.wake()
}

// lapse ends the share of an allowance whose lease is over; the floor remains.
func (m *Meter) lapse(t *Tenant, over *pace) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t.pace.Load() != over {
		return // another goroutine was faster
	}
	last := ledger.Bucket(over.word.Swap(int64(ledger.BucketClosed)))
	next, word := over.allowance.Lapse(last, m.now())
	p := &pace{rate: over.rate, allowance: next, mayGrow: over.whole != ledger.Rate{}, rested: over.rested}
	p.word.Store(int64(word))
	t.pace.Store(p)
	m.ask(t)
}

// restoreFloor restores a node's floor when it is no longer suspended. The bucket starts empty, since its tokens were lent to
// others.
func (m *Meter) restoreFloor(t *Tenant, resting *pace, ended int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t.pace.Load() != resting {
		return // another goroutine was faster
	}
	resting.word.Store(int64(ledger.BucketClosed))
	p := &pace{rate: resting.rate, allowance: resting.allowance, mayGrow: resting.mayGrow, rested: ended}
	p.word.Store(int64(p.allowance.Empty(ended)))
	t.pace.Store(p)
}

// use returns the counts of a slot, read in the order that ledger.Use requires.
func (t *Tenant) use(s *slot) ledger.Use {
	u := ledger.Use{Rooms: ledger.Rooms(t.month.Load().rooms.Load()), Drawn: s.drawn(), Spent: s.spent()}
	u.Arrived, u.Starved = t.arrived.Load(), t.starved.Load()
	u.Dry = ledger.Units{Requests: t.dryRequests.Load(), Writes: t.dryWrites.Load()}
	u.LastNs = t.lastNs.Load()
	return u
}
