package virtual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// says sends an operator's request, "METHOD PATH" with a body in JSON or "", and matches the status and the answer.
func (s *service) says(via *cell, request, body, pattern string, header ...string) {
	s.t.Helper()
	var in any
	if body != "" {
		in = json.RawMessage(body)
	}
	method, path, _ := strings.Cut(request, " ")
	if got := s.operate(via, method, path, in, header...); !regexp.MustCompile("(?s)" + pattern).MatchString(got.String()) {
		s.t.Errorf("%s %s at %s: want %s, got %s", request, body, via.name, pattern, got)
	}
}

// untilSilent is longer than the home waits for a cell's report.
const untilSilent = 30 * time.Second

func TestCells_AreListedAndExaminedFromBothSidesOfACut(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		s.tenantIn(home, "shop", "eu")
		s.says(east, "PATCH /admin/cells/east", `{"labels":[""]}`, `^400`)
		s.says(east, "PATCH /admin/cells/west", `{"draining":true}`, `^404`)
		s.says(east, "PATCH /admin/cells/east", `{"labels":["eu","fast"],"capacity_bytes":1073741824,"draining":false}`, `^200`)
		time.Sleep(3 * time.Second)
		for _, via := range s.cells {
			s.says(via, "GET /admin/cells", "", `^200.*"home".*"ready".*"east".*"ready".*\["eu","fast"\].*1073741824`)
			s.says(via, "GET /cluster/doctor", "", `east is open, with 1 tenant, among 2 cells`, "X-Nexus-Cell", "east")
		}
		s.says(home, "GET /cluster/doctor", "", `^404`, "X-Nexus-Cell", "west")

		home.Links.Isolate(east.Nodes[0].Name)
		time.Sleep(untilSilent)
		s.says(home, "GET /admin/cells", "", `"east".*"silent"`)
		s.says(home, "GET /cluster/doctor", "", `east does not report to the home`)
		s.says(east, "GET /admin/cells", "", `"home".*"unknown".*"home_error":"\w`)
		s.says(east, "GET /cluster/doctor", "", `tenants work on, but none is placed or moved`)
		s.says(home, "POST /admin/tenants", `{"name":"new","cell":"eu"}`, `^503.*No cell that could take the tenant reports`)
		s.says(home, "DELETE /admin/cells/east", "", `^409.*--force`)
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
		s.says(home, "POST /admin/tenants", `{"name":"shop"}`, `^409.*lost tenant`)
		s.says(home, "DELETE /admin/tenants/t1", "", `^204`)
		s.says(home, "POST /admin/tenants", `{"name":"shop"}`, `^201`)
		s.says(east, "DELETE /cluster/cell", "", `^409`)
		s.says(east, "DELETE /cluster/cell?force=true", "", `^204`)
		s.says(east, "GET /admin/cells", "", `"cells":\[\]`)
	})
}

func TestCells_RefuseAMoveOrANameWithTheReason(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "eu")
		blog, _ := s.tenantIn(home, "blog", "home")
		time.Sleep(2 * time.Second)
		s.says(home, "PATCH /admin/tenants/"+shop.ID, `{"name":"blog"}`, `^409`)
		s.says(home, "PATCH /admin/tenants/"+shop.ID, `{"name":"store"}`, `^200`)
		s.says(home, "GET /admin/keys/"+key.KeyID, "", `^200.*"`+shop.ID+`"`)
		s.says(east, "GET /admin/tenants/t999", "", `^404`)

		move := "POST /admin/tenants/" + shop.ID + "/move"
		s.says(home, move, `{"to":"eu"}`, `^409.*in cell east already`)
		s.says(home, move, `{"to":"asia"}`, `^404.*No other open cell has the name or label`)
		s.says(home, move, `{}`, `^404.*No other open cell is like east`)

		resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, home) })
		s.says(east, move, `{"to":"home"}`, `^202`)
		s.says(east, move, `{"to":"asia"}`, `^409.*moving already`)
		if m := s.whereabouts(shop.ID); !m.Moving || m.To != "home" {
			t.Errorf("got %+v during the move to the home", m)
		}
		if resume(); s.settle(shop.ID) != home || s.settle(blog.ID) != home {
			t.Error("the home does not have both tenants")
		}
		for _, c := range s.cells {
			s.says(home, "PATCH /admin/cells/"+c.name, `{"dedicated":true}`, `^200`)
		}
		s.says(home, "POST /admin/tenants", `{"name":"new"}`, `^404.*all are draining or dedicated`)
	})
}

func TestCells_RefuseAClusterThatDoesNotFit(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		join := func(c *cell, request types.CellRequest) response {
			var token types.CellToken
			s.operate(home, http.MethodPost, "/admin/cells", request).into(t, &token)
			return c.send(0, c.OperatorKey, http.MethodPost, "/cluster/cell", types.CellToken{Token: token.Token})
		}
		expect(t, "a cell under another name", join(east, types.CellRequest{Name: "west", Replace: true}), apierror.Conflict)
		west := s.add("west", home.StartBeside(t, 1))
		invitation := west.send(0, west.OperatorKey, http.MethodPost, "/admin/cells", types.CellRequest{Name: "north"})
		expect(t, "an invitation by a cluster that awaits its own", invitation, apierror.Conflict)
		home.Links.Isolate(west.Nodes[0].Name)
		expect(t, "without a way to the home", join(west, types.CellRequest{Name: "west"}), apierror.NotReady)
	})
}

// TestCells_PlaceAUserOfThePublishedHubAtItsFirstRequest: nobody tells the cells of a new user in that contract.
func TestCells_PlaceAUserOfThePublishedHubAtItsFirstRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		hub := newDevelopmentHub(t)
		c := startPublished(t, hub, 1, func(s *control.Settings, _ *apitest.Options) { s.Published.Plan = "pro" })
		home, east := c.Nodes[0], c.AddCell(t, 1, "east", "plan:pro").Nodes[0]
		time.Sleep(3 * time.Second)
		users := hub.newUsers(t, 2)
		for way, u := range users {
			who := c.callerOf(u, byGateway)
			if c.want(home, who, "RETURN 1", ""); way == byHubKey {
				who = c.addKey(caller{hubUser: u, way: way}, fmt.Sprintf(`"tenant_id":%q,"hub":true`, c.account(east, u).ID))
			}
			c.want(home, who, "CREATE ()", "")
			time.Sleep(3 * time.Second)
			if _, body := c.send(east, who, "/cypher", `{"query":"MATCH (n) RETURN count(n)"}`); !strings.Contains(body, "[[1]]") {
				t.Errorf("by the %s: the other cell answers %s", wayNames[way], body)
			}
		}
		c.want(home, caller{hubUser: hubUser{id: "00000009-0000-4000-8000-000000000000"}, way: byGateway}, "RETURN 1", apierror.InvalidToken)
		c.want(home, caller{key: "hh_live_0123456789abcdef", way: byHubKey}, "RETURN 1", apierror.InvalidToken)
		time.Sleep(2 * time.Minute)
		if got := hub.reportedNodes(t, users[0]); got != 1 || east.Figure("nexus_hub_reports_total") < 1 {
			t.Errorf("the hub was told of %d nodes, want 1, by the tenant's cell", got)
		}
		move := "/admin/tenants/" + c.account(east, users[0]).ID.String() + "/move"
		if r := home.Do(http.MethodPost, move, c.OperatorKey, `{"to":"home"}`); r.Code != http.StatusAccepted {
			t.Errorf("the move: got %d %s", r.Code, r.Body)
		}
		time.Sleep(10 * time.Second)
		c.want(east, c.callerOf(users[0], byGateway), "CREATE ()", "")
		if time.Sleep(2 * time.Minute); hub.reportedNodes(t, users[0]) != 2 {
			t.Errorf("after a move, the hub was told of %d nodes, want 2", hub.reportedNodes(t, users[0]))
		}
		c.line.failWith(func(*http.Request) int { return http.StatusTooManyRequests })
		c.want(home, c.callerOf(hub.newUsers(t, 1)[0], byGateway), "RETURN 1", apierror.NotReady)
		if here, there := home.Machine.Registry().TenantCount(), east.Machine.Registry().TenantCount(); here != 1 || there != 1 {
			t.Errorf("the home has %d tenants and the cell for their plan %d, want one each", here, there)
		}
	})
}

func TestCells_TheHomeLearnsOfARemovedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		east := s.cells[0].AddCell(t, 3, "east")
		dead := east.Follower(t)
		dead.Stop(t)
		time.Sleep(15 * time.Second)
		if _, err := east.Leader(t).Service.Dismiss(t.Context(), dead.Raft.Self().ID); err != nil {
			t.Fatal(err)
		}
		time.Sleep(15 * time.Second)
		if record, _ := s.cells[0].Nodes[0].Machine.Registry().Cells().Cell(2); len(record.Addresses) != 2 || !slices.Contains(record.RemovedNodes, dead.Raft.Self().ID) {
			t.Errorf("the home has the addresses %v and the removed nodes %v", record.Addresses, record.RemovedNodes)
		}
	})
}

// A new leader of the home has no reports yet. That must not make a running cell look like a lost one.
func TestCells_ANewLeaderOfTheHomeWaitsForReports(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		s.says(home, "PATCH /admin/cells/east", `{"draining":true}`, `^200`)
		for _, request := range [][2]string{{"POST /admin/plans", `{"name":"own","from":"pro"}`}, {"DELETE /admin/cells/east", ""}} {
			time.Sleep(5 * time.Second)
			home.kill(t, 0)
			home.restart(t, 0)
			for !home.Leader(t).Service.Ready().Ready {
				time.Sleep(10 * time.Millisecond)
			}
			s.says(home, request[0], request[1], `^20`)
		}
	})
}

func TestCells_WithoutAHubWaitForNoUsageReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) { o.Control = nil })
		home, east := s.cells[0], s.addCell("east")
		var tenant types.Tenant
		var key types.Key
		check(t, json.Unmarshal(s.createUser(east, "ann", "u1").body, &tenant))
		check(t, json.Unmarshal(s.operate(east, "POST", "/admin/keys", map[string]any{"name": "app", "tenant_id": tenant.ID}).body, &key))
		east.must(t, key.Key, "CREATE ()")
		time.Sleep(5 * time.Second)
		s.deleteTenant(tenant.ID)
		s.says(home, "PATCH /admin/cells/east", `{"draining":true}`, `^200`)
		time.Sleep(untilSilent)
		s.says(home, "DELETE /admin/cells/east", "", `^204`)
	})
}
