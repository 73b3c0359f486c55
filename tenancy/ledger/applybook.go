package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// rollOver starts a tenant's next billing period at HiveHub's request. Periods only move forward, and at most to the
// month after the log time, so that a hub with a wrong clock cannot skip far into the future. A provisional jump
// counts here: the hub confirms it, and does not repeat its request.
func (s *applier) rollOver(t Rollover) {
	b := s.book(t.Tenant)
	switch {
	case b == nil:
		s.refuse("turn", t.Tenant, 0, ErrTenant)
	case t.Period <= b.last().Period || t.Period > max(firstPeriod, PeriodOf(provisionalTimeMs(s.view))).Next():
		s.refuse("turn", t.Tenant, 0, ErrPeriod)
	default:
		s.startPeriod(b, t.Period)
	}
}

// startPeriod appends a new month to a tenant's record. The previous month keeps its quota leases until they are
// settled.
func (s *applier) startPeriod(b *Book, period Period) {
	old := b.last()
	bytes := s.view.StorageBytes(b.Tenant)
	if old.Storage.SinceMs != 0 {
		old.Storage = old.Storage.withSample(bytes, s.view.LogTimeMs())
	}
	b.Months = append(b.Months, Month{Period: period})
	b.dropFinishedMonths(keepsPreviousMonth(s.view))
	if extra := len(b.Months) - MaxMonths; extra > 0 {
		b.Months = slices.Delete(b.Months, 0, extra)
	}
}

// dropFinishedMonths deletes past months that are settled and acknowledged by HiveHub. The month before the current one
// is always kept, because a partitioned node may still report usage for it. That is the book's previous month if
// keepPrevious is set, and otherwise only the calendar's.
func (b *Book) dropFinishedMonths(keepPrevious bool) {
	keepFrom := b.last().Period
	if previous := b.Months[max(0, len(b.Months)-2)].Period; keepPrevious || previous.Next() == keepFrom {
		keepFrom = previous
	}
	b.Months = slices.DeleteFunc(b.Months, func(m Month) bool { return m.Period < keepFrom && m.finished() })
}

// reportedMonth returns the month that a usage report refers to, or nil if it has been deleted. The month before the
// current one is created on demand: it is missing only if no usage was reported for it so far.
func (b *Book) reportedMonth(period Period) *Month {
	m := b.month(period)
	current := len(b.Months) - 1
	if m != nil || period.Next() != b.Months[current].Period {
		return m
	}
	b.Months = slices.Insert(b.Months, current, Month{Period: period})
	if len(b.Months) > MaxMonths {
		b.Months = slices.Delete(b.Months, 0, 1)
	}
	return b.month(period)
}

// finished reports whether a past month can be deleted: its usage is final and HiveHub has acknowledged the totals.
func (m Month) finished() bool {
	return m.Settled() && m.Acked == m.Seq
}

func (s *applier) settle(t Settle) {
	n := s.member("settle", t.Tenant, t.Node)
	if n == nil {
		return
	}
	if account, ok := s.view.Account(t.Tenant); !ok || account.Admission != t.Admission {
		s.refuse("settle", t.Tenant, t.Node, ErrTenant)
		return
	}
	b := s.book(t.Tenant)
	if t.Incarnation > n.Incarnation {
		s.refuse("settle", t.Tenant, t.Node, ErrIncarnation)
		return
	}
	m := b.reportedMonth(t.Period)
	if m == nil {
		s.refuse("settle", t.Tenant, t.Node, ErrPeriod)
		return
	}
	l, err := m.openLease(t.Node, t.Incarnation)
	if err != nil {
		s.refuse("settle", t.Tenant, t.Node, err)
		return
	}
	m.mergeReport(l, t)
}

// openLease returns the quota lease of a node's process, creating it if necessary. A new lease replaces that of an
// earlier process of the node, which must be closed already.
func (m *Month) openLease(node NodeNumber, incarnation uint64) (*Lease, error) {
	l, found := m.lease(node)
	switch {
	case !found:
		return m.insert(Lease{Node: node, Incarnation: incarnation}), nil
	case incarnation < l.Incarnation:
		return nil, ErrIncarnation
	case incarnation == l.Incarnation:
		return l, nil
	case !l.Closed:
		return nil, ErrUnsettled
	}
	*l = Lease{Node: node, Incarnation: incarnation}
	return l, nil
}

// mergeReport merges reported usage into a quota lease. The counters are cumulative, so only their increase is added to
// the month's totals, and a repeated report has no effect.
func (m *Month) mergeReport(l *Lease, t Settle) {
	if l.Closed {
		return
	}
	if !t.Unknown {
		spent := l.Spent.max(t.Spent)
		grown := spent.minus(l.Spent)
		if grown != (Totals{}) {
			m.Totals = m.Totals.plus(grown)
			m.Seq++
		}
		l.Spent = spent
		l.Drawn = l.Drawn.max(t.Drawn).min(l.Granted)
		l.Returned = l.Returned.max(t.Returned).min(l.Granted.minus(l.Drawn))
	}
	if t.Closed {
		if t.Unknown {
			m.Lost = m.Lost.plus(l.Outstanding())
		}
		l.Closed = true
	}
}

// grant adds units of monthly quota to a node's quota lease, up to what the tenant's limits allow.
func (s *applier) grant(g Grant) {
	n := s.member("grant", g.Tenant, g.Node)
	if n == nil {
		return
	}
	account, ok := s.view.Account(g.Tenant)
	b := s.book(g.Tenant)
	if !ok || b == nil {
		s.refuse("grant", g.Tenant, g.Node, ErrTenant)
		return
	}
	m := b.last()
	if m.Period != g.Period {
		s.refuse("grant", g.Tenant, g.Node, ErrPeriod)
		return
	}
	if n.Incarnation != g.Incarnation {
		s.refuse("grant", g.Tenant, g.Node, ErrIncarnation)
		return
	}
	l, err := m.openLease(g.Node, g.Incarnation)
	if err == nil && l.Closed {
		err = ErrStale
	}
	if err != nil {
		s.refuse("grant", g.Tenant, g.Node, err)
		return
	}
	units := g.Units.min(m.grantable(l, account.Limits))
	if units != g.Units {
		s.refuse("grant", g.Tenant, g.Node, ErrNothingLeft)
	}
	l.Granted = l.Granted.plus(units)
}

// grantable returns the largest grant that a quota lease can receive: the tenant's remaining quota, capped so that the
// node holds at most MaxBalance units. It is 0 for a kind of unit that has no limit.
func (m *Month) grantable(l *Lease, limits tenancy.Limits) Units {
	most := m.Left(limits).min(Units{MaxBalance, MaxBalance}.minus(l.Outstanding()))
	if limits.RequestsPerMonth.None() {
		most.Requests = 0
	}
	if limits.WritesPerMonth.None() {
		most.Writes = 0
	}
	return most
}

func (s *applier) ack(a Ack) {
	b := s.book(a.Tenant)
	if b == nil {
		s.refuse("ack", a.Tenant, 0, ErrTenant)
		return
	}
	m := b.month(a.Period)
	if m == nil || a.Seq > m.Seq {
		s.refuse("ack", a.Tenant, 0, ErrPeriod)
		return
	}
	m.Acked = max(m.Acked, a.Seq)
	b.dropFinishedMonths(keepsPreviousMonth(s.view))
}
