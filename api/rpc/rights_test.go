package rpc_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/tenancy"
)

// restrictedArguments has the verbs that serve a key with a data role.
var restrictedArguments = map[string]string{
	"PING": ``, "HEALTH": ``, "CYPHER": `"MATCH (n) RETURN n, COUNT { (n)--() }"`, "NODE_GET_BY_EXT_ID": `"str:h2"`,
	"STATS": ``, "LABELS": ``, "REL_TYPES": ``, "PROPERTY_KEYS": ``, "INDEXES": ``, "DB_CURRENT": ``,
}

// restrictedKey returns a key of a new tenant that sees one node, beside some hidden ones.
func restrictedKey(t *testing.T, cluster *apitest.Cluster, hidden int) string {
	node := cluster.Leader(t)
	account, key := cluster.Tenant(t, fmt.Sprint("tenant", hidden))
	owner := (&world{t: t, node: node}).login(key)
	for _, text := range []string{
		"CREATE ROLE r", "GRANT MATCH {x} ON GRAPH * NODES A TO r", "CREATE INDEX i FOR (a:A) ON (a.x)",
		fmt.Sprintf("CREATE (a:A {x: 1, hush: %[1]d}) WITH a UNWIND range(1, %[1]d) AS i CREATE (a)-[:HUSH]->(:Hush {_id: 'str:h' + i})", hidden),
	} {
		owner.ask("CYPHER", `"`+text+`"`, `"rows"`)
	}
	binding := must(tenancy.Binding{}.Restrict(must(tenancy.NewRestriction("r", nil)), "default"))
	spec := keys.Spec{Tenant: account.ID.String(), Name: "k", Permissions: tenancy.EveryPermission(), Binding: binding}
	return must(node.Service.Components().Keys.Create(t.Context(), cluster.Operator(t, node), spec)).Text
}

// TestRights_EveryVerb: a verb refuses a key with a data role, or its answer does not depend on hidden data.
func TestRights_EveryVerb(t *testing.T) {
	cluster := start(t, 3, nil)
	keyA, keyB := restrictedKey(t, cluster, 1), restrictedKey(t, cluster, 3)
	varying := regexp.MustCompile(`"(bookmark|database_id|\w*time\w*)":("[^"]*"|[\d.e-]+)`)
	for _, node := range []*apitest.Node{cluster.Leader(t), cluster.Follower(t)} {
		apitest.Authenticate(t, node, keyB)
		w := &world{t: t, node: node}
		a, b := w.login(keyA), w.login(keyB)
		for name, verb := range rpc.Verbs {
			arguments, served := restrictedArguments[name]
			if !served {
				if verb.NeedsKey() {
					a.ask(name, `"default"`, "FUNCTION_NOT_ALLOWED")
				}
				continue
			}
			a.send(name, arguments)
			b.send(name, arguments)
			first, second := varying.ReplaceAllString(a.receive(), ""), varying.ReplaceAllString(b.receive(), "")
			if first != second || strings.Contains(strings.ToLower(first), "hush") || !strings.ContainsAny(first[:1], `{["`) {
				t.Errorf("%s on %s: got %s and %s", name, node.Name, first, second)
			}
		}
	}
}
