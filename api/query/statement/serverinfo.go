package statement

import (
	"context"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/query/changes"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// serverInfo implements fn.Server: the facts about the server that a query can read. All of them are scoped to the query's
// principal: the databases and limits of its tenant, and the queries of its API key.
type serverInfo struct {
	ctx       context.Context // of the query
	preparer  *Preparer
	principal tenancy.Principal
	database  fsm.Database
	system    bool // the query runs on the system database, and database is zero
	// stream is what the first call of db.cdc has opened, if the query commits in batches.
	stream    *changes.Stream
	inBatches bool
	// permission is the one that the frontend has required, if any.
	permission tenancy.Permission
	// metadata is the client's, unless replaced says that tx.setMetaData has set it. running lists it.
	metadata *value.Map
	replaced bool
	running  *running.Query
	// notifications are those of the run. incomplete says that they name nodes which lack in the statistics.
	notifications *[]cypher.Notification
	incomplete    bool
}

var (
	_ fn.Deployment  = (*serverInfo)(nil)
	_ fn.SchemaGuard = (*serverInfo)(nil)
)

// CheckSchemaAccess implements fn.SchemaGuard.
func (s *serverInfo) CheckSchemaAccess() error {
	return s.preparer.gate.Allow(s.principal, tenancy.PermissionSchemaRead)
}

// Permits implements fn.Deployment.
func (s *serverInfo) Permits(name string) bool {
	permission, known := tenancy.LookupPermission(name)
	return known && s.preparer.gate.Check(s.principal, permission) == nil
}

// BoltAddresses implements fn.Deployment.
func (s *serverInfo) BoltAddresses() (all, leader []string) {
	return members.BoltAddresses(s.ctx, s.preparer.node, s.preparer.machine)
}

// Tenant implements fn.Deployment.
func (s *serverInfo) Tenant() (id string, created time.Time) {
	if account, ok := s.preparer.machine.Registry().Account(s.principal.Tenant()); ok {
		created = time.UnixMilli(account.CreatedAtMs)
	}
	return s.principal.Tenant().String(), created
}

// User returns the name of the key, or its id if it has no name.
func (s *serverInfo) User() string {
	if record, ok := s.preparer.machine.Registry().Key(s.principal.KeyID()); ok && record.Name != "" {
		return record.Name
	}
	return oauth.ShortKeyID(s.principal.KeyID())
}

// Databases implements fn.Server.
func (s *serverInfo) Databases() []fn.Database {
	leads := s.preparer.leader.Term() != 0
	var list []fn.Database
	registry := s.preparer.machine.Registry()
	for _, d := range admission.DatabasesFor(registry, s.principal) {
		known := fn.Database{
			ID: databases.ID(s.preparer.machine, fsm.Place{Tenant: s.principal.Tenant(), Database: d.Number}), Name: databases.DisplayName(d.Name), Created: time.UnixMilli(d.CreatedAtMs),
			Default: d.Name == s.principal.Binding().Home(), Current: d.Name == s.database.Name, Writer: leads, Address: s.preparer.node.Self().Bolt,
		}
		meta, _ := s.preparer.machine.Meta(s.principal.Tenant(), d.Number) // one that was just dropped has no options
		known.Capture = meta.Capture.Mode
		if d.Name == tenancy.DefaultDatabase {
			known.Aliases = []string{d.Name}
		}
		list = append(list, known)
	}
	if s.preparer.IsSystemDatabase(s.principal, systemDatabase) {
		list = append(list, fn.Database{Name: systemDatabase, System: true, Writer: leads})
	}
	return list
}

// Metadata implements fn.Server.
func (s *serverInfo) Metadata() *value.Map { return s.metadata }

// SetMetadata serves tx.setMetaData.
func (s *serverInfo) SetMetadata(metadata *value.Map) {
	s.metadata = metadata
	s.replaced = true
	s.running.SetMetadata(metadata)
}

// Running implements fn.Server.
func (s *serverInfo) Running() []fn.RunningQuery {
	list := s.preparer.activity.OfKey(s.ctx, s.principal)
	user := s.User()
	for i := range list {
		list[i].User = user
	}
	return list
}

// Terminate implements fn.Server.
func (s *serverInfo) Terminate(ids []string) (ended []string, err error) {
	return s.preparer.activity.Terminate(s.ctx, s.principal, ids)
}

// Indexes implements fn.Server.
func (s *serverInfo) Indexes() ([]graph.IndexDefinition, error) {
	pinned, err := s.preparer.views.Pin(s.ctx, s.principal, s.database)
	if err != nil {
		return nil, err
	}
	defer pinned.Release()
	return pinned.Graph.Schema().Indexes(), nil
}

// Settings implements fn.Server. It uses Neo4j's names for the settings that Neo4j's tools read.
func (s *serverInfo) Settings() []fn.Setting {
	account, ok := s.preparer.machine.Registry().Account(s.principal.Tenant())
	if !ok {
		return nil
	}
	return []fn.Setting{
		{Name: "client.allow_telemetry", Value: "false", Description: "Whether client programs may send usage data to their vendors"},
		{Name: "db.memory.transaction.max", Value: strconv.FormatUint(limitValue(account.Limits.MaxQueryMemoryBytes), 10) + "B", Description: "The memory limit of a query; 0B is unlimited"},
		{Name: "db.transaction.timeout", Value: strconv.FormatUint(limitValue(account.Limits.MaxQueryMs), 10) + "ms", Description: "The time limit of a query; 0ms is unlimited"},
		{Name: "dbms.security.auth_enabled", Value: "true", Description: "Whether requests need an API key"},
		{Name: "initial.dbms.default_database", Value: databases.DisplayName(s.principal.Binding().Home()), Description: "The database used when a query specifies none"},
	}
}
