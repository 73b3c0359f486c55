package bolt_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// What programs ask to find out where they are is true of their key, and has nothing of another tenant.
func TestDiscovery_AnswersForTheKey(t *testing.T) {
	w := newWorld(t, 3)
	leader, follower := w.cluster.Leader(t), w.cluster.Follower(t)
	tenant := apitest.Authenticate(t, follower, w.key).Tenant().String()
	_, other := w.cluster.Tenant(t, "other")
	if _, err := leader.Service.CreateDatabase(t.Context(), apitest.Authenticate(t, leader, other), "foreign", nil); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "all nodes to be live", func() bool { all, _ := follower.Service.BoltAddresses(t.Context()); return len(all) == 3 })
	expect := func(driver neo4j.Driver, query, want string) {
		t.Helper()
		if got := fmt.Sprint(w.ask(driver, query, nil).Records[0].Values); got != "["+want+"]" {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
	driver, writer := w.driver("bolt", follower), leader.Service.BoltAddress()
	expect(driver, "CALL dbms.info() YIELD id", tenant)
	expect(driver, "SHOW SERVERS YIELD hosting, address RETURN hosting, count(DISTINCT address)", "[neo4j system] 3")
	expect(driver, "CALL dbms.cluster.overview() YIELD id, databases WHERE databases.neo4j = 'LEADER' RETURN collect(id), keys(databases)", "["+writer+"] [neo4j system]")
	expect(driver, "CALL dbms.routing.getRoutingTable({}, 'neo4j') YIELD servers RETURN servers[0].addresses, size(servers[1].addresses)", "["+writer+"] 3")
	for query, want := range map[string]string{
		"CALL dbms.routing.getRoutingTable({}, 'foreign')": "does not exist",
		"CALL dbms.listConnections()":                      "ProcedureNotFound",
		"CALL gds.node2vec.stream('g')":                    "use gds.fastRP",
		"SHOW USER other PRIVILEGES":                       "is not supported",
	} {
		if _, err := neo4j.ExecuteQuery(w.context, driver, query, nil, neo4j.EagerResultTransformer); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", query, err, want)
		}
	}
	if notes := w.run(driver, "CALL dbms.cluster.routing.getRoutingTable({})").GqlStatusObjects()[1:]; len(notes) != 1 || notes[0].RawClassification() != "DEPRECATION" {
		t.Errorf("a deprecated procedure has the notifications %v", notes)
	}

	for permissions, want := range map[string]string{
		"cypher.read":                             "[access traverse read] [neo4j]",
		"cypher.read cypher.write schema.read":    "[access match write token show_index show_constraint] [neo4j]",
		"cypher.read schema.write database.write": "[access traverse read create_index drop_index create_constraint drop_constraint create_database drop_database] [neo4j *]",
	} {
		only, err := tenancy.OnlyPermissions(strings.Fields(permissions)...)
		if err != nil {
			t.Fatal(err)
		}
		made, err := leader.Service.Components().Keys.Create(t.Context(), w.cluster.Operator(t, leader), keys.Spec{Tenant: tenant, Name: permissions, Permissions: only})
		if err != nil {
			t.Fatal(err)
		}
		w.key = made.Text
		expect(w.driver("bolt", leader), "SHOW USER PRIVILEGES YIELD action, graph RETURN collect(DISTINCT action), collect(DISTINCT graph)", want)
	}
}
