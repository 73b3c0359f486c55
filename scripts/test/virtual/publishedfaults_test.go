package virtual

import (
	"fmt"
	"math"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// onMock runs a test in virtual time against one node and the mock.
func onMock(t *testing.T, change func(*control.Settings, *apitest.Options), test func(*testing.T, *mockHub, *publishedCluster, *apitest.Node)) {
	synctest.Test(t, func(t *testing.T) {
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
			if strings.HasSuffix(r.URL.Path, "/database") {
				return http.StatusNotFound
			}
			return 0
		})
		c.refreshed(n, callers...)
		c.want(n, callers[0], createNode, "")
		c.want(n, callers[1], createNode, "")
		c.wantDoctor(health.Warning, "no other user")

		c.line.failWith(func(*http.Request) int { return 0 })
		hub.cancel(t, callers[0].hubUser)
		c.refreshed(n, callers...)
		c.refreshed(n, callers...)
		c.want(n, callers[0], "RETURN 1", apierror.TenantSuspended)
		c.want(n, callers[1], "RETURN 1", "")
		if account := c.account(n, callers[0].hubUser); n.Machine.Registry().Usage(account.ID).Nodes != 2 {
			t.Error("the suspended user's data is gone")
		}
		c.want(n, caller{hubUser: hubUser{id: "nobody"}}, "RETURN 1", apierror.InvalidToken)
		c.wantDoctor(health.OK, "fresh")
		c.admin("DELETE", "/admin/tenants/"+c.account(n, callers[0].hubUser).ID.String(), "", http.StatusConflict)
	})
}

func TestPublished_ATenantWithAUsersIDIsTheHubsBeforeItsFirstRequest(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		user := hub.newUsers(t, 1)[0]
		plan, _ := tenancy.LookupPlan("free")
		own := tenancy.Limits{MaxDatabases: tenancy.LimitOf(7)}
		proposeFor(t, &cell{Cluster: c.Cluster}, "t1", func(h command.Header, _ tenancy.ID) command.Command {
			return &command.CreateTenant{Header: h, Name: "early", UserID: user.id, Plan: plan.Name, Explicit: own, Limits: own.Over(plan.Limits)}
		})
		c.admin("DELETE", "/admin/tenants/t1", "", http.StatusConflict)
		time.Sleep(time.Minute)
		if got := c.account(n, user).Operator.Limits; got != own {
			t.Errorf("after its user was read, the operator's limits are %v", got)
		}
	})
}

func TestPublished_AMoveKeepsWhoHasSuspendedATenant(t *testing.T) {
	for _, byOperator := range []bool{false, true} {
		t.Run(fmt.Sprint("by the operator: ", byOperator), func(t *testing.T) {
			onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
				callers := c.enter(hub, 2)
				east := c.AddCell(t, 1, "east").Nodes[0]
				id := c.account(n, callers[0].hubUser).ID
				c.line.failWith(failing("GET", callers[0].id, http.StatusNotFound))
				c.refreshed(n, callers...)
				c.refreshed(n, callers...)
				if byOperator {
					c.admin("PATCH", "/admin/tenants/t1", `{"status":"suspended"}`, http.StatusOK)
				}
				c.admin("POST", "/admin/tenants/t1/move", `{"to":"east"}`, http.StatusAccepted)
				time.Sleep(time.Minute)
				check(t, east.Machine.Registry().CheckServed(id))
				c.line.failWith(func(*http.Request) int { return 0 })
				time.Sleep(8 * time.Hour) // idle users are read too
				if account, _ := east.Machine.Registry().Account(id); (account.Status == tenancy.StatusSuspended) != byOperator {
					t.Errorf("after its user's return the tenant is %s", account.Status)
				}
			})
		})
	}
}

func TestPublished_APassing404LiftsNoSuspensionOfTheOperator(t *testing.T) {
	for name, duringThe404 := range map[string]bool{"suspended before": false, "suspended meanwhile": true} {
		t.Run(name, func(t *testing.T) {
			onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
				callers := c.enter(hub, 2)
				set := func(status string) {
					c.admin("PATCH", "/admin/tenants/t1", `{"status":"`+status+`"}`, http.StatusOK)
				}
				if !duringThe404 {
					set("suspended")
				}
				c.line.failWith(failing("GET", callers[0].id, http.StatusNotFound))
				c.refreshed(n, callers...)
				c.refreshed(n, callers...)
				c.want(n, callers[0], createNode, apierror.TenantSuspended)
				if duringThe404 {
					set("suspended")
				}
				c.line.failWith(func(*http.Request) int { return 0 })
				c.refreshed(n, callers...)
				c.refreshed(n, callers...)
				c.want(n, callers[0], createNode, apierror.TenantSuspended)
				set("active")
				c.want(n, callers[0], createNode, "")
			})
		})
	}
}

// An answer without limits keeps the last known ones. Only that user expires, and a user without requests does not.
func TestPublished_EachUserExpiresAlone(t *testing.T) {
	const stale = 4 * time.Minute
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Windows.Stale, s.Published.UsageOff = stale, true },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			callers := c.enter(hub, 2)
			broken, idle := callers[0], callers[1]
			hub.setMaxNodes(t, broken.hubUser, math.MaxInt64)
			c.refreshed(n, broken)
			hub.change(broken.hubUser, func(u *mockUser) { u.answer = `{"database_name":"graph","quota":{}}` })
			c.refreshed(n, broken)
			c.wantDoctor(health.Warning, "quota.max_nodes is missing")
			if limit := c.account(n, broken.hubUser).Limits.MaxNodes; !limit.None() {
				t.Errorf("max_nodes is %v, want none as last known", limit)
			}
			c.want(n, broken, createNode, "")
			time.Sleep(stale)
			c.want(n, broken, createNode, apierror.ControlPlaneExpired)
			c.want(n, broken, "RETURN 1", "")
			c.want(n, idle, createNode, "")
			c.wantDoctor(health.Failure, "1 user")
			hub.change(broken.hubUser, func(u *mockUser) { u.answer = "" })
			c.refreshed(n, broken)
			c.want(n, broken, createNode, "")
			c.wantDoctor(health.OK, "usage is not reported")
			if sent := c.line.count("usage"); sent != 0 {
				t.Errorf("%d usage reports, although they are not turned on", sent)
			}
		})
}

func TestPublished_TenantsOfUsersNeedTheHubsWord(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		create := func(spec tenants.Spec) apierror.Code {
			_, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), spec)
			return apierror.CodeOf(err)
		}
		if got := create(tenants.Spec{Name: "first", UserID: "nobody"}); got != apierror.NotFound {
			t.Errorf("an unknown user in an empty cluster: got %q", got)
		}
		users := hub.newUsers(t, 12)
		c.callerOf(users[0], byOwnKey)
		for spec, want := range map[tenants.Spec]apierror.Code{
			{Name: "again", UserID: users[0].id}:                      apierror.AlreadyExists,
			{Name: "capitals", UserID: strings.ToUpper(users[11].id)}: apierror.BadRequest,
			{Name: "pro", UserID: users[2].id, Plan: "pro"}:           apierror.Conflict,
			{Name: "unknown", UserID: "nobody"}:                       apierror.NotFound,
			{Name: "local"}:                                           "",
		} {
			if got := create(spec); got != want {
				t.Errorf("%s: got %q, want %q", spec.Name, got, want)
			}
		}
		c.want(n, c.callerOf(users[1], byGateway), "RETURN 1", "")
		if plan, _ := tenancy.LookupPlan("free"); c.account(n, users[1]).Limits.RequestsPerMonth != plan.Limits.RequestsPerMonth {
			t.Error("a limit that the hub omits is not that of the configured plan")
		}
	})
}

func TestPublished_AProxys404IsNoVerdictOnAUser(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who, newcomer := c.enter(hub, 1)[0], hub.newUsers(t, 1)[0]
		c.line.failWith(func(*http.Request) int { return http.StatusNotFound })
		_, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), tenants.Spec{Name: "new", UserID: newcomer.id})
		if apierror.CodeOf(err) != apierror.NotReady {
			t.Errorf("a new user's tenant: got %v, want %s", err, apierror.NotReady)
		}
		time.Sleep(30 * time.Minute)
		if n.Machine.Hub().Waiting() == 0 {
			t.Error("the user's report was dropped")
		}
		c.want(n, who, createNode, "")
	})
}

// Until an upgrade is finalized, limits and the gateway work, and usage waits.
func TestPublished_BelowItsLevelSaysWhatToDo(t *testing.T) {
	onMock(t, func(_ *control.Settings, o *apitest.Options) { o.Born = command.LevelHubSDK - 1 },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			who := c.enter(hub, 1)[0]
			const order = `{"name":"k","tenant_id":"t1","hub":true}`
			if r := n.Do("POST", "/admin/keys", c.OperatorKey, order); !strings.Contains(r.Body.String(), "nexus upgrade finalize") || c.line.count("generate") != 0 {
				t.Errorf("got %s, want the remedy in it and no call", r.Body)
			}
			time.Sleep(2 * usageRound)
			c.wantDoctor(health.Warning, "feature level 24")
			_, err := n.Service.FinalizeUpgrade(t.Context(), c.Operator(t, n))
			check(t, err)
			c.admin("POST", "/admin/keys", order, http.StatusCreated)
			if time.Sleep(usageRound); hub.reportedNodes(t, who.hubUser) != 1 {
				t.Error("the usage that has waited was not reported")
			}
		})
}
