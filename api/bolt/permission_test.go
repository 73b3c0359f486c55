package bolt_test

import (
	"errors"
	"testing"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/tenancy"
)

// A key can do over Bolt what its functions allow, by itself and in a transaction, and nothing else; and it ends when it is
// revoked.
func TestPermissions_AreThoseOfTheKey(t *testing.T) {
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	operator := w.cluster.Operator(t, n)
	tenant, err := n.Service.Authenticate(w.key)
	if err != nil {
		t.Fatal(err)
	}
	statements := []struct {
		needs tenancy.Permission
		text  string
	}{
		{tenancy.PermissionCypherRead, "MATCH (n) RETURN count(n)"},
		{tenancy.PermissionCypherWrite, "CREATE (n) DELETE n"},
		{tenancy.PermissionCypherWrite, "CALL { CREATE (n) DELETE n }"},
		{tenancy.PermissionSchemaRead, "SHOW INDEXES"},
		{tenancy.PermissionSchemaWrite, "DROP INDEX none IF EXISTS"},
		{tenancy.PermissionSchemaWrite, "EXPLAIN CALL db.index.vector.createNodeIndex('v', 'N', 'v', 2, 'cosine')"},
		{tenancy.PermissionDatabaseWrite, "DROP DATABASE none IF EXISTS"},
	}
	for _, granted := range []tenancy.Permission{
		tenancy.PermissionCypherRead, tenancy.PermissionCypherWrite, tenancy.PermissionSchemaRead, tenancy.PermissionSchemaWrite, tenancy.PermissionDatabaseWrite, tenancy.PermissionStatsRead,
	} {
		only, err := tenancy.OnlyPermissions(granted.Name())
		if err != nil {
			t.Fatal(err)
		}
		made, err := n.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: tenant.Tenant().String(), Name: granted.Name(), Permissions: only})
		if err != nil {
			t.Fatal(err)
		}
		w.key = made.Text
		driver := w.driver("bolt", n)
		session := driver.NewSession(w.context, neo4j.SessionConfig{})
		for _, s := range statements {
			_, inTx := neo4j.ExecuteQuery(w.context, driver, s.text, nil, neo4j.EagerResultTransformer)
			result, alone := session.Run(w.context, s.text, nil)
			if alone == nil {
				_, alone = result.Consume(w.context)
			}
			for how, err := range map[string]error{"in a transaction": inTx, "alone": alone} {
				var failed *neo4j.Neo4jError
				forbidden := errors.As(err, &failed) && failed.Code == "Neo.ClientError.Security.Forbidden"
				if allowed := s.needs == granted; allowed && err != nil || !allowed && !forbidden {
					t.Errorf("a key with %s, %s, %s: got %v, want allowed = %v", granted.Name(), s.text, how, err, allowed)
				}
			}
		}
		if _, err := n.Service.Components().Keys.Revoke(t.Context(), operator, made.Record.ID); err != nil {
			t.Fatal(err)
		}
		_, err = session.Run(w.context, "RETURN 1", nil)
		var failed *neo4j.Neo4jError
		if !errors.As(err, &failed) || failed.Code != codeUnauthorized {
			t.Errorf("after its key was revoked a session got %v, want %s", err, codeUnauthorized)
		}
		_ = session.Close(w.context)
	}
}
