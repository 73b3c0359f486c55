package admission

import (
	"errors"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// FindTenant finds an account by its id in text form. The error is a refusal.
func FindTenant(registry *fsm.Registry, id string) (*tenancy.Account, error) {
	parsed, err := tenancy.ParseID(id)
	if err != nil {
		return nil, refusal.New(refusal.NotFound, "There is no tenant %q", id)
	}
	account, ok := registry.Account(parsed)
	if !ok {
		return nil, refusal.New(refusal.NotFound, "There is no tenant %q", id)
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
		return fsm.Database{}, refusal.NoDatabase(canonical)
	}
	return database, nil
}

// IsNotFound reports whether err is a NOT_FOUND refusal.
func IsNotFound(err error) bool {
	refused, ok := errors.AsType[*refusal.Error](err)
	return ok && refused.Code == refusal.NotFound
}
