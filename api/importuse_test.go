package api_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// TestImportStep_ChecksStatementsLikeAnyOther sends steps through a follower, as a client does that has checked nothing.
func TestImportStep_ChecksStatementsLikeAnyOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		n := c.Follower(t)
		account, key := c.Tenant(t, "ann")
		plan := "unlimited"
		if _, err := n.Service.Components().Tenants.Update(t.Context(), c.Operator(t, n), tenants.Change{ID: account.ID.String(), Plan: &plan}); err != nil {
			t.Fatal(err)
		}
		must(t, n, key, "CREATE DATABASE scratch")
		keyBoundTo := func(databases []string, scope string) string {
			binding, err := tenancy.NewBinding(databases, scope)
			if err != nil {
				t.Fatal(err)
			}
			made, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), keys.Spec{
				Tenant: account.ID.String(), Name: "bound", Permissions: tenancy.EveryPermission(), Binding: binding,
			})
			if err != nil {
				t.Fatal(err)
			}
			return made.Text
		}
		bound, scoped := keyBoundTo([]string{"scratch"}, ""), keyBoundTo(nil, "notes")
		for _, test := range []struct {
			key, text string
			code      apierror.Code
			names     string
			counts    string // of the nodes in default and in scratch
		}{
			{key, "USE scratch CREATE ()", apierror.BadRequest, "USE", "[0][0]"},
			{key, "PROFILE USE scratch CREATE ()", apierror.BadRequest, "USE", "[0][0]"},
			{key, "USE graph.byName($name) CREATE ()", apierror.BadRequest, "USE", "[0][0]"},
			{key, "USE nowhere CREATE ()", apierror.BadRequest, "nowhere", "[0][0]"},
			{key, "USE system CREATE ()", apierror.BadRequest, "system", "[0][0]"},
			{key, "DROP DATABASE scratch", apierror.BadRequest, "DROP DATABASE", "[0][0]"},
			{key, "LOAD CSV FROM 'file:///a.csv' AS row CREATE ()", apierror.QuerySemantic, "LOAD CSV", "[0][0]"},
			{key, "USE Neo4j CREATE ()", "", "", "[2][0]"},
			{key, "EXPLAIN CREATE ()", "", "", "[1][0]"},
			{key, "PROFILE CREATE ()", "", "", "[2][0]"},
			{bound, "USE neo4j CREATE ()", apierror.FunctionNotAllowed, "bound", "[0][0]"},
			{bound, "USE scratch CREATE ()", "", "", "[0][2]"},
			{scoped, "CREATE ()", apierror.FunctionNotAllowed, "data.import", "[0][0]"},
		} {
			var b step.Builder
			for _, text := range []string{"CREATE ()", test.text} {
				b.Add(&record.Record{Kind: record.Statement, Names: []string{text}, Keys: []string{"name"}, Values: []value.Value{value.String("scratch")}})
			}
			_, err := n.Service.Transfers().ImportStep(t.Context(), bulk.Transfer{Principal: apitest.Authenticate(t, n, test.key)}, step.Step{Data: b.Data(nil)})
			if code(err) != test.code || err != nil && !strings.Contains(err.Error(), test.names) {
				t.Errorf("%s: got %v, want the code %q and the text %q", test.text, err, test.code, test.names)
			}
			counts := ""
			for _, database := range []string{"neo4j", "scratch"} {
				counts += string(must(t, n, key, "USE "+database+" MATCH (n) DELETE n RETURN count(*)").rows[0])
			}
			if counts != test.counts {
				t.Errorf("%s: default and scratch have %s nodes, want %s", test.text, counts, test.counts)
			}
		}
	})
}
