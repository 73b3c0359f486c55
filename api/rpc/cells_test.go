package rpc_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

func TestConnection_FollowsItsTenantBetweenCells(t *testing.T) {
	t.Parallel()
	cluster := start(t, 1, nil)
	w := newWorld(t, cluster, cluster.Nodes[0])
	c, revoked := w.login(w.key), w.keyWith(func(tenancy.Function) bool { return true })
	must(w.node.Service.RevokeKey(t.Context(), w.operator, revoked.Record.ID))
	for i, name := range []string{"east", "west"} {
		owner := cluster.AddCell(t, 1, name).Nodes[0]
		if r := w.node.Do("POST", "/admin/tenants/"+w.tenant+"/move", cluster.OperatorKey, `{"to":"`+name+`"}`); r.Code != http.StatusAccepted {
			t.Fatalf("the move to %s: got %d %s", name, r.Code, r.Body)
		}
		apitest.Authenticate(t, owner, w.key)
		c.ask("CYPHER", `"CREATE () WITH 1 AS one MATCH (n) RETURN count(n)"`, fmt.Sprintf("[[%d]]", i+1))
		w.dial().ask("AUTH", `"`+revoked.Text+`"`, "INVALID_TOKEN")
	}
}
