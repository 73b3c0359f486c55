package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/health"
	"github.com/hivellm/nexus/api/refusal"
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
			c.want(follower, who, createNode, refusal.StorageQuotaExceeded)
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
		time.Sleep(hivehub.DefaultUsageEvery + 5*time.Second)
		for _, who := range callers {
			if got := hub.reportedNodes(t, who.hubUser); got != quota+1 {
				t.Errorf("%s: %d nodes reported, want %d", wayNames[who.way], got, quota+1)
			}
			hub.cancel(t, who.hubUser)
		}
		if waiting := old.Machine.Hub().Waiting(); waiting != 0 {
			t.Errorf("%d reports are not acknowledged", waiting)
		}
		c.refreshed(follower, callers...)
		for _, who := range callers {
			for _, n := range c.Nodes {
				c.want(n, who, "RETURN 1", refusal.TenantSuspended)
			}
			if got := old.Machine.Registry().Usage(c.account(old, who.hubUser).ID).Nodes; got != uint64(quota+1) {
				t.Errorf("%s: %d nodes after the cancellation, want all %d", wayNames[who.way], got, quota+1)
			}
			if c.log.has(who.key) {
				t.Error("a key is in the log")
			}
		}
		if calls := c.line.count("users") + c.line.count("keys"); calls != 0 {
			t.Errorf("%d calls of the feeds, which are not published", calls)
		}
	})
}

// TestPublished_AThousandUsersStayWithinTheRate has 1 000 users arrive, and then send a request every five seconds, while one call
// in twenty fails and is tried again. Half use keys of the hub, which cost most. Only authentication causes calls, so the quick
// run leaves out the queries of most requests.
func TestPublished_AThousandUsersStayWithinTheRate(t *testing.T) {
	const every = 5 * time.Second
	count, rate := 1000, hivehub.DefaultCallRate
	if reduced() {
		count, rate = count/5, rate/5
	}
	length, nodes := time.Duration(cluster.Size(5, 20))*time.Minute, cluster.Size(1, 3)
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, nodes, func(s *control.Settings, _ *apitest.Options) { s.Published.Rate = rate })
		var tries, requests, known, failed, waited atomic.Int64
		c.line.failWith(func(*http.Request) int {
			if tries.Add(1)%20 == 0 {
				return http.StatusBadGateway
			}
			return 0
		})
		var clients sync.WaitGroup
		start := time.Now()
		for i, u := range hub.newUsers(t, count) {
			who := c.callerOf(u, i%2)
			clients.Go(func() {
				time.Sleep(time.Duration(i) * 200 * time.Second / time.Duration(count))
				for round, in := 0, false; time.Since(start) < length || !in && time.Since(start) < 2*length; round++ {
					n, began := c.Nodes[(i+round)%nodes], time.Now()
					code := authenticate(n, who)
					if in && time.Since(began) > 0 {
						waited.Add(1)
					}
					if code == "" && (cluster.Full() || i%20 < 2 && round%8 == 0) {
						code = c.query(n, who, "RETURN 1")
					}
					if requests.Add(1); in && code != "" {
						failed.Add(1)
					} else if !in && code == "" {
						in = true
						known.Add(1)
					}
					time.Sleep(every)
				}
			})
		}
		clients.Wait()
		calls, busiest := c.line.load()
		commands, _ := c.Nodes[0].Machine.AdminChain()
		t.Logf("%v: %d requests, %d calls (%.1f %%; %d for limits, %d validations, %d reports), at most %d in a second; %d log entries besides new users and keys",
			time.Since(start).Round(time.Second), requests.Load(), calls, 100*float64(calls)/float64(requests.Load()), c.line.count("databases"), c.line.count("validate"),
			c.line.count("update"), busiest, int(commands)-count*3/2)
		if busiest > rate || int64(calls)*10 >= requests.Load() {
			t.Errorf("want at most %d calls in a second, and under 10 %% of the requests", rate)
		}
		if known.Load() != int64(count) || failed.Load() != 0 || waited.Load() != 0 {
			t.Errorf("%d users got in, then %d requests failed and %d waited; want %d, 0 and 0", known.Load(), failed.Load(), waited.Load(), count)
		}
		if most := count*3/2 + int(length/(2*time.Second)); int(commands) > most {
			t.Errorf("%d administrative commands, want at most %d: polls must share entries", commands, most)
		}
	})
}

func authenticate(n *apitest.Node, who caller) refusal.Code {
	if who.way == byGateway {
		_, err := n.Service.AuthenticateGateway(who.id, who.keyID)
		return refusal.CodeOf(err)
	}
	_, err := n.Service.Authenticate(who.credential())
	return refusal.CodeOf(err)
}

// TestPublished_AnHoursOutage changes nothing for known users, although a month ends and the node restarts in it. Only the hub's
// keys end, with their lifetime.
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
		same, keyWorked := 0, time.Duration(0)
		for minute := range 60 {
			time.Sleep(time.Until(began.Add(time.Duration(minute+1)*time.Minute - 5*time.Second)))
			if minute == 2 || minute == 40 {
				n.Stop(t)
				n.Restart(t)
			}
			for _, way := range []int{byGateway, byOwnKey} {
				c.want(n, callers[way], createNode, "")
				same++
			}
			if c.query(n, callers[byHubKey], "RETURN 1") == "" {
				keyWorked = time.Since(began)
			}
			if minute == 20 {
				c.want(n, callers[byHubKey], "RETURN 1", refusal.NotReady)
				c.want(n, c.callerOf(users[3], byGateway), "RETURN 1", refusal.NotReady)
				c.wantDoctor(health.Warning, "stale")
			}
		}
		t.Logf("%d of %d writes of known users succeeded; the hub's key worked last after %v", same, 2*60, keyWorked.Round(time.Second))
		if keyWorked < hivehub.DefaultKeyLifetime-time.Minute || keyWorked > hivehub.DefaultKeyLifetime {
			t.Errorf("want the key to work for its lifetime of %v", hivehub.DefaultKeyLifetime)
		}
		book := n.Machine.Ledger().Book(before.ID)
		if after := c.account(n, users[byGateway]); after != before || book.Months[len(book.Months)-1].Period.String() != time.Now().UTC().Format("2006-01") {
			t.Errorf("account %+v with the months %+v, want it unchanged and in the new month", after, book.Months)
		}
		c.line.failWith(func(*http.Request) int { return 0 })
		c.refreshed(n, callers...)
		c.want(n, callers[byHubKey], createNode, "")
		time.Sleep(hivehub.DefaultUsageEvery + 5*time.Second)
		if got := hub.reportedNodes(t, users[byGateway]); got != 61 {
			t.Errorf("%d nodes reported after the outage, want 61", got)
		}
		c.wantDoctor(health.OK, "fresh")
	})
}
