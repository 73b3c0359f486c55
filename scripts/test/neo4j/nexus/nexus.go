// Package nexus starts the node that package neo4j compares with Neo4j. It is apart so that the comparison links no node.
package nexus

import (
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/neo4j"
	"github.com/hivellm/nexus/tenancy"
)

// Start starts a node in this process, and connects to a new tenant whose setting cypher has the given value.
func Start(t testing.TB, cypher tenancy.Cypher) *neo4j.Server {
	t.Helper()
	cluster := apitest.StartWith(t, 1, apitest.Options{MaxBodyBytes: 1 << 20})
	_, key := cluster.TenantWith(t, tenants.Spec{Name: "acme", Settings: tenancy.Settings{Cypher: &cypher}})
	return neo4j.Connect(t, "bolt://"+cluster.Nodes[0].BoltAddress, key)
}
