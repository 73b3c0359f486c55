package admission

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// FindTenant finds an account by its id in text form. The error is a refusal.
func FindTenant(registry *fsm.Registry, id string) (*tenancy.Account, error) {
	parsed, err := tenancy.ParseID(id)
	if err != nil {
		return nil, apierror.New(apierror.NotFound, "There is no tenant %q", id)
	}
	account, ok := registry.Account(parsed)
	if !ok && registry.Cells().Member() && registry.Cells().LostAt(parsed) != 0 {
		return nil, apierror.New(apierror.NotFound, `Tenant %s is lost: "nexus doctor" says how to restore it`, id)
	}
	if !ok || registry.CheckOwned(parsed) != nil {
		return nil, apierror.New(apierror.NotFound, "There is no tenant %q", id)
	}
	return account, nil
}

// FindDatabase finds a tenant's database by the name that a client gave, "" for the default one. The error is a refusal.
func FindDatabase(registry *fsm.Registry, tenant tenancy.ID, name string) (fsm.Database, error) {
	canonical := tenancy.CanonicalDatabase(name)
	if err := tenancy.CheckDatabaseName(canonical); err != nil {
		return fsm.Database{}, err
	}
	database, ok := registry.Database(tenant, canonical)
	if !ok {
		return fsm.Database{}, apierror.NoDatabase(canonical)
	}
	return database, nil
}

// SystemDatabase is the name under which Neo4j's tools expect a database without data.
const SystemDatabase = "system"

// FindDatabaseFor finds a database for a tenant's caller, "" for its home database. Every request of a tenant finds its database
// here, since this enforces the caller's binding.
func FindDatabaseFor(registry *fsm.Registry, p tenancy.Principal, name string) (fsm.Database, error) {
	name = p.Binding().Resolve(name)
	switch err := p.Binding().CheckDatabase(name); {
	case err == nil:
		return FindDatabase(registry, p.Tenant(), name)
	case name == SystemDatabase: // whether or not the tenant has created one of that name
		return fsm.Database{}, apierror.NoDatabase(name)
	default:
		return fsm.Database{}, err
	}
}

// DatabasesFor lists the databases that a tenant's caller may know of.
func DatabasesFor(registry *fsm.Registry, p tenancy.Principal) []fsm.Database {
	return slices.DeleteFunc(registry.Databases(p.Tenant()), func(d fsm.Database) bool { return !p.Binding().Includes(d.Name) })
}

// IsNotFound reports whether err is a NOT_FOUND refusal.
func IsNotFound(err error) bool {
	refused, ok := errors.AsType[*apierror.Error](err)
	return ok && refused.Code == apierror.NotFound
}
