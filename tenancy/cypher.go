package tenancy

import "fmt"

// Cypher is a tenant's setting cypher: the form of its element ids. Its stored form omits the default.
type Cypher string

// The values of Cypher.
const (
	CypherNexus Cypher = ""
	CypherNeo4j Cypher = "neo4j"
)

// ParseCypher reads "nexus" or "neo4j".
func ParseCypher(text string) (Cypher, error) {
	for _, c := range []Cypher{CypherNexus, CypherNeo4j} {
		if text == c.String() {
			return c, nil
		}
	}
	return "", fmt.Errorf("cypher must be nexus or neo4j, not %q", clip(text))
}

// String returns "nexus" or "neo4j".
func (c Cypher) String() string {
	if c == CypherNexus {
		return "nexus"
	}
	return string(c)
}
