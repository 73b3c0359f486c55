package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// A new leader should already have the active tenants in memory (R22). Ledger ticks therefore carry the list of tenants
// that the leader has in memory, and followers preload as many as fit. Apply only forwards the list; its results do not
// depend on it.

// ResidentTenants returns the tenants in memory, sorted by number: the most recently used ones, at most MaxResident.
func (r *GraphCache) ResidentTenants() []tenancy.ID {
	ids := make([]tenancy.ID, 0, command.MaxResident)
	r.tenants.newestFirst(func(number uint64) bool {
		ids = append(ids, tenancy.IDFromNumber(number))
		return len(ids) < command.MaxResident
	})
	slices.SortFunc(ids, tenancy.ID.Compare)
	return ids
}

// Wanted delivers the newest list of tenants that the leader has in memory. It holds one list, for one listener.
func (r *GraphCache) Wanted() <-chan []tenancy.ID { return r.wanted }

// requestPreload hands the leader's list of in-memory tenants to the preloader, replacing a list that it has not received
// yet. The caller holds apply, so there is no other sender.
func (r *GraphCache) requestPreload(ids []tenancy.ID) {
	if len(ids) == 0 {
		return
	}
	select {
	case <-r.wanted:
	default:
	}
	r.wanted <- ids
}

// Warm loads those databases of these tenants that are not in memory, as far as they fit without evicting others. It
// calls proceed before each load and stops if that returns an error. A database that cannot be loaded is skipped; its
// next user gets the error.
func (r *GraphCache) Warm(ids []tenancy.ID, proceed func() error) error {
	for _, id := range ids {
		t, ok := r.env.registry().tenant(id)
		if !ok {
			continue
		}
		for _, d := range t.databases {
			v := d.published.Load()
			if v.graph != nil || t.isRetained(d.Number) || !r.fits(v.memoryBytes) {
				continue
			}
			if err := proceed(); err != nil {
				return err
			}
			if pinned, err := r.load(d.place); err == nil {
				pinned.Release()
			}
		}
	}
	return nil
}
