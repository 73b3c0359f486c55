package virtual

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

func TestPublished_TheOperatorSetsWhatTheHubLeavesOpen(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 1, nil)
		n, u := c.Nodes[0], hub.newUsers(t, 1)[0]
		who := c.callerOf(u, byHubKey)
		c.want(n, who, "RETURN 1", "")
		id := n.Machine.Hub().Tenant(u.id)
		set := func(body string, want int) {
			t.Helper()
			if r := n.Do("PATCH", "/admin/tenants/"+id.String(), c.OperatorKey, body); r.Code != want {
				t.Fatalf("%s: got %d %s, want %d", body, r.Code, r.Body, want)
			}
		}
		has := func(want string) {
			t.Helper()
			a, _ := n.Machine.Registry().Account(id)
			if got := fmt.Sprint(a.Plan, " ", a.Limits.RequestsPerSecond, " ", a.Limits.MaxDatabases, " ", a.Limits.MaxNodes); got != want {
				t.Fatalf("plan, rate, databases and nodes are %s, want %s", got, want)
			}
		}
		set(`{"plan":"enterprise","limits":{"max_databases":7}}`, http.StatusOK)
		set(`{"limits":{"max_nodes":7}}`, http.StatusConflict)
		set(`{"reset_limits":["max_nodes"]}`, http.StatusConflict)
		has("enterprise 1000 7 10000")

		hub.setMaxNodes(t, u, 99)
		n.Stop(t)
		n.Restart(t)
		time.Sleep(5 * time.Second)
		c.refreshed(n, who)
		has("enterprise 1000 7 99")
		set(`{"reset_limits":["max_databases"]}`, http.StatusOK)
		hub.setMaxNodes(t, u, 98)
		c.refreshed(n, who)
		has("enterprise 1000 50 98")
	})
}

func wantProblem(t *testing.T, c *apitest.Cluster, part string) {
	t.Helper()
	for _, path := range []string{"/cluster/status", "/cluster/doctor"} {
		if r := c.Follower(t).Do("GET", path, c.OperatorKey, ""); !strings.Contains(r.Body.String(), part) {
			t.Errorf("%s does not say %q: %s", path, part, r.Body)
		}
	}
}

func TestPublished_ARefusedServiceKeyIsNoFaultOfTheCustomer(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 3, nil)
		n, users := c.Follower(t), hub.newUsers(t, 2)
		known, newcomer := c.callerOf(users[0], byHubKey), c.callerOf(users[1], byGateway)
		c.want(n, known, "RETURN 1", "")
		c.line.failWith(func(*http.Request) int { return http.StatusForbidden })
		time.Sleep(6 * time.Minute)
		wantProblem(t, c.Cluster, "the hub refuses the service key")
		if r := n.Do("GET", "/cluster/status", c.OperatorKey, ""); strings.Contains(r.Body.String(), `"fresh"`) {
			t.Errorf("the state is fresh: %s", r.Body)
		}
		c.want(n, known, "RETURN 1", "")
		c.want(n, newcomer, "RETURN 1", apierror.NotReady)

		c.line.failWith(func(*http.Request) int { return 0 })
		c.want(n, known, "RETURN 1", "")
		c.want(n, newcomer, "RETURN 1", "")
		c.want(n, caller{way: byHubKey, key: "hh_a-key-that-nobody-has"}, "RETURN 1", apierror.InvalidToken)
	})
}

func TestExtended_SaysThatTheHubLacksItsFeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log lockedLog
		line := &hubLine{hub: newDevelopmentHub(t), calls: map[string]int{}}
		c := apitest.StartWith(t, 3, apitest.Options{
			Network: &apitest.Network{}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
			Control: &apitest.HubSettings{URL: "https://hub.test", ServiceKey: serviceKey, Transport: line},
		})
		time.Sleep(5 * time.Second)
		const advice = `set hivehub.contract = \"published\"`
		if wantProblem(t, c, advice); !log.has(advice) {
			t.Error("the log does not name the setting")
		}
	})
}

// A node whose settings name no contract uses the one that the cluster's state came from.
func TestContract_AnExistingClusterKeepsItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey)})
		check(t, err)
		defer hub.Close()
		extended := &developmentHub{Hub: hub}
		line := &hubLine{hub: extended, calls: map[string]int{}}
		settings := &apitest.HubSettings{URL: "https://hub.test", ServiceKey: serviceKey, Transport: line}
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, Control: settings})
		time.Sleep(time.Minute)

		settings.NoContract = true
		for i, n := range c.Nodes {
			n.Stop(t)
			n.Restart(t)
			time.Sleep(10 * time.Second)
			extended.newUsers(t, 1)
			if time.Sleep(time.Minute); n.Machine.Registry().TenantCount() != i+1 {
				t.Errorf("after the restart of %s, the feed did not bring a new user", n.Name)
			}
		}
		if calls := line.count("database") + line.count("access-keys"); calls != 0 {
			t.Errorf("%d calls of the published contract", calls)
		}
	})
}

// A node that joins has no state yet when it reads its settings. It takes the contract from the state that it receives.
func TestContract_ANewNodeTakesThatOfTheCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey)})
		check(t, err)
		defer hub.Close()
		extended := &developmentHub{Hub: hub}
		line := &hubLine{hub: extended, calls: map[string]int{}}
		settings := &apitest.HubSettings{URL: "https://hub.test", ServiceKey: serviceKey, Transport: line}
		c := apitest.StartWith(t, 2, apitest.Options{Network: &apitest.Network{}, Control: settings, Joining: 1, Unready: true})
		founder, joiner := c.Nodes[0], c.Nodes[1]
		joiner.Stop(t)
		time.Sleep(time.Minute)

		settings.NoContract = true
		joiner.Restart(t)
		time.Sleep(time.Minute)
		check(t, founder.Raft.TransferLeadership(t.Context(), joiner.Raft.Self().ID))
		time.Sleep(time.Minute)
		extended.newUsers(t, 1)
		if time.Sleep(time.Minute); joiner.Machine.Registry().TenantCount() != 1 {
			t.Error("the feed did not bring a new user")
		}
		if calls := line.count("database") + line.count("access-keys"); calls != 0 {
			t.Errorf("%d calls of the published contract", calls)
		}
	})
}

// Only the hub can say that an unknown key is invalid. More keys are tried than may be looked up.
func TestExtended_AnUnknownKeyGets503InAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey)})
		check(t, err)
		defer hub.Close()
		line := &hubLine{hub: &developmentHub{Hub: hub}, calls: map[string]int{}}
		c := apitest.StartWith(t, 3, apitest.Options{
			Network: &apitest.Network{}, Control: &apitest.HubSettings{URL: "https://hub.test", ServiceKey: serviceKey, Transport: line},
		})
		for _, status := range size.Some([]int{0, 404, 0, 400, 503, -1, 0}, 1, 4, 6) {
			line.failWith(func(*http.Request) int { return status })
			want := apierror.NotReady
			if status == 0 {
				want = apierror.InvalidToken
			}
			time.Sleep(2 * time.Minute)
			for _, n := range c.Nodes {
				for range 2 * hivehub.NodeQuestions {
					key, _, err := tenancy.GenerateKey(tenancy.KeyLive, rand.Reader)
					check(t, err)
					if _, err := n.Service.Authenticate(key.Reveal()); apierror.CodeOf(err) != want {
						t.Fatalf("%s, while the hub answers %d: got %v, want %s", n.Name, status, err, want)
					}
				}
			}
		}
	})
}

// TestPublished_SavesCalls measures the figures of docs/BENCHMARKS.md.
func TestPublished_SavesCalls(t *testing.T) {
	for _, every := range size.Long([]time.Duration{time.Second}, []time.Duration{time.Second / 5, time.Second, 10 * time.Second}) {
		synctest.Test(t, func(t *testing.T) {
			const lasts = 10 * time.Minute
			hub := newDevelopmentHub(t)
			c := startPublished(t, hub, 1, nil)
			users := hub.newUsers(t, 20)
			var all sync.WaitGroup
			for i, u := range users {
				who := c.callerOf(u, byHubKey)
				all.Go(func() {
					time.Sleep(time.Duration(i) * time.Second)
					for range lasts / every {
						if code := c.query(c.Nodes[0], who, "RETURN 1"); code != "" {
							t.Error(code)
						}
						time.Sleep(every)
					}
				})
			}
			all.Wait()
			calls, _ := c.line.load()
			saved := 1 - float64(calls)/float64(len(users)*int(lasts/every))
			if t.Logf("a request of each user every %v: %d calls, %.1f %% saved", every, calls, 100*saved); every <= time.Second && saved < 0.9 {
				t.Error("want at least 90 %")
			}
		})
	}
}
