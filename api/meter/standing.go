package meter

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Terms are a tenant's limits in the whole cluster. They are immutable; a change replaces them.
type Terms struct {
	// Rated means that there is a rate limit.
	Rated            bool
	Burst, PerSecond uint64
	// Requests and Writes are the limits of the period.
	Requests, Writes tenancy.Limit
}

// termsOf returns nil if there is no limit, and old if nothing has changed. The caller holds mu.
func (m *Meter) termsOf(limits tenancy.Limits, old *Terms) *Terms {
	rate, rated := ledger.RateOf(limits)
	terms := Terms{rated, rate.Burst, rate.PerSecond / ledger.Micro, limits.RequestsPerMonth, limits.WritesPerMonth}
	_, requests := terms.Requests.Number()
	_, writes := terms.Writes.Number()
	switch {
	case !rated && !requests && !writes:
		return nil
	case old != nil && *old == terms:
		return old
	}
	return m.terms.of(terms)
}

// Standing is where a tenant stands on this node, for the headers of an answer.
type Standing struct {
	*Terms // nil if there is no limit; then everything else is zero
	// Level is what the rate's bucket holds, according to the lender's last answer, or this node's part of it if nobody
	// lends. FullInNs is when it will be full again without further requests.
	Level    uint64
	FullInNs int64
	// NextInNs is how long until the rate admits another request; math.MaxInt64 for never.
	NextInNs int64
	// UsedRequests and UsedWrites are the known usage of the period.
	UsedRequests, UsedWrites uint64
	// EndsAtMs is the end of the period in Unix milliseconds.
	EndsAtMs int64
}

// Left returns the unused part of a limit.
func Left(limit tenancy.Limit, used uint64) uint64 {
	number, _ := limit.Number()
	return minus(number, used)
}

// Standing returns where the tenant stood at its last request. Reading the clock again would cost as much as everything else
// here.
func (t *Tenant) Standing() (s Standing) {
	if s.Terms = t.terms.Load(); s.Terms == nil {
		return s
	}
	if p, last := t.pace.Load(), t.lastNs.Load(); p.limited && last < max(t.meter.restsNs.Load(), t.meter.local.lease.Load().EndsNs) {
		word := ledger.Bucket(max(t.lenderBucket.Load(), last) + max(0, t.debt.Load()-last))
		s.Level, s.FullInNs = p.known.Level(word, last)
		s.NextInNs = p.known.Wait(word, last)
	} else if p.limited {
		word := ledger.Bucket(p.word.Load())
		s.Level, s.FullInNs = p.allowance.Level(word, last)
		s.NextInNs = p.allowance.Wait(word, last)
	}
	m := t.enter()
	defer m.leave()
	s.EndsAtMs = m.endsAtMs
	s.UsedRequests = t.elsewhereRequests.Load() + m.slot.requests.Load()
	s.UsedWrites = t.elsewhereWrites.Load() + m.slot.writes.Load()
	return s
}

// Unreported returns what this process has spent of a tenant's current period and the machine does not show yet.
func (m *Meter) Unreported(id tenancy.ID) ledger.Totals {
	t := m.find(id)
	if t == nil {
		return ledger.Totals{}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	view, running := m.config.View(), t.month.Load()
	node, _ := view.Cluster().NodeByID(m.header.node)
	known := view.Book(id).Known(node.Number, m.header.incarnation, running.period).Spent
	return running.slot.spent().Minus(known)
}

// Figures are a meter's metrics since it was opened.
type Figures struct {
	// Reports counts reports to the leader, Failed those that did not arrive.
	Reports, Failed uint64
	// RateRefused and PeriodRefused count refused requests.
	RateRefused, PeriodRefused uint64
	// Tenants is how many tenants are counted here now, Past how many files of earlier processes wait to be settled.
	Tenants, Past int
}

// Figures returns the meter's metrics.
func (m *Meter) Figures() Figures {
	m.mu.Lock()
	defer m.mu.Unlock()
	return Figures{
		Reports: m.counts.reports.Load(), Failed: m.counts.failed.Load(), RateRefused: m.counts.rateRefused.Load(),
		PeriodRefused: m.counts.periodRefused.Load(), Tenants: m.count, Past: len(m.pasts),
	}
}

// Unsettled returns the number of tenants whose spending here the machine does not show completely, or that still hold units
// on this node. A node that is being drained waits until it is zero.
func (m *Meter) Unsettled() (count int) {
	m.mu.Lock()
	ids, count := m.ids(), len(m.homeless)+len(m.sweep)
	for id := range m.unsettled {
		if m.find(id) == nil {
			count++
		}
	}
	m.mu.Unlock()
	for part := range slices.Chunk(ids, sweepPerRound) {
		count += m.unsettledOf(part)
	}
	return count
}

func (m *Meter) unsettledOf(ids []tenancy.ID) (count int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	view := m.config.View()
	node, _ := view.Cluster().NodeByID(m.header.node)
	for _, id := range ids {
		t := m.find(id)
		if t == nil {
			continue
		}
		c, running := &t.control, t.month.Load()
		known := view.Book(id).Known(node.Number, m.header.incarnation, c.slot.Period)
		_, past := m.unsettled[id]
		if past || len(c.closing) > 0 || !c.over && (known.Spent != running.slot.spent() || running.rooms.Load() != 0 || known.Outstanding() != ledger.Units{}) {
			count++
		}
	}
	return count
}
