package statement

import (
	"github.com/hivellm/nexus/api/query/expirer"
	"github.com/hivellm/nexus/tenancy"
)

// These methods make serverInfo the host of the expiry rules of its query's database.

// CheckDeletion returns an error unless the principal may delete data, as a rule will do for it.
func (s *serverInfo) CheckDeletion() error {
	if s.permission == tenancy.PermissionMCPWriteCypher || s.permission == tenancy.PermissionMCPExecuteCypher { // they run any write
		return nil
	}
	return s.preparer.gate.Allow(s.principal, tenancy.PermissionCypherWrite)
}

// Importing reports whether the query is a statement of an import.
func (s *serverInfo) Importing() bool { return s.permission == tenancy.PermissionDataImport }

// ExpiryHold says why the cluster deletes nothing for the tenant now, and whether only an operator ends that.
func (s *serverInfo) ExpiryHold() (reason string, paused bool) {
	return expirer.Hold(s.preparer.machine, s.preparer.node, s.principal.Tenant())
}
