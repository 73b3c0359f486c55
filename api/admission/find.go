package admission

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// FindTenant finds an account by its id in text form.
func FindTenant(machine *fsm.StateMachine, id string) (*tenancy.Account, error) {
	parsed, err := tenancy.ParseID(id)
	if err != nil {
		return nil, apierror.New(apierror.NotFound, "There is no tenant %q", id)
	}
	registry := machine.Registry()
	if account, ok := registry.Account(parsed); ok && registry.CheckOwned(parsed) == nil {
		return account, nil
	}
	if _, lost := ExplainLost(machine, parsed, apierror.NotFound); lost != nil {
		return nil, lost
	}
	return nil, apierror.New(apierror.NotFound, "There is no tenant %q", id)
}

// ExplainLost returns the name of a lost tenant, and the error that says what became of it. For any other tenant it returns neither.
func ExplainLost(machine *fsm.StateMachine, id tenancy.ID, code apierror.Code) (name string, _ error) {
	record, lost, err := machine.Directory().Lost(id)
	if !lost {
		return "", err
	}
	last, _ := record.Name()
	flags := "--same-tenant"
	if record.Identity == "" { // it was lost before the upgrade
		flags += " --into id:" + id.String()
	}
	return last.Name, apierror.New(code, `Tenant %s (%q) is lost. Bring it back with "nexus tenant import FILE --tenant id:%[1]s %[3]s", or give it up with "nexus tenant delete id:%[1]s --yes"`, id, last.Name, flags)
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
