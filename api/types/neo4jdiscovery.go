package types

// Discovery lists the endpoints that Neo4j's clients read from GET /.
type Discovery struct {
	Transaction string `json:"transaction,omitempty" doc:"The URL template of Neo4j's transactional HTTP API."`
	Query       string `json:"query,omitempty" doc:"The URL template of Neo4j's Query API."`
	BoltDirect  string `json:"bolt_direct,omitempty" doc:"The bolt:// address of this node."`
	BoltRouting string `json:"bolt_routing,omitempty" doc:"The neo4j:// address for drivers that route."`
	Release     string `json:"neo4j_version,omitempty" doc:"The version of Neo4j that Nexus reports to its clients."`
	Edition     string `json:"neo4j_edition,omitempty" doc:"The edition that it reports."`
}
