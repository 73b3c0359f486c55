package meter

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Terms are a tenant's cluster-wide rate limit and monthly quotas. A Terms value is immutable; a change of limits
// replaces it.
type Terms struct {
	// Rated means that the tenant has a rate limit.
	Rated            bool
	Burst, PerSecond uint64
	// Requests and Writes are the tenant's monthly quotas.
	Requests, Writes tenancy.Limit
}

// termsOf converts a tenant's limits to Terms. It returns nil if the tenant has no limit, and old if the limits are
// unchanged. The caller holds mu.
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

// QuotaStatus is this node's view of a tenant's limits and of how much of them is used. It supplies the rate limit
// headers of a response.
type QuotaStatus struct {
	*Terms // nil if the tenant has no limit, in which case all other fields are zero
	// Level is the number of tokens in the tenant's bucket according to the leader's last answer or, if the leader is
	// not lending, in this node's part of it. FullInNs is the time until the bucket is full if no more requests arrive.
	Level    uint64
	FullInNs int64
	// NextInNs is the time until the rate limit admits another request, or math.MaxInt64 if it never will.
	NextInNs int64
	// UsedRequests and UsedWrites are the tenant's usage in the billing period, as far as this node knows.
	UsedRequests, UsedWrites uint64
	// EndsAtMs is the end of the billing period, in Unix milliseconds.
	EndsAtMs int64
}

// CheckWrites returns an *ExhaustedError if the period has no room for so many more writes.
func (s QuotaStatus) CheckWrites(count uint64) error {
	if s.Terms == nil {
		return nil
	}
	for _, q := range []struct {
		name  string
		limit tenancy.Limit
		used  uint64
	}{{QuotaRequests, s.Requests, s.UsedRequests}, {QuotaWrites, s.Writes, s.UsedWrites}} {
		if limit, limited := q.limit.Number(); limited && Left(q.limit, q.used) < count {
			return &ExhaustedError{Quota: q.name, Limit: limit, Used: q.used, ResetsAtMs: s.EndsAtMs, Wanted: count}
		}
	}
	return nil
}

// Left returns how much of a limit remains after used, or 0 if the limit is exceeded.
func Left(limit tenancy.Limit, used uint64) uint64 {
	number, _ := limit.Number()
	return minus(number, used)
}

// QuotaStatus returns the tenant's limits and usage as of its last request. It reuses that request's timestamp, because
// reading the clock again would double the cost of the call.
func (t *Tenant) QuotaStatus() (s QuotaStatus) {
	if s.Terms = t.terms.Load(); s.Terms == nil {
		return s
	}
	if p, last := t.limiter.Load(), t.lastNs.Load(); p.limited && last < max(t.meter.consentEndsNs.Load(), t.meter.local.lease.Load().EndsNs) {
		bucket := ledger.Bucket(max(t.lenderBucket.Load(), last) + max(0, t.debt.Load()-last))
		s.Level, s.FullInNs = p.wholeAllowance.Level(bucket, last)
		s.NextInNs = p.wholeAllowance.Wait(bucket, last)
	} else if p.limited {
		bucket := ledger.Bucket(p.bucket.Load())
		s.Level, s.FullInNs = p.allowance.Level(bucket, last)
		s.NextInNs = p.allowance.Wait(bucket, last)
	}
	m := t.enter()
	defer m.leave()
	s.EndsAtMs = m.endsAtMs
	s.UsedRequests = t.elsewhereRequests.Load() + m.slot.requests.Load()
	s.UsedWrites = t.elsewhereWrites.Load() + m.slot.writes.Load()
	return s
}

// Unreported returns this process's usage for a tenant in the current period that the state machine has not recorded
// yet.
func (m *Meter) Unreported(id tenancy.ID) ledger.Totals {
	t := m.find(id)
	if t == nil {
		return ledger.Totals{}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	view := m.config.View()
	current := t.month.Load()
	node, _ := view.Cluster().NodeByID(m.header.node)
	known := view.Book(id).LeaseOf(node.Number, m.header.incarnation, current.period).Spent
	return current.slot.spent().Minus(known)
}

// Stats are a meter's metrics. The counters start at zero when the meter is opened.
type Stats struct {
	// Reports counts the usage reports sent to the leader, and Failed those whose sending failed.
	Reports, Failed uint64
	// RateRefused counts the requests rejected by a rate limit, and PeriodRefused those rejected by a monthly quota.
	RateRefused, PeriodRefused uint64
	// Tenants is the number of tenants that this node tracks. Past is the number of spending files of earlier processes
	// that are not settled yet.
	Tenants, Past int
}

// Stats returns the meter's current metrics.
func (m *Meter) Stats() Stats {
	m.mu.Lock()
	defer m.mu.Unlock()
	return Stats{
		Reports: m.counts.reports.Load(), Failed: m.counts.failed.Load(), RateRefused: m.counts.rateRefused.Load(),
		PeriodRefused: m.counts.periodRefused.Load(), Tenants: m.count, Past: len(m.oldFiles),
	}
}

// Unsettled returns the number of tenants for which this node has unrecorded usage or still holds quota. A node that is
// being drained waits for it to reach zero.
func (m *Meter) Unsettled() (count int) {
	m.mu.Lock()
	ids := m.ids()
	count = len(m.awaitingSlot) + len(m.sweep)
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
		c, current := &t.control, t.month.Load()
		known := view.Book(id).LeaseOf(node.Number, m.header.incarnation, c.tracker.Period)
		_, unsettled := m.unsettled[id]
		if unsettled || len(c.closing) > 0 || !c.deleted && (known.Spent != current.slot.spent() || current.balance.Load() != 0 || known.Outstanding() != ledger.Units{}) {
			count++
		}
	}
	return count
}
