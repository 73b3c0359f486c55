package mcp_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

// TestDoor_RevokedOnEveryNode revokes keys while they are in use: the next call fails on every node.
func TestDoor_RevokedOnEveryNode(t *testing.T) {
	t.Parallel()
	cluster := apitest.Start(t, 3)
	first := worldOf(t, cluster, cluster.Leader(t))
	nodes := []*world{first}
	for _, n := range cluster.Nodes {
		if n != cluster.Leader(t) {
			nodes = append(nodes, first.at(n))
		}
	}
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":{"query":"RETURN 1"}}}`
	for _, revoking := range nodes {
		for _, asked := range nodes {
			key := first.key(first.ownerA(), "mcp.read_cypher")
			apitest.WaitFor(t, "the node to know the key", func() bool {
				status, _, _ := asked.do("POST", "/mcp", key, call, agentHeaders...)
				return status == 200
			})
			asked.works(key, "read_cypher", `{"query":"RETURN 1"}`)
			revoking.must(200, "POST", "/admin/keys/"+strings.Split(key, "_")[2]+"/revoke", first.operator, "")
			// A node that has not yet applied the revocation admits the call, but refuses to run the query.
			if _, answer, _ := asked.do("POST", "/mcp", key, call, agentHeaders...); !strings.Contains(answer, "INVALID_TOKEN") {
				t.Errorf("a call with a revoked key: got %s, want INVALID_TOKEN", answer)
			}
			apitest.WaitFor(t, "status 401 for the revoked key", func() bool {
				status, _, _ := asked.do("POST", "/mcp", key, call, agentHeaders...)
				return status == 401
			})
		}
	}
}
