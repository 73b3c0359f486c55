package api

import (
	"github.com/hivellm/nexus/api/internal/plans"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/tenancy"
)

// operations are the service's operations on the leader. Those on members are in api/members.
type operations struct {
	createTenant     operation.Operation[TenantSpec, tenancy.Account]
	updateTenant     operation.Operation[TenantChange, tenancy.Account]
	deleteTenant     operation.Operation[string, struct{}]
	importTenant     operation.Operation[Import, ImportState]
	createKey        operation.Operation[KeySpec, NewKey]
	revokeKey        operation.Operation[string, tenancy.KeyRecord]
	forceRevokeKey   operation.Operation[string, tenancy.KeyRecord]
	adoptTenant      operation.Operation[[]byte, tenancy.Account]
	adoptKey         operation.Operation[[]byte, tenancy.KeyRecord]
	rotateKey        operation.Operation[KeyRotation, NewKey]
	deriveKey        operation.Operation[DerivedKeySpec, NewKey]
	revokeDerivedKey operation.Operation[string, tenancy.KeyRecord]
	createDatabase   operation.Operation[string, DatabaseInfo]
	dropDatabase     operation.Operation[string, struct{}]

	setDatabaseLimit operation.Operation[uint64, struct{}]
	repairTime       operation.Operation[struct{}, timeChange]

	restore restoreOperations
	cells   cellOperations
}

// addOperations fills the table of operations.
func (s *Service) addOperations() {
	t := operation.NewTable(operation.Config{
		Node: s.node, Leader: s.leader, Gate: s.gate, Begin: s.Group.Begin, Steers: members.Steers,
	})
	s.Group.Register(t)
	s.plans = plans.NewAdmin(s.catalog, s.cells.Admin, s.gate, t, s.node.NowMs)
	s.operations = operations{
		createTenant:     operation.Add(t, "tenant.create", tenancy.FunctionTenantWrite, published(s, s.createTenant)),
		updateTenant:     operation.Add(t, "tenant.update", tenancy.FunctionTenantWrite, published(s, s.updateTenant)),
		deleteTenant:     operation.Add(t, "tenant.delete", tenancy.FunctionTenantWrite, published(s, s.deleteTenant)),
		importTenant:     operation.Add(t, "tenant.import", tenancy.FunctionTenantWrite, s.importTenant),
		createKey:        operation.Add(t, "key.create", tenancy.FunctionKeyWrite, published(s, s.createKey)),
		revokeKey:        operation.Add(t, "key.revoke", tenancy.FunctionKeyWrite, s.revokeSpareKey),
		forceRevokeKey:   operation.Add(t, "key.force_revoke", tenancy.FunctionKeyWrite, s.revokeKey),
		adoptTenant:      operation.Add(t, "tenant.adopt", tenancy.FunctionTenantWrite, published(s, s.adoptTenant)),
		adoptKey:         operation.Add(t, "key.adopt", tenancy.FunctionKeyWrite, published(s, s.adoptKey)),
		rotateKey:        operation.Add(t, "key.rotate", tenancy.FunctionKeyWrite, published(s, s.rotateKey)),
		deriveKey:        operation.Add(t, "key.derive", tenancy.FunctionKeyDerive, published(s, s.deriveKey)),
		revokeDerivedKey: operation.Add(t, "key.revoke_derived", tenancy.FunctionKeyDerive, s.revokeDerivedKey),
		createDatabase:   operation.Add(t, "database.create", tenancy.FunctionDatabaseWrite, s.createDatabase),
		dropDatabase:     operation.Add(t, "database.drop", tenancy.FunctionDatabaseWrite, s.dropDatabase),

		setDatabaseLimit: operation.Add(t, "cluster.database_limit", tenancy.FunctionClusterWrite, s.setDatabaseLimit),
		repairTime:       operation.Add(t, "cluster.repair_time", tenancy.FunctionClusterWrite, s.repairTime),

		restore: s.addRestoreOperations(t),
		cells:   s.addCellOperations(t),
	}
}
