package fsm

import (
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// maxLedgerChanges limits the list of changed tenants that Changes has not returned yet. Beyond it, all tenants are
// reported as changed.
const maxLedgerChanges = 1 << 16

// LedgerFeed tells its single consumer which tenants' accounts or ledger books have changed, so that the consumer does
// not have to scan all tenants.
type LedgerFeed struct {
	ledger  func() *Ledger // returns the newest published state
	changed chan struct{}

	// mu guards the fields below. It is held while a state is published, so that a state and its changes appear together.
	mu      sync.Mutex
	tenants []tenancy.ID
	all     bool
}

// Changed returns a channel that is signalled when the ledger or an account may have changed. Signals are coalesced.
func (f *LedgerFeed) Changed() <-chan struct{} { return f.changed }

// Changes returns the newest published state of the ledger, and the tenants whose account or book has changed since the
// previous call, in any order and possibly repeated. all means that any tenant may have changed.
func (f *LedgerFeed) Changes() (state *Ledger, tenants []tenancy.ID, all bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	tenants, all = f.tenants, f.all
	f.tenants, f.all = nil, false
	return f.ledger(), tenants, all
}

// record notes changes and calls publish, which must publish the state that has them.
func (f *LedgerFeed) record(tenants []tenancy.ID, all bool, publish func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.all = f.all || all || len(f.tenants)+len(tenants) > maxLedgerChanges
	if f.all {
		f.tenants = nil
	} else {
		f.tenants = append(f.tenants, tenants...)
	}
	publish()
}

func (f *LedgerFeed) signal() {
	select {
	case f.changed <- struct{}{}:
	default: // a signal is already pending
	}
}
