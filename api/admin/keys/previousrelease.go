package keys

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
)

// importProbe is the id of the key that the command line of release 0.23.0 looks up before it imports a tenant. No key has such an id.
const importProbe = "any"

// RefuseEarlierImport fails that look-up once tenants have identities, because the old command line does not check that a file belongs to
// the tenant into which it is imported. The handler that shows a key calls it.
func (a *Admin) RefuseEarlierImport(id string) error {
	if id != importProbe || a.config.Machine.FeatureLevel() < command.LevelIdentities {
		return nil
	}
	return apierror.New(apierror.Conflict, "Imports and restores of a tenant need the nexus command of release 0.24.0 or later, which says whose file it is")
}
