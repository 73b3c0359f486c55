package api_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/tenancy"
)

func TestCypher_IndexesAndConstraintsNeedSchemaRead(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	account, full := c.Tenant(t, "acme")
	must(t, n, full, "CREATE CONSTRAINT hidden FOR (a:A) REQUIRE a.k IS UNIQUE")
	must(t, n, full, "CREATE (:A {k: 1})")
	permissions, err := tenancy.OnlyPermissions("cypher.read", "cypher.write")
	if err != nil {
		t.Fatal(err)
	}
	limited, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), keys.Spec{Tenant: account.ID.String(), Name: "data", Permissions: permissions})
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		"SHOW INDEXES", "CALL apoc.schema.nodes()", "CALL apoc.schema.relationships()",
		"RETURN apoc.schema.node.indexExists('A', ['k'])", "RETURN apoc.schema.node.constraintExists('A', ['k'])",
		"RETURN apoc.schema.relationship.indexExists('R', ['k'])", "RETURN apoc.schema.relationship.constraintExists('R', ['k'])",
		"CALL apoc.cypher.run('CALL apoc.schema.nodes()', {})", "CALL apoc.schema.nodes() YIELD name CREATE (:Copy {name: name})",
	} {
		_, err := ask(n, limited.Text, statement.Request{Query: text})
		wantSaid(t, text, err, apierror.FunctionNotAllowed, "schema.read")
		must(t, n, full, text)
	}
	for _, text := range []string{"CALL db.schema.visualization()", "CALL apoc.meta.graph()", "CALL apoc.refactor.rename.label('A', 'B', [0]) YIELD constraints RETURN constraints"} {
		if without := must(t, n, limited.Text, text).text(); strings.Contains(without, "(k)") {
			t.Errorf("%s shows the constraint: %s", text, without)
		}
		if with := must(t, n, full, text).text(); !strings.Contains(with, "(k)") {
			t.Errorf("%s lacks the constraint: %s", text, with)
		}
	}
	const flags = "CALL apoc.meta.data() YIELD label, unique, index WHERE label = 'A' RETURN unique, index"
	if with, without := must(t, n, full, flags).text(), must(t, n, limited.Text, flags).text(); with != "[true,true]" || without != "[null,null]" {
		t.Errorf("apoc.meta.data: got %s with the permission and %s without", with, without)
	}
	if got := must(t, n, limited.Text, "CALL apoc.meta.schema()").text(); !strings.Contains(got, `"indexed":null`) {
		t.Errorf("apoc.meta.schema: got %s", got)
	}
}

func TestCypher_ShowAmongOtherClausesNeedsThePermissionsOfAll(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	account, full := c.Tenant(t, "acme")
	must(t, n, full, "CREATE INDEX hidden FOR (a:A) ON (a.k)")
	must(t, n, full, "CREATE (:A {k: 'secret'})")
	keyWith := func(names ...string) string {
		permissions, err := tenancy.OnlyPermissions(names...)
		if err != nil {
			t.Fatal(err)
		}
		key, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), keys.Spec{Tenant: account.ID.String(), Name: names[0], Permissions: permissions})
		if err != nil {
			t.Fatal(err)
		}
		return key.Text
	}
	data, schema := keyWith("cypher.read", "cypher.write"), keyWith("schema.read")
	must(t, n, schema, "UNWIND [1, 2] AS i SHOW INDEXES YIELD name RETURN i, name")
	for _, text := range []string{
		"SHOW INDEXES YIELD name MATCH (a:A) RETURN name, a.k", "MATCH (a:A) CALL () { SHOW INDEXES YIELD name RETURN name } RETURN name, a.k",
		"SHOW INDEXES YIELD name RETURN name, COLLECT { MATCH (a:A) RETURN a.k }", "SHOW INDEXES YIELD name CREATE (:Copy {name: name})",
		"SHOW INDEXES YIELD name CALL db.labels() YIELD label RETURN name, label", "SHOW INDEXES YIELD name RETURN name, gds.util.asNode(0).k",
		"SHOW INDEXES YIELD name SHOW DATABASES YIELD name AS database RETURN name, database",
	} {
		must(t, n, full, text)
		_, err := ask(n, data, statement.Request{Query: text})
		wantSaid(t, text, err, apierror.FunctionNotAllowed, "schema.read")
		_, err = ask(n, schema, statement.Request{Query: text})
		wantSaid(t, text, err, apierror.FunctionNotAllowed, "cypher.")
	}
	for _, function := range []string{"apoc.map.fromNodes('A', 'k')", "apoc.cypher.runFirstColumnSingle('MATCH (a:A) RETURN a.k', {})", "apoc.meta.nodes.count(['A'])"} {
		if got, err := ask(n, schema, statement.Request{Query: "SHOW INDEXES YIELD name RETURN " + function}); err == nil {
			t.Errorf("%s reads the graph with schema.read alone: %s", function, got.text())
		}
	}
}
