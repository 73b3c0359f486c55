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
	view, now := m.config.View(), m.now()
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
