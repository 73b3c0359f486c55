package tenancy

// toolPrefix is the prefix of the functions of MCP tools.
const toolPrefix = "mcp."

// functionRow describes one Function.
type functionRow struct {
	name           string
	authenticator  Authenticator
	administrative bool
	charged        bool
	writes         bool
	memory         bool
	erases         bool
}

// The functions of tenants.
var (
	FunctionCypherRead    = Function{1}  // cypher.read
	FunctionCypherWrite   = Function{2}  // cypher.write
	FunctionSchemaRead    = Function{3}  // schema.read
	FunctionSchemaWrite   = Function{4}  // schema.write
	FunctionStatsRead     = Function{5}  // stats.read
	FunctionDatabaseRead  = Function{6}  // database.read
	FunctionDatabaseWrite = Function{7}  // database.write
	FunctionDataImport    = Function{8}  // data.import
	FunctionDataExport    = Function{9}  // data.export
	FunctionTx            = Function{10} // tx
	FunctionAuditRead     = Function{11} // audit.read
	FunctionHealthRead    = Function{12} // health.read
	FunctionKeyDerive     = Function{13} // key.derive
)

// The functions of tenants' MCP tools. Those from create_entities to open_nodes have the names of the public memory server's tools.
var (
	FunctionMCPReadCypher         = Function{14} // mcp.read_cypher
	FunctionMCPWriteCypher        = Function{15} // mcp.write_cypher
	FunctionMCPExecuteCypher      = Function{16} // mcp.execute_cypher
	FunctionMCPGetSchema          = Function{17} // mcp.get_schema
	FunctionMCPExplainCypher      = Function{18} // mcp.explain_cypher
	FunctionMCPGetStats           = Function{19} // mcp.get_stats
	FunctionMCPCreateNode         = Function{20} // mcp.create_node
	FunctionMCPCreateRelationship = Function{21} // mcp.create_relationship
	FunctionMCPUpdateNode         = Function{22} // mcp.update_node
	FunctionMCPDeleteNode         = Function{23} // mcp.delete_node
	FunctionMCPFindNodes          = Function{24} // mcp.find_nodes
	FunctionMCPGetNeighbors       = Function{25} // mcp.get_neighbors
	FunctionMCPFindPath           = Function{26} // mcp.find_path
	FunctionMCPUpsertGraph        = Function{27} // mcp.upsert_graph
	FunctionMCPListDatabases      = Function{28} // mcp.list_databases
	FunctionMCPCreateEntities     = Function{29} // mcp.create_entities
	FunctionMCPCreateRelations    = Function{30} // mcp.create_relations
	FunctionMCPAddObservations    = Function{31} // mcp.add_observations
	FunctionMCPDeleteEntities     = Function{32} // mcp.delete_entities
	FunctionMCPDeleteObservations = Function{33} // mcp.delete_observations
	FunctionMCPDeleteRelations    = Function{34} // mcp.delete_relations
	FunctionMCPReadGraph          = Function{35} // mcp.read_graph
	FunctionMCPSearchNodes        = Function{36} // mcp.search_nodes
	FunctionMCPOpenNodes          = Function{37} // mcp.open_nodes
	FunctionMCPRemember           = Function{38} // mcp.remember
	FunctionMCPRecall             = Function{39} // mcp.recall
	FunctionMCPForget             = Function{40} // mcp.forget
	FunctionMCPMergeEntities      = Function{41} // mcp.merge_entities
	FunctionMCPConnect            = Function{42} // mcp.connect
	FunctionMCPListScopes         = Function{43} // mcp.list_scopes
	FunctionMCPLimitScopes        = Function{44} // mcp.limit_scopes
)

// The administrative functions, the operator's tools last. Operators have no tenant, so none is charged.
var (
	FunctionMetricsRead      = Function{45} // metrics.read
	FunctionClusterRead      = Function{46} // cluster.read
	FunctionClusterWrite     = Function{47} // cluster.write
	FunctionTenantRead       = Function{48} // tenant.read
	FunctionTenantWrite      = Function{49} // tenant.write
	FunctionKeyRead          = Function{50} // key.read
	FunctionKeyWrite         = Function{51} // key.write
	FunctionBackup           = Function{52} // backup
	FunctionQueryAdmin       = Function{53} // query.admin
	FunctionAuditAdmin       = Function{54} // audit.admin
	FunctionMCPClusterStatus = Function{55} // mcp.cluster_status
	FunctionMCPListTenants   = Function{56} // mcp.list_tenants
	FunctionMCPTenantUsage   = Function{57} // mcp.tenant_usage
)

// Functions that keys cannot have: for the hub's events, and for calls between nodes.
var (
	FunctionHiveHubEvents = Function{58} // hivehub.events
	FunctionPeerRaft      = Function{59} // peer.raft
	FunctionPeerBootstrap = Function{60} // peer.bootstrap
	FunctionPeerRound     = Function{61} // peer.round
	FunctionPeerReadIndex = Function{62} // peer.read_index
	FunctionPeerForward   = Function{63} // peer.forward
	FunctionPeerStatus    = Function{64} // peer.status
	FunctionPeerDigest    = Function{65} // peer.digest
	FunctionPeerAudit     = Function{66} // peer.audit
	FunctionPeerQuery     = Function{67} // peer.query
	FunctionPeerDrain     = Function{68} // peer.drain
	FunctionPeerJoin      = Function{69} // peer.join
)

// lastListed is the number of the last function; the markers follow it.
const lastListed = 69

// Markers for routes that require a key but no fixed function. They cannot be granted.
var (
	// FunctionByPlan marks a route whose function depends on the query's plan (LAW 5): cypher.read, cypher.write,
	// schema.read or schema.write. The marker itself is never allowed.
	FunctionByPlan = Function{lastListed + 1}
	// FunctionAnyKey marks routes that any valid key may use: /mcp, whose tools have functions of their own, and unknown
	// paths.
	FunctionAnyKey = Function{lastListed + 2}
)

// functionTable holds each Function's row at its number; row 0 is no function. Numbers are never stored.
var functionTable = [...]functionRow{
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
