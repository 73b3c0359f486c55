package bolt_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

func TestSession_OfBolt44GetsThePatchAndNotifications(t *testing.T) {
	w := newWorld(t, 1)
	c, _ := w.dial(0, 0, 4, 4)
	c.send(tagHello, options("scheme", "bearer", "credentials", w.key, "patch_bolt", value.List([]value.Value{value.String("utc")})))
	c.expect("SUCCESS utc")
	c.run("EXPLAIN MATCH (a), (b) RETURN a, b")
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS")
	if got := c.receive(); !strings.Contains(got, "notifications") || !strings.Contains(got, "Statement.CartesianProduct") || strings.Contains(got, "statuses") {
		t.Errorf("got %s, want a notification in place of the statuses of Bolt 5.6", got)
	}
}

// py2neo offers no later version.
func TestSession_OfBolt43RoutesByName(t *testing.T) {
	w := newWorld(t, 1)
	c, _ := w.dial(0, 3, 3, 4)
	c.send(tagHello, options("scheme", "basic", "principal", "neo4j", "credentials", w.key))
	c.expect("SUCCESS")
	c.run("RETURN 43")
	c.send(tagPull, options("n", -1))
	c.expect("SUCCESS")
	c.expect("RECORD 43")
	c.expect("SUCCESS")
	c.send(tagRoute, options(), value.List(nil), value.Null)
	c.expect("SUCCESS WRITE")
	c.send(tagRoute, options(), value.List(nil), value.String("missing"))
	c.expect("FAILURE DatabaseNotFound")
}

// neo4rs and golang-migrate offer no later versions. Drivers of these versions route by a procedure.
func TestSession_OfBolt40To42RunsTransactions(t *testing.T) {
	w := newWorld(t, 1)
	for minor := range byte(3) {
		c, _ := w.dial(0, 0, minor, 4)
		c.send(tagHello, options("scheme", "basic", "principal", "neo4j", "credentials", w.key))
		c.expect("SUCCESS")
		c.send(tagBegin, options("bookmarks", value.List([]value.Value{value.String("FB:kcwQAAECAwQFBgcICQoLDA0ODwGQ")})))
		c.expect("SUCCESS")
		c.send(tagCommit)
		c.expect("SUCCESS bookmark")
		c.run("CALL dbms.routing.getRoutingTable({}, null) YIELD servers RETURN servers[0].role")
		c.send(tagPull, options("n", -1))
		c.expect("SUCCESS")
		c.expect("RECORD WRITE")
		c.expect("SUCCESS")
		c.send(tagRoute, options(), value.List(nil), value.Null)
		c.expect("FAILURE Request.Invalid")
	}
}
