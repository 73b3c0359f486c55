package bench

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

// interceptor stands between a client and a handler.
type interceptor func(w http.ResponseWriter, r *http.Request, next http.Handler)

// serveHandler returns the URL of a handler and a client of it. intercept may be nil.
func serveHandler(t *testing.T, handler http.Handler, key string, intercept interceptor) (string, *client.Client) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if intercept == nil {
			handler.ServeHTTP(w, r)
			return
		}
		intercept(w, r, handler)
	}))
	t.Cleanup(server.Close)
	c, err := client.New(client.Options{Addresses: []string{server.URL}, Key: tenancy.NewSecret(key)})
	must(t, err)
	return server.URL, c
}

// startNode returns the operator's client of a node that has the tenant "bench-other".
func startNode(t *testing.T, options apitest.Options, intercept interceptor) *client.Client {
	c := apitest.StartWith(t, 1, options)
	if options.Control == nil {
		c.Tenant(t, "bench-other")
	}
	_, operator := serveHandler(t, c.Nodes[0].HTTP.Handler(), c.OperatorKey, intercept)
	return operator
}

// shortest returns the options of the shortest run.
func shortest(t *testing.T) TenantOptions {
	return TenantOptions{
		GroupSpec: GroupSpec{Plan: "pro", Tenants: 6, Active: 3, Local: true}, Workloads: TenantWorkloads(), Accesses: []Access{Uniform, Zipf},
		Span: time.Nanosecond, Rounds: 2, Clients: 2, Note: t.Logf,
	}
}

type listedTenant struct{ ID, Name, Plan string }

func listTenants(t *testing.T, operator *client.Client) []listedTenant {
	t.Helper()
	var list struct{ Tenants []listedTenant }
	must(t, operator.Into(t.Context(), http.MethodGet, "/admin/tenants", nil, &list))
	return list.Tenants
}

func wantOnlyTheOtherTenant(t *testing.T, operator *client.Client) {
	t.Helper()
	if left := listTenants(t, operator); len(left) != 1 || left[0].Name != "bench-other" {
		t.Errorf("the cluster has the tenants %v, want only bench-other", left)
	}
}

func TestRun_MeasuresBothSidesAndRemovesItsTenants(t *testing.T) {
	t.Parallel()
	operator := startNode(t, apitest.Options{}, nil)
	results, err := RunTenants(t.Context(), operator, shortest(t))
	if err != nil || len(results) != 8 {
		t.Fatalf("got %d results and %v, want two sides for each workload and access", len(results), err)
	}
	for i, r := range results {
		if r.Succeeded+r.OverLimit+r.BelowLimit != 4 || r.Tenants != []int{1, 6}[i%2] || i%2 == 0 && r.Ratio != 1 {
			t.Errorf("result %d is %+v, want a request of each client in each round, and the one tenant first", i, r)
		}
	}
	wantOnlyTheOtherTenant(t, operator)
}

func TestRun_KeepsIdleTenantsEmpty(t *testing.T) {
	t.Parallel()
	operator, o := startNode(t, apitest.Options{}, nil), shortest(t)
	o.Keep = true
	_, err := RunTenants(t.Context(), operator, o)
	must(t, err)
	var filled []bool
	for _, tenant := range listTenants(t, operator) {
		var usage struct{ Nodes struct{ Used int } }
		must(t, operator.Into(t.Context(), http.MethodGet, "/admin/tenants/"+tenant.ID+"/usage", nil, &usage))
		if tenant.Plan == o.Plan {
			filled = append(filled, usage.Nodes.Used > peopleEach)
		}
	}
	if all, idle := len(filled), len(slices.DeleteFunc(filled, func(is bool) bool { return is })); all != 6 || idle != 3 {
		t.Errorf("%d tenants of the plan are left and %d of them are empty, want 6 and 3", all, idle)
	}
}

// atCall returns an interceptor that hands the nth POST to a path to special.
func atCall(n int64, path string, special interceptor) interceptor {
	var calls atomic.Int64
	return func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.Method == http.MethodPost && r.URL.Path == path && calls.Add(1) == n {
			special(w, r, next)
			return
		}
		next.ServeHTTP(w, r)
	}
}

func loseAnswer(_ http.ResponseWriter, r *http.Request, next http.Handler) {
	next.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func TestRun_RemovesItsTenantsAfterAnInterrupt(t *testing.T) {
	t.Parallel()
	for path, call := range map[string]int64{"/admin/tenants": 3, "/cypher": 18} {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		operator := startNode(t, apitest.Options{}, atCall(call, path, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			interrupt()
			next.ServeHTTP(w, r)
		}))
		if _, err := RunTenants(ctx, operator, shortest(t)); !errors.Is(err, context.Canceled) {
			t.Errorf("a run that is interrupted at %s returned %v", path, err)
		}
		wantOnlyTheOtherTenant(t, operator)
	}
}

func TestRun_RemovesATenantWhoseAnswerWasLost(t *testing.T) {
	t.Parallel()
	operator := startNode(t, apitest.Options{}, atCall(3, "/admin/tenants", loseAnswer))
	if _, err := RunTenants(t.Context(), operator, shortest(t)); !outcomeUnknown(err) {
		t.Errorf("got %v, want an unknown outcome", err)
	}
	wantOnlyTheOtherTenant(t, operator)
}

func TestRun_CreatesAndDeletesUsersOfAHub(t *testing.T) {
	t.Parallel()
	const serviceKey = "service-key-of-tests"
	hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey)})
	must(t, err)
	t.Cleanup(func() { must(t, hub.Close()) })
	o, url := shortest(t), ""
	url, o.Hub = serveHandler(t, hub, serviceKey, atCall(4, "/dev/users", loseAnswer))
	operator := startNode(t, apitest.Options{Control: &apitest.HubSettings{
		URL: url, ServiceKey: serviceKey, Adjust: func(s *control.Settings) { s.Poll = 50 * time.Millisecond },
	}}, nil)
	if results, err := RunTenants(t.Context(), operator, o); err != nil || len(results) != 8 {
		t.Errorf("got %d results and %v, want 8", len(results), err)
	}
	if _, err := RunTenants(t.Context(), operator, o); !outcomeUnknown(err) {
		t.Errorf("got %v, want an unknown outcome", err)
	}
	o.Plan = "gold"
	if _, err := RunTenants(t.Context(), operator, o); err == nil || !strings.Contains(err.Error(), `unknown plan "gold"`) {
		t.Errorf("got %v, want the hub's explanation", err)
	}
	var list struct{ Users []struct{ Status string } }
	must(t, o.Hub.Into(t.Context(), http.MethodGet, "/dev/users", nil, &list))
	if len(list.Users) != 15 || slices.ContainsFunc(list.Users, func(u struct{ Status string }) bool { return u.Status != "deleted" }) {
		t.Errorf("the hub has the users %v, want 15 deleted ones", list.Users)
	}
}
