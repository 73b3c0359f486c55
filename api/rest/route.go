package rest

import (
	"net/http"
	"strings"

	"github.com/hivellm/nexus/api/rest/neo4jhttp"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/api/sdk"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// route is a row of the table. Only routes of the table are served, so each request is checked for its permission (LAW
// 5).
type route struct {
	method, path string
	permission   tenancy.Permission
	handle       func(*Server, *call) error
	// doc describes the route in /openapi.json, by the Go types of its bodies. Requests may have only what it describes (strict.go).
	doc openapi.Operation
	// filtered marks a route that reaches data only through package views. Any other refuses a caller with a data role.
	filtered bool
	// streams marks a route whose response may take long. Its handler sets the write deadlines.
	streams bool
	// uploads marks a route whose body is not JSON. Its handler reads it, and sets the read deadlines.
	uploads bool
	// takesFiles marks a route whose body may be a form with files, which its handler then reads.
	takesFiles bool
	// timed marks a route that runs one query, whose timeout_ms also bounds a wait for the tenant's rate.
	timed bool
	// waits marks a route that only reads, and may wait for minutes. Another cell that forwards it counts it among its waiting requests.
	waits bool
	// ownUsage marks the route that shows a tenant its usage. A few such requests are served even when the rate is used
	// up.
	ownUsage bool
	// retry says how a route other than a GET honours Idempotency-Key.
	retry retry
	// repeats lists the URL parameters that may have several values.
	repeats []string
	// about finds the cell of an operator's request, unless its path names a tenant or a key (route.subjectOf).
	about subject
	// places marks a route that creates a tenant. Its subject places that in the cell which a header names.
	places bool
}

// on makes a route's handler of a method of H, which holds what the handlers of one subject need. H.From takes those
// dependencies from the server, in a literal without field names, so that none can be left out.
func on[H interface{ From(*Server) H }](method func(H, *call) error) func(*Server, *call) error {
	return func(s *Server, c *call) error {
		var handlers H
		return method(handlers.From(s), c)
	}
}

// anyObject describes a JSON object that another protocol defines.
type anyObject = map[string]any

// routes is the table. With PermissionByPlan, the service checks the function that the query's plan needs.
var routes = []route{
	{method: http.MethodPost, path: "/cypher", permission: tenancy.PermissionByPlan, filtered: true, retry: byHandler, handle: (*Server).cypher, streams: true, takesFiles: true, timed: true,
		doc: openapi.Describe("cypher", "Run a query").Query("database").Takes(types.CypherRequest{}).TakesMedia("multipart/form-data").Returns(200, types.QueryResult{}).ReturnsMedia(200, "application/x-ndjson")},

	{method: http.MethodPost, path: "/tx", permission: tenancy.PermissionTx, filtered: true, handle: (*Server).beginTx,
		doc: openapi.Describe("beginTransaction", "Begin a transaction").Query("database").Takes(types.BeginRequest{}).Returns(201, types.Transaction{})},
	{method: http.MethodPost, path: "/tx/:id", permission: tenancy.PermissionByPlan, filtered: true, retry: byHandler, handle: (*Server).txStatement, streams: true, takesFiles: true, timed: true,
		doc: openapi.Describe("runStatement", "Run a query in a transaction").Query("database").Takes(types.StatementRequest{}).TakesMedia("multipart/form-data").Returns(200, types.QueryResult{}).ReturnsMedia(200, "application/x-ndjson")},
	{method: http.MethodPost, path: "/tx/:id/commit", permission: tenancy.PermissionTx, filtered: true, retry: repeatable, handle: (*Server).commitTx,
		doc: openapi.Describe("commitTransaction", "Commit a transaction").Returns(200, types.Commit{})},
	{method: http.MethodDelete, path: "/tx/:id", permission: tenancy.PermissionTx, filtered: true, retry: repeatable, handle: (*Server).rollbackTx,
		doc: openapi.Describe("rollbackTransaction", "Roll a transaction back").Returns(204, nil)},

	{method: http.MethodPost, path: "/db/:name/tx/commit", permission: tenancy.PermissionByPlan, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Transactional, neo4jhttp.AutoCommit), streams: true,
		doc: neo4jhttp.Transactional.Describe(neo4jhttp.AutoCommit, "neo4jRunStatements", "Run statements and commit them")},
	{method: http.MethodPost, path: "/db/:name/tx", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Transactional, neo4jhttp.Begin), streams: true,
		doc: neo4jhttp.Transactional.Describe(neo4jhttp.Begin, "neo4jBegin", "Begin a transaction")},
	{method: http.MethodPost, path: "/db/:name/tx/:id", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Transactional, neo4jhttp.Continue), streams: true,
		doc: neo4jhttp.Transactional.Describe(neo4jhttp.Continue, "neo4jContinue", "Run statements in a transaction")},
	{method: http.MethodPost, path: "/db/:name/tx/:id/commit", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Transactional, neo4jhttp.Commit), streams: true,
		doc: neo4jhttp.Transactional.Describe(neo4jhttp.Commit, "neo4jCommit", "Commit a transaction")},
	{method: http.MethodDelete, path: "/db/:name/tx/:id", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Transactional, neo4jhttp.Rollback), streams: true,
		doc: neo4jhttp.Transactional.Describe(neo4jhttp.Rollback, "neo4jRollback", "Roll a transaction back")},

	{method: http.MethodPost, path: "/db/:name/query/v2", permission: tenancy.PermissionByPlan, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Query, neo4jhttp.AutoCommit), streams: true,
		doc: neo4jhttp.Query.Describe(neo4jhttp.AutoCommit, "neo4jQuery", "Run a query")},
	{method: http.MethodPost, path: "/db/:name/query/v2/tx", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Query, neo4jhttp.Begin), streams: true,
		doc: neo4jhttp.Query.Describe(neo4jhttp.Begin, "neo4jQueryBegin", "Begin a transaction")},
	{method: http.MethodPost, path: "/db/:name/query/v2/tx/:id", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Query, neo4jhttp.Continue), streams: true,
		doc: neo4jhttp.Query.Describe(neo4jhttp.Continue, "neo4jQueryContinue", "Run a query in a transaction")},
	{method: http.MethodPost, path: "/db/:name/query/v2/tx/:id/commit", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Query, neo4jhttp.Commit), streams: true,
		doc: neo4jhttp.Query.Describe(neo4jhttp.Commit, "neo4jQueryCommit", "Commit a transaction")},
	{method: http.MethodDelete, path: "/db/:name/query/v2/tx/:id", permission: tenancy.PermissionTx, filtered: true, retry: byHandler, handle: neo4j(neo4jhttp.Query, neo4jhttp.Rollback), streams: true,
		doc: neo4jhttp.Query.Describe(neo4jhttp.Rollback, "neo4jQueryRollback", "Roll a transaction back")},

	{method: http.MethodPost, path: "/data/nodes", permission: tenancy.PermissionCypherWrite, retry: byHandler, handle: on(databaseHandlers.createNode),
		doc: openapi.Describe("createNode", "Create a node, unless one has its external id").Query("database").Takes(types.NodeRequest{}).Returns(200, sdk.CreatedNode{})},
	{method: http.MethodGet, path: "/data/nodes/by-external-id", permission: tenancy.PermissionCypherRead, filtered: true, handle: on(databaseHandlers.findNode),
		doc: openapi.Describe("findNode", "Find a node by its external id").RequiredQuery("external_id").Query("database").Returns(200, sdk.FoundNode{})},

	{method: http.MethodPost, path: pathAgents, permission: tenancy.PermissionAnyKey, filtered: true, retry: byHandler, handle: (*Server).agents, streams: true,
		doc: openapi.Describe("mcp", "Send a message of the Model Context Protocol").Query(mcpParameters...).Takes(anyObject{}).Returns(200, anyObject{}).Returns(202, nil).Returns(400, anyObject{})},
	{method: http.MethodGet, path: pathAgents, permission: tenancy.PermissionAnyKey, filtered: true, handle: (*Server).agents,
		doc: openapi.Describe("mcpStream", "Not supported: MCP is served without streams").Query(mcpParameters...).Returns(405, nil)},
	{method: http.MethodDelete, path: pathAgents, permission: tenancy.PermissionAnyKey, filtered: true, retry: repeatable, handle: (*Server).agents,
		doc: openapi.Describe("mcpEndSession", "Not supported: MCP is served without sessions").Query(mcpParameters...).Returns(405, nil)},

	{method: http.MethodPost, path: "/ingest", permission: tenancy.PermissionDataImport, retry: byHandler, handle: on(transferHandlers.ingest), streams: true, uploads: true, repeats: ingestOptions(), doc: describeIngest()},
	{method: http.MethodPost, path: "/ingest/check", permission: tenancy.PermissionDataImport, retry: repeatable, handle: on(transferHandlers.checkImport),
		doc: openapi.Describe("checkImport", "Check whether an import fits into the quotas").Query("database", "nodes", "relationships", "bytes").Returns(200, types.ImportTarget{})},
	{method: http.MethodPost, path: "/ingest/steps", permission: tenancy.PermissionDataImport, retry: byHandler, handle: on(transferHandlers.importStep), streams: true, uploads: true,
		doc: openapi.Describe("importStep", "Write a step of nexus import").Query("database", "number", "more", "on_error").TakesMedia(step.MediaType).Returns(200, step.Receipt{})},
	{method: http.MethodGet, path: "/export", permission: tenancy.PermissionDataExport, handle: on(transferHandlers.export), streams: true, doc: describeExport()},

	{method: http.MethodPost, path: "/changes", permission: tenancy.PermissionDataExport, retry: repeatable, handle: on(changeHandlers.read), streams: true, waits: true,
		doc: openapi.Describe("readChanges", "Read the changes of a database after a cursor, or wait for the next").Query("database").Takes(types.ChangesRequest{}).Returns(200, types.ChangePage{}).ReturnsMedia(200, "application/x-ndjson")},
	{method: http.MethodGet, path: "/admin/changes", permission: tenancy.PermissionTenantRead, handle: on(changeHandlers.list), streams: true, waits: true,
		doc: openapi.Describe("listChangedDatabases", "List the databases of a cell that have changed after a position, or wait for the next").Query("after", "wait_ms").Returns(200, types.ChangedDatabases{})},

	{method: http.MethodPost, path: "/migrations", permission: tenancy.PermissionSchemaWrite, handle: on(migrationHandlers.apply), streams: true,
		doc: openapi.Describe("migrate", "Apply the scripts of a list that the database lacks").Query("database").Takes(types.MigrationRequest{}).Returns(200, types.MigrationReport{})},
	{method: http.MethodGet, path: "/migrations", permission: tenancy.PermissionSchemaRead, handle: on(migrationHandlers.record),
		doc: openapi.Describe("getMigrations", "Show the record of migrations").Query("database").Returns(200, types.MigrationRecord{})},

	{method: http.MethodGet, path: "/databases", permission: tenancy.PermissionDatabaseRead, handle: on(databaseHandlers.list),
		doc: openapi.Describe("listDatabases", "List the tenant's databases").Returns(200, types.DatabaseList{})},
	{method: http.MethodPost, path: "/databases", permission: tenancy.PermissionDatabaseWrite, retry: byHandler, handle: on(databaseHandlers.create), streams: true,
		doc: openapi.Describe("createDatabase", "Create a database, or a copy of one").Takes(types.DatabaseRequest{}).Returns(201, types.NewDatabase{})},
	{method: http.MethodDelete, path: "/databases/:name", permission: tenancy.PermissionDatabaseWrite, retry: byHandler, handle: on(databaseHandlers.drop),
		doc: openapi.Describe("dropDatabase", "Delete a database with its data").Query("database_id").Returns(204, nil)},

	{method: http.MethodGet, path: "/schema", permission: tenancy.PermissionSchemaRead, filtered: true, handle: on(databaseHandlers.schema),
		doc: openapi.Describe("getSchema", "Show the schema of a database").Query("database").Returns(200, types.Schema{})},
	{method: http.MethodGet, path: "/schema/labels", permission: tenancy.PermissionSchemaRead, filtered: true, handle: on(databaseHandlers.schemaLabels),
		doc: openapi.Describe("listLabels", "List labels").Query("database").Returns(200, types.LabelList{})},
	{method: http.MethodGet, path: "/schema/rel_types", permission: tenancy.PermissionSchemaRead, filtered: true, handle: on(databaseHandlers.schemaTypes),
		doc: openapi.Describe("listRelationshipTypes", "List relationship types").Query("database").Returns(200, types.TypeList{})},
	{method: http.MethodGet, path: "/schema/indexes", permission: tenancy.PermissionSchemaRead, filtered: true, handle: on(databaseHandlers.schemaIndexes),
		doc: openapi.Describe("listIndexes", "List indexes and constraints").Query("database").Returns(200, types.IndexList{})},
	{method: http.MethodGet, path: "/stats", permission: tenancy.PermissionStatsRead, filtered: true, handle: on(databaseHandlers.stats),
		doc: openapi.Describe("getStats", "Count what a database holds").Query("database").Returns(200, types.DatabaseStats{})},
	{method: http.MethodGet, path: "/cluster/stats/self", permission: tenancy.PermissionStatsRead, handle: on(tenantHandlers.ownUsage), ownUsage: true,
		doc: openapi.Describe("getUsage", "Show the tenant's usage and limits").Returns(200, types.Usage{})},

	{method: http.MethodGet, path: "/", permission: tenancy.PermissionHealthRead, filtered: true, handle: (*Server).index,
		doc: openapi.Describe("getIdentity", "Show the node's name and version").Returns(200, types.Identity{})},
	{method: http.MethodGet, path: "/health", permission: tenancy.PermissionHealthRead, filtered: true, handle: (*Server).health,
		doc: openapi.Describe("getHealth", "Check that the node runs").Returns(200, types.Health{})},
	{method: http.MethodGet, path: "/ready", permission: tenancy.PermissionHealthRead, filtered: true, handle: (*Server).ready,
		doc: openapi.Describe("getReadiness", "Check that the node should get traffic").Returns(200, types.Readiness{}).Returns(503, types.Readiness{})},
	{method: http.MethodGet, path: "/openapi.json", permission: tenancy.PermissionHealthRead, filtered: true, handle: (*Server).openAPI,
		doc: openapi.Describe("getOpenAPI", "Return this document").Returns(200, anyObject{})},

	{method: http.MethodPost, path: "/hivehub/events", permission: tenancy.PermissionHiveHubEvents, retry: repeatable, handle: (*Server).hubEvent,
		doc: openapi.Describe("sendHubEvent", "Announce a change at HiveHub").Header(hivehub.HeaderTimestamp, hivehub.HeaderNonce).Takes(anyObject{}).Returns(204, nil)},

	{method: http.MethodGet, path: "/cluster/status", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.status),
		doc: openapi.Describe("getCluster", "Show the state of the cluster").Returns(200, types.Cluster{})},
	{method: http.MethodGet, path: "/cluster/doctor", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.doctor),
		doc: openapi.Describe("diagnoseCluster", "Check the cluster and every node").Returns(200, types.Diagnosis{})},
	{method: http.MethodGet, path: "/cluster/debug", permission: tenancy.PermissionClusterRead, handle: (*Server).debug,
		doc: openapi.Describe("getDebugFiles", "Return this node's settings, recent log and profiles").Query("cpu_seconds").Returns(200, types.Debug{})},
	{method: http.MethodGet, path: "/cluster/members", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.members),
		doc: openapi.Describe("listMembers", "List the members").Returns(200, types.MemberList{})},
	{method: http.MethodGet, path: "/cluster/digest", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.digest),
		doc: openapi.Describe("listDigests", "List the digests of this node's databases").Returns(200, types.DigestList{})},
	{method: http.MethodGet, path: "/cluster/certificates", permission: tenancy.PermissionClusterRead, handle: on(memberHandlers.listCertificates),
		doc: openapi.Describe("listCertificates", "List the certificates of the members").Returns(200, types.CertificateList{})},
	{method: http.MethodPost, path: "/cluster/certificates", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.renewCertificates),
		doc: openapi.Describe("renewCertificates", "Give members their renewed certificates").Takes(types.RenewalRequest{}).Returns(200, types.CertificateList{})},
	{method: http.MethodPost, path: "/cluster/invitations", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.invite),
		doc: openapi.Describe("invite", "Store a new node's files until it fetches them with its join token").Takes(types.InvitationRequest{}).Returns(201, types.Invitation{})},
	{method: http.MethodGet, path: "/cluster/invitations/settings", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.invitationSettings),
		doc: openapi.Describe("getInvitationSettings", "Get the encrypted settings for a new node").Returns(200, types.InvitationSettings{})},
	{method: http.MethodPost, path: "/cluster/upgrade", permission: tenancy.PermissionClusterWrite, retry: repeatable, handle: on(clusterHandlers.finalizeUpgrade),
		doc: openapi.Describe("finalizeUpgrade", "Raise the feature level to what all members support").Returns(200, types.Upgrade{})},
	{method: http.MethodGet, path: "/cluster/limits", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.limits),
		doc: openapi.Describe("getClusterLimits", "Show the limits that apply to all tenants").Returns(200, types.ClusterLimits{})},
	{method: http.MethodPatch, path: "/cluster/limits", permission: tenancy.PermissionClusterWrite, handle: on(clusterHandlers.changeLimits),
		doc: openapi.Describe("changeClusterLimits", "Change the limits that apply to all tenants").Takes(types.ClusterLimits{}).Returns(200, types.ClusterLimits{})},
	{method: http.MethodPost, path: "/cluster/time", permission: tenancy.PermissionClusterWrite, handle: on(clusterHandlers.repairTime),
		doc: openapi.Describe("repairTime", "Set the cluster's time to what the clocks of a majority show").Returns(200, types.TimeRepair{})},
	{method: http.MethodPost, path: "/cluster/expiry/resume", permission: tenancy.PermissionClusterWrite, handle: on(clusterHandlers.resumeExpiry),
		doc: openapi.Describe("resumeExpiry", "End the cluster's pause of expiry").Returns(200, types.ExpiryResumption{})},
	{method: http.MethodGet, path: "/cluster/erasure", permission: tenancy.PermissionClusterRead, handle: on(clusterHandlers.erasure),
		doc: openapi.Describe("getErasure", "Show how far the nodes have erased deleted data").Returns(200, types.Erasure{})},
	{method: http.MethodPost, path: "/cluster/erasure", permission: tenancy.PermissionClusterWrite, handle: on(clusterHandlers.erase),
		doc: openapi.Describe("erase", "Begin to remove deleted data from the disks of all nodes").Takes(types.ErasureRequest{}).Returns(200, types.Erasure{})},
	{method: http.MethodPost, path: "/cluster/leader", permission: tenancy.PermissionClusterWrite, handle: on(clusterHandlers.transferLeadership),
		doc: openapi.Describe("transferLeadership", "Move the leadership").Takes(types.LeaderRequest{}).Returns(200, types.Leader{})},
	{method: http.MethodGet, path: "/cluster/members/:id/drain", permission: tenancy.PermissionClusterRead, handle: on(memberHandlers.drainOf),
		doc: openapi.Describe("getDrain", "Show the progress of a drain").Returns(200, types.Drain{})},
	{method: http.MethodPost, path: "/cluster/members/:id/drain", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.drain),
		doc: openapi.Describe("drainMember", "Begin to drain a member").Returns(202, types.Drain{})},
	{method: http.MethodDelete, path: "/cluster/members/:id/drain", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.undrain),
		doc: openapi.Describe("cancelDrain", "Cancel a drain").Returns(200, types.Drain{})},
	{method: http.MethodDelete, path: "/cluster/members/:id", permission: tenancy.PermissionClusterWrite, handle: on(memberHandlers.remove),
		doc: openapi.Describe("removeMember", "Permanently remove a dead member").Returns(200, types.Drain{})},

	{method: http.MethodGet, path: "/admin/tenants", permission: tenancy.PermissionTenantRead, handle: on(tenantHandlers.list), about: aboutQueried,
		doc: openapi.Describe("listTenants", "List the tenants").Query("name", "limit", "after", "elsewhere").Returns(200, types.TenantList{})},
	{method: http.MethodPost, path: "/admin/tenants", permission: tenancy.PermissionTenantWrite, handle: on(tenantHandlers.create), about: aboutNewTenant, places: true,
		doc: openapi.Describe("createTenant", "Create a tenant").Takes(types.TenantRequest{}).Returns(201, types.Tenant{})},
	{method: http.MethodGet, path: "/admin/tenants/:id", permission: tenancy.PermissionTenantRead, handle: on(tenantHandlers.show),
		doc: openapi.Describe("getTenant", "Show a tenant, with deleted=true also a deleted one").Query("deleted").Returns(200, types.Tenant{})},
	{method: http.MethodPatch, path: "/admin/tenants/:id", permission: tenancy.PermissionTenantWrite, handle: on(tenantHandlers.update),
		doc: openapi.Describe("updateTenant", "Change a tenant").Takes(types.TenantChange{}).Returns(200, types.Tenant{})},
	{method: http.MethodDelete, path: "/admin/tenants/:id", permission: tenancy.PermissionTenantWrite, handle: on(tenantHandlers.remove),
		doc: openapi.Describe("deleteTenant", "Delete a tenant with its data").Returns(204, nil)},
	{method: http.MethodGet, path: "/admin/top", permission: tenancy.PermissionTenantRead, handle: on(topHandlers.page),
		doc: openapi.Describe("rankTenants", "List the tenants by load, size or share of a limit").Query("sort", "limit", "after", "search").Returns(200, types.Top{})},
	{method: http.MethodGet, path: "/admin/top/queries", permission: tenancy.PermissionQueryAdmin, handle: on(queryHandlers.rank),
		doc: openapi.Describe("rankQueries", "List the costliest query shapes of all tenants").Query("limit").Returns(200, types.TopQueries{})},
	{method: http.MethodGet, path: "/admin/tenants/:id/usage", permission: tenancy.PermissionTenantRead, handle: on(tenantHandlers.usage),
		doc: openapi.Describe("getTenantUsage", "Show a tenant's usage by month").Returns(200, types.UsageHistory{})},
	{method: http.MethodGet, path: "/admin/tenants/:id/keys", permission: tenancy.PermissionKeyRead, handle: on(keyHandlers.listOfTenant),
		doc: openapi.Describe("listTenantKeys", "List a tenant's keys, without secrets").Returns(200, types.KeyList{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/suspend", permission: tenancy.PermissionTenantWrite, handle: on(tenantHandlers.suspend),
		doc: openapi.Describe("suspendTenant", "Suspend a tenant").Returns(200, types.Tenant{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/resume", permission: tenancy.PermissionTenantWrite, handle: on(tenantHandlers.resume),
		doc: openapi.Describe("resumeTenant", "Resume a suspended tenant").Returns(200, types.Tenant{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/import", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.importTenant),
		doc: openapi.Describe("importTenant", "Import a chunk of a database copy").Query("database").TakesMedia("application/octet-stream").Returns(200, types.Copy{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/move", permission: tenancy.PermissionTenantWrite, handle: on(cellHandlers.moveTenant),
		doc: openapi.Describe("moveTenant", "Begin to move a tenant to another cell").Takes(types.MoveRequest{}).Returns(202, types.Move{})},
	{method: http.MethodGet, path: "/admin/tenants/:id/move", permission: tenancy.PermissionTenantRead, handle: on(cellHandlers.showMove),
		doc: openapi.Describe("getMove", "Show a tenant's cell and the state of its move").Returns(200, types.Move{})},
	{method: http.MethodDelete, path: "/admin/tenants/:id/move", permission: tenancy.PermissionTenantWrite, handle: on(cellHandlers.cancelMove),
		doc: openapi.Describe("cancelMove", "Cancel a tenant's move").Returns(200, types.Move{})},
	{method: http.MethodGet, path: "/admin/moves", permission: tenancy.PermissionTenantRead, handle: on(cellHandlers.listMoves),
		doc: openapi.Describe("listMoves", "List the moves out of a cell, and what blocks them").Returns(200, types.MoveList{})},

	{method: http.MethodGet, path: "/admin/plans", permission: tenancy.PermissionTenantRead, handle: on(planHandlers.list),
		doc: openapi.Describe("listPlans", "List the plans").Returns(200, types.PlanList{})},
	{method: http.MethodPost, path: "/admin/plans", permission: tenancy.PermissionTenantWrite, handle: on(planHandlers.create), about: aboutCells,
		doc: openapi.Describe("createPlan", "Create a plan").Takes(types.PlanRequest{}).Returns(201, types.TenantPlan{})},
	{method: http.MethodPatch, path: "/admin/plans/:name", permission: tenancy.PermissionTenantWrite, handle: on(planHandlers.change), about: aboutCells,
		doc: openapi.Describe("updatePlan", "Change limits of a plan").Takes(types.PlanChange{}).Returns(200, types.TenantPlan{})},
	{method: http.MethodDelete, path: "/admin/plans/:name", permission: tenancy.PermissionTenantWrite, handle: on(planHandlers.remove), about: aboutCells,
		doc: openapi.Describe("deletePlan", "Remove a plan that no tenant has").Returns(204, nil)},

	{method: http.MethodGet, path: "/admin/cells", permission: tenancy.PermissionClusterRead, handle: on(cellHandlers.list),
		doc: openapi.Describe("listCells", "List the cells").Returns(200, types.CellList{})},
	{method: http.MethodPost, path: "/admin/cells", permission: tenancy.PermissionClusterWrite, retry: returnsSecret, handle: on(cellHandlers.invite), about: aboutCells,
		doc: openapi.Describe("inviteCell", "Get the token with which a cluster joins as a cell").Takes(types.CellRequest{}).Returns(201, types.CellToken{})},
	{method: http.MethodPatch, path: "/admin/cells/:name", permission: tenancy.PermissionClusterWrite, handle: on(cellHandlers.change), about: aboutCells,
		doc: openapi.Describe("changeCell", "Change or drain a cell").Takes(types.CellChange{}).Returns(200, types.Cell{})},
	{method: http.MethodDelete, path: "/admin/cells/:name", permission: tenancy.PermissionClusterWrite, handle: on(cellHandlers.remove), about: aboutCells,
		doc: openapi.Describe("removeCell", "Remove a cell").Query("force").Returns(204, nil)},
	{method: http.MethodPost, path: "/cluster/cell", permission: tenancy.PermissionClusterWrite, handle: on(cellHandlers.join),
		doc: openapi.Describe("joinCells", "Make this cluster a cell").Takes(types.CellToken{}).Returns(200, types.Cell{})},
	{method: http.MethodDelete, path: "/cluster/cell", permission: tenancy.PermissionClusterWrite, handle: on(cellHandlers.leave),
		doc: openapi.Describe("leaveCells", "Make this cluster independent again").Query("force").Returns(204, nil)},

	{method: http.MethodPost, path: "/admin/tenants/:id/resolve", permission: tenancy.PermissionTenantWrite, handle: on(cellHandlers.resolveTenant),
		doc: openapi.Describe("resolveTenant", "Delete a lost tenant or a diverged copy").Takes(types.Resolution{}).Returns(204, nil)},
	{method: http.MethodGet, path: "/admin/keys", permission: tenancy.PermissionKeyRead, handle: on(keyHandlers.list),
		doc: openapi.Describe("listKeys", "List the keys, without secrets").Returns(200, types.KeyList{})},
	{method: http.MethodPost, path: "/admin/keys", permission: tenancy.PermissionKeyWrite, retry: returnsSecret, handle: on(keyHandlers.create), about: aboutNewKey,
		doc: openapi.Describe("createKey", "Create a key").Takes(types.KeyRequest{}).Returns(201, types.Key{})},
	{method: http.MethodGet, path: "/admin/keys/:id", permission: tenancy.PermissionKeyRead, handle: on(keyHandlers.show),
		doc: openapi.Describe("getKey", "Show a key").Returns(200, types.Key{})},
	{method: http.MethodPost, path: "/admin/keys/:id/revoke", permission: tenancy.PermissionKeyWrite, handle: on(keyHandlers.revoke),
		doc: openapi.Describe("revokeKey", "Revoke a key").Query("force").Returns(200, types.Key{})},
	{method: http.MethodPost, path: "/admin/keys/:id/rotate", permission: tenancy.PermissionKeyWrite, retry: returnsSecret, handle: on(keyHandlers.rotate),
		doc: openapi.Describe("rotateKey", "Replace a key with one that has the same permissions").Takes(types.RotateRequest{}).Returns(201, types.Key{})},

	{method: http.MethodGet, path: "/admin/backup", permission: tenancy.PermissionBackup, handle: (*Server).backup, streams: true,
		doc: openapi.Describe("backUp", "Return a backup of the cluster").ReturnsMedia(200, mediaBinary)},
	{method: http.MethodGet, path: "/admin/tenants/:id/export", permission: tenancy.PermissionBackup, handle: (*Server).backup, streams: true,
		doc: openapi.Describe("exportTenant", "Return a backup of one tenant").ReturnsMedia(200, mediaBinary)},
	{method: http.MethodPost, path: "/admin/imports", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.beginImport), about: aboutImport, places: true,
		doc: openapi.Describe("beginTenantImport", "Begin or resume the import of a tenant from a file").TakesMedia(mediaBinary).Returns(201, types.TenantImport{})},
	{method: http.MethodGet, path: "/admin/tenants/:id/migrations", permission: tenancy.PermissionTenantRead, handle: on(migrationHandlers.recordOfTenant),
		doc: openapi.Describe("getTenantMigrations", "Show a tenant's record of migrations").Query("database").Returns(200, types.MigrationRecord{})},
	{method: http.MethodGet, path: "/admin/tenants/:id/restores", permission: tenancy.PermissionTenantRead, handle: on(restoreHandlers.list),
		doc: openapi.Describe("listRestores", "List a tenant's prepared and replaced databases").Returns(200, types.RestoreList{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/restores", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.prepare),
		doc: openapi.Describe("prepareRestore", "Begin a restore in place").Query("database").Takes(types.RestoreRequest{}).Returns(201, types.Restore{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/restores/:restore/import", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.fill),
		doc: openapi.Describe("fillRestore", "Import a chunk into a prepared database").Query("database").TakesMedia(mediaBinary).Returns(200, types.Copy{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/restores/:restore/swap", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.swap),
		doc: openapi.Describe("swapRestore", "Make replaced databases the live ones again").Query("exact_keep").Takes(types.SwapRequest{}).Returns(200, types.Restore{})},
	{method: http.MethodPost, path: "/admin/tenants/:id/restores/:restore/admit", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.admit),
		doc: openapi.Describe("admitTenantImport", "Make a filled import take effect").TakesMedia(mediaBinary).Returns(200, types.ImportedTenant{})},
	{method: http.MethodDelete, path: "/admin/tenants/:id/restores/:restore", permission: tenancy.PermissionTenantWrite, handle: on(restoreHandlers.discard),
		doc: openapi.Describe("discardRestore", "Delete prepared or replaced databases").Returns(204, nil)},

	{method: http.MethodGet, path: "/keys", permission: tenancy.PermissionAuditRead, handle: on(keyHandlers.listOwn),
		doc: openapi.Describe("listOwnKeys", "List the tenant's keys, without secrets").Returns(200, types.KeyList{})},
	{method: http.MethodPost, path: "/keys/derived", permission: tenancy.PermissionKeyDerive, retry: returnsSecret, handle: on(keyHandlers.derive),
		doc: openapi.Describe("deriveKey", "Derive a narrower, expiring key").Takes(types.DerivedKeyRequest{}).Returns(201, types.Key{})},
	{method: http.MethodGet, path: "/keys/derived", permission: tenancy.PermissionKeyDerive, handle: on(keyHandlers.listDerived),
		doc: openapi.Describe("listDerivedKeys", "List the keys that this key has derived").Returns(200, types.KeyList{})},
	{method: http.MethodDelete, path: "/keys/derived/:id", permission: tenancy.PermissionKeyDerive, handle: on(keyHandlers.revokeDerived),
		doc: openapi.Describe("revokeDerivedKey", "Revoke a key that this key has derived").Returns(200, types.Key{})},
	{method: http.MethodGet, path: "/audit", permission: tenancy.PermissionAuditRead, handle: on(auditHandlers.listOwn),
		doc: openapi.Describe("listAuditRecords", "Read the tenant's audit records").Query("since", "limit", "action").Returns(200, types.AuditPage{})},
	{method: http.MethodGet, path: "/admin/audit", permission: tenancy.PermissionAuditAdmin, handle: on(auditHandlers.listAll), about: aboutAudited,
		doc: openapi.Describe("listAllAuditRecords", "Read the audit records of all tenants and operators").Query("since", "limit", "action", "tenant_id", "tenant_name").Returns(200, types.AuditPage{})},
	{method: http.MethodGet, path: "/admin/audit/heads", permission: tenancy.PermissionAuditAdmin, handle: on(auditHandlers.heads),
		doc: openapi.Describe("listAuditHeads", "List the last known audit record of each node").Returns(200, types.AuditHeadList{})},
	{method: http.MethodGet, path: "/metrics", permission: tenancy.PermissionMetricsRead, handle: (*Server).metrics,
		doc: openapi.Describe("getMetrics", "Return the metrics in Prometheus's format").ReturnsMedia(200, "text/plain")},
	{method: http.MethodGet, path: "/metrics/tenants", permission: tenancy.PermissionMetricsRead, handle: on(topHandlers.metrics),
		doc: openapi.Describe("getTenantMetrics", "Return metrics of this node's busiest tenants").Query("limit").ReturnsMedia(200, "text/plain")},

	{method: http.MethodGet, path: "/admin/queries", permission: tenancy.PermissionQueryAdmin, handle: on(queryHandlers.list),
		doc: openapi.Describe("listQueries", "List the running queries of all nodes").Returns(200, types.QueryList{})},
	{method: http.MethodGet, path: "/admin/queries/:id", permission: tenancy.PermissionQueryAdmin, handle: on(queryHandlers.show),
		doc: openapi.Describe("getQuery", "Show a running query").Returns(200, types.Query{})},
	{method: http.MethodDelete, path: "/admin/queries/:id", permission: tenancy.PermissionQueryAdmin, handle: on(queryHandlers.kill),
		doc: openapi.Describe("killQuery", "End a running query").Returns(204, nil)},
}

// signedByHub reports whether a route expects HiveHub's signature instead of a key (R33).
func (s *Server) signedByHub(method, path string) bool {
	for i := range s.routes { // every request passes here, and a route is too large to copy
		if r := &s.routes[i]; r.path == path && r.method == method {
			return r.permission.Authenticator() == tenancy.ByHubSignature
		}
	}
	return false
}

// allowed lists the methods of a path for the Allow header.
func (s *Server) allowed(path string) string {
	var methods []string
	for _, r := range s.routes {
		switch {
		case r.path != path:
		case r.method == http.MethodGet:
			methods = append(methods, http.MethodGet, http.MethodHead) // see serveHead
		default:
			methods = append(methods, r.method)
		}
	}
	return strings.Join(methods, ", ")
}
