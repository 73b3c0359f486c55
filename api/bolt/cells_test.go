package bolt_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// count checks the number of nodes that a session sees.
func (c *rawClient) count(want string) {
	c.t.Helper()
	c.run("MATCH (n) RETURN count(n)")
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS", "RECORD "+want, "SUCCESS")
}

func (c *rawClient) beginAndCreate() {
	c.t.Helper()
	c.send(tagBegin, options())
	c.run("CREATE ()")
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS", "SUCCESS", "SUCCESS")
}

// TestSession_FollowsItsTenantBetweenCells keeps its connections to the home.
func TestSession_FollowsItsTenantBetweenCells(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	home := w.cluster.Nodes[0]
	tenant := apitest.Authenticate(t, home, w.key).Tenant()
	cells := map[string]*apitest.Node{"home": home, "east": w.cluster.AddCell(t, 1, "east").Nodes[0], "west": w.cluster.AddCell(t, 1, "west").Nodes[0]}
	idle, inTx := w.login(), w.login()
	if end := time.Now().Add(3 * time.Minute); idle.conn.SetDeadline(end) != nil || inTx.conn.SetDeadline(end) != nil {
		t.Fatal("the connections cannot last for the whole test")
	}
	for _, to := range []string{"east", "west", "home", "east"} {
		inTx.beginAndCreate()
		if r := home.Do("POST", "/admin/tenants/"+tenant.String()+"/move", w.cluster.OperatorKey, `{"to":"`+to+`"}`); r.Code != http.StatusAccepted {
			t.Fatalf("the move to %s: got %d %s", to, r.Code, r.Body)
		}
		apitest.WaitFor(t, "the arrival in "+to, func() bool {
			residence, _ := cells[to].Machine.Registry().Residence(tenant)
			return residence.Phase == tenancy.PhaseResident
		})
		w.login().count("[0]")
		inTx.send(tagCommit)
		inTx.send(tagReset)
		inTx.expect("FAILURE TransientError", "SUCCESS")
		idle.count("[0]")
	}
	inTx.beginAndCreate()
	inTx.send(tagCommit)
	inTx.expect("SUCCESS")

	idle.run("UNWIND [300000, 1, 20000, 300000] AS n RETURN apoc.text.repeat('x', n)") // large rows are relayed one at a time
	idle.send(tagPull, options("n", -1))
	idle.expect("SUCCESS", "RECORD", "RECORD", "RECORD", "RECORD", "SUCCESS")
	if held := home.Figure("nexus_queries_memory_bytes"); held != 0 {
		t.Errorf("the relay still counts %v bytes", held)
	}

	wrong, _ := w.dial(0, 0, 0, 5)
	revoked, err := cells["east"].Service.Components().Keys.Create(t.Context(), w.cluster.Operator(t, cells["east"]), keys.Spec{Tenant: tenant.String(), Name: "k", Permissions: tenancy.EveryPermission()})
	if err != nil {
		t.Fatal(err)
	}
	cells["east"].Do("POST", "/admin/keys/"+revoked.Record.ID+"/revoke", w.cluster.OperatorKey, "")
	wrong.send(tagHello, options("scheme", "bearer", "credentials", revoked.Text))
	wrong.expect("FAILURE Security")

	idle.run("CALL apoc.util.sleep(3600000)")
	idle.send(tagPull, options("n", -1))
	apitest.WaitFor(t, "the query to run", func() bool { return cells["east"].Figure("nexus_queries_running") == 1 })
	idle.send(tagReset)
	for range 2 { // what RUN and PULL get depends on when RESET arrives
		idle.receive()
	}
	idle.expect("SUCCESS")
	apitest.WaitFor(t, "RESET to end the query", func() bool { return cells["east"].Figure("nexus_queries_running") == 0 })

	inTx.beginAndCreate()
	w.cluster.Links.Isolate(cells["east"].Name)
	inTx.run("RETURN 1")
	inTx.expect("FAILURE TransientError")
	idle.send(tagBegin, options())
	idle.expect("FAILURE TransientError")
	w.cluster.Links.Heal(cells["east"].Name)
	idle.send(tagReset)
	idle.expect("SUCCESS")
	idle.count("[1]")
}
