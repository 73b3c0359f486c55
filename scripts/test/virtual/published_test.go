package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/tenancy"
)

const createNode = "CREATE (:A)"

// TestPublished_AUsersLife follows a user by each way in, on followers and across a change of leader: first request, quota
// reached, upgrade, cancellation.
func TestPublished_AUsersLife(t *testing.T) {
	quota := cluster.Size(20, 10_000)
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 3, nil)
		var callers []caller
		users, follower := hub.newUsers(t, 4), c.Follower(t)
		c.want(follower, c.callerOf(users[3], byGateway), "RETURN 1", "") // stays, so that the hub answers for somebody
		for way, u := range users[:3] {
			hub.setMaxNodes(t, u, quota)
			who := c.callerOf(u, way)
			c.want(follower, who, fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:A)", quota), "")
			c.want(follower, who, createNode, apierror.StorageQuotaExceeded)
			hub.upgrade(t, u)
			callers = append(callers, who)
		}
		old := c.Leader(t)
		old.Stop(t)
		old.Restart(t)
		time.Sleep(10 * time.Second)
		follower = c.Follower(t)
		c.refreshed(follower, callers...)
		for _, who := range callers {
			_, begun := c.send(follower, who, "/tx", `{}`)
			var tx struct {
				ID string `json:"id"`
			}
			check(t, json.Unmarshal([]byte(begun), &tx))
			for _, step := range [][2]string{{"", `{"query":"CREATE (:A)"}`}, {"/commit", ""}} {
				if code, body := c.send(follower, who, "/tx/"+tx.ID+step[0], step[1]); code != "" {
					t.Fatalf("%s: a transaction after the upgrade: %s, begun as %s", wayNames[who.way], body, begun)
				}
			}
			if account := c.account(old, who.hubUser); account.Limits.MaxNodes != tenancy.LimitOf(100_000) || account.LimitVersion != 2 {
				t.Errorf("%s: max_nodes %v in version %d, want 100000 in version 2", wayNames[who.way], account.Limits.MaxNodes, account.LimitVersion)
			}
		}
		time.Sleep(usageRound)
		for _, who := range callers {
			if got := hub.reportedNodes(t, who.hubUser); got != quota+1 {
				t.Errorf("%s: %d nodes reported, want %d", wayNames[who.way], got, quota+1)
			}
		}
		time.Sleep(usageRound) // the reports have shown, so only a request has the users read again
		for _, who := range callers {
			hub.cancel(t, who.hubUser)
		}
		if waiting := old.Machine.Hub().Waiting(); waiting != 0 {
			t.Errorf("%d reports are not acknowledged", waiting)
		}
		c.refreshed(follower, callers...)
		for _, who := range callers {
			for _, n := range c.Nodes {
				c.want(n, who, "RETURN 1", apierror.TenantSuspended)
			}
			if got := old.Machine.Registry().Usage(c.account(old, who.hubUser).ID).Nodes; got != uint64(quota+1) {
				t.Errorf("%s: %d nodes after the cancellation, want all %d", wayNames[who.way], got, quota+1)
			}
			if who.key != "" && c.log.has(who.key) {
				t.Error("a key is in the log")
			}
		}
		if calls := c.line.count("users") + c.line.count("keys"); calls != 0 {
			t.Errorf("%d calls of the feeds, which are not published", calls)
		}
	})
}

// TestPublished_ManyUsersStayWithinTheRate has 10 000 users arrive. Then 1 000 of them send a request every second, and write now and
// then, while one call in twenty fails. Only authentication and writes cause calls, so most requests have no query. The small size is
// a fiftieth of the users, and a tenth of the rate.
func TestPublished_ManyUsersStayWithinTheRate(t *testing.T) {
	count, active, rate := 10_000, 1_000, hivehub.DefaultCallRate
	if reduced() {
		count, active, rate = count/50, active/10, rate/10
	}
	const length = 5 * time.Minute
	synctest.Test(t, func(t *testing.T) {
		hub := newMockHub()
		c := startPublished(t, hub, 1, func(s *control.Settings, _ *apitest.Options) { s.Published.Rate = rate })
		n := c.Nodes[0]
		var callers []caller
		for i, u := range hub.newUsers(t, count) {
			who := c.callerOf(u, i%2)
			for tries := 0; authenticate(n, who) != ""; tries++ {
				if tries == 3 {
					t.Fatalf("user %d is not admitted", i)
				}
			}
			callers = append(callers, who)
		}
		var tries, requests, failed, waited atomic.Int64
		c.line.failWith(func(*http.Request) int {
			if tries.Add(1)%20 == 0 {
				return http.StatusBadGateway
			}
			return 0
		})
		arrivals, _ := c.line.load()
		commandsBefore, _ := n.Machine.AdminChain()
		var clients sync.WaitGroup
		for i, who := range callers[:active] {
			clients.Go(func() {
				time.Sleep(time.Duration(i) * time.Second / time.Duration(active))
				for round := range int(length / time.Second) {
					began := time.Now()
					code := authenticate(n, who)
					if time.Since(began) > 0 {
						waited.Add(1)
					}
					if code == "" && round == i%200 {
						code = c.query(n, who, createNode)
					}
					if requests.Add(1); code != "" {
						failed.Add(1)
					}
					time.Sleep(time.Second)
				}
			})
		}
		clients.Wait()
		all, _ := c.line.load()
		calls := all - arrivals
		commands, _ := n.Machine.AdminChain()
		time.Sleep(15 * time.Minute)
		_, busiest := c.line.load()
		t.Logf("%d users, %d active: %d requests, %d calls (%.1f %% saved), at most %d in a second; %d log entries",
			count, active, requests.Load(), calls, 100-100*float64(calls)/float64(requests.Load()), busiest, commands-commandsBefore)
		if busiest > rate || int64(calls)*10 >= requests.Load() {
			t.Errorf("want at most %d calls in a second, and under 10 %% of the requests", rate)
		}
		if failed.Load() != 0 || waited.Load() != 0 {
			t.Errorf("%d requests failed and %d waited, want none", failed.Load(), waited.Load())
		}
		// An acknowledged report cannot wait for others. It takes the two entries of one batch of answers.
		if most := uint64(length/(2*time.Second)) + 2*uint64(active); commands-commandsBefore > most {
			t.Errorf("want at most %d administrative commands: polls must share entries", most)
		}
		for i, who := range callers[:active] {
			if got := hub.reportedNodes(t, who.hubUser); got != 1 {
				t.Fatalf("%d nodes of user %d were reported, want 1", got, i)
			}
		}
	})
}

func authenticate(n *apitest.Node, who caller) apierror.Code {
	if who.way == byGateway {
		_, err := n.Service.AuthenticateGateway(who.id, who.keyID)
		return apierror.CodeOf(err)
	}
	_, err := n.Service.Authenticate(who.key)
	return apierror.CodeOf(err)
}

// TestPublished_AnHoursOutage changes nothing for known users, although a month ends and the node restarts in it.
func TestPublished_AnHoursOutage(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		time.Sleep(time.Until(time.Now().UTC().AddDate(0, 1, 0).Add(-30 * time.Minute)))
		c := startPublished(t, hub, cluster.Size(1, 3), nil)
		n, users := c.Nodes[0], hub.newUsers(t, 4)
		var callers []caller
		for way, u := range users[:3] {
			callers = append(callers, c.callerOf(u, way))
			c.want(n, callers[way], createNode, "")
		}
		began, before := time.Now(), c.account(n, users[byGateway])
		c.line.failWith(func(*http.Request) int { return []int{-1, 500, 503, 404}[int(time.Since(began)/(15*time.Minute))%4] })
		for minute := range 60 {
			time.Sleep(time.Until(began.Add(time.Duration(minute+1)*time.Minute - 5*time.Second)))
			if minute == 2 || minute == 40 {
				n.Stop(t)
				n.Restart(t)
			}
			for _, who := range callers {
				c.want(n, who, createNode, "")
			}
			if minute == 20 {
				c.want(n, c.callerOf(users[3], byGateway), "RETURN 1", apierror.NotReady)
				c.wantDoctor(health.Warning, "stale")
			}
		}
		book := n.Machine.Ledger().Book(before.ID)
		if after := c.account(n, users[byGateway]); after != before || book.Months[len(book.Months)-1].Period.String() != time.Now().UTC().Format("2006-01") {
			t.Errorf("account %+v with the months %+v, want it unchanged and in the new month", after, book.Months)
		}
		c.line.failWith(func(*http.Request) int { return 0 })
		c.refreshed(n, callers...)
		c.want(n, callers[byHubKey], createNode, "")
		time.Sleep(usageRound)
		if got := hub.reportedNodes(t, users[byGateway]); got != 61 {
			t.Errorf("%d nodes reported after the outage, want 61", got)
		}
		c.wantDoctor(health.OK, "fresh")
	})
}
