package tenancy

// toolPrefix is the prefix of the permissions of MCP tools.
const toolPrefix = "mcp."

// permissionRow describes one Permission.
type permissionRow struct {
	name           string
	authenticator  Authenticator
	administrative bool
	charged        bool
	writes         bool
	memory         bool
	erases         bool
}

// The permissions of tenants.
var (
	PermissionCypherRead    = Permission{1}  // cypher.read
	PermissionCypherWrite   = Permission{2}  // cypher.write
	PermissionSchemaRead    = Permission{3}  // schema.read
	PermissionSchemaWrite   = Permission{4}  // schema.write
	PermissionStatsRead     = Permission{5}  // stats.read
	PermissionDatabaseRead  = Permission{6}  // database.read
	PermissionDatabaseWrite = Permission{7}  // database.write
	PermissionDataImport    = Permission{8}  // data.import
	PermissionDataExport    = Permission{9}  // data.export
	PermissionTx            = Permission{10} // tx
	PermissionAuditRead     = Permission{11} // audit.read
	PermissionHealthRead    = Permission{12} // health.read
	PermissionKeyDerive     = Permission{13} // key.derive
)

// The permissions of tenants' MCP tools. Those from create_entities to open_nodes have the names of the public memory server's tools.
var (
	PermissionMCPReadCypher         = Permission{14} // mcp.read_cypher
	PermissionMCPWriteCypher        = Permission{15} // mcp.write_cypher
	PermissionMCPExecuteCypher      = Permission{16} // mcp.execute_cypher
	PermissionMCPGetSchema          = Permission{17} // mcp.get_schema
	PermissionMCPExplainCypher      = Permission{18} // mcp.explain_cypher
	PermissionMCPGetStats           = Permission{19} // mcp.get_stats
	PermissionMCPCreateNode         = Permission{20} // mcp.create_node
	PermissionMCPCreateRelationship = Permission{21} // mcp.create_relationship
	PermissionMCPUpdateNode         = Permission{22} // mcp.update_node
	PermissionMCPDeleteNode         = Permission{23} // mcp.delete_node
	PermissionMCPFindNodes          = Permission{24} // mcp.find_nodes
	PermissionMCPGetNeighbors       = Permission{25} // mcp.get_neighbors
	PermissionMCPFindPath           = Permission{26} // mcp.find_path
	PermissionMCPUpsertGraph        = Permission{27} // mcp.upsert_graph
	PermissionMCPListDatabases      = Permission{28} // mcp.list_databases
	PermissionMCPCreateEntities     = Permission{29} // mcp.create_entities
	PermissionMCPCreateRelations    = Permission{30} // mcp.create_relations
	PermissionMCPAddObservations    = Permission{31} // mcp.add_observations
	PermissionMCPDeleteEntities     = Permission{32} // mcp.delete_entities
	PermissionMCPDeleteObservations = Permission{33} // mcp.delete_observations
	PermissionMCPDeleteRelations    = Permission{34} // mcp.delete_relations
	PermissionMCPReadGraph          = Permission{35} // mcp.read_graph
	PermissionMCPSearchNodes        = Permission{36} // mcp.search_nodes
	PermissionMCPOpenNodes          = Permission{37} // mcp.open_nodes
	PermissionMCPRemember           = Permission{38} // mcp.remember
	PermissionMCPRecall             = Permission{39} // mcp.recall
	PermissionMCPForget             = Permission{40} // mcp.forget
	PermissionMCPMergeEntities      = Permission{41} // mcp.merge_entities
	PermissionMCPConnect            = Permission{42} // mcp.connect
	PermissionMCPListScopes         = Permission{43} // mcp.list_scopes
	PermissionMCPLimitScopes        = Permission{44} // mcp.limit_scopes
)

// The administrative permissions, the operator's tools last. Operators have no tenant, so none is charged.
var (
	PermissionMetricsRead      = Permission{45} // metrics.read
	PermissionClusterRead      = Permission{46} // cluster.read
	PermissionClusterWrite     = Permission{47} // cluster.write
	PermissionTenantRead       = Permission{48} // tenant.read
	PermissionTenantWrite      = Permission{49} // tenant.write
	PermissionKeyRead          = Permission{50} // key.read
	PermissionKeyWrite         = Permission{51} // key.write
	PermissionBackup           = Permission{52} // backup
	PermissionQueryAdmin       = Permission{53} // query.admin
	PermissionAuditAdmin       = Permission{54} // audit.admin
	PermissionMCPClusterStatus = Permission{55} // mcp.cluster_status
	PermissionMCPListTenants   = Permission{56} // mcp.list_tenants
	PermissionMCPTenantUsage   = Permission{57} // mcp.tenant_usage
)

// Permissions that keys cannot have: for the hub's events, and for calls between nodes.
var (
	PermissionHiveHubEvents = Permission{58} // hivehub.events
	PermissionPeerRaft      = Permission{59} // peer.raft
	PermissionPeerBootstrap = Permission{60} // peer.bootstrap
	PermissionPeerRound     = Permission{61} // peer.round
	PermissionPeerReadIndex = Permission{62} // peer.read_index
	PermissionPeerForward   = Permission{63} // peer.forward
	PermissionPeerStatus    = Permission{64} // peer.status
	PermissionPeerDigest    = Permission{65} // peer.digest
	PermissionPeerAudit     = Permission{66} // peer.audit
	PermissionPeerQuery     = Permission{67} // peer.query
	PermissionPeerDrain     = Permission{68} // peer.drain
	PermissionPeerJoin      = Permission{69} // peer.join
)

// lastListed is the number of the last permission; the markers follow it.
const lastListed = 69

// Markers for routes that require a key but no fixed permission. They cannot be granted.
var (
	// PermissionByPlan marks a route whose permission depends on the query's plan (LAW 5): cypher.read, cypher.write,
	// schema.read or schema.write. The marker itself is never allowed.
	PermissionByPlan = Permission{lastListed + 1}
	// PermissionAnyKey marks routes that any valid key may use: /mcp, whose tools have permissions of their own, and unknown
	// paths.
	PermissionAnyKey = Permission{lastListed + 2}
)

// permissionTable holds each Permission's row at its number; row 0 is no permission. Numbers are never stored.
var permissionTable = [...]permissionRow{
	{},
	{name: "cypher.read", authenticator: ByKey, charged: true},
	{name: "cypher.write", authenticator: ByKey, charged: true, writes: true},
	{name: "schema.read", authenticator: ByKey},
	{name: "schema.write", authenticator: ByKey, charged: true, writes: true},
	{name: "stats.read", authenticator: ByKey},
	{name: "database.read", authenticator: ByKey},
	{name: "database.write", authenticator: ByKey, charged: true, writes: true},
	{name: "data.import", authenticator: ByKey, charged: true, writes: true},
	{name: "data.export", authenticator: ByKey, charged: true},
	{name: "tx", authenticator: ByKey},
	{name: "audit.read", authenticator: ByKey},
	{name: "health.read", authenticator: ByKey},
	{name: "key.derive", authenticator: ByKey, charged: true},
	{name: "mcp.read_cypher", authenticator: ByKey, charged: true},
	{name: "mcp.write_cypher", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.execute_cypher", authenticator: ByKey, charged: true},
	{name: "mcp.get_schema", authenticator: ByKey, charged: true},
	{name: "mcp.explain_cypher", authenticator: ByKey, charged: true},
	{name: "mcp.get_stats", authenticator: ByKey, charged: true},
	{name: "mcp.create_node", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.create_relationship", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.update_node", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.delete_node", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.find_nodes", authenticator: ByKey, charged: true},
	{name: "mcp.get_neighbors", authenticator: ByKey, charged: true},
	{name: "mcp.find_path", authenticator: ByKey, charged: true},
	{name: "mcp.upsert_graph", authenticator: ByKey, charged: true, writes: true},
	{name: "mcp.list_databases", authenticator: ByKey, charged: true},
	{name: "mcp.create_entities", authenticator: ByKey, charged: true, writes: true, memory: true},
	{name: "mcp.create_relations", authenticator: ByKey, charged: true, writes: true, memory: true},
	{name: "mcp.add_observations", authenticator: ByKey, charged: true, writes: true, memory: true},
	{name: "mcp.delete_entities", authenticator: ByKey, charged: true, writes: true, memory: true, erases: true},
	{name: "mcp.delete_observations", authenticator: ByKey, charged: true, writes: true, memory: true, erases: true},
	{name: "mcp.delete_relations", authenticator: ByKey, charged: true, writes: true, memory: true, erases: true},
	{name: "mcp.read_graph", authenticator: ByKey, charged: true, memory: true},
	{name: "mcp.search_nodes", authenticator: ByKey, charged: true, memory: true},
	{name: "mcp.open_nodes", authenticator: ByKey, charged: true, memory: true},
	{name: "mcp.remember", authenticator: ByKey, charged: true, writes: true, memory: true},
	{name: "mcp.recall", authenticator: ByKey, charged: true, memory: true},
	{name: "mcp.forget", authenticator: ByKey, charged: true, writes: true, memory: true, erases: true},
	{name: "mcp.merge_entities", authenticator: ByKey, charged: true, writes: true, memory: true},
	{name: "mcp.connect", authenticator: ByKey, charged: true, memory: true},
	{name: "mcp.list_scopes", authenticator: ByKey, charged: true},
	{name: "mcp.limit_scopes", authenticator: ByKey, charged: true, writes: true},
	{name: "metrics.read", authenticator: ByKey, administrative: true},
	{name: "cluster.read", authenticator: ByKey, administrative: true},
	{name: "cluster.write", authenticator: ByKey, administrative: true},
	{name: "tenant.read", authenticator: ByKey, administrative: true},
	{name: "tenant.write", authenticator: ByKey, administrative: true},
	{name: "key.read", authenticator: ByKey, administrative: true},
	{name: "key.write", authenticator: ByKey, administrative: true},
	{name: "backup", authenticator: ByKey, administrative: true},
	{name: "query.admin", authenticator: ByKey, administrative: true},
	{name: "audit.admin", authenticator: ByKey, administrative: true},
	{name: "mcp.cluster_status", authenticator: ByKey, administrative: true},
	{name: "mcp.list_tenants", authenticator: ByKey, administrative: true},
	{name: "mcp.tenant_usage", authenticator: ByKey, administrative: true},
	{name: "hivehub.events", authenticator: ByHubSignature},
	{name: "peer.raft", authenticator: ByPeerCertificate},
	{name: "peer.bootstrap", authenticator: ByPeerCertificate},
	{name: "peer.round", authenticator: ByPeerCertificate},
	{name: "peer.read_index", authenticator: ByPeerCertificate},
	{name: "peer.forward", authenticator: ByPeerCertificate},
	{name: "peer.status", authenticator: ByPeerCertificate},
	{name: "peer.digest", authenticator: ByPeerCertificate},
	{name: "peer.audit", authenticator: ByPeerCertificate},
	{name: "peer.query", authenticator: ByPeerCertificate},
	{name: "peer.drain", authenticator: ByPeerCertificate},
	{name: "peer.join", authenticator: ByJoinToken},
	{name: "(by plan)", authenticator: ByKey, charged: true},
	{name: "(any key)", authenticator: ByKey},
}
