package rpc_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

func TestConnection_FollowsItsTenantBetweenCells(t *testing.T) {
	t.Parallel()
	cluster := start(t, 1, nil)
	w := newWorld(t, cluster, cluster.Nodes[0])
	c, revoked := w.login(w.key), w.keyWith(func(tenancy.Permission) bool { return true })
	must(w.node.Service.Components().Keys.Revoke(t.Context(), w.operator, revoked.Record.ID))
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

func TestRequest_IsAsLargeAsThePlanAllowsInAnyCell(t *testing.T) {
	cluster := apitest.Start(t, 1)
	account, key := cluster.TenantWith(t, tenants.Spec{Name: "ann", Plan: "pro", Limits: tenancy.Limits{MaxQueryMemoryBytes: tenancy.LimitOf(18 << 20)}})
	w := newWorld(t, cluster, cluster.Nodes[0])
	check := func() {
		for mib, want := range map[int]string{17: fmt.Sprint(17 << 20), 18: "max_query_memory_bytes"} {
			w.login(key).ask("CYPHER", `"RETURN size($text)", {"text": "`+strings.Repeat("x", mib<<20)+`"}`, want)
		}
	}
	check()
	owner := cluster.AddCell(t, 1, "east").Nodes[0]
	if r := w.node.Do("POST", "/admin/tenants/"+account.ID.String()+"/move", cluster.OperatorKey, `{"to":"east"}`); r.Code != http.StatusAccepted {
		t.Fatalf("the move: got %d %s", r.Code, r.Body)
	}
	apitest.Authenticate(t, owner, key)
	check()
}
