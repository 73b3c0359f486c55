package api_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// httpCaller sends requests to a node with a key.
type httpCaller struct {
	t    testing.TB
	node *apitest.Node
	key  string
}

// want checks the status and parts of the response, and returns its body.
func (c httpCaller) want(route, body string, status int, parts ...string) []byte {
	c.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	r := c.node.Do(method, path, c.key, body)
	for _, part := range append(parts, "") {
		if r.Code != status || !strings.Contains(r.Body.String(), part) {
			c.t.Errorf("%s %s: got %d %.2000s, want %d with %s", route, body, r.Code, r.Body, status, part)
			break
		}
	}
	return r.Body.Bytes()
}

func (c httpCaller) await(path, part string) {
	c.t.Helper()
	apitest.WaitFor(c.t, path+" with "+part, func() bool { return strings.Contains(c.node.Do("GET", path, c.key, "").Body.String(), part) })
}

// tenant creates a tenant, and returns its path and a caller with its key.
func (c httpCaller) tenant(body string) (string, httpCaller) {
	c.t.Helper()
	id := decoded[types.Tenant](c.t, c.want("POST /admin/tenants", body, 201)).ID
	c.key = decoded[types.Key](c.t, c.want("POST /admin/keys", `{"name":"k","tenant_id":"`+id+`"}`, 201)).Key
	return "/admin/tenants/" + id, c
}

func decoded[T any](t testing.TB, body []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(body, &v); err != nil {
		t.Error(err)
	}
	return v
}

func TestPlans_BindTheirTenants(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		operator := httpCaller{t, c.Follower(t), c.OperatorKey}
		old, _ := operator.tenant(`{"name":"old","plan":"pro","limits":{"burst":7}}`)
		operator.want("PATCH "+old, `{"reset_limits":["burst"]}`, 200, `"burst":200`, `"max_derived_keys":10000,`)

		const team, create = "/admin/plans/Team%20%C3%A9", `{"query":"CREATE (), ()"}`
		operator.want("POST /admin/plans", `{"name":"Team é","from":"pro","limits":{"max_nodes":2}}`, 201, `"max_databases":5`, `"max_derived_keys":10000,`)
		path, ann := operator.tenant(`{"name":"ann","plan":"Team é","limits":{"max_derived_keys":1}}`)
		ann.want("POST /cypher", create, 200)
		ann.want("POST /cypher", create, 403, "QUOTA")
		ann.want("POST /keys/derived", `{"name":"a"}`, 201)
		operator.want("PATCH "+team, `{"limits":{"max_nodes":4,"max_derived_keys":2}}`, 200, `"tenants":1`)
		ann.want("POST /cypher", create, 200)
		ann.want("POST /keys/derived", `{"name":"b"}`, 409, "max_derived_keys")
		operator.want("PATCH "+path, `{"reset_limits":["max_derived_keys"],"limits":{"burst":50}}`, 200, `"overrides":{"burst":50}`)
		ann.want("POST /keys/derived", `{"name":"b"}`, 201)
		ann.want("POST /keys/derived", `{"name":"c"}`, 409, "max_derived_keys")
		operator.want("PATCH /admin/plans/pro", `{"limits":{"max_nodes":null}}`, 200)
		operator.want("GET "+old, "", 200, `"max_nodes":null`)

		ann.want("GET /admin/plans", "", 403)
		operator.want("POST /admin/plans", `{"name":"TEAM É"}`, 409, "exists")
		operator.want("POST /admin/plans", `{"name":"a/b"}`, 400, "plan name")
		operator.want("POST /admin/plans", `{"name":"a","from":"gold"}`, 400, "unlimited, Team é")
		operator.want("PATCH /admin/plans/gold", `{"limits":{"burst":1}}`, 404)
		operator.want("PATCH "+team, `{}`, 400)
		operator.want("PATCH "+path, `{"reset_limits":["nodes"]}`, 400, "nodes")
		operator.want("PATCH "+path, `{"reset_limits":["burst"],"limits":{"burst":1}}`, 400, "both")
		operator.want("DELETE /admin/plans/free", "", 409, "default plan")
		operator.want("DELETE "+team, "", 409, "tenants (1)")
		operator.want("PATCH "+path, `{"plan":"free"}`, 200, `"max_derived_keys":1000,`, `"burst":50`)
		operator.want("DELETE "+team, "", 204)
		operator.want("PATCH "+path, `{"plan":"Team é"}`, 400, "unknown plan")
	})
}

func TestPlans_GiveLimitsToAPlanThatTheHubNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		c := apitest.StartWith(t, 1, apitest.Options{Network: network, Control: hub.Settings(func(*control.Settings) {})})
		operator := httpCaller{t, c.Nodes[0], c.OperatorKey}
		user, token := hub.User("ann@example.org", "pro")
		hub.Change(user, `{"plan":"Gold"}`)
		_, key := hub.Key(token, "")
		path := "/admin/tenants/" + apitest.Authenticate(t, c.Nodes[0], key).Tenant().String()
		operator.await("/admin/plans", `"unknown_plans":[{"name":"Gold","tenants":1}]`)
		operator.want("GET "+path, "", 200, `"max_nodes":10000,`)
		operator.want("POST /admin/plans", `{"name":"gold","limits":{"max_nodes":77}}`, 201, `"tenants":1`)
		operator.want("GET "+path, "", 200, `"max_nodes":77,`)
		hub.Change(user, `{"quota":{"burst":33}}`)
		operator.await(path, `"burst":33`)
		operator.want("PATCH /admin/plans/gold", `{"limits":{"burst":44}}`, 200)
		operator.want("GET "+path, "", 200, `"max_nodes":77,`, `"limits":{"burst":33`)
		operator.want("PATCH "+path, `{"reset_limits":["burst"]}`, 409, "HiveHub")
	})
}

func TestPlans_AreEqualInAllCells(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		home := httpCaller{t, c.Nodes[0], c.OperatorKey}
		home.want("POST /admin/plans", `{"name":"before"}`, 201)
		east := httpCaller{t, c.AddCell(t, 1, "east").Nodes[0], c.OperatorKey}
		home.tenant(`{"name":"ann","plan":"before","cell":"east"}`)
		east.want("POST /admin/plans", `{"name":"after"}`, 201)
		path, _ := home.tenant(`{"name":"bob","plan":"after","cell":"east"}`)
		home.want("DELETE /admin/plans/after", "", 409, "tenants (1)")
		if r := home.node.Do("POST", "/admin/plans", home.key, `{"name":"own"}`, types.HeaderCell, "east"); r.Code != 409 {
			t.Errorf("a plan for one cell: got %d %s", r.Code, r.Body)
		}

		east.node.Stop(t)
		home.want("PATCH /admin/plans/after", `{"limits":{"max_nodes":9}}`, 200)
		home.want("GET /admin/plans", "", 200, `"missing_cells":["east"]`)
		home.want("DELETE /admin/plans/after", "", 503, "east")
		east.node.Restart(t)
		east.await(path, `"max_nodes":9,`)
	})
}

func TestDerivedKeys_BeyondAThousandWorkThroughAnyCellAndMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		home := httpCaller{t, c.Nodes[0], c.OperatorKey}
		east := c.AddCell(t, 1, "east").Nodes[0]
		path, ann := home.tenant(`{"name":"ann","cell":"east"}`)
		ann.node = east
		keys := make([]types.Key, tenancy.MaxDerivedKeys+100)
		derive := func(i int) {
			keys[i] = decoded[types.Key](t, ann.want("POST /keys/derived", fmt.Sprintf(`{"name":"%d"}`, i), 201))
		}
		for from := 0; from < len(keys); from += 50 {
			var all sync.WaitGroup
			for i := range 50 {
				all.Go(func() { derive(from + i) })
			}
			all.Wait()
		}
		ann.want("DELETE /keys/derived/"+keys[1].KeyID, "", 200)
		id := strings.TrimPrefix(path, "/admin/tenants/")
		ann.key = decoded[types.Key](t, home.want("POST /admin/keys", `{"name":"second","tenant_id":"`+id+`"}`, 201)).Key
		derive(2)
		check := func(n *apitest.Node) {
			for i, status := range map[int]int{0: 200, 1: 401, 2: 200, len(keys) - 1: 200} {
				httpCaller{t, n, keys[i].Key}.want("POST /cypher", `{"query":"RETURN 1"}`, status)
			}
		}
		check(home.node)
		tenant, _ := tenancy.ParseID(id)
		if p, err := home.node.Machine.Directory().Placement(tenant); err != nil || len(p.Routes) != 5 {
			t.Errorf("got %d routes and error %v, want those of a name, two keys and their families", len(p.Routes), err)
		}
		home.want("POST "+path+"/move", `{"to":"home"}`, 202)
		home.await(path, `"cell":"home"`)
		check(home.node)
		check(east)
	})
}
