package fsm

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// reportOf returns the next usage report to send to HiveHub for a tenant's month.
func (p *published) reportOf(t *tenant, m *ledger.Month) hivehub.UsageReport {
	billedAs, seq, totals, closed := p.unreported(t.account.ID.Number(), m)
	return hivehub.UsageReport{
		ClusterID: billedAs, UserID: t.account.UserID, Period: m.Period.String(), Seq: seq, Final: closed, State: t.ownUsage(t.usage.load()),
		Totals: hivehub.UsageTotals{
			Requests: totals.Requests, Reads: totals.Reads, Writes: totals.Writes, RowsOut: totals.RowsOut,
			BytesIn: totals.BytesIn, BytesOut: totals.BytesOut, ComputeMs: totals.ComputeMs,
		},
	}
}

// billingBatch keeps the periods, report series and outbox by which HiveHub bills usage.
type billingBatch struct {
	*batchContext
	tenants *tenantBatch
	ledger  *ledgerBatch
	cluster *clusterBatch

	changed bool // the series or the outbox have changed
}

// apply passes on to the ledger what the hub reported: new periods, and acknowledged usage.
func (b *billingBatch) apply(c *hivehub.Change) {
	tick := &ledger.Tick{Turns: b.periodChanges(c.Users), Acks: b.acks(c.Acks)}
	if !tick.Empty() {
		b.ledger.tick(tick)
	}
}

// retryPeriods begins the months that HiveHub had named while log time was too far behind for them.
func (b *billingBatch) retryPeriods() {
	for users := range slices.Chunk(b.state.hub.users.Values(), hivehub.MaxChangeRows) {
		rows := make([]hivehub.UserRow, len(users))
		for i, user := range users {
			rows[i] = user.row
		}
		b.apply(&hivehub.Change{Users: rows})
	}
}

// periodChanges returns the billing period changes that the users' rows cause for their tenants, sorted by tenant.
func (b *billingBatch) periodChanges(rows []hivehub.UserRow) []ledger.Rollover {
	var rollovers []ledger.Rollover
	for i := range rows {
		user, ok := b.state.hub.users.Get(rows[i].UserID)
		if !ok || user.tenant.IsZero() {
			continue
		}
		period, err := ledger.ParsePeriod(user.row.Period)
		if err != nil || period <= b.state.currentPeriod(user.tenant) {
			continue // no valid period, or it has already started
		}
		rollovers = append(rollovers, ledger.Rollover{Tenant: user.tenant, Period: period})
	}
	slices.SortFunc(rollovers, func(x, y ledger.Rollover) int { return x.Tenant.Compare(y.Tenant) })
	return slices.CompactFunc(rollovers, func(x, y ledger.Rollover) bool { return x.Tenant == y.Tenant })
}

// currentPeriod returns the current billing period of a HiveHub user's tenant.
func (st *state) currentPeriod(id tenancy.ID) ledger.Period {
	t, ok := st.tenants.Get(id.Number())
	if !ok {
		return 0
	}
	book, ok := st.ledger.books.Get(id.Number())
	if !ok {
		book = ledger.NewBook(t.account)
	}
	return book.CurrentPeriod(st.ledger.cluster, t.account)
}

// acks converts the hub's acknowledgements, by tenant and period. Those for months that no longer exist are left out.
func (b *billingBatch) acks(list []hivehub.UsageAck) []ledger.Ack {
	var acks []ledger.Ack
	for i := range list {
		period, err := ledger.ParsePeriod(list[i].Period)
		if err != nil {
			continue
		}
		if id := b.tenantOf(list[i].UserID, period); !id.IsZero() {
			acks = append(acks, ledger.Ack{Tenant: id, Period: period, Seq: list[i].Seq})
		}
	}
	slices.SortFunc(acks, func(x, y ledger.Ack) int {
		return cmp.Or(x.Tenant.Compare(y.Tenant), cmp.Compare(x.Period, y.Period), cmp.Compare(y.Seq, x.Seq))
	})
	return slices.CompactFunc(acks, func(x, y ledger.Ack) bool { return x.Tenant == y.Tenant && x.Period == y.Period })
}

// tenantOf returns the user's tenant, current or dropped, that has usage in a billing period. At most one has; if none,
// it returns the zero ID.
func (b *billingBatch) tenantOf(userID string, period ledger.Period) tenancy.ID {
	if user, ok := b.state.hub.users.Get(userID); ok {
		if book, ok := b.state.ledger.books.Get(user.tenant.Number()); ok {
			if _, ok := book.Month(period); ok {
				return user.tenant
			}
		}
	}
	for _, number := range valuesOf(b.state.userTenants, userID) {
		if book, ok := b.state.ledger.books.Get(number); ok {
			if _, ok := book.Month(period); ok {
				return book.Tenant
			}
		}
	}
	return tenancy.ID{}
}
