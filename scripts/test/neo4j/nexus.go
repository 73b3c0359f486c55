package neo4j

import (
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// StartNexus starts a node in this process, and connects to a new tenant whose setting cypher has the given value.
func StartNexus(t testing.TB, cypher tenancy.Cypher) *Server {
	t.Helper()
	cluster := apitest.StartWith(t, 1, apitest.Options{MaxBodyBytes: 1 << 20})
	_, key := cluster.TenantWith(t, api.TenantSpec{Name: "acme", Settings: tenancy.Settings{Cypher: &cypher}})
	return Connect(t, "bolt://"+cluster.Nodes[0].BoltAddress, key)
}
