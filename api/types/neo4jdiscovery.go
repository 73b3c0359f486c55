package types

// Discovery lists the endpoints that Neo4j's clients read from GET /.
type Discovery struct {
	Transaction string `json:"transaction,omitempty"`
	Query       string `json:"query,omitempty"`
	BoltDirect  string `json:"bolt_direct,omitempty"`
	BoltRouting string `json:"bolt_routing,omitempty"`
	Release     string `json:"neo4j_version,omitempty"`
	Edition     string `json:"neo4j_edition,omitempty"`
}
