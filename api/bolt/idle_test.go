package bolt_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

func limited(limits socket.Limits) apitest.Options {
	return apitest.Options{Bolt: func(c *bolt.Config) { c.Limits = limits }}
}

// useTenant makes the world's key one of a new tenant with the free plan, changed by limits.
func (w *world) useTenant(name string, limits tenancy.Limits) tenancy.Principal {
	w.t.Helper()
	_, w.key = w.cluster.TenantWith(w.t, tenants.Spec{Name: name, Plan: "free", Limits: limits})
	return apitest.Authenticate(w.t, w.cluster.Nodes[0], w.key)
}

func (c *rawClient) run(text string, extra ...any) {
	c.t.Helper()
	c.send(tagRun, value.String(text), options(), options(extra...))
}

func TestConnections_AreSharedAmongTenants(t *testing.T) {
	w := newWorldWith(t, 1, limited(socket.Limits{Connections: 8}))
	w.login()
	w.login()
	third, _ := w.dial(0, 8, 8, 5)
	third.send(tagHello, options())
	third.send(tagLogon, options("scheme", "bearer", "credentials", w.key))
	third.expect("SUCCESS", "FAILURE "+codeBusy, "EOF")
	w.useTenant("other", tenancy.Limits{})
	w.login()
}

func TestConnections_KeepNoMoreThanTheirTenantsShare(t *testing.T) {
	const pool = 1 << 20
	large := strings.Repeat("x", 50<<10)
	for name, keep := range map[string]func(*rawClient){
		"tx_metadata":    func(c *rawClient) { c.send(tagBegin, options("tx_metadata", options("note", large))) },
		"unread rows":    func(c *rawClient) { c.run("UNWIND range(1, 1400) AS i RETURN i") },
		"an unread plan": func(c *rawClient) { c.run("EXPLAIN MATCH (`" + large + "`) RETURN 1") },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorldWith(t, 1, limited(socket.Limits{KeptBytes: pool}))
			var clients []*rawClient
			for answer := "SUCCESS"; !strings.Contains(answer, "share of this node's memory"); {
				if !strings.HasPrefix(answer, "SUCCESS") || len(clients) > pool/2/len(large)+2 {
					t.Fatalf("connection %d got %s", len(clients), answer)
				}
				c := w.login()
				clients = append(clients, c)
				keep(c)
				answer = c.receive()
				c.send(tagTelemetry, value.Int(1)) // is answered when the statement has ended
				if strings.HasPrefix(answer, "SUCCESS") {
					c.expect("SUCCESS")
				}
			}
			w.useTenant("other", tenancy.Limits{})
			other := w.login()
			keep(other)
			other.expect("SUCCESS")
			for _, c := range append(clients, other) {
				c.send(tagReset)
			}
			apitest.WaitFor(t, "the release of all memory", func() bool { return w.cluster.Nodes[0].Bolt.KeptBytes() == 0 })
		})
	}
}

func TestBegin_RefusesLargeOptions(t *testing.T) {
	c := newWorld(t, 1).login()
	large := strings.Repeat("x", bolt.MaxMetadataBytes)
	c.send(tagBegin, options("tx_metadata", options("note", large)))
	c.send(tagReset)
	c.run("USE neo4j RETURN 1", "db", large)
	c.expect("FAILURE tx_metadata may take at most 64 KiB", "SUCCESS", "FAILURE db is too long")
}

func TestBegin_CostsOneRequestWithOrWithoutAStatement(t *testing.T) {
	w := newWorld(t, 1)
	w.useTenant("small", tenancy.Limits{RequestsPerMonth: tenancy.LimitOf(3)})
	c := w.login()
	c.send(tagBegin, options())
	c.send(tagRollback)
	c.expect("SUCCESS", "SUCCESS")
	for range 2 {
		c.send(tagBegin, options())
		c.run("RETURN 1")
		c.send(tagCommit)
		c.expect("SUCCESS", "SUCCESS", "SUCCESS")
	}
	c.run("RETURN 1")
	c.expect("FAILURE PeriodExceeded")
}

// RESET needs no valid key, so it keeps no connection open.
func TestSession_ClosesWhenIdle(t *testing.T) {
	w := newWorldWith(t, 1, limited(socket.Limits{Idle: 50 * time.Millisecond}))
	c, _ := w.dial(0, 0, 0, 5)
	c.send(tagHello, options("scheme", "bearer", "credentials", w.key))
	apitest.WaitFor(t, "the end of the connection", func() bool {
		_, _ = c.conn.Write([]byte{0, 2, 0xB0, tagReset, 0, 0})
		return w.cluster.Nodes[0].Bolt.Connections() == 0
	})
}
