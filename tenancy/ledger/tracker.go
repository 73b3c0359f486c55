package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// Tracker is a node's bookkeeping for one tenant and billing period. It works out how the hot path's atomic counters
// and token bucket must change, and what to report to the leader. A single goroutine uses it, after each change of the
// state machine and once a second.
type Tracker struct {
	Tenant      tenancy.ID
	Period      Period
	Incarnation uint64

	granted, returned      Units
	minShare, share        Rate
	unlimited, initialized bool
	ends                   int64
	filledSeq              uint64 // the last tick whose tokens were added to the bucket
	releasedSeq            uint64 // the tick that set the share that the node has released
	shareSeq               uint64 // the tick that set the share in use, or 0 if there is none
	closed                 bool
	sent                   Entry
	reduced                bool   // the rate share has shrunk since the last report
	arrived, starved       uint64 // Counters.Arrived and Counters.Starved at the last report
	unitAsks               Units  // Counters.Dry at the last report
	window                 demandWindow
}

// demandWindow measures how many of a tenant's requests arrive per second.
type demandWindow struct {
	since, base, rate uint64
}

// demand returns the number of requests in the last full second or in the current one, whichever is greater.
func (w *demandWindow) demand(arrived uint64, now int64) uint64 {
	if w.since == 0 {
		w.since = uint64(max(now, 1))
	}
	if span := uint64(now) - w.since; span >= uint64(TickInterval) {
		w.rate = mulDiv(arrived-w.base, uint64(TickInterval), span)
		w.since = uint64(now)
		w.base = arrived
	}
	return max(w.rate, arrived-w.base)
}

// Counters is a snapshot of the hot path's counters for one tenant and billing period. Drawn must be read before Spent,
// so that every drawn unit is also included in Spent.
type Counters struct {
	// Rooms is the node's balance of unspent quota.
	Rooms Balance
	Drawn Units
	Spent Totals
	// Arrived counts the requests that were checked against the rate limit, and Starved those that found the node's
	// part of it used up.
	Arrived, Starved uint64
	// Dry counts, for each kind of unit, how often the node needed more monthly quota. An increase makes the next
	// report ask for a grant.
	Dry Units
	// LastNs is when the tenant's last request arrived, on the node's monotonic clock.
	LastNs int64
}

// NewTracker returns a Tracker for a node that holds no quota or rate of the tenant yet.
func NewTracker(tenant tenancy.ID, period Period, incarnation uint64) *Tracker {
	return &Tracker{Tenant: tenant, Period: period, Incarnation: incarnation}
}

// Rollover closes this tracker, like Close, and returns the one for the next billing period. The new tracker inherits
// the rate state, so the hot path keeps its token bucket and arrival counters.
func (s *Tracker) Rollover(period Period, balance Balance) *Tracker {
	next := *s
	next.Period = period
	next.granted = Units{}
	next.returned = Units{}
	next.sent = Entry{}
	next.unitAsks = Units{}
	s.Close(balance)
	s.releasedSeq = 0
	s.shareSeq = 0
	s.reduced = false
	return &next
}

// NewlyGranted returns the quota granted since the last call, which the caller must add to the node's balance. Each
// grant is returned only once.
func (s *Tracker) NewlyGranted(h Holding) Units {
	if h.Period != s.Period {
		return Units{}
	}
	grown := h.Granted.minus(s.granted)
	s.granted = s.granted.max(h.Granted)
	return grown
}

// Allowance returns the rate allowance for what the node now holds, and the number of tokens to add to its bucket.
// changed is false if the current allowance is still right. Otherwise the caller must close the old bucket, convert it
// ([Allowance.Replace]) and publish it with the new allowance.
func (s *Tracker) Allowance(h Holding, clock *Clock, now int64) (next Allowance, fill uint64, changed bool) {
	if !h.Limited {
		changed = !s.initialized || !s.unlimited
		s.initialized = true
		s.unlimited = true
		s.shareSeq = 0
		return unlimited(), 0, changed
	}
	share, seq := h.Share, h.ShareSeq
	if seq == s.releasedSeq {
		share, seq = Rate{}, 0
	}
	ends := int64(0)
	if share != (Rate{}) {
		ends = clock.EndsNs()
	}
	if s.initialized && !s.unlimited && s.minShare == h.Floor && s.share == share && s.ends == ends && s.shareSeq == seq {
		return Allowance{}, 0, false
	}
	s.reduced = s.reduced || !s.share.within(share)
	if seq > s.filledSeq {
		fill, s.filledSeq = h.Fill, seq
	}
	s.initialized = true
	s.unlimited = false
	s.minShare = h.Floor
	s.share = share
	s.ends = ends
	s.shareSeq = seq
	return AllowanceOf(h.Floor, share, ends), fill, true
}

// Idle reports whether the node should return its quota and rate share, because the tenant has sent no request for
// LeaseDuration or the node's lease has expired.
func (s *Tracker) Idle(u Counters, clock *Clock, now int64) bool {
	return now-u.LastNs >= int64(LeaseDuration) || now >= clock.EndsNs()
}

// Holds reports whether the node has unspent quota or a rate share that it could return.
func (s *Tracker) Holds(u Counters) bool { return u.Rooms != 0 || s.shareSeq != 0 }

// Release records that the node returns the given quota, which the caller has removed from the hot path's balance, and
// releases its rate share. The caller must then call Allowance again.
func (s *Tracker) Release(balance Balance) {
	s.returned = s.returned.plus(balance.Units())
	if s.shareSeq != 0 {
		s.releasedSeq = s.shareSeq
	}
}

// ReleaseShare releases the node's rate share but keeps its quota. It reports whether there was a share to release.
func (s *Tracker) ReleaseShare() bool {
	yields := s.shareSeq != 0 && s.releasedSeq != s.shareSeq
	if yields {
		s.releasedSeq = s.shareSeq
	}
	return yields
}

// ReturnUnits records that the node returns the given quota, which the caller has removed from the hot path's balance,
// for example because a limit was lowered.
func (s *Tracker) ReturnUnits(balance Balance) { s.returned = s.returned.plus(balance.Units()) }

// Close marks the period's usage as final and returns the remaining quota. The caller must have zeroed the hot path's
// balance, and no request may be counted in this period afterwards.
func (s *Tracker) Close(balance Balance) {
	s.ReturnUnits(balance)
	s.closed = true
	s.window = demandWindow{}
}

// Urgency says how soon a tenant's usage must be reported to the leader.
type Urgency uint8

// The levels of urgency of a usage report, from lowest to highest.
const (
	// NotDue means that there is nothing to report.
	NotDue Urgency = iota
	// NextTick means that the usage can wait for the next regular report.
	NextTick
	// Immediate means that a report must be sent as soon as the node has no other report in flight.
	Immediate
)

// Urgency returns how soon the tenant's usage must be reported. It is Immediate if the node has run out of quota or
// rate, or has released something that other nodes may be waiting for. It is NextTick as long as known, the quota lease
// in the state machine ([Book.LeaseOf]), lags behind the local counters, because earlier reports may have been lost.
func (s *Tracker) Urgency(u Counters, h Holding, known Lease) Urgency {
	e := s.entry(u, h)
	switch {
	case s.reduced, u.Dry != s.unitAsks, u.Starved != s.starved, e.Closed != s.sent.Closed, e.GaveUp != s.sent.GaveUp, e.Returned != s.sent.Returned:
		return Immediate
	case e.Spent != known.Spent, e.Drawn != known.Drawn, e.Returned != known.Returned, e.Closed != known.Closed:
		return NextTick
	case e.GaveUp != 0 && e.GaveUp == h.ShareSeq, u.Arrived != s.arrived, s.sent.Demand != 0 && !s.closed:
		return NextTick
	default:
		return NotDue
	}
}

// Report returns the tenant's entry for a usage report, and records it as sent.
func (s *Tracker) Report(u Counters, h Holding, now int64) Entry {
	e := s.entry(u, h)
	e.Demand = s.window.demand(u.Arrived, now)
	if e.Starved {
		e.Demand = max(1, e.Demand)
	}
	s.reduced = false
	s.sent = e
	s.arrived = u.Arrived
	s.starved = u.Starved
	s.unitAsks = u.Dry
	return e
}

// entry builds the tenant's entry for a usage report, except for its Demand field.
func (s *Tracker) entry(u Counters, h Holding) Entry {
	e := Entry{
		Tenant: s.Tenant, Period: s.Period, Incarnation: s.Incarnation, Returned: s.returned, Drawn: u.Drawn, Spent: u.Spent,
		Closed: s.closed, GaveUp: s.releasedSeq, Starved: u.Starved != s.starved,
	}
	if !s.closed {
		had := s.granted.minus(s.returned).minus(u.Drawn)
		last := u.Drawn.minus(s.sent.Drawn)
		e.AskRequests = h.Requests && (u.Dry.Requests != s.unitAsks.Requests || last.Requests > 0 && had.Requests <= last.Requests)
		e.AskWrites = h.Writes && (u.Dry.Writes != s.unitAsks.Writes || last.Writes > 0 && had.Writes <= last.Writes)
	}
	return e
}

// NeedsReport reports whether a node must send a report even if it has no usage: to register its current process, or to
// confirm that it has seen a new node, which gets no minimum share until then.
func (c *Cluster) NeedsReport(id string, incarnation uint64) bool {
	node, ok := c.NodeByID(id)
	if !ok || node.Incarnation != incarnation || node.Renewed == 0 {
		return !node.Departed
	}
	return slices.ContainsFunc(c.Nodes, func(n Node) bool {
		return n.FlooredSeq == 0 && n.Number > node.Number && n.JoinedSeq > node.Confirmed
	})
}

// Settled reports whether the state machine has recorded the final usage of this closed tracker, so that the tracker
// can be discarded.
func (s *Tracker) Settled(book *Book, node NodeNumber) bool {
	return book.Closed(node, s.Incarnation, s.Period)
}

// LeaseOf returns the quota lease of a node's process for a billing period, or the zero Lease if there is none.
func (b *Book) LeaseOf(node NodeNumber, incarnation uint64, period Period) Lease {
	if b == nil {
		return Lease{}
	}
	if m := b.month(period); m != nil {
		if l, ok := m.lease(node); ok && l.Incarnation == incarnation {
			return *l
		}
	}
	return Lease{}
}

// UnsettledLeases returns a report entry for each quota lease that earlier processes of a node left open. After a
// restart, the node reports each as Closed with the counts from that process's spending file, or as Unknown if the file
// cannot be trusted. It also reports any other usage in the file, and repeats this until the state machine shows the
// lease as settled ([Book.Closed]). Until then the node is granted no quota for the tenant. These entries must be in
// the same report as those of the current process, because a later incarnation supersedes the leases of earlier ones.
func UnsettledLeases(book *Book, node NodeNumber, incarnation uint64) []Entry {
	var open []Entry
	for _, m := range book.Months {
		if l, ok := m.Lease(node); ok && !l.Closed && l.Incarnation < incarnation {
			open = append(open, Entry{Tenant: book.Tenant, Period: m.Period, Incarnation: l.Incarnation, Spent: l.Spent, Drawn: l.Drawn, Returned: l.Returned, Closed: true, Unknown: true})
		}
	}
	return open
}

// Closed reports whether a process has nothing more to report for a billing period, because its quota lease is settled
// or the month has been deleted.
func (b *Book) Closed(node NodeNumber, incarnation uint64, period Period) bool {
	if b == nil {
		return false
	}
	m, ok := b.Month(period)
	if !ok { // usage can still be reported for the month before the current one
		return period.Next() < b.last().Period
	}
	l, ok := m.Lease(node)
	return ok && (l.Incarnation > incarnation || l.Incarnation == incarnation && l.Closed)
}
