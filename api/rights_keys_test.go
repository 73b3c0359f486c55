package api_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

// TestRights_EachKeySeesItsOwnRows: users share a role, and read in turn on every node while rows change hands and rules change.
func TestRights_EachKeySeesItsOwnRows(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 1)
	other, nobody := r.derive(`"data_role": "member", "attributes": {"user": "hush", "unread": 1}`), r.derive(`"data_role": "member"`)
	for _, step := range []struct{ write, ann, other string }{
		{"RETURN 1", `["ann"]`, `["hush"]`},
		{"MATCH (d:Doc) SET d.owner = 'hush'", ``, `["hush"]["hush"]`},
		{"CREATE (:Doc:Sealed {owner: 'ann'}), (:Doc)", `["ann"]`, `["hush"]["hush"]`},
		{"DENY TRAVERSE ON GRAPH * NODES Sealed TO member", ``, `["hush"]["hush"]`},
		{"DROP INDEX owners; MATCH (d:Sealed) REMOVE d:Sealed", `["ann"]`, `["hush"]["hush"]`},
		{"DROP ROLE member; CREATE ROLE member", ``, ``},
	} {
		r.run(step.write)
		for _, r.node = range c.Nodes {
			r.want(r.ann, documents, step.ann)
			r.want(other, documents, step.other)
			r.want(nobody, documents, "")
		}
	}
	r.run("DROP ROLE member")
	r.wantRefusal(r.ann, "RETURN 1", "has no role")
}

func TestRights_OverBolt(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 3)
	for _, n := range c.Nodes {
		driver := succeeded(neo4j.NewDriver("bolt://"+n.BoltAddress, neo4j.BasicAuth("ann", r.ann, "")))
		result := succeeded(neo4j.ExecuteQuery(t.Context(), driver, everything, nil, neo4j.EagerResultTransformer))
		var got string
		for _, record := range result.Records {
			got += fmt.Sprint(record.Values)
		}
		if len(result.Records) != 4 || strings.Contains(strings.ToLower(got), hush) {
			t.Errorf("%s: got %s", n.Name, got)
		}
		if _, err := neo4j.ExecuteQuery(t.Context(), driver, "CREATE ()", nil, neo4j.EagerResultTransformer); err == nil {
			t.Errorf("%s has written", n.Name)
		}
		_ = driver.Close(t.Context())
	}
}

func TestRights_ATransactionNeedsTheSameRights(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	r := newRestricted(t, c, 1)
	r.run("CREATE ROLE guest")
	keys := []string{
		r.owner, r.derive(`"databases": ["default"]`), r.ann, r.derive(`"data_role": "member", "attributes": {"user": "hush"}`),
		r.derive(`"data_role": "member"`), r.derive(`"data_role": "guest", "attributes": {"user": "ann"}`),
	}
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, keys[len(keys)-1])
	}
	for i, key := range keys {
		own := mustBegin(t, c, key, transaction.TxSpec{})
		for j, other := range keys {
			if taken := (session{c: c, key: other, id: own.id}); i != j {
				_, err := taken.run(documents)
				wantCode(t, fmt.Sprintf("key %d reads in the transaction of key %d", j, i), err, apierror.NotFound)
				_, err = taken.commit()
				wantCode(t, fmt.Sprintf("key %d commits the transaction of key %d", j, i), err, apierror.NotFound)
			}
		}
		own.mustCommit(t)
	}
	snapshot := mustBegin(t, c, r.ann, transaction.TxSpec{})
	r.run("CREATE (:Doc {owner: 'ann'})")
	for range c.Nodes {
		snapshot.mustRun(t, documents, `["ann"]`)
	}
}

// TestRights_IdempotencyKeysAreNotShared: a recorded response of another key is not replayed.
func TestRights_IdempotencyKeysAreNotShared(t *testing.T) {
	t.Parallel()
	r := newRestricted(t, apitest.Start(t, 1), 1)
	const write = `{"query": "MATCH (d:Doc) SET d.seen = true RETURN d.owner"}`
	if got := r.node.Do("POST", "/cypher", r.owner, write, "Idempotency-Key", "k").Body.String(); !strings.Contains(got, hush) {
		t.Fatalf("got %s", got)
	}
	for body, want := range map[string]int{write: http.StatusForbidden, `{"query": "RETURN 1"}`: http.StatusOK} {
		if got := r.node.Do("POST", "/cypher", r.ann, body, "Idempotency-Key", "k"); got.Code != want || strings.Contains(got.Body.String(), hush) {
			t.Errorf("%s: got %d %s, want %d", body, got.Code, got.Body, want)
		}
	}
}

func TestRights_KeysAreNeverWiderThanAsked(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	r := newRestricted(t, c, 1)
	create := func(fields string) (int, string) {
		response := r.node.Do("POST", "/admin/keys", c.OperatorKey, fmt.Sprintf(`{"name": "k", "tenant_id": %q, %s}`, r.tenant, fields))
		return response.Code, response.Body.String()
	}
	for _, fields := range []string{
		`"data_role": ""`, `"data_role": null`, `"data_role": "*"`, `"attributes": {"user": "ann"}`, `"data_role": "member", "scope": "s"`,
		`"data_role": "member", "attributes": {"user": null}`, `"data_role": "member", "attributes": {"user": 1.5}`,
		`"data_role": "member", "allowed_functions": ["cypher.write"]`, `"data_role": "member", "allowed_functions": ["data.export"]`,
	} {
		if status, body := create(fields); status != http.StatusBadRequest {
			t.Errorf("a new key with %s: got %d %s", fields, status, body)
		}
		if got := said(r.node, "POST", "/keys/derived", r.owner, `{"name": "k", `+fields+`}`); !strings.HasPrefix(got, "400") {
			t.Errorf("a derived key with %s: got %s", fields, got)
		}
	}
	_, body := create(`"data_role": "member", "attributes": {"user": "ann"}`)
	rotated := fromJSON[types.Key](r.node.Do("POST", "/admin/keys/"+fromJSON[types.Key](body).KeyID+"/rotate", c.OperatorKey, "{}").Body.String())
	r.run("CREATE DATABASE old AS COPY OF neo4j")
	r.node.Stop(t)
	r.node.Restart(t)
	for _, key := range []string{r.ann, rotated.Key} {
		r.want(key, documents, `["ann"]`)
		r.wantRefusal(key, "USE old "+documents, "")
	}
}

func TestRights_TokensTakeTheirRoleFromClaims(t *testing.T) {
	t.Parallel()
	provider := oidctest.Start(t, nil)
	settings := api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "tenant", DataRoleClaim: "role", AttributeClaims: "user"}
	c := apitest.StartWith(t, 3, apitest.Options{TimeoutFactor: apitest.SteadyFactor, Configure: func(_ string, c *api.Config) { c.OAuth = &settings }})
	r := newRestricted(t, c, 1)
	token := func(role, user any) string {
		return provider.Token(map[string]any{"tenant": r.tenant.String(), "scope": "nexus.read nexus.write cypher.read cypher.write tx", "role": role, "user": user})
	}
	for _, r.node = range c.Nodes {
		r.want(token("member", "ann"), documents, `["ann"]`)
		r.want(token("member", "x\"\nuser\t\"hush"), documents, ``)
		r.want(token("member", nil), documents, ``)
		r.want(token("*", "ann"), documents, `["ann"]["hush"]`)
		r.wantRefusal(token("member", "ann"), "CREATE ()", "")
		for _, invalid := range []string{token(nil, "ann"), token("", "ann"), token([]string{"member", "*"}, "ann"), token("member", true)} {
			_, err := r.node.Service.Authenticate(invalid)
			wantCode(t, "a token without one valid role", err, apierror.InvalidToken)
		}
	}
	s := mustBegin(t, c, token("member", "ann"), transaction.TxSpec{})
	for range c.Nodes { // two of them forward the statement
		s.mustRun(t, documents, `["ann"]`)
	}
}

func TestRights_SchemaCommandsNeedSchemaWrite(t *testing.T) {
	t.Parallel()
	r := newRestricted(t, apitest.Start(t, 1), 1)
	writer := r.derive(`"allowed_functions": ["mcp.write_cypher", "mcp.execute_cypher", "mcp.upsert_graph", "mcp.remember", "cypher.write"]`)
	for _, text := range []string{
		"DROP INDEX owners", "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.name IS UNIQUE", "DROP ROLE member", "CALL db.roles.resume('member')", "CALL apoc.schema.assert({}, {})",
	} {
		r.wantRefusal(writer, text, "schema.write")
		for _, tool := range []string{"write_cypher", "execute_cypher"} {
			if got := said(r.node, "POST", "/mcp", writer, toolCall(tool, fmt.Sprintf(`{"query": %q}`, text))); !strings.Contains(got, "schema.write") {
				t.Errorf("%s with %s: got %s", text, tool, got)
			}
		}
	}
	r.want(r.owner, "SHOW INDEXES YIELD name WHERE name = 'owners'", `["owners"]`)
	if got := said(r.node, "POST", "/mcp", writer, toolCall("remember", `{"entities": [{"name": "Ann"}]}`)); !strings.Contains(got, "structuredContent") {
		t.Errorf("the memory cannot make its indexes: %s", got)
	}
}

func TestRights_NeedTheirFeatureLevel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}, Born: command.LevelRoles - 1})
		_, key := c.Tenant(t, "early")
		n := c.Nodes[0]
		for _, got := range []string{overHTTP(n, key, "CREATE ROLE member"), said(n, "POST", "/keys/derived", key, `{"name": "k", "data_role": "member"}`)} {
			if !strings.Contains(got, fmt.Sprint("level ", command.LevelRoles)) {
				t.Errorf("got %s, want a refusal that names the level", got)
			}
		}
	})
}
