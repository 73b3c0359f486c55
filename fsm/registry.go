package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/tenancy"
)

// Registry is a snapshot of the tenants, keys and databases at one applied index. It is immutable, except that Usage
// always returns current values. It implements tenancy.Directory and is safe for concurrent use.
type Registry struct {
	ready   bool
	level   uint32 // the feature level
	tenants ordered.Map[uint64, *tenant]
	keys    ordered.Map[string, *tenancy.KeyRecord]
	names   ordered.Map[string, uint64]             // tenant numbers by name; unset unless ready
	users   ordered.Map[string, uint64]             // tenant numbers by HiveHub user id
	hubKeys ordered.Map[string, *tenancy.KeyRecord] // the keys that HiveHub generated, by its id; unset unless ready
	cells   Cells
	plans   *tenancy.PlanTable // a pointer, so that a Registry is comparable; nil for the zero table
	// living counts the tenants that are listed. tenantKeys indexes key ids by tenant number.
	living     int
	tenantKeys ordered.Set[indexEntry[uint64, string]]
}

var _ tenancy.Directory = (*Registry)(nil)

// tenant is an account with its databases. It is copied on write; the copies share the mutable usage, memory and
// idempotency.
type tenant struct {
	account *tenancy.Account
	// databases lists the tenant's existing databases, ordered by number. It includes the members of its sets.
	databases []*database
	// restores is nil unless the tenant has been restored in place.
	restores *restores
	// residence is nil unless the tenant was created in a cell, or has moved.
	residence *tenancy.Ownership
	// history is nil unless the tenant has arrived at LevelOneService.
	history *history
	// nextDatabase is the number of the tenant's next database. Numbers are never reused.
	nextDatabase uint32
	usage        *usageCell
	memory       *tenantMemory
	// idempotency counts the tenant's idempotency records. It is guarded by the apply lock.
	idempotency *idempotencyTotals
}

// Key implements tenancy.Directory.
func (r *Registry) Key(id string) (*tenancy.KeyRecord, bool) { return r.keys.Get(id) }

// Account implements tenancy.Directory; a deleted tenant is not found.
func (r *Registry) Account(id tenancy.ID) (*tenancy.Account, bool) {
	t, ok := r.tenant(id)
	if !ok || t.account.Status == tenancy.StatusDeleted {
		return nil, false
	}
	return t.account, true
}

// ReadCommitted reports whether a tenant has the isolation read-committed.
func (r *Registry) ReadCommitted(id tenancy.ID) bool {
	account, ok := r.Account(id)
	return ok && account.Isolation == tenancy.ReadCommitted
}

// AccountNamed returns the account with a name. A deleted tenant is not found, nor is the copy of another cell's tenant, which
// may have another name by now. Only a copy whose departure the directory has yet to learn is still found.
func (r *Registry) AccountNamed(name string) (*tenancy.Account, bool) {
	if !r.ready {
		return nil, false
	}
	number, _ := r.names.Get(name) // no tenant has the number 0
	t, ok := r.tenants.Get(number)
	if !ok || t.account.Status == tenancy.StatusDeleted || t.phase() == tenancy.PhaseDiverged ||
		!t.phase().Owns() && r.cells.IsPublished(t.account.ID) {
		return nil, false
	}
	return t.account, true
}

// ClusterReady implements tenancy.Directory.
func (r *Registry) ClusterReady() bool { return r.ready }

// Tenants returns the accounts of all tenants that are not deleted or in another cell, by number.
func (r *Registry) Tenants() []tenancy.Account {
	list := make([]tenancy.Account, 0, r.tenants.Len())
	r.tenants.Scan(func(_ uint64, t *tenant) bool {
		if t.listed() {
			list = append(list, *t.account)
		}
		return true
	})
	return list
}

// TenantsAfter returns up to most of the accounts that Tenants lists after an id, which need not exist. It leaves out those that
// are Incomplete: they are still lost.
func (r *Registry) TenantsAfter(id tenancy.ID, most int) (list []tenancy.Account) {
	r.tenants.Ascend(id.Number(), func(number uint64, t *tenant) bool {
		if number > id.Number() && t.listed() && !r.cells.incomplete(t) && len(list) < most {
			list = append(list, *t.account)
		}
		return len(list) < most
	})
	return list
}

// TenantCount returns the number of tenants that Tenants lists.
func (r *Registry) TenantCount() int { return r.living }

// KeysOf returns a tenant's API key records, ordered by id. For the zero ID it returns the operator keys.
func (r *Registry) KeysOf(tenant tenancy.ID) (list []tenancy.KeyRecord) {
	for _, id := range valuesOf(r.tenantKeys, tenant.Number()) {
		record, _ := r.keys.Get(id)
		list = append(list, *record)
	}
	return list
}

// Keys returns all API key records, ordered by id.
func (r *Registry) Keys() []tenancy.KeyRecord {
	list := make([]tenancy.KeyRecord, 0, r.keys.Len())
	r.keys.Scan(func(_ string, k *tenancy.KeyRecord) bool {
		list = append(list, *k)
		return true
	})
	return list
}

// Databases returns a tenant's live databases, the default one first and the others by number; nil for an unknown tenant.
func (r *Registry) Databases(id tenancy.ID) []Database {
	t, ok := r.tenant(id)
	if !ok {
		return nil
	}
	list := make([]Database, 0, len(t.databases))
	for _, d := range t.databases {
		switch {
		case !t.isLive(d):
		case d.Name == tenancy.DefaultDatabase:
			list = slices.Insert(list, 0, d.Database)
		default:
			list = append(list, d.Database)
		}
	}
	return list
}

// Database finds a tenant's live database by name. An empty name, or the default database's alias, selects the default
// database.
func (r *Registry) Database(id tenancy.ID, name string) (Database, bool) {
	t, ok := r.tenant(id)
	if !ok {
		return Database{}, false
	}
	d := t.byName(tenancy.CanonicalDatabase(name))
	if d == nil {
		return Database{}, false
	}
	return d.Database, true
}

// Has reports whether a tenant exists and has a database with the given number, live or not.
func (r *Registry) Has(id tenancy.ID, number tenancy.DatabaseID) bool {
	return r.find(place{id, number}) != nil
}

// Usage returns what a tenant uses now, summed over its live databases; zero for an unknown tenant.
func (r *Registry) Usage(id tenancy.ID) tenancy.Usage {
	t, ok := r.tenant(id)
	if !ok {
		return tenancy.Usage{}
	}
	return t.usage.load()
}

func (r *Registry) tenant(id tenancy.ID) (*tenant, bool) {
	t, ok := r.tenants.Get(id.Number())
	if !ok || !t.readable() {
		return nil, false
	}
	return t, true
}

// find returns a database, or nil if it or its tenant does not exist.
func (r *Registry) find(p place) *database {
	t, ok := r.tenant(p.tenant)
	if !ok {
		return nil
	}
	return t.byNumber(p.database)
}

// dropped reports whether the tenant's data has been deleted. Until then a tenant has at least its default database.
// The data of an import is not yet the tenant's.
func (t *tenant) dropped() bool { return len(t.databases) == 0 || t.importing() }

func (t *tenant) byName(name string) *database {
	for _, d := range t.databases {
		if d.Name == name && t.isLive(d) {
			return d
		}
	}
	return nil
}

func (t *tenant) byNumber(number tenancy.DatabaseID) *database {
	for _, d := range t.databases {
		if d.Number == number {
			return d
		}
	}
	return nil
}

// with returns a copy of the tenant with change applied to it.
func (t *tenant) with(change func(*tenant)) *tenant {
	next := *t
	next.databases = append([]*database(nil), t.databases...)
	change(&next)
	return &next
}
