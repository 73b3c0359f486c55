package virtual

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// limitEffect is a low value of a limit, and a request of which so many pass with it when it is sent 30 times at once.
type limitEffect struct {
	limits, path, body string
	least, most        int
}

func cypherBody(query string) string { return fmt.Sprintf(`{"query":%q}`, query) }

var limitEffects = map[string]limitEffect{
	"max_nodes":              {`"max_nodes":3`, "/cypher", cypherBody("CREATE ()"), 3, 3},
	"max_relationships":      {`"max_relationships":3`, "/cypher", cypherBody("CREATE ()-[:R]->()"), 3, 3},
	"max_storage_bytes":      {`"max_storage_bytes":1048576`, "/cypher", cypherBody("CREATE ({text: apoc.text.repeat('x', 50000)})"), 20, 20},
	"max_databases":          {`"max_databases":3`, "/cypher", cypherBody("CREATE DATABASE dbNUMBER"), 2, 2},
	"requests_per_second":    {`"requests_per_second":2`, "/cypher", cypherBody("RETURN 1"), 2, 8},
	"burst":                  {`"requests_per_second":1,"burst":12`, "/cypher", cypherBody("RETURN 1"), 9, 15},
	"requests_per_month":     {`"requests_per_month":3`, "/cypher", cypherBody("RETURN 1"), 3, 3},
	"writes_per_month":       {`"writes_per_month":3`, "/cypher", cypherBody("CREATE ()"), 3, 3},
	"max_query_ms":           {`"max_query_ms":105`, "/cypher", cypherBody("CALL apoc.util.sleep(NUMBER * 10)"), 10, 10},
	"max_result_rows":        {`"max_result_rows":3`, "/cypher", cypherBody("UNWIND range(1, NUMBER) AS i RETURN i"), 3, 3},
	"max_query_memory_bytes": {`"max_query_memory_bytes":200000`, "/cypher", cypherBody("UNWIND range(1, NUMBER * 1000) AS i WITH collect([i]) AS all RETURN size(all)"), 1, 10},
	"max_derived_keys":       {`"max_derived_keys":3`, "/keys/derived", `{"name":"kNUMBER"}`, 3, 3},
}

func (e limitEffect) passing(n *apitest.Node, key string) (passed int, last string) {
	for i := range 30 {
		r := n.Do("POST", e.path, key, strings.ReplaceAll(e.body, "NUMBER", fmt.Sprint(i+1)))
		if r.Code/100 == 2 {
			passed++
		} else {
			last = r.Body.String()
		}
	}
	return passed, last
}

// limitRig is a node with a hub. Each of its ways gives a new tenant without limits some, and returns its key.
type limitRig struct {
	t      *testing.T
	c      *apitest.Cluster
	hub    *apitest.Hub
	serial int
}

func (r *limitRig) name() string { r.serial++; return fmt.Sprint("x", r.serial) }

func (r *limitRig) operate(method, path, format string, args ...any) {
	operate(r.t, r.c, r.c.Nodes[0], method, path, fmt.Sprintf(format, args...))
}

func (r *limitRig) tenant(plan, limits string) (id, key string) {
	spec := tenants.Spec{Name: r.name(), Plan: plan}
	check(r.t, json.Unmarshal([]byte("{"+limits+"}"), &spec.Limits))
	account, key := r.c.TenantWith(r.t, spec)
	return account.ID.String(), key
}

func (r *limitRig) plan(limits string) string {
	name := r.name()
	r.operate("POST", "/admin/plans", `{"name":%q,"from":"unlimited","limits":{%s}}`, name, limits)
	return name
}

func (r *limitRig) user(change string) (key string) {
	id, token := r.hub.User(r.name()+"@example.org", "free")
	r.hub.Change(id, change)
	_, key = r.hub.Key(token, "")
	time.Sleep(3 * time.Second)
	return key
}

var limitWays = map[string]func(r *limitRig, limits string) string{
	"tenant create": func(r *limitRig, limits string) string {
		_, key := r.tenant("", limits)
		return key
	},
	"tenant set": func(r *limitRig, limits string) string {
		id, key := r.tenant("", "")
		r.operate("PATCH", "/admin/tenants/"+id, `{"limits":{%s}}`, limits)
		return key
	},
	"plan create, and tenant set": func(r *limitRig, limits string) string {
		id, key := r.tenant("", "")
		r.operate("PATCH", "/admin/tenants/"+id, `{"plan":%q}`, r.plan(limits))
		return key
	},
	"plan set": func(r *limitRig, limits string) string {
		plan := r.plan("")
		_, key := r.tenant(plan, "")
		r.operate("PATCH", "/admin/plans/"+plan, `{"limits":{%s}}`, limits)
		return key
	},
	"plan set, for a user of the hub": func(r *limitRig, limits string) string {
		key := r.user(`{"plan":"unlimited"}`)
		r.operate("PATCH", "/admin/plans/unlimited", `{"limits":{%s}}`, limits)
		return key
	},
	"the hub": func(r *limitRig, limits string) string {
		if strings.Contains(limits, "derived") { // the contract has no such field
			return ""
		}
		return r.user(`{"plan":"unlimited","quota":{` + strings.Replace(limits, `"max_storage_bytes":1048576`, `"max_graph_storage_mb":1`, 1) + `}}`)
	},
}

func startLimitRig(t *testing.T) *limitRig {
	network := &apitest.Network{}
	r := &limitRig{t: t, hub: apitest.StartHubOn(t, network)}
	r.c = apitest.StartWith(t, 1, apitest.Options{Network: network, Control: r.hub.Settings(func(s *control.Settings) { s.Poll = time.Second })})
	time.Sleep(3 * time.Second)
	return r
}

func TestLimits_EachTakesEffectHoweverItIsSet(t *testing.T) {
	if count := reflect.TypeFor[tenancy.Limits]().NumField(); count != len(limitEffects) {
		t.Fatalf("there are %d limits, and %d in the table", count, len(limitEffects))
	}
	synctest.Test(t, func(t *testing.T) {
		r := startLimitRig(t)
		unlimited, err := tenancy.LookupPlan(tenancy.PlanUnlimited)
		check(t, err)
		unlimited.Limits.MaxDerivedKeys = unlimited.DerivedKeys()
		original, err := json.Marshal(unlimited.Limits)
		check(t, err)
		for name, effect := range limitEffects {
			for way, set := range limitWays {
				key := set(r, effect.limits)
				if key == "" {
					continue
				}
				time.Sleep(30 * time.Second) // a bucket fills
				if passed, last := effect.passing(r.c.Nodes[0], key); passed < effect.least || passed > effect.most {
					t.Errorf("%s by %s: %d of 30 pass, want %d to %d: %s", name, way, passed, effect.least, effect.most, last)
				}
				r.operate("PATCH", "/admin/plans/unlimited", `{"limits":%s}`, original)
			}
		}
	})
}

func TestLimits_TheHighestValuesRefuseNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startLimitRig(t)
		for name, effect := range limitEffects {
			for _, value := range []uint64{1 << 44, tenancy.MaxLimit} {
				_, key := r.tenant("", fmt.Sprintf("%q:%d", name, value))
				time.Sleep(3 * time.Second)
				if passed, last := effect.passing(r.c.Nodes[0], key); passed != 30 {
					t.Errorf("with %s at %d, %d of 30 pass: %s", name, value, passed, last)
				}
			}
		}
	})
}
