package rpc_test

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/tenancy"
)

func TestConnections_AreSharedAmongTenants(t *testing.T) {
	cluster := start(t, 1, func(c *rpc.Config) { c.Limits.Connections = 8 })
	w := newWorld(t, cluster, cluster.Nodes[0])
	_, other := cluster.Tenant(t, "other")
	first := w.login(w.key)
	w.login(w.key).ask("PING", "", "PONG")
	third := w.dial()
	third.ask("AUTH", `"`+w.key+`"`, "OVERLOADED: connections")
	third.ask("PING", "", "OVERLOADED: connections")
	neighbour := w.login(other)
	neighbour.ask("PING", "", "PONG")
	_, _ = first.Close(), neighbour.Close()
	apitest.WaitFor(t, "the end of a connection", func() bool { return w.node.RPC.Connections() == 2 })
	third.ask("PING", "", "PONG")
}

func TestConnections_CloseWhenIdleUnlessTheyHaveSwitchedTheirDatabase(t *testing.T) {
	var limits socket.Limits
	cluster := start(t, 1, func(c *rpc.Config) { c.Limits = limits })
	w := newWorld(t, cluster, cluster.Nodes[0])
	w.login(w.key).ask("DB_CREATE", `"second"`, "success")
	key := w.keyWith(func(tenancy.Permission) bool { return true })
	limits = socket.Limits{Idle: 100 * time.Millisecond}
	w.restart()
	var switched *client
	apitest.WaitFor(t, "a switch within the idle timeout", func() bool {
		switched = w.dial()
		must(switched.Write(append(frame(1, "AUTH", `"`+key.Text+`"`), frame(2, "DB_USE", `"second"`)...)))
		authenticated := switched.receive() != "closed"
		return authenticated && switched.receive() != "closed"
	})
	for range 2 {
		w.login(w.key).expect("closed")
	}
	switched.ask("PING", "", "PONG")
	must(w.node.Service.Components().Keys.Revoke(t.Context(), w.operator, key.Record.ID))
	switched.expect("closed")
}
