package api

import (
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/query/changes"
	"github.com/hivellm/nexus/tenancy"
)

// Components serve one subject each, and check permissions themselves. They are for the frontends of this module.
type Components struct {
	Tenants  *tenants.Admin
	Plans    *plans.Admin
	Keys     *keys.Admin
	Restores *restores.Admin
	Cells    *cells.Operations
	Changes  *changes.Reader
}

// Components returns the service's components.
func (s *Service) Components() Components { return s.components }

// FeatureLevel returns the cluster's feature level as this node has applied it.
func (s *Service) FeatureLevel() uint32 { return s.machine.FeatureLevel() }

// operations are the operations on the leader that belong to no component.
type operations struct {
	createDatabase   operation.Operation[string, DatabaseInfo]
	dropDatabase     operation.Operation[string, struct{}]
	setDatabaseLimit operation.Operation[uint64, struct{}]
	repairTime       operation.Operation[struct{}, timeChange]
}

// addOperations creates the components, and fills the table of operations. It follows openParts, whose results the components copy.
func (s *Service) addOperations() {
	t := operation.NewTable(operation.Config{
		Node: s.node, Leader: s.leader, Gate: s.gate, Begin: s.Group.Begin, Steers: members.Steers,
	})
	s.Group.Register(t)
	s.databases.Register(t)
	s.records.Register(t)
	s.expirer.Register(t)
	planAdmin := plans.NewAdmin(s.catalog, s.cells.Admin, s.gate, t, s.node.NowMs)
	s.components = Components{
		Plans: planAdmin,
		Tenants: tenants.NewAdmin(tenants.Config{
			Machine: s.machine, Leader: s.leader, WriteQueues: s.writeQueues, Gate: s.gate, Meter: s.ledger.Meter, Control: s.control,
			Catalog: s.catalog, Plans: planAdmin, Placer: s.cells.Placer, Cells: s.cells.Admin, Router: s.cells.Router, Logger: s.logger, Settings: s.settings,
		}, t),
		Keys: keys.NewAdmin(keys.Config{
			Control: s.control,
			Machine: s.machine, Node: s.node, Leader: s.leader, Gate: s.gate,
			Cells: s.cells.Admin, Placer: s.cells.Placer, Audited: s.AuditTrail().Audited, Record: s.AuditTrail().recordEvent,
		}, t),
		Restores: restores.NewAdmin(restores.Config{
			Machine: s.machine, Node: s.node, Leader: s.leader, Gate: s.gate, WriteQueues: s.writeQueues,
			Catalog: s.catalog, Cells: s.cells.Admin, Importer: s.cells.Importer, Control: s.control,
		}, t),
		Cells: cells.NewOperations(s.cells.Admin, s.gate, t),
		Changes: changes.NewReader(changes.Config{Machine: s.machine, Gate: s.gate, Recent: s.recent, Leaving: func() bool {
			return s.pipeline.Stopping().Begun().Err() != nil || s.Group.Draining()
		}}),
	}
	s.operations = operations{
		createDatabase:   operation.Add(t, "database.create", tenancy.PermissionDatabaseWrite, s.createDatabase),
		dropDatabase:     operation.Add(t, "database.drop", tenancy.PermissionDatabaseWrite, s.dropDatabase),
		setDatabaseLimit: operation.Add(t, "cluster.database_limit", tenancy.PermissionClusterWrite, s.setDatabaseLimit),
		repairTime:       operation.Add(t, "cluster.repair_time", tenancy.PermissionClusterWrite, s.repairTime),
	}
}
