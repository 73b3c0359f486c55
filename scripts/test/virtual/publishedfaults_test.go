package virtual

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/health"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/bubble"
	"github.com/hivellm/nexus/tenancy"
)

// onMock runs a test in virtual time against one node and the mock.
func onMock(t *testing.T, change func(*control.Settings, *apitest.Options), test func(*testing.T, *mockHub, *publishedCluster, *apitest.Node)) {
	bubble.Test(t, func(t *testing.T) {
		hub := newMockHub()
		c := startPublished(t, hub, 1, change)
		test(t, hub, c, c.Nodes[0])
	})
}

// enter has so many new users make their first request through the gateway.
func (c *publishedCluster) enter(hub *mockHub, count int) (callers []caller) {
	for _, u := range hub.newUsers(c.t, count) {
		callers = append(callers, c.callerOf(u, byGateway))
		c.want(c.Nodes[0], callers[len(callers)-1], createNode, "")
	}
	return callers
}

func TestPublished_A404SuspendsOnlyWhileOthersAnswer(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		callers := c.enter(hub, 2)
		c.line.failWith(func(r *http.Request) int {
			if strings.HasSuffix(r.URL.Path, "/databases") {
				return http.StatusNotFound
			}
			return 0
		})
		c.refreshed(n, callers...)
		c.want(n, callers[0], createNode, "")
		c.want(n, callers[1], createNode, "")
		c.wantDoctor(health.Warning, "no other user")

		c.line.failWith(func(*http.Request) int { return 0 })
		hub.remove(callers[0].hubUser)
		c.refreshed(n, callers...)
		c.refreshed(n, callers...)
		c.want(n, callers[0], "RETURN 1", refusal.TenantSuspended)
		c.want(n, callers[1], "RETURN 1", "")
		if account := c.account(n, callers[0].hubUser); n.Machine.Registry().Usage(account.ID).Nodes != 2 {
			t.Error("the suspended user's data is gone")
		}
		c.want(n, caller{hubUser: hubUser{id: "nobody"}}, "RETURN 1", refusal.InvalidToken)
		c.wantDoctor(health.OK, "fresh")
	})
}

// An answer without limits keeps the last known ones. Only that user expires, and a user without requests does not.
func TestPublished_EachUserExpiresAlone(t *testing.T) {
	const stale = 4 * time.Minute
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Windows.Stale, s.Published.ReportUsage = stale, false },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			callers := c.enter(hub, 2)
			broken, idle := callers[0], callers[1]
			hub.setMaxNodes(t, broken.hubUser, -1)
			c.refreshed(n, broken)
			hub.change(broken.hubUser, func(u *mockUser) { u.answer = fmt.Sprintf(`{"user_id":%q,"quota":{}}`, broken.id) })
			c.refreshed(n, broken)
			c.wantDoctor(health.Warning, "neither a plan nor limits")
			if limit := c.account(n, broken.hubUser).Limits.MaxNodes; !limit.None() {
				t.Errorf("max_nodes is %v, want none as last known", limit)
			}
			c.want(n, broken, createNode, "")
			time.Sleep(stale)
			c.want(n, broken, createNode, refusal.ControlPlaneExpired)
			c.want(n, broken, "RETURN 1", "")
			c.want(n, idle, createNode, "")
			c.wantDoctor(health.Failure, "1 user")
			hub.change(broken.hubUser, func(u *mockUser) { u.answer = "" })
			c.refreshed(n, broken)
			c.want(n, broken, createNode, "")
			c.wantDoctor(health.OK, "usage is not reported")
			if sent := c.line.count("update"); sent != 0 {
				t.Errorf("%d usage reports, although they are not turned on", sent)
			}
		})
}

// A revoked key ends with its lifetime even if nobody uses it meanwhile: also for a connection that was authenticated before.
func TestPublished_ARevokedKeyEndsWithItsLifetime(t *testing.T) {
	const lifetime = 30 * time.Second
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.KeyLifetime = lifetime },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			who := c.callerOf(hub.newUsers(t, 1)[0], byHubKey)
			for range 2 * lifetime / time.Second {
				c.want(n, who, "RETURN 1", "")
				time.Sleep(time.Second)
			}
			if calls := c.line.count("validate"); calls < 3 || calls > 4 {
				t.Errorf("%d validations in two lifetimes, want 3 or 4", calls)
			}
			earlier := apitest.Authenticate(t, n, who.key)
			time.Sleep(time.Second)
			hub.revoke(who.hubUser)
			time.Sleep(lifetime)
			for _, want := range []refusal.Code{refusal.NotReady, refusal.InvalidToken} { // before and after the hub is asked
				if _, err := n.Service.Components().Keys.ListOwn(t.Context(), earlier); refusal.CodeOf(err) != want {
					t.Errorf("a principal from before: got %v, want %s", err, want)
				}
				c.want(n, who, "RETURN 1", refusal.InvalidToken)
				time.Sleep(5 * time.Second)
			}
		})
}

// slowReader is a client that takes a while for each part of an answer.
type slowReader struct{ *httptest.ResponseRecorder }

func (r slowReader) Write(p []byte) (int, error) {
	time.Sleep(100 * time.Millisecond)
	return r.ResponseRecorder.Write(p)
}

func TestPublished_ARunningQueryEndsWithItsKey(t *testing.T) {
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.KeyLifetime = 2 * time.Second },
		func(t *testing.T, hub *mockHub, _ *publishedCluster, n *apitest.Node) {
			body := fmt.Sprintf(`{"query":"UNWIND range(1, 9000) AS i RETURN $text","parameters":{"text":%q}}`, strings.Repeat("x", 1<<10))
			request, got := httptest.NewRequest(http.MethodPost, "/cypher", strings.NewReader(body)), slowReader{httptest.NewRecorder()}
			request.Header.Set("Authorization", "Bearer "+hub.newUsers(t, 1)[0].key)
			request.Header.Set("Accept", "application/x-ndjson")
			newEndpoint(t, n).ServeHTTP(got, request)
			if text := got.Body.String(); got.Code != http.StatusOK || !strings.Contains(text, string(refusal.NotReady)) { // the key is valid
				t.Errorf("got status %d and an answer that ends with %s, want rows and then %s", got.Code, text[max(0, len(text)-300):], refusal.NotReady)
			}
		})
}

func TestPublished_UnknownKeysCrowdOutNothing(t *testing.T) {
	const lifetime, length = 12 * time.Second, 40 * time.Second
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.KeyLifetime = lifetime },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			users := hub.newUsers(t, 3)
			busy, rare := c.callerOf(users[0], byHubKey), c.callerOf(users[1], byHubKey)
			c.want(n, busy, "RETURN 1", "")
			c.want(n, rare, "RETURN 1", "")
			var flood sync.WaitGroup
			for i := range 100 * int(length/time.Second) {
				flood.Go(func() {
					if _, err := n.Service.Authenticate(fmt.Sprintf("sk_live_guess_%032d", i)); err == nil {
						t.Error("a guessed key was accepted")
					}
				})
				if time.Sleep(10 * time.Millisecond); i%100 == 0 && authenticate(n, busy) != "" {
					t.Fatal("a key in use was refused")
				}
				if i == 3_000 {
					flood.Go(func() {
						if authenticate(n, rare) != "" || authenticate(n, c.callerOf(users[2], byGateway)) != "" {
							t.Error("a key that had expired, or a new user of the gateway, was refused")
						}
					})
				}
			}
			flood.Wait()
			calls := c.line.count("validate")
			if most := int(length/time.Second)*hivehub.DefaultCallRate/2 + 15; calls > most {
				t.Errorf("%d validations, want at most %d", calls, most)
			}
			time.Sleep(time.Second)
			if _, err := n.Service.Authenticate(c.OperatorKey[:len(c.OperatorKey)-1]); err == nil || c.line.count("validate") != calls {
				t.Errorf("a mistyped key of Nexus: got %v, want it refused without the hub seeing it", err)
			}
		})
}

func TestPublished_TenantsOfUsersNeedTheHubsWord(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		users := hub.newUsers(t, 3)
		c.callerOf(users[0], byOwnKey)
		hub.change(users[1], func(u *mockUser) { u.status = "Pending" })
		for spec, want := range map[tenants.Spec]refusal.Code{
			{Name: "again", UserID: users[0].id}:            refusal.AlreadyExists,
			{Name: "pending", UserID: users[1].id}:          refusal.Conflict,
			{Name: "pro", UserID: users[2].id, Plan: "pro"}: refusal.Conflict,
			{Name: "unknown", UserID: "nobody"}:             refusal.NotFound,
			{Name: "local"}:                                 "",
		} {
			if _, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), spec); refusal.CodeOf(err) != want {
				t.Errorf("%s: got %v, want %q", spec.Name, err, want)
			}
		}
		pending := c.callerOf(users[1], byGateway)
		c.want(n, pending, "RETURN 1", refusal.TenantSuspended)
		hub.change(users[1], func(u *mockUser) { u.status = "active" })
		c.refreshed(n, pending)
		c.want(n, pending, "RETURN 1", "")
		if plan, _ := tenancy.LookupPlan("free"); c.account(n, users[1]).Limits.RequestsPerMonth != plan.Limits.RequestsPerMonth {
			t.Error("a limit that the hub omits is not that of the configured plan")
		}
	})
}

func TestPublished_AProxys404IsNoVerdictOnAUser(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who, newcomer := c.enter(hub, 1)[0], hub.newUsers(t, 1)[0]
		c.line.failWith(func(r *http.Request) int {
			if r.Method == http.MethodPost {
				return http.StatusConflict
			}
			return 0
		})
		c.want(n, who, createNode, "")
		hub.change(who.hubUser, func(u *mockUser) { u.status = "suspended" })
		c.refreshed(n, who)
		c.want(n, who, "RETURN 1", refusal.TenantSuspended)

		c.line.failWith(func(*http.Request) int { return http.StatusNotFound })
		_, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), tenants.Spec{Name: "new", UserID: newcomer.id})
		if refusal.CodeOf(err) != refusal.NotReady {
			t.Errorf("a new user's tenant: got %v, want %s", err, refusal.NotReady)
		}
		time.Sleep(30 * time.Minute)
		if n.Machine.Hub().Waiting() == 0 {
			t.Error("the suspended user's last report was dropped")
		}
	})
}
