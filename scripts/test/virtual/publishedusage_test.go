package virtual

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
)

func TestPublished_UsageIsWhatExceedsTheHubsFigures(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who := c.callerOf(hub.newUsers(t, 1)[0], byOwnKey)
		large := fmt.Sprintf("UNWIND range(1, 6) AS i CREATE (:A {text: i + '%s'})-[:R]->(:B)", strings.Repeat("x", 400<<10))
		for _, step := range []struct {
			query   string
			fault   int
			counted mockSize
			reports int
		}{
			{large, responseLost, mockSize{12, 6, 2 << 20}, 1},
			{"MATCH (b:B) DETACH DELETE b", 0, mockSize{12, 6, 2 << 20}, 1},
			{"UNWIND range(1, 7) AS i CREATE (:C)", http.StatusBadGateway, mockSize{12, 6, 2 << 20}, 1},
			{"RETURN 1", 0, mockSize{13, 6, 2 << 20}, 2},
		} {
			c.line.failWith(failing("PUT", "usage", step.fault))
			c.want(n, who, step.query, "")
			time.Sleep(3 * usageRound)
			if got := hub.user(who.hubUser); got.counted != step.counted || got.reports != step.reports {
				t.Fatalf("after %.40s the hub has %v from %d reports, want %v from %d", step.query, got.counted, got.reports, step.counted, step.reports)
			}
		}
		c.wantDoctor(health.OK, "0 usage reports waiting")
		if usage := string(c.admin("GET", "/admin/tenants/t1/usage", "", http.StatusOK)); !strings.Contains(usage, `"credits":{"available":70,"total":100,"used":30}`) {
			t.Errorf("the usage lacks the credits: %s", usage)
		}
	})
}

// The hub takes a report whose sender is stopped before the response, and shows it most of a timeout later. Another it acknowledges at
// once, and shows two rounds later. The next leader must send neither again.
func TestPublished_ANewLeaderReportsNothingAgain(t *testing.T) {
	for name, fault := range map[string]struct {
		status       int
		delay, every time.Duration
	}{"unknown outcome": {responseLost, hivehub.DefaultTimeout - time.Second, time.Second}, "acknowledged": {0, 2 * usageRound, usageRound}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hub, taken := newMockHub(), make(chan struct{}, 10)
				hub.count = func(user *mockUser, report mockSize) {
					time.AfterFunc(fault.delay, func() { hub.locked(func() { user.add(report) }) })
					taken <- struct{}{}
				}
				c := startPublished(t, hub, 3, nil)
				for _, n := range c.Nodes {
					check(t, n.Service.SetHubIntervals(hivehub.Intervals{UsageEvery: fault.every}))
				}
				c.line.failWith(failing("PUT", "usage", fault.status))
				who := c.enter(hub, 1)[0]
				<-taken
				if fault.status == 0 {
					time.Sleep(time.Second)
				}
				c.Leader(t).Stop(t)
				time.Sleep(5 * usageRound)
				if got := hub.user(who.hubUser); got.counted.Nodes != 1 || got.reports != 1 {
					t.Errorf("the hub has %d nodes from %d reports, want 1 from 1", got.counted.Nodes, got.reports)
				}
			})
		})
	}
}

// The leader stops a moment after the hub has acknowledged one report, while its round still waits for another.
func TestPublished_AnAcknowledgementIsLoggedAtOnce(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		taken := make(chan struct{}, 10)
		hub.count = func(user *mockUser, report mockSize) {
			time.AfterFunc(2*usageRound, func() { hub.locked(func() { user.add(report) }) })
			taken <- struct{}{}
		}
		callers := c.enter(hub, 2)
		slow := failing("PUT", callers[1].id, http.StatusBadGateway)
		c.line.failWith(func(r *http.Request) int {
			if slow(r) != 0 {
				<-r.Context().Done()
			}
			return slow(r)
		})
		<-taken
		time.Sleep(50 * time.Millisecond)
		n.Stop(t)
		n.Restart(t)
		time.Sleep(5 * usageRound)
		if got := hub.user(callers[0].hubUser); got.counted.Nodes != 1 || got.reports != 1 {
			t.Errorf("the hub has %d nodes from %d reports, want 1 from 1", got.counted.Nodes, got.reports)
		}
	})
}

// The hub takes most of a timeout to acknowledge a report, and shows it two rounds later. Meanwhile the tenant is told to move.
func TestPublished_AMoveWaitsForTheAcknowledgement(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who := c.callerOf(hub.newUsers(t, 1)[0], byOwnKey)
		east := c.AddCell(t, 1, "east")
		hub.count = func(user *mockUser, report mockSize) {
			time.AfterFunc(2*usageRound, func() { hub.locked(func() { user.add(report) }) })
		}
		sent := make(chan struct{}, 10)
		c.line.failWith(func(r *http.Request) int {
			if r.Method == http.MethodPut {
				sent <- struct{}{}
				time.Sleep(hivehub.DefaultTimeout - 2*time.Second)
			}
			return 0
		})
		c.want(n, who, createNode, "")
		<-sent
		id := c.account(n, who.hubUser).ID
		c.admin("POST", "/admin/tenants/"+id.String()+"/move", `{"to":"east"}`, http.StatusAccepted)
		time.Sleep(6 * usageRound)
		check(t, east.Nodes[0].Machine.Registry().CheckServed(id))
		if got := hub.user(who.hubUser); got.counted.Nodes != 1 || got.reports != 1 {
			t.Errorf("the hub has %d nodes from %d reports, want 1 from 1", got.counted.Nodes, got.reports)
		}
	})
}

// A cache or a replica of the hub answers with figures from before the last report.
func TestPublished_AStaleReadingAddsNothing(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who := c.enter(hub, 1)[0]
		time.Sleep(3 * usageRound)
		hub.change(who.hubUser, func(user *mockUser) { user.counted.Nodes-- })
		c.want(n, who, createNode, "")
		time.Sleep(2 * usageRound)
		hub.change(who.hubUser, func(user *mockUser) { user.counted.Nodes++ })
		time.Sleep(3 * usageRound)
		if got := hub.reportedNodes(t, who.hubUser); got != 2 {
			t.Errorf("the hub has %d nodes, want 2", got)
		}
	})
}

func TestPublished_AfterTheHubLowersAFigureOnlyGrowthIsReported(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who := c.enter(hub, 1)[0]
		time.Sleep(3 * usageRound)
		hub.change(who.hubUser, func(user *mockUser) { user.counted.Nodes = 0 })
		for i, fault := range []int{0, responseLost, http.StatusTooManyRequests, http.StatusServiceUnavailable} {
			c.line.failWith(failing("PUT", "usage", fault))
			c.want(n, who, createNode, "")
			time.Sleep(2 * usageRound)
			c.line.failWith(failing("PUT", "usage", 0))
			time.Sleep(4 * usageRound)
			c.wantDoctor(health.OK, "fresh")
			if got := hub.reportedNodes(t, who.hubUser); got != i+1 {
				t.Errorf("the hub has %d nodes, want the %d new ones", got, i+1)
			}
		}
	})
}

// A report of 10 nodes meets each fault, while the hub lowers its figure before the report or after it.
func TestPublished_EachReportIsAddedOnce(t *testing.T) {
	for _, fault := range []int{0, responseLost, unreachable, http.StatusTooManyRequests, http.StatusServiceUnavailable} {
		for _, lowered := range []string{"before", "after"} {
			if lowered == "after" && (fault == unreachable || fault == http.StatusServiceUnavailable) {
				continue // no reading can tell this from a lost response
			}
			t.Run(fmt.Sprint(fault, " lowered ", lowered), func(t *testing.T) {
				onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
					who := c.callerOf(hub.newUsers(t, 1)[0], byOwnKey)
					c.want(n, who, "UNWIND range(1, 100) AS i CREATE ()", "")
					time.Sleep(3 * usageRound)
					lower := func() { hub.change(who.hubUser, func(user *mockUser) { user.counted.Nodes -= 60 }) }
					if lowered == "before" {
						lower()
					}
					sent := make(chan struct{}, 10)
					c.line.failWith(func(r *http.Request) int {
						if r.Method != http.MethodPut {
							return 0
						}
						sent <- struct{}{}
						return fault
					})
					c.want(n, who, "UNWIND range(1, 10) AS i CREATE ()", "")
					<-sent
					time.Sleep(time.Second)
					c.line.failWith(func(*http.Request) int { return 0 })
					if lowered == "after" {
						lower()
					}
					n.Stop(t)
					n.Restart(t)
					time.Sleep(5 * usageRound)
					c.want(n, who, createNode, "")
					time.Sleep(3 * usageRound)
					c.wantDoctor(health.OK, "fresh")
					if got := hub.reportedNodes(t, who.hubUser); got != 111-60 {
						t.Errorf("the hub has %d nodes, want all 111 less the 60 that it took away", got)
					}
				})
			})
		}
	}
}

func TestPublished_ReportingStopsForAHubThatDoesNotAdd(t *testing.T) {
	for name, count := range map[string]func(*mockUser, mockSize){
		"it replaces": func(user *mockUser, report mockSize) { user.counted = report },
		"it ignores":  func(*mockUser, mockSize) {},
	} {
		t.Run(name, func(t *testing.T) {
			onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
				who := c.enter(hub, 1)[0]
				time.Sleep(usageRound)
				hub.locked(func() { hub.count = count })
				c.want(n, who, createNode, "")
				time.Sleep(5 * usageRound)
				n.Stop(t)
				n.Restart(t)
				time.Sleep(5 * time.Second)
				other := c.enter(hub, 1)[0]
				time.Sleep(5 * usageRound)
				c.wantDoctor(health.Failure, "at least 2 nodes, 0 relationships and 0 MB for user "+who.id+", but it shows 1 nodes")
				if first, second := hub.user(who.hubUser).reports, hub.user(other.hubUser).reports; first != 2 || second != 0 {
					t.Errorf("the users were reported %d and %d times, want 2 and 0", first, second)
				}

				hub.change(who.hubUser, func(user *mockUser) { hub.count, user.counted.Nodes = (*mockUser).add, 2 })
				time.Sleep(3 * usageRound)
				c.wantDoctor(health.OK, "fresh")
				if got := hub.reportedNodes(t, other.hubUser); got != 1 {
					t.Errorf("after the correction, %d nodes of the other user were reported, want 1", got)
				}
			})
		})
	}
}
