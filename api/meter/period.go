package meter

import (
	"slices"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// closing is a closed slot and its place in the file; nil for a lease of which nothing was spent.
type closing struct {
	slot *ledger.Slot
	use  *slot
}

// startPeriod starts a period with a new slot and closes the old one. It returns false if there is no slot; the old one
// stays in use.
func (m *Meter) startPeriod(t *Tenant, book *ledger.Book, period ledger.Period) bool {
	next, err := m.month(t.id, period)
	if err != nil {
		m.config.Logger.Warn("cannot start a tenant's new period on this node", "tenant", t.id.String(), "error", err)
		return false
	}
	old := t.month.Swap(next)
	old.awaitUsers()
	c := &t.control
	closed := c.slot
	c.slot, c.askedSpent = closed.Turn(period, ledger.Rooms(old.rooms.Swap(0))), 0
	t.dryRequests.Store(0)
	t.dryWrites.Store(0)
	spent := old.slot.spent() != ledger.Totals{}
	if spent {
		m.closeSlot(t, closed, old.slot)
	} else {
		m.file.giveBack(old.slot) // settleLeases closes its lease, if it has one
	}
	if book != nil {
		month, _ := book.Month(closed.Period)
		spent = spent || month.Totals.Requests > 0
	}
	if spent { // the tenant is in use
		m.restock(t)
		t.touch()
	}
	return true
}

// closeDeleted closes the slot of a deleted tenant. What it spent is still reported.
func (m *Meter) closeDeleted(t *Tenant) {
	old := t.month.Swap(deadMonth(t.control.slot.Period))
	old.awaitUsers()
	c := &t.control
	c.slot.Close(ledger.Rooms(old.rooms.Swap(0)))
	c.over = true
	m.closeSlot(t, c.slot, old.slot)
	m.ask(t) // the book goes as soon as the leases that it has are settled
}

// closeSlot has a closed slot reported until it is settled.
func (m *Meter) closeSlot(t *Tenant, closed *ledger.Slot, use *slot) {
	t.control.closing = append(t.control.closing, closing{closed, use})
	t.touch()
}

// settleLeases frees the slots that the machine shows as settled, and closes leases of which nothing can be spent any more.
func (m *Meter) settleLeases(t *Tenant, book *ledger.Book, node ledger.Node) {
	switch _, past := m.unsettled[t.id]; {
	case !past:
	case len(m.pastEntries(t.id, book, node)) == 0:
		delete(m.unsettled, t.id)
	case !t.control.rechecks:
		t.touch()
	}
	if book == nil || node.Number == 0 {
		return
	}
	c := &t.control
	c.closing = slices.DeleteFunc(c.closing, func(one closing) bool {
		settled := one.slot.Settled(book, node.Number)
		if settled && one.use != nil {
			m.file.giveBack(one.use)
		}
		return settled
	})
	for _, month := range book.Months {
		l, ok := month.Lease(node.Number)
		if !ok || l.Closed || l.Incarnation != m.header.incarnation || !c.over && month.Period >= c.slot.Period {
			continue
		}
		if !slices.ContainsFunc(c.closing, func(one closing) bool { return one.slot.Period == month.Period }) {
			unused := ledger.NewSlot(t.id, month.Period, m.header.incarnation)
			unused.Close(0)
			m.closeSlot(t, unused, nil)
		}
	}
}

// forget removes a tenant that the ledger no longer knows.
func (m *Meter) forget(t *Tenant) {
	c := &t.control
	if c.gone {
		return
	}
	old := t.month.Swap(deadMonth(0))
	old.awaitUsers()
	if !c.over {
		m.file.giveBack(old.slot)
	}
	for _, one := range c.closing {
		if one.use != nil {
			m.file.giveBack(one.use)
		}
	}
	c.closing, c.gone, c.over = nil, true, true
	m.tenants.Delete(t.id)
	m.count--
	delete(m.watched, t)
	delete(m.unsettled, t.id)
	t.waits.wake()
}
