package bolt_test

import (
	"errors"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// TestBoundKey_HasItsHomeDatabase: a routing driver asks for the home database, and then names it in every request.
func TestBoundKey_HasItsHomeDatabase(t *testing.T) {
	w := newWorldWith(t, 3, apitest.Options{TimeoutFactor: 4})
	follower := w.cluster.Follower(t)
	owner := w.driver("bolt", follower)
	w.run(owner, "CREATE DATABASE sales")
	sales, _ := tenancy.NewBinding([]string{"sales"}, "")
	made, err := follower.Service.Components().Keys.Derive(w.context, apitest.Authenticate(t, follower, w.key), keys.DerivedSpec{Name: "k", Permissions: tenancy.EveryPermission(), Binding: sales}, nil)
	if err != nil {
		t.Fatal(err)
	}
	w.key = made.Text
	for _, n := range w.cluster.Nodes {
		apitest.Authenticate(t, n, w.key)
	}
	for _, scheme := range []string{"bolt", "neo4j"} {
		driver := w.driver(scheme, follower)
		for _, summary := range []neo4j.ResultSummary{w.run(driver, "CREATE (:Sale)"), w.ask(driver, "CREATE (:Sale)", nil).Summary} {
			if got := summary.Database().Name(); got != "sales" {
				t.Errorf("%s: wrote to %q, want sales", scheme, got)
			}
		}
		for query, database := range map[string]string{"MATCH (n) RETURN n": "neo4j", "CREATE (:Sale)": "default", "USE neo4j MATCH (n) RETURN n": ""} {
			_, err := neo4j.ExecuteQuery(w.context, driver, query, nil, neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase(database))
			if failed, ok := errors.AsType[*neo4j.Neo4jError](err); !ok || database != "" && failed.Code != "Neo.ClientError.Security.Forbidden" {
				t.Errorf("%s: %s in %q: got %v, want it forbidden", scheme, query, database, err)
			}
		}
	}
	if got := w.ask(owner, "MATCH (n) RETURN count(n)", nil).Records[0].Values[0]; got != int64(0) {
		t.Errorf("the default database has %v nodes, want none", got)
	}
}
