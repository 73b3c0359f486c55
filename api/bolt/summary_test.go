package bolt_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// summary runs a statement and returns the answer after its rows.
func (c *rawClient) summary(text string, extra ...any) string {
	c.t.Helper()
	c.run(text, extra...)
	c.send(tagDiscard, options("n", -1))
	c.expect("SUCCESS")
	return c.receive()
}

func TestSummary_HasTheTypeOfTheQueryAfterExplainAndProfile(t *testing.T) {
	c := newWorld(t, 1).login()
	for text, want := range map[string]string{
		"MATCH (n) RETURN n": "r", "SHOW INDEXES": "r", "CALL db.labels()": "r",
		"MATCH (n) DETACH DELETE n": "w", "CALL () { CREATE () } IN TRANSACTIONS": "w", "FOREACH (i IN [1] | CREATE ())": "w",
		"CREATE (n) RETURN n": "rw", "CALL apoc.create.node(['A'], {})": "rw", "CALL apoc.cypher.doIt('RETURN 1', {})": "rw",
		"CALL apoc.periodic.iterate('RETURN 1 AS i', 'CREATE ()', {})": "rw",
		"CREATE INDEX IF NOT EXISTS FOR (n:A) ON (n.k)":                "s", "DROP CONSTRAINT none IF EXISTS": "s",
	} {
		check := func(how, got string) {
			if !strings.Contains(got, `"type":"`+want+`"`) {
				t.Errorf("%s, %s: got %s, want the type %s", text, how, got, want)
			}
		}
		check("run", c.summary(text))
		check("profiled", c.summary("PROFILE "+text))
		check("explained for reading", c.summary("EXPLAIN "+text, "mode", "r"))
		c.send(tagBegin, options("mode", "r"))
		c.expect("SUCCESS")
		check("explained in a transaction", c.summary("EXPLAIN "+text))
		c.send(tagCommit)
		c.expect("SUCCESS")
	}
}

func TestNotifications_AFilterEndsWithItsQueryOrTransaction(t *testing.T) {
	const (
		severity, categories = "notifications_minimum_severity", "notifications_disabled_classifications"
		text                 = "MATCH (a), (b) RETURN a, b"
	)
	w := newWorld(t, 1)
	c := w.login()
	check := func(what string, want bool, extra ...any) {
		t.Helper()
		if got := c.summary(text, extra...); strings.Contains(got, "CartesianProduct") != want {
			t.Errorf("%s: got %s, want a notification = %v", what, got, want)
		}
	}
	check("a query with a filter", false, severity, "OFF")
	check("the next query", true)
	c.send(tagBegin, options(severity, "WARNING"))
	c.expect("SUCCESS")
	check("in a transaction with a filter", false)
	c.send(tagCommit)
	c.expect("SUCCESS")
	check("after the transaction", true)

	c, _ = w.dial(0, 8, 8, 5)
	c.send(tagHello, options(categories, value.List([]value.Value{value.String("GENERIC")})))
	c.send(tagLogon, options("scheme", "bearer", "credentials", w.key))
	c.expect("SUCCESS", "SUCCESS")
	check("with another option than HELLO's", false, severity, "INFORMATION")
	check("with an empty list in place of HELLO's", true, categories, value.List(nil))
	check("with HELLO's filter again", false)
}

func TestTransaction_SaysThatItsQueryHasCommittedByItself(t *testing.T) {
	w := newWorld(t, 1)
	c := w.login()
	const batches = "CALL apoc.periodic.iterate('RETURN 1 AS i', 'CREATE (:Page)', {})"
	if got := c.summary(batches); strings.Contains(got, "CommittedOutsideTransaction") {
		t.Errorf("by itself: got %s", got)
	}
	c.send(tagBegin, options())
	c.expect("SUCCESS")
	if got := c.summary(batches); !strings.Contains(got, "CommittedOutsideTransaction") || !strings.Contains(got, "WARNING") {
		t.Errorf("got %s, want a warning", got)
	}
	c.run("RETURN missing")
	c.send(tagReset)
	c.expect("FAILURE those changes are not rolled back", "SUCCESS")

	// A driver would repeat the transaction after a refusal by the rate.
	p, n := w.useTenant("slow", tenancy.Limits{}), w.cluster.Nodes[0]
	c = w.login()
	c.send(tagBegin, options())
	c.expect("SUCCESS")
	c.summary(batches)
	none := tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(0), Burst: tenancy.LimitOf(0)}
	if _, err := n.Service.Components().Tenants.Update(w.context, w.cluster.Operator(t, n), tenants.Change{ID: p.Tenant().String(), Limits: &none}); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the new rate", func() bool { return n.Do("GET", "/stats", w.key, "").Code == http.StatusTooManyRequests })
	c.run("RETURN 1")
	if got := c.receive(); strings.Contains(got, "TransientError") || !strings.Contains(got, "those changes are not rolled back") {
		t.Errorf("got %s, want a failure that drivers do not repeat", got)
	}
}
