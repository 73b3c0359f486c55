package fsm

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// A new leader must not start cold (R22). Ledger ticks carry the list of tenants that the leader has in memory, and the
// other nodes load them in the background, as far as they fit. Apply only passes the list on and decides nothing by it.

// ResidentTenants returns the tenants in memory, sorted by number: the most recently used ones, at most MaxResident.
func (m *Machine) ResidentTenants() []tenancy.ID {
	ids := make([]tenancy.ID, 0, MaxResident)
	m.residency.tenants.newestFirst(func(number uint64) bool {
		ids = append(ids, tenancy.IDFromNumber(number))
		return len(ids) < MaxResident
	})
	slices.SortFunc(ids, tenancy.ID.Compare)
	return ids
}

// Wanted delivers the newest list of tenants that the leader has in memory. It holds one list, for one listener.
func (m *Machine) Wanted() <-chan []tenancy.ID { return m.wanted }

// wantResident passes a list on and drops an older one that nobody received. The caller holds apply, so nobody else
// sends.
func (m *Machine) wantResident(ids []tenancy.ID) {
	if len(ids) == 0 {
		return
	}
	select {
	case <-m.wanted:
	default:
	}
	m.wanted <- ids
}

// Warm loads those databases of these tenants that are not in memory, as far as they fit without evicting others. It
// calls proceed before each load and stops if that returns an error. A database that cannot be loaded is skipped; its
// next user gets the error.
func (m *Machine) Warm(ids []tenancy.ID, proceed func() error) error {
	for _, id := range ids {
		t, ok := m.Registry().tenant(id)
		if !ok {
			continue
		}
		for _, d := range t.databases {
			v := d.published.Load()
			if v.graph != nil || !m.residency.fits(v.memoryBytes) {
				continue
			}
			if err := proceed(); err != nil {
				return err
			}
			if pinned, err := m.load(d.place); err == nil {
				pinned.Release()
			}
		}
	}
	return nil
}
