package fsm

import (
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// maxLedgerChanges limits the list of changed tenants that LedgerChanges has not returned yet. Beyond it, all tenants
// are reported as changed.
const maxLedgerChanges = 1 << 16

// ledgerChanges collects the tenants whose account or ledger book has changed, so that the consumer does not have to
// scan all tenants.
type ledgerChanges struct {
	// mu guards the fields below. It is held while a state is published, so that a state and its changes appear together.
	mu      sync.Mutex
	tenants []tenancy.ID
	all     bool
}

// LedgerChanges returns the newest published state of the ledger, and the tenants whose account or book has changed between
// the previous call's state and this one, in any order and possibly repeated. all means that any tenant may have changed.
// It is for the one listener of LedgerChanged.
func (m *Machine) LedgerChanges() (state *Ledger, tenants []tenancy.ID, all bool) {
	c := &m.ledgerChanges
	c.mu.Lock()
	defer c.mu.Unlock()
	tenants, all = c.tenants, c.all
	c.tenants, c.all = nil, false
	return m.Ledger(), tenants, all
}

// record notes changes and calls publish, which must publish the state that has them.
func (c *ledgerChanges) record(tenants []tenancy.ID, all bool, publish func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all = c.all || all || len(c.tenants)+len(tenants) > maxLedgerChanges; c.all {
		c.tenants = nil
	} else {
		c.tenants = append(c.tenants, tenants...)
	}
	publish()
}
