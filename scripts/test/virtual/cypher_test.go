package virtual

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/tenancy"
)

// wantCypher checks on each node of a cell which rules a key's reads and writes follow.
func (c *cell) wantCypher(t *testing.T, key string, want tenancy.Cypher) {
	t.Helper()
	time.Sleep(time.Second)
	for at := range c.Nodes {
		for text, neo4j := range map[string]string{
			"CREATE (n) SET n = {a: '1'}, n.a = toInteger(n.a) + 11 RETURN n.a": "[[12]]",
			"MATCH (n) RETURN n LIMIT 1":                                        `"4:nexus:`,
		} {
			if got := c.query(at, key, text); !got.ok() || strings.Contains(string(got.body), neo4j) != (want == tenancy.CypherNeo4j) {
				t.Errorf("%s on node %d: %s, want the rules of %s", text, at, got, want)
			}
		}
	}
}

func TestCypher_TheSettingFollowsItsTenant(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newService(t, 3)
		home, east := s.cells[0], s.addCell("east")
		shop, key := s.createIn(home, "shop")
		_, neighbour := s.createIn(home, "blog")
		home.must(t, key.Key, "CREATE ()")
		home.must(t, neighbour.Key, "CREATE ()")
		home.wantCypher(t, key.Key, tenancy.CypherNexus)
		set := func(cypher string) response {
			return s.operate(east, http.MethodPatch, "/admin/tenants/"+shop.ID, map[string]any{"cypher": cypher})
		}
		if got := set("memgraph"); got.code != refusal.BadRequest {
			t.Errorf("an unknown value: %s", got)
		}
		if set("neo4j").into(t, &shop); shop.Cypher != "neo4j" {
			t.Errorf("the tenant shows %q", shop.Cypher)
		}
		home.wantCypher(t, key.Key, tenancy.CypherNeo4j)
		home.wantCypher(t, neighbour.Key, tenancy.CypherNexus)
		s.move(shop.ID, east)
		east.wantCypher(t, key.Key, tenancy.CypherNeo4j)
		set("nexus").into(t, &shop)
		east.wantCypher(t, key.Key, tenancy.CypherNexus)
	})
}

func TestCypher_NewTenantsTakeTheNodesSetting(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) {
			o.Configure = func(_ string, c *api.Config) { c.Cypher = tenancy.CypherNeo4j }
		})
		home := s.cells[0]
		s.addCell("east")
		_, key := s.createIn(home, "shop")
		customer := s.register("ada", "pro")
		for _, key := range []string{key.Key, customer.key} {
			home.must(t, key, "CREATE ()")
			home.wantCypher(t, key, tenancy.CypherNeo4j)
		}
		home.recoverFrom(t, home.copyOf(t))
		home.wantCypher(t, key.Key, tenancy.CypherNeo4j)
		var old types.Tenant
		if s.operate(home, http.MethodPost, "/admin/tenants", map[string]any{"name": "old", "cypher": "nexus"}).into(t, &old); old.Cypher != "nexus" {
			t.Errorf("a tenant that asks for nexus has %q", old.Cypher)
		}
	})
}
