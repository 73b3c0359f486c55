package meter

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// closedPeriod is a billing period whose final usage is still being reported: its tracker, and its slot in the spending
// file. The slot is nil if the node used none of its quota.
type closedPeriod struct {
	tracker *ledger.Tracker
	slot    *slot
}

// startPeriod switches a tenant to a new billing period and closes the old one. If the spending file has no free slot,
// it returns false and usage is still counted in the old period.
func (m *Meter) startPeriod(t *Tenant, book *ledger.Book, period ledger.Period) bool {
	next, err := m.openMonth(t.id, period)
	if err != nil {
		m.config.Logger.Warn("cannot start a tenant's new period on this node", "tenant", t.id.String(), "error", err)
		return false
	}
	old := t.month.Swap(next)
	old.awaitUsers()
	c := &t.control
	closed := c.tracker
	c.tracker = closed.Rollover(period, ledger.Balance(old.balance.Swap(0)))
	c.askedSpent = 0
	t.requestAsks.Store(0)
	t.writeAsks.Store(0)
	spent := old.slot.spent() != ledger.Totals{}
	if spent {
		m.trackClosed(t, closed, old.slot)
	} else {
		m.file.release(old.slot) // if the period has a quota lease, settleLeases closes it
	}
	if book != nil {
		month, _ := book.Month(closed.Period)
		spent = spent || month.Totals.Requests > 0
	}
	if spent { // the tenant is active, so get standby units for the new period
		m.requestStandby(t)
		t.markDirty()
	}
	return true
}

// closeDeleted closes the current billing period of a deleted tenant. Its usage so far is still reported.
func (m *Meter) closeDeleted(t *Tenant) {
	old := t.month.Swap(discardMonth(t.control.tracker.Period))
	old.awaitUsers()
	c := &t.control
	c.tracker.Close(ledger.Balance(old.balance.Swap(0)))
	c.deleted = true
	m.trackClosed(t, c.tracker, old.slot)
	m.reportNow(t) // report now: the tenant's book is deleted as soon as its known leases are settled
}

// followImport handles a tenant that was imported again, whether or not this node has seen its deletion. Its counters go on only if the ledger
// still has what they have reported, as after a move away and back. Otherwise it returns false, and the tenant's next request begins new ones.
func (m *Meter) followImport(t *Tenant, account *tenancy.Account, book *ledger.Book, node ledger.Node) bool {
	c := &t.control
	c.admission = account.Admission
	lease := book.LeaseOf(node.Number, m.header.incarnation, c.tracker.Period)
	reported := lease.Spent != ledger.Totals{} || lease.Returned != ledger.Units{} // a new book may have a lease that was only granted
	if account.Status == tenancy.StatusDeleted || !c.deleted && reported {
		return true
	}
	m.removeTenant(t)
	return false
}

// trackClosed keeps reporting a closed billing period until the state machine has recorded its final usage.
func (m *Meter) trackClosed(t *Tenant, closed *ledger.Tracker, fileSlot *slot) {
	t.control.closing = append(t.control.closing, closedPeriod{closed, fileSlot})
	t.markDirty()
}

// settleLeases frees the slots of closed periods whose final usage the state machine has recorded. It also closes this
// process's quota leases that can no longer be used, because their period is over or the tenant is deleted.
func (m *Meter) settleLeases(t *Tenant, book *ledger.Book, node ledger.Node) {
	switch _, unsettled := m.unsettled[t.id]; {
	case !unsettled:
	case len(m.unsettledEntries(t.id, book, node)) == 0:
		delete(m.unsettled, t.id)
	case !t.control.awaitsRecheck:
		t.markDirty()
	}
	if book == nil || node.Number == 0 {
		return
	}
	c := &t.control
	c.closing = slices.DeleteFunc(c.closing, func(one closedPeriod) bool {
		settled := one.tracker.Settled(book, node.Number)
		if settled && one.slot != nil {
			m.file.release(one.slot)
		}
		return settled
	})
	for _, month := range book.Months {
		l, ok := month.Lease(node.Number)
		if !ok || l.Closed || l.Incarnation != m.header.incarnation || !c.deleted && month.Period >= c.tracker.Period {
			continue
		}
		if !slices.ContainsFunc(c.closing, func(one closedPeriod) bool { return one.tracker.Period == month.Period }) {
			unused := ledger.NewTracker(t.id, month.Period, m.header.incarnation)
			unused.Close(0)
			m.trackClosed(t, unused, nil)
		}
	}
}

// removeTenant stops tracking a tenant that no longer exists in the ledger, and frees its slots in the spending file.
func (m *Meter) removeTenant(t *Tenant) {
	c := &t.control
	if c.removed {
		return
	}
	old := t.month.Swap(discardMonth(0))
	old.awaitUsers()
	if !c.deleted {
		m.file.release(old.slot)
	}
	for _, one := range c.closing {
		if one.slot != nil {
			m.file.release(one.slot)
		}
	}
	c.closing = nil
	c.removed = true
	c.deleted = true
	m.tenants.Delete(t.id)
	m.count--
	delete(m.watched, t)
	delete(m.unsettled, t.id)
	t.waiters.wake()
}
