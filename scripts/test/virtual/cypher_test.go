package virtual

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// wantCypher checks on each node of a cell which element ids a key's reads and writes get.
func (c *cell) wantCypher(t *testing.T, key string, want tenancy.Cypher) {
	t.Helper()
	time.Sleep(time.Second)
	for at := range c.Nodes {
		for text, neo4j := range map[string]string{
			"CREATE (n) RETURN elementId(n)": `"4:nexus:`,
			"MATCH (n) RETURN n LIMIT 1":     `"4:nexus:`,
		} {
			if got := c.query(at, key, text); !got.ok() || strings.Contains(string(got.body), neo4j) != (want == tenancy.CypherNeo4j) {
				t.Errorf("%s on node %d: %s, want the ids of %s", text, at, got, want)
			}
		}
	}
}

func TestCypher_TheSettingFollowsItsTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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
		if got := set("memgraph"); got.code != apierror.BadRequest {
			t.Errorf("an unknown value: %s", got)
		}
		if got := set("neo4j"); got.code != apierror.Conflict || !set("nexus").ok() {
			t.Errorf("with nodes, the other value gets %s, or the present one is refused", got)
		}
		home.must(t, key.Key, "MATCH (n) DELETE n")
		if set("neo4j").into(t, &shop); shop.Cypher != "neo4j" {
			t.Errorf("the tenant shows %q", shop.Cypher)
		}
		home.must(t, key.Key, "CREATE ()")
		home.wantCypher(t, key.Key, tenancy.CypherNeo4j)
		home.wantCypher(t, neighbour.Key, tenancy.CypherNexus)
		s.move(shop.ID, east)
		east.wantCypher(t, key.Key, tenancy.CypherNeo4j)
		if got := set("nexus"); got.code != apierror.Conflict {
			t.Errorf("with nodes in another cell: %s", got)
		}
	})
}

func TestCypher_NewTenantsTakeTheNodesSetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) {
			o.Configure = func(_ string, c *api.Config) { c.TenantSettings.Cypher = new(tenancy.CypherNeo4j) }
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

func TestCypher_AnImportRefusesElementIDsOfTheOtherForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		s.addCell("east")
		_, source := s.createIn(home, "source")
		home.must(t, source.Key, "CREATE (n:B:A) SET n.links = [elementId(n)]")
		for _, format := range []string{"jsonl", "csv", "cypher", "graphml"} {
			export := home.Nodes[0].Do(http.MethodGet, "/export?format="+format, source.Key, "").Body.String()
			for _, form := range []string{"nexus", "neo4j"} {
				target, key := s.createIn(home, format+"-"+form)
				s.operate(home, http.MethodPatch, "/admin/tenants/"+target.ID, map[string]any{"cypher": form}).into(t, &target)
				got := home.Nodes[0].Do(http.MethodPost, "/ingest?format="+format, key.Key, export)
				if refused := strings.Contains(got.Body.String(), "--cypher nexus"); refused != (form == "neo4j") {
					t.Errorf("%s into %s: got %d %s", format, form, got.Code, got.Body)
				} else if refused {
					home.Nodes[0].Do(http.MethodPost, "/ingest?on_error=skip&format="+format, key.Key, export)
				}
				if got := home.query(0, key.Key, "MATCH (n) RETURN labels(n), n.links"); !strings.Contains(string(got.body), `[[["B","A"],["n:0"]]]`) {
					t.Errorf("%s into %s: the tenant has %s", format, form, got)
				}
			}
		}
	})
}

func TestCypher_AChangeOfTheFormFailsAnOpenTransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		s.addCell("east")
		shop, key := s.createIn(home, "shop")
		var begun types.Transaction
		if got := home.Nodes[0].Do(http.MethodPost, "/tx", key.Key, "{}"); json.Unmarshal(got.Body.Bytes(), &begun) != nil {
			t.Fatalf("got %d %s", got.Code, got.Body)
		}
		home.Nodes[0].Do(http.MethodPost, "/tx/"+begun.ID, key.Key, `{"query": "CREATE (n) SET n.self = elementId(n)"}`)
		s.operate(home, http.MethodPatch, "/admin/tenants/"+shop.ID, map[string]any{"cypher": "neo4j"}).into(t, &shop)
		if got := home.Nodes[0].Do(http.MethodPost, "/tx/"+begun.ID+"/commit", key.Key, ""); got.Code != http.StatusConflict {
			t.Errorf("got %d %s, want a conflict", got.Code, got.Body)
		}
	})
}

// readsAgain reports whether a transaction of a key sees what was committed between two of its statements.
func (c *cell) readsAgain(t *testing.T, key string) bool {
	t.Helper()
	time.Sleep(time.Second)
	const count = `{"query": "MATCH (n) RETURN count(n)"}`
	var begun types.Transaction
	var seen [2]struct{ Rows [][]int }
	n := c.Nodes[0]
	decode := func(into any, path, body string) {
		if got := n.Do(http.MethodPost, path, key, body); got.Code >= 300 || json.Unmarshal(got.Body.Bytes(), into) != nil {
			t.Fatalf("%s: %d %s", path, got.Code, got.Body)
		}
	}
	decode(&begun, "/tx", `{"access_mode": "read"}`)
	decode(&seen[0], "/tx/"+begun.ID, count)
	c.must(t, key, "CREATE ()")
	decode(&seen[1], "/tx/"+begun.ID, count)
	decode(new(any), "/tx/"+begun.ID+"/commit", "")
	return seen[0].Rows[0][0] != seen[1].Rows[0][0]
}

func TestIsolation_TheSettingFollowsItsTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) {
			o.Configure = func(_ string, c *api.Config) { c.TenantSettings.Isolation = new(tenancy.ReadCommitted) }
		})
		home := s.cells[0]
		customer := s.register("ada", "pro")
		home.must(t, customer.key, "CREATE ()")
		east := s.addCell("east")
		shop, key := s.createIn(home, "shop")
		s.move(shop.ID, east)
		east.recoverFrom(t, east.copyOf(t))
		set := func(change map[string]any) response {
			return s.operate(home, http.MethodPatch, "/admin/tenants/"+shop.ID, change)
		}
		if set(map[string]any{"cypher": "neo4j"}).into(t, &shop); shop.Isolation != "read-committed" || !east.readsAgain(t, key.Key) || !home.readsAgain(t, customer.key) {
			t.Errorf("the tenant shows %q, or a transaction has kept its version", shop.Isolation)
		}
		if got := set(map[string]any{"isolation": "snapshot"}); got.code != apierror.BadRequest {
			t.Errorf("an unknown value: %s", got)
		}
		if set(map[string]any{"isolation": "serializable"}).into(t, &shop); shop.Cypher != "neo4j" || east.readsAgain(t, key.Key) {
			t.Errorf("the tenant shows %+v, or a transaction has left its version", shop)
		}
	})
}

func TestCypher_KeepsItsFormUntilTheUpgradeIsFinalized(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) { o.Born = command.MinServedLevel })
		var shop types.Tenant
		s.operate(s.cells[0], http.MethodPost, "/admin/tenants", map[string]any{"name": "shop"}).into(t, &shop)
		s.operate(s.cells[0], http.MethodPatch, "/admin/tenants/"+shop.ID, map[string]any{"cypher": "nexus"}).into(t, &shop)
		if got := s.operate(s.cells[0], http.MethodPatch, "/admin/tenants/"+shop.ID, map[string]any{"cypher": "neo4j"}); got.code != apierror.Conflict {
			t.Errorf("got %s, want a conflict", got)
		}
	})
}
