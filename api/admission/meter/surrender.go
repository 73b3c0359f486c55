package meter

import (
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Surrender returns all of a tenant's units on this node, and says what this process has spent of the period. The node takes no
// more until the tenant is active again. The state machine must have applied the fence of the tenant's move.
func (m *Meter) Surrender(id tenancy.ID) (ledger.Final, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	view := m.config.View()
	now := m.now()
	t, err := m.getOrAdd(id, view, now)
	if err != nil {
		return ledger.Final{}, err
	}
	m.syncTenant(t, view, now)
	c, current := &t.control, t.month.Load()
	c.surrendered = true
	c.tracker.ReturnUnits(ledger.Balance(current.balance.Swap(0)))
	current.awaitUsers()
	m.reportNow(t)
	return ledger.Final{Node: m.header.node, Incarnation: m.header.incarnation, Period: current.period, Spent: current.slot.spent()}, nil
}

// SpentBefore returns what this process has spent of a tenant's earlier periods, if the state machine may still lack a part of it.
func (m *Meter) SpentBefore(id tenancy.ID, period ledger.Period) (finals []ledger.Final, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t, err := m.getOrAdd(id, m.config.View(), m.now())
	if err != nil {
		return nil, err
	}
	for _, past := range t.control.closing {
		if past.slot != nil && past.tracker.Period < period {
			finals = append(finals, ledger.Final{Node: m.header.node, Incarnation: m.header.incarnation, Period: past.tracker.Period, Spent: past.slot.spent()})
		}
	}
	return finals, nil
}
