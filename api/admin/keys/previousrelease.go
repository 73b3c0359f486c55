package keys

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
)

// importProbe is the key that the command of release 0.23.0 asks for before every import of a tenant. No key has such an id.
const importProbe = "any"

// RefuseEarlierImport stops that command once tenants have identities. It would give a file to any tenant, without comparing them.
func (a *Admin) RefuseEarlierImport(id string) error {
	if id != importProbe || a.config.Machine.FeatureLevel() < command.LevelIdentities {
		return nil
	}
	return apierror.New(apierror.Conflict, "Imports and restores of a tenant need the nexus command of release 0.24.0 or later, which says whose file it is")
}
