package bolt_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

func (w *world) move(key string, to *apitest.Node, name string) {
	w.t.Helper()
	tenant := apitest.Authenticate(w.t, w.cluster.Nodes[0], key).Tenant()
	if r := w.cluster.Nodes[0].Do("POST", "/admin/tenants/"+tenant.String()+"/move", w.cluster.OperatorKey, `{"to":"`+name+`"}`); r.Code != http.StatusAccepted {
		w.t.Fatalf("the move to %s: got %d %s", name, r.Code, r.Body)
	}
	apitest.WaitFor(w.t, "the arrival in "+name, func() bool {
		residence, _ := to.Machine.Registry().Residence(tenant)
		return residence.Phase == tenancy.PhaseResident
	})
}

// TestDriver_ServesTenantsOfTwoCellsInTurn uses ExecuteQuery, which shares the bookmarks of all tenants.
func TestDriver_ServesTenantsOfTwoCellsInTurn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	var keys []string
	for i := range 4 {
		_, key := w.cluster.Tenant(t, fmt.Sprint("customer", i))
		keys = append(keys, key)
	}
	home, east := w.cluster.Nodes[0], w.cluster.AddCell(t, 1, "east").Nodes[0]
	for _, key := range keys[2:] {
		w.move(key, east, "east")
	}
	driver, connections := w.driver("bolt", home), 0.0
	for round := range 10 {
		for i, key := range keys {
			result, err := neo4j.ExecuteQuery(w.context, driver, "CREATE (:Mark {of: $i}) WITH 1 AS one MATCH (m) RETURN collect(DISTINCT m.of), count(m)", map[string]any{"i": i},
				neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithAuthToken(neo4j.BasicAuth("neo4j", key, "")))
			if err != nil || fmt.Sprint(result.Records[0].Values) != fmt.Sprintf("[[%d] %d]", i, round+1) {
				t.Fatalf("round %d of tenant %d: got %v, %v", round, i, result, err)
			}
			if i == 0 && round > 0 { // the session is at the home
				connections += east.Figure("nexus_bolt_connections")
			}
		}
	}
	if connections < 5 {
		t.Errorf("east had %v connections between its sessions in nine rounds, want about one each time", connections)
	}
}

func TestSession_PassesOverForeignBookmarks(t *testing.T) {
	w := newWorld(t, 1)
	n, c := w.cluster.Nodes[0], w.login()
	other, _ := w.cluster.Tenant(t, "other")
	for name, foreign := range map[string]string{
		"another tenant":  w.cluster.Bookmark(t, other.ID, bookmark.Position{Epoch: n.Machine.Epoch(), Index: 1 << 40}),
		"another history": w.cluster.Bookmark(t, apitest.Authenticate(t, n, w.key).Tenant(), bookmark.Position{Epoch: n.Machine.Epoch() + 1, Index: 1 << 40}),
	} {
		list := value.List([]value.Value{value.String(foreign)})
		c.run("RETURN 1", "bookmarks", list)
		c.send(tagPull, options("n", -1))
		c.send(tagBegin, options("bookmarks", list))
		c.send(tagCommit)
		c.expect("SUCCESS", "RECORD [1]", "SUCCESS", "SUCCESS", "SUCCESS bookmark")
		if r := n.Do("POST", "/db/neo4j/query/v2", w.key, `{"statement":"RETURN 1","bookmarks":["`+foreign+`"]}`); r.Code != http.StatusAccepted {
			t.Errorf("%s over the Query API: got %s", name, r.Body)
		}
		if r := n.Do("POST", "/cypher", w.key, `{"query":"RETURN 1","bookmark":"`+foreign+`"}`); !strings.Contains(r.Body.String(), "BOOKMARK_INVALID") {
			t.Errorf("%s over /cypher: got %s", name, r.Body)
		}
	}
	c.run("RETURN 1", "bookmarks", value.List([]value.Value{value.String("nxb_short")}))
	c.expect("FAILURE InvalidBookmark")
}

// TestSession_LeavesNothingOnAConnectionBetweenCells logs off in every state, and on again for another tenant.
func TestSession_LeavesNothingOnAConnectionBetweenCells(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	_, other := w.cluster.Tenant(t, "other")
	east := w.cluster.AddCell(t, 1, "east").Nodes[0]
	w.move(w.key, east, "east")
	w.move(other, east, "east")
	c, _ := w.dial(0, 0, 4, 5)
	c.send(tagHello, options())
	c.expect("SUCCESS")
	logon := func(key string) {
		c.send(tagLogon, options("scheme", "bearer", "credentials", key))
		c.expect("SUCCESS")
	}
	for name, leave := range map[string]func(){
		"idle":           func() { c.count("[0]") },
		"in transaction": func() { c.beginAndCreate() },
		"kept rows":      func() { c.run("RETURN 'secret'"); c.expect("SUCCESS") },
		"running query":  func() { c.run("UNWIND range(1, 1000000) AS i RETURN 'secret'"); c.expect("SUCCESS") },
	} {
		t.Log(name)
		logon(w.key)
		leave()
		c.send(tagLogoff)
		c.expect("SUCCESS")
		logon(other)
		c.count("[0]")
		c.send(tagLogoff)
		c.expect("SUCCESS")
		logon(w.key)
		c.send(tagPull, options("n", -1))
		c.expect("FAILURE")
		c, _ = w.dial(0, 0, 4, 5)
		c.send(tagHello, options())
		c.expect("SUCCESS")
	}
	logon(other)
	c.send(tagLogoff)
	c.expect("SUCCESS")
	apitest.WaitFor(t, "the release of kept memory", func() bool { return east.Figure("nexus_bolt_kept_bytes") == 0 })
	east.Stop(t) // which closes the spare connection
	east.Restart(t)
	apitest.Authenticate(t, east, other)
	logon(other)
	c.count("[0]")
}

func TestChanges_AreInTheOrderOfTheCommits(t *testing.T) {
	w := newWorld(t, 1)
	n, driver := w.cluster.Nodes[0], w.driver("bolt", w.cluster.Nodes[0])
	w.run(driver, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'")
	cursor := w.ask(driver, "CALL db.cdc.current()", nil).Records[0].Values[0]
	for _, isolation := range []string{"serializable", "read-committed"} {
		if r := n.Do("PATCH", "/admin/tenants/"+apitest.Authenticate(t, n, w.key).Tenant().String(), w.cluster.OperatorKey, `{"isolation":"`+isolation+`"}`); r.Code != http.StatusOK {
			t.Fatal(r.Body)
		}
		clients := map[string]*rawClient{"Early": w.login(), "Late": w.login()}
		for _, label := range []string{"Early", "Late"} {
			c := clients[label]
			c.send(tagBegin, options("tx_metadata", options("by", label)))
			c.run("CREATE (:" + label + ")")
			c.send(tagPull, options("n", -1))
			c.expect("SUCCESS", "SUCCESS", "SUCCESS")
		}
		for _, label := range []string{"Late", "Early"} {
			clients[label].send(tagCommit)
			clients[label].expect("SUCCESS")
			const poll = "CALL db.cdc.query($from) YIELD id, event, metadata RETURN id, event.labels[0] + metadata.txMetadata.by + metadata.connectionType"
			found := w.ask(driver, poll, map[string]any{"from": cursor}).Records
			if len(found) != 1 || found[0].Values[1] != label+label+"bolt" {
				t.Fatalf("%s: after the commit of %s, the reader got %v", isolation, label, found)
			}
			cursor = found[0].Values[0]
		}
	}
}
