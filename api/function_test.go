package api_test

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/tenancy"
)

// A frontend may require its own function instead of the plan's, and may allow only reads. The leader applies the same rules.
func TestCypher_AsksForTheFrontendsOwnFunction(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	account, _ := c.Tenant(t, "ann")
	leader, follower := c.Leader(t), c.Follower(t)
	key := func(functions ...string) string {
		t.Helper()
		allowed, err := tenancy.OnlyPermissions(functions...)
		if err != nil {
			t.Fatal(err)
		}
		made, err := leader.Service.Components().Keys.Create(t.Context(), c.Operator(t, leader), keys.Spec{
			Tenant: account.ID.String(), Name: "k", Permissions: allowed,
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range c.Nodes {
			apitest.Authenticate(t, n, made.Text)
		}
		return made.Text
	}
	tools, queries := key("mcp.write_cypher", "mcp.read_cypher"), key("cypher.write", "cypher.read")
	write, read := tenancy.PermissionMCPWriteCypher, tenancy.PermissionMCPReadCypher
	for _, n := range []*apitest.Node{leader, follower} {
		for _, one := range []struct {
			name, key, query string
			permission       tenancy.Permission
			readOnly         bool
			want             apierror.Code
		}{
			{"a tool's write", tools, "CREATE (:A)", write, false, ""},
			{"a tool's read", tools, "MATCH (n) RETURN count(n)", read, true, ""},
			{"a tool's key at /cypher", tools, "CREATE (:A)", tenancy.Permission{}, false, apierror.FunctionNotAllowed},
			{"another key's tool", queries, "CREATE (:A)", write, false, apierror.FunctionNotAllowed},
			{"a write of a reader", tools, "MATCH (n) SET n.x = 1", read, true, apierror.BadRequest},
			{"an index of a reader", tools, "CREATE INDEX FOR (a:A) ON (a.x)", read, true, apierror.BadRequest},
			{"a write behind a union", tools, "RETURN 1 AS x UNION CREATE (a:A) RETURN 2 AS x", read, true, apierror.BadRequest},
			{"a write in a subquery", tools, "CALL { CREATE (:A) } RETURN 1", read, true, apierror.BadRequest},
		} {
			_, err := ask(n, one.key, statement.Request{Query: one.query, Permission: one.permission, ReadOnly: one.readOnly})
			var refused *apierror.Error
			if errors.As(err, &refused); err == nil && one.want != "" || err != nil && (refused == nil || refused.Code != one.want) {
				t.Errorf("%s on %s: got %v, want %q", one.name, n.Name, err, one.want)
			}
		}
	}
	if got := must(t, leader, queries, "MATCH (n) RETURN count(n)").text(); got != "[2]" {
		t.Errorf("got %s nodes, want 2 from the allowed writes", got)
	}
}

// The text that a procedure runs does no more than the key may, whatever runs it.
func TestCypher_InnerQueriesNeedTheSameFunction(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	account, writer := c.Tenant(t, "ann")
	n := c.Leader(t)
	reads, err := tenancy.OnlyPermissions("cypher.read")
	if err != nil {
		t.Fatal(err)
	}
	made, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), keys.Spec{Tenant: account.ID.String(), Name: "reader", Permissions: reads})
	if err != nil {
		t.Fatal(err)
	}
	apitest.Authenticate(t, n, made.Text)
	for text, want := range map[string]apierror.Code{
		"CALL apoc.cypher.run('RETURN 1 AS x', {})":                                                                 "",
		"CALL apoc.cypher.run('CREATE (n) RETURN n', {})":                                                           apierror.QuerySemantic,
		"CALL apoc.when(true, 'CREATE (n) RETURN n')":                                                               apierror.QuerySemantic,
		"RETURN apoc.cypher.runFirstColumnMany('CREATE (n) RETURN n', {}) AS n":                                     apierror.QuerySemantic,
		"CALL apoc.cypher.run('CALL apoc.cypher.doIt(\"CREATE (n) RETURN n\", {})', {})":                            apierror.QuerySemantic,
		"CALL apoc.cypher.run('CREATE INDEX FOR (n:A) ON (n.x)', {})":                                               apierror.QuerySemantic,
		"CALL apoc.cypher.doIt('RETURN 1 AS x', {})":                                                                apierror.FunctionNotAllowed,
		"CALL apoc.do.when(false, 'CREATE (n) RETURN n')":                                                           apierror.FunctionNotAllowed,
		"CALL apoc.periodic.iterate('RETURN 1 AS x', 'RETURN 1', {})":                                               apierror.FunctionNotAllowed,
		"CALL apoc.merge.node(['A'], {x: 1})":                                                                       apierror.FunctionNotAllowed,
		"EXPLAIN CALL apoc.merge.node(['A'], {x: 1})":                                                               "",
		"RETURN 1 AS x UNION CALL apoc.cypher.doIt('CREATE (n) RETURN 1 AS x', {}) YIELD value RETURN value.x AS x": apierror.FunctionNotAllowed,
	} {
		_, err := ask(n, made.Text, statement.Request{Query: text})
		var refused *apierror.Error
		if errors.As(err, &refused); err == nil && want != "" || err != nil && (refused == nil || refused.Code != want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
	if got := must(t, n, writer, "MATCH (n) RETURN count(n)").text(); got != "[0]" {
		t.Errorf("got %s nodes, want none from a key that only reads", got)
	}
}

// A key that may only see the schema finds no nodes by functions, which run where no pattern can.
func TestCypher_FunctionsFindNothingBesideTheSchema(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	account, writer := c.Tenant(t, "ann")
	n := c.Leader(t)
	schema, err := tenancy.OnlyPermissions("schema.read")
	if err != nil {
		t.Fatal(err)
	}
	made, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), keys.Spec{Tenant: account.ID.String(), Name: "schema", Permissions: schema})
	if err != nil {
		t.Fatal(err)
	}
	apitest.Authenticate(t, n, made.Text)
	must(t, n, writer, "CREATE INDEX FOR (a:A) ON (a.x)")
	must(t, n, writer, "CREATE (:A {x: 'secret'})")
	for _, f := range []string{
		"apoc.map.fromNodes('A', 'x')", "apoc.nodes.relationship.types([0])", "apoc.nodes.relationships.exist(['n:0'])",
		"apoc.cypher.runFirstColumnMany('MATCH (n) RETURN n.x', {})",
	} {
		got, err := ask(n, made.Text, statement.Request{Query: "SHOW INDEXES YIELD name RETURN " + f})
		var refused *apierror.Error
		if !errors.As(err, &refused) || refused.Code != apierror.QuerySemantic {
			t.Errorf("%s: got %v, %v, want an error", f, got, err)
		}
	}
}
