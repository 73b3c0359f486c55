package rest_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// worldsOf returns the same two tenants as seen through each node of a new cluster.
func worldsOf(t *testing.T, nodes int) (worlds []*world) {
	cluster := apitest.StartWith(t, nodes, apitest.Options{MaxBodyBytes: 2 << 20, TimeoutFactor: apitest.SteadyFactor})
	for _, n := range cluster.Nodes {
		server := n.HTTP
		if len(worlds) == 0 {
			worlds = append(worlds, newWorld(t, cluster, server))
			continue
		}
		w := *worlds[0]
		w.server = server
		apitest.Authenticate(t, n, w.keyA)
		apitest.Authenticate(t, n, w.keyB)
		worlds = append(worlds, &w)
	}
	return worlds
}

func (w *world) top(query string) (top types.Top) {
	w.t.Helper()
	if err := json.Unmarshal([]byte(w.want(w.do("GET", "/admin/top?"+query, w.operator, ""), 200).raw), &top); err != nil {
		w.t.Fatal(err)
	}
	return top
}

func TestTop_SumsAllNodesAndShowsSharesOfAPlan(t *testing.T) {
	t.Parallel()
	worlds := worldsOf(t, 3)
	w := worlds[0]
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":"pro","limits":{"max_nodes":200}}`), 200)
	for _, each := range worlds {
		each.cypher(w.keyA, "UNWIND range(1, 50) AS i CREATE (:N)")
		each.refused(each.do("POST", "/cypher", w.keyA, `{"query":"UNWIND range(1, 500) AS i CREATE (:N)"}`), 403, "STORAGE_QUOTA_EXCEEDED")
		each.want(each.do("POST", "/cypher", w.keyA, `{"query":"RETURN ("}`), 400)
	}
	// The query fails in its last row, so it is not billed.
	failing := `{"query":"UNWIND range(1, 1000) AS a UNWIND range(1, 500) AS b RETURN sum(1 / (1500 - a - b))"}`
	if status := worlds[1].do("POST", "/cypher", w.keyB, failing).Code; status == 200 {
		t.Fatal("a division by zero succeeded")
	}
	for _, each := range worlds {
		top := each.top("sort=requests")
		if len(top.Tenants) != 2 || top.Total != 2 || top.Next != nil || len(top.Missing) > 0 {
			t.Fatalf("got %+v, want both tenants from all nodes", top)
		}
		a, b := top.Tenants[0], top.Tenants[1]
		if a.ID != w.tenantA || a.Requests != 9 || a.Refused != 3 || a.ProcessorMs == 0 || a.Nodes != 150 || *a.Shares.Nodes != 0.75 || *a.Shares.Databases != 0.2 {
			t.Errorf("got %+v, want 9 requests, 3 of them refused, and three quarters of the nodes", a)
		}
		if b.Requests != 1 || b.Refused != 0 || b.ProcessorMs < 1 || b.MonthComputeMs != 0 || b.Shares != (types.Shares{}) {
			t.Errorf("got %+v, want the processor time of one failed query, and no limits", b)
		}
	}
	apitest.WaitFor(t, "the month's writes", func() bool { return w.top("sort=month_writes").Tenants[0].MonthWrites >= 3 })

	first := w.top("sort=share&limit=1")
	second := worlds[2].top("sort=share&limit=1&after=" + *first.Next)
	if first.Tenants[0].ID != w.tenantA || second.Tenants[0].ID != w.tenantB || second.Next != nil || second.WindowMs != first.WindowMs {
		t.Errorf("got the pages %+v and %+v, want one tenant on each, in one window", first, second)
	}

	stopped := w.cluster.Follower(t)
	asked := worlds[slices.Index(w.cluster.Nodes, w.cluster.Leader(t))]
	stopped.Stop(t)
	if top := asked.top("sort=requests"); len(top.Missing) != 1 || top.Tenants[0].Requests != 6 {
		t.Errorf("got %+v, want one node missing, and the requests of the others", top)
	}
}

func TestTop_RefusesBadParameters(t *testing.T) {
	t.Parallel()
	w := worldsOf(t, 1)[0]
	for _, path := range []string{"/admin/top?sort=colour", "/admin/top?limit=0", "/admin/top?limit=10001", "/admin/top?after=t1", "/metrics/tenants?limit=101"} {
		w.refused(w.do("GET", path, w.operator, ""), 400, "BAD_REQUEST")
	}
}

func TestTenantMetrics_HaveOnlyTheBusiestTenants(t *testing.T) {
	t.Parallel()
	w := worldsOf(t, 1)[0]
	for i := range 12 {
		_, key := w.tenant(fmt.Sprint("quiet ", i))
		w.want(w.do("GET", "/health", key, ""), 200)
	}
	for range 3 {
		w.cypher(w.keyA, "CREATE (:N)")
	}
	w.refused(w.do("GET", "/admin/top", w.keyB, ""), 403, "FUNCTION_NOT_ALLOWED")
	scrape := func() (tenants []string) {
		text := w.do("GET", "/metrics/tenants?limit=1", w.operator, "").Body.String()
		parser := expfmt.NewTextParser(model.LegacyValidation)
		families, err := parser.TextToMetricFamilies(strings.NewReader(text))
		if err != nil || len(families) != 4 || strings.Contains(text, w.nameA) {
			t.Fatalf("got %v and\n%s\nwant four metrics without a tenant's name", err, text)
		}
		for _, m := range families["nexus_tenant_requests_per_second"].Metric {
			tenants = append(tenants, m.Label[0].GetValue())
		}
		return tenants
	}
	if got := scrape(); !slices.Equal(got, []string{w.tenantA, w.tenantB}) {
		t.Errorf("got %v, want the busiest and the most refused tenant", got)
	}
	w.want(w.do("DELETE", "/admin/tenants/"+w.tenantB, w.operator, ""), 204)
	if got := scrape(); !slices.Equal(got, []string{w.tenantA}) {
		t.Errorf("got %v, want no deleted tenant", got)
	}
}

func TestTop_SearchesNamesIDsPlansAndStatuses(t *testing.T) {
	t.Parallel()
	w := worldsOf(t, 1)[0]
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"name":"Äpfel Shop","plan":"enterprise"}`), 200)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantB, w.operator, `{"name":"workshop","status":"suspended"}`), 200)
	for search, want := range map[string][]string{
		"SHOP": {w.tenantA, w.tenantB}, "%C3%A4pf": {w.tenantA}, w.tenantB: {w.tenantB}, "Enterprise": {w.tenantA}, "suspended": {w.tenantB}, "enter": nil,
	} {
		var got []string
		for after, more := "", true; more; {
			top := w.top("sort=id&limit=1&search=" + search + "&after=" + after)
			for _, tenant := range top.Tenants {
				got = append(got, tenant.ID)
			}
			if more = top.Next != nil; more {
				after = *top.Next
			}
			if top.Total != len(want) {
				t.Errorf("%s: the total is %d, want %d", search, top.Total, len(want))
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", search, got, want)
		}
	}
}

func TestTenantKeys_ListsThoseOfOneTenant(t *testing.T) {
	t.Parallel()
	w := worldsOf(t, 1)[0]
	var list types.KeyList
	if err := json.Unmarshal([]byte(w.want(w.do("GET", "/admin/tenants/"+w.tenantB+"/keys", w.operator, ""), 200).raw), &list); err != nil {
		t.Fatal(err)
	}
	if len(list.Keys) != 1 || *list.Keys[0].TenantID != w.tenantB || list.Keys[0].Key != "" {
		t.Errorf("got %+v, want the one key of %s without its secret", list.Keys, w.tenantB)
	}
	w.refused(w.do("GET", "/admin/tenants/t999/keys", w.operator, ""), 404, "NOT_FOUND")
}
