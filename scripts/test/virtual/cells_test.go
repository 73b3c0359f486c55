package virtual

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// withCells runs a test on a home and a cell "east", each of one node.
func withCells(t *testing.T, test func(t *testing.T, s *service, home, east *cell)) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		test(t, s, s.cells[0], s.addCell("east", "eu"))
	})
}

func expect(t *testing.T, what string, got response, code apierror.Code) {
	t.Helper()
	if got.code != code || got.status == 0 {
		t.Errorf("%s: got %s, want %q", what, got, code)
	}
}

// tenantIn creates a tenant and a key, as the operator.
func (s *service) tenantIn(via *cell, name, label string) (tenant types.Tenant, key types.Key) {
	s.t.Helper()
	s.operate(via, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: name, Cell: label}).into(s.t, &tenant)
	s.operate(via, http.MethodPost, "/admin/keys", types.KeyRequest{Name: name, TenantID: tenant.ID}).into(s.t, &key)
	return tenant, key
}

func TestCells_ASingleClusterBecomesTheHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, old := s.cells[0], s.register("old", "pro")
		made, key := s.tenantIn(home, "made", "")
		home.must(t, old.key, "CREATE (:Old)")
		east := s.addCell("east")
		for _, k := range []string{old.key, key.Key} {
			if got := east.must(t, k, "RETURN 1"); !home.has(got.Node) {
				t.Errorf("an earlier tenant is served by %s", got.Node)
			}
		}
		if n := east.Nodes[0].Machine.Registry().TenantCount(); n != 0 {
			t.Errorf("the new cell has created %d of the hub's users again", n)
		}
		expect(t, "a name of the home's", s.operate(east, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: "made", Cell: "east"}), apierror.AlreadyExists)
		s.move(old.tenant, east)
		s.move(made.ID, east)
		if got := home.must(t, old.key, "MATCH (o:Old) RETURN count(o)"); got.Rows[0][0] != 1 || !east.has(got.Node) {
			t.Errorf("got %+v after the move", got)
		}
		home.must(t, key.Key, "RETURN 1")
	})
}

func TestCells_Placement(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		vip := s.addCell("vip", "plan:enterprise")
		expect(t, "dedicate", s.operate(east, http.MethodPatch, "/admin/cells/vip", types.CellChange{Dedicated: new(true)}), "")
		got, ids := map[string]int{}, map[string]bool{}
		for i := range 6 {
			u := s.register(fmt.Sprint("user", i), "free")
			got[s.settle(u.tenant).name]++
			ids[u.tenant] = true
		}
		if got["home"] != 3 || got["east"] != 3 || len(ids) != 6 {
			t.Errorf("got %v with the ids %v, want three users in each open cell", got, ids)
		}
		if owner := s.settle(s.register("big", "enterprise").tenant); owner != vip {
			t.Errorf("a user of the plan is in %s", owner.name)
		}
		for label, want := range map[string]string{"eu": "east", "vip": "vip", "home": "home"} {
			if tenant, key := s.tenantIn(vip, "in-"+label, label); tenant.Cell != want || home.must(t, key.Key, "RETURN 1").Node == "" {
				t.Errorf("the label %s gave cell %q", label, tenant.Cell)
			}
		}
		expect(t, "an unknown label", s.operate(home, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: "x", Cell: "mars"}), apierror.NotFound)
		var list types.TenantList
		if s.operate(home, http.MethodGet, "/admin/tenants", nil, types.HeaderCell, "vip").into(t, &list); len(list.Tenants) != 2 || !slices.Equal(list.OtherCells, []string{"home", "east"}) {
			t.Errorf("got %+v for the tenants of vip", list)
		}
	})
}

func TestCells_WhatAMoveCarries(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		tenant, key := s.tenantIn(east, "shop", "home")
		k := key.Key
		home.must(t, k, "CREATE CONSTRAINT one FOR (p:Person) REQUIRE p.id IS UNIQUE")
		home.must(t, k, "CREATE DATABASE sales")
		home.must(t, k, "UNWIND range(1, 2000) AS i CREATE (:Person {id: i})-[:HAS]->(:Thing)")
		home.must(t, k, "MATCH (p:Person) WHERE p.id > 1990 DETACH DELETE p")
		const once, ids = "CREATE (n:Once) RETURN id(n)", "MATCH (p:Person {id: 7})-[r]->(t) RETURN id(p), id(r), id(t)"
		first, before := home.must(t, k, once, "Idempotency-Key", "k1"), home.must(t, k, ids)
		var derived types.Key
		east.send(0, k, http.MethodPost, "/keys/derived", types.DerivedKeyRequest{Name: "agent"}).into(t, &derived)
		var tx struct{ ID string }
		east.send(0, k, http.MethodPost, "/tx", map[string]any{}).into(t, &tx)
		expect(t, "in a transaction", east.send(0, k, http.MethodPost, "/tx/"+tx.ID, map[string]any{"query": "CREATE (:Open)"}), "")

		s.move(tenant.ID, east)
		expect(t, "the commit of an open transaction", east.send(0, k, http.MethodPost, "/tx/"+tx.ID+"/commit", nil), apierror.Conflict)
		if again := home.must(t, k, once, "Idempotency-Key", "k1"); !again.Replayed || home.must(t, k, "MATCH (n:Once|Open) RETURN count(n)").Rows[0][0] != 1 {
			t.Errorf("a repeated write gave %+v", again)
		}
		if after := home.must(t, derived.Key, ids); !slices.Equal(after.Rows[0], before.Rows[0]) {
			t.Errorf("the ids were %v and are %v", before.Rows, after.Rows)
		}
		if next := home.must(t, k, once); next.Rows[0][0] <= first.Rows[0][0] {
			t.Errorf("a new node has the id %v after %v", next.Rows, first.Rows)
		}
		expect(t, "the constraint", home.query(0, k, "CREATE (:Person {id: 7})"), apierror.ConstraintViolation)
		expect(t, "the other database", home.send(0, k, http.MethodPost, "/cypher", map[string]any{"query": "RETURN 1", "database": "sales"}), "")
		expect(t, "an old bookmark", home.send(0, k, http.MethodPost, "/cypher", map[string]any{"query": "RETURN 1", "bookmark": first.Bookmark}), "")
		call := home.send(0, k, http.MethodPost, "/cypher", map[string]any{"query": "RETURN size($big)", "parameters": map[string]any{"big": strings.Repeat("x", 1<<20)}})
		if expect(t, "a large body", call, ""); home.Nodes[0].Machine.Registry().TenantCount() != 0 {
			t.Error("the source still has the tenant")
		}
		expect(t, "delete", s.operate(home, http.MethodDelete, "/admin/tenants/"+tenant.ID, nil), "")
		expect(t, "the key of a deleted tenant", home.query(0, k, "RETURN 1"), apierror.InvalidToken)
		if again, _ := s.tenantIn(home, "shop", "home"); again.ID == tenant.ID {
			t.Error("an id was given out twice")
		}
	})
}

// The month's limit holds across moves, to the request, and all of it can be used and is billed once. So is the storage.
func TestCells_TheMonthlyLimitHoldsAcrossMoves(t *testing.T) {
	const limit = 600
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 3)
		s.addCell("east")
		u := s.register("ada", "unlimited")
		s.hub.Change(u.id, fmt.Sprintf(`{"quota":{"requests_per_month":%d}}`, limit))
		time.Sleep(2 * time.Second)
		var admitted atomic.Uint64
		var clients sync.WaitGroup
		for _, c := range s.cells {
			for at := range c.Nodes {
				clients.Go(func() {
					for refused := 0; refused < 30; time.Sleep(200 * time.Millisecond) {
						switch got := c.query(at, u.key, "CREATE (:Row)"); {
						case got.ok():
							admitted.Add(1)
						case got.code == apierror.QuotaExceeded:
							refused++
						case got.code == apierror.RateLimitExceeded && admitted.Load() > limit*9/10: // other nodes have the last units
						default:
							t.Errorf("got %s", got)
							return
						}
					}
				})
			}
		}
		for _, to := range []int{1, 0, 1} {
			time.Sleep(2 * time.Second)
			s.move(u.tenant, s.cells[to])
		}
		moved := admitted.Load()
		clients.Wait()
		time.Sleep(time.Minute)
		if billed := s.hub.Billed(u.id); moved == limit || admitted.Load() != limit || billed != limit {
			t.Errorf("admitted %d requests, %d of them until the last move, and billed %d; want %d", admitted.Load(), moved, billed, limit)
		}
		var nodes uint64
		for _, report := range s.hub.Reports(u.id) {
			nodes += report.State.Nodes
		}
		if nodes != limit {
			t.Errorf("the cells report %d nodes together, want %d", nodes, limit)
		}
	})
}

func TestCells_WithoutTheHome(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		tenant, key := s.tenantIn(home, "shop", "east")
		_, homes := s.tenantIn(home, "other", "home")
		west.must(t, key.Key, "RETURN 1")
		home.kill(t, 0)
		time.Sleep(size.Long(3*time.Minute, 10*time.Minute))
		for _, via := range []*cell{east, west} {
			began := time.Now()
			if via.must(t, key.Key, "CREATE (:Row)"); time.Since(began) > 100*time.Millisecond {
				t.Errorf("a write through %s took %v", via.name, time.Since(began))
			}
		}
		var second types.Key
		s.operate(east, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "second", TenantID: tenant.ID}).into(t, &second)
		east.must(t, second.Key, "RETURN 1")
		expect(t, "a tenant of the home", east.query(0, homes.Key, "RETURN 1"), apierror.NotReady)
		expect(t, "a new tenant", s.operate(east, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: "new"}), apierror.NotReady)
		expect(t, "a move", s.operate(east, http.MethodPost, "/admin/tenants/"+tenant.ID+"/move", types.MoveRequest{To: "west"}), "")
		id, token := s.hub.User("late@example.org", "free")
		_, late := s.hub.Key(token, "")
		time.Sleep(time.Minute)
		east.must(t, key.Key, "CREATE (:Row)")

		home.restart(t, 0)
		if owner := s.settle(tenant.ID); owner != west {
			t.Errorf("the move that waited ended in %s", owner.name)
		}
		time.Sleep(time.Minute)
		tenants := 0
		for _, c := range s.cells {
			c.must(t, late, "RETURN 1")
			if got := c.must(t, second.Key, "MATCH (r:Row) RETURN count(r)").Rows[0][0]; got != 3 {
				t.Errorf("got %d rows through %s", got, c.name)
			}
			if !c.Nodes[0].Machine.Registry().TenantOfUser(id).IsZero() {
				tenants++
			}
		}
		if tenants != 1 {
			t.Errorf("the user who came meanwhile has %d tenants", tenants)
		}
	})
}

func TestCells_DrainAndRemove(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		var keys []string
		for i := range 5 {
			_, key := s.tenantIn(home, fmt.Sprint("shop", i), "eu")
			keys = append(keys, key.Key)
		}
		drain := types.CellChange{Draining: new(true)}
		expect(t, "a drain without another cell in the region", s.operate(home, http.MethodPatch, "/admin/cells/east", drain), apierror.Conflict)
		expect(t, "remove an open cell", s.operate(home, http.MethodDelete, "/admin/cells/east", nil), apierror.Conflict)
		expect(t, "remove the home", s.operate(home, http.MethodDelete, "/admin/cells/home?force=true", nil), apierror.Conflict)
		expect(t, "leave", s.operate(east, http.MethodDelete, "/cluster/cell", nil), apierror.Conflict)
		s.addCell("tokyo", "asia")
		time.Sleep(5 * time.Second)
		expect(t, "drain the only cell of a region, which is empty", s.operate(home, http.MethodPatch, "/admin/cells/tokyo", drain), "")
		paris := s.addCell("paris", "eu")
		expect(t, "drain", s.operate(east, http.MethodPatch, "/admin/cells/east", drain), "")
		time.Sleep(30 * time.Second)
		expect(t, "remove", s.operate(paris, http.MethodDelete, "/admin/cells/east", nil), "")
		time.Sleep(5 * time.Second)
		expect(t, "leave", east.send(0, east.OperatorKey, http.MethodDelete, "/cluster/cell", nil), "")
		for _, key := range keys {
			if got := home.must(t, key, "RETURN 1"); !paris.has(got.Node) {
				t.Errorf("a tenant of the region is on %s", got.Node)
			}
			expect(t, "at the cluster that has left", east.query(0, key, "RETURN 1"), apierror.InvalidToken)
		}
	})
}

func TestCells_Joining(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		invite := func(name string) (token types.CellToken) {
			s.operate(east, http.MethodPost, "/admin/cells", types.CellRequest{Name: name}).into(t, &token)
			return types.CellToken{Token: token.Token}
		}
		join := func(c *cell, token types.CellToken) response {
			return c.send(0, c.OperatorKey, http.MethodPost, "/cluster/cell", token)
		}
		a, b := s.add("a", home.StartBeside(t, 1)), s.add("b", home.StartBeside(t, 1))
		expect(t, "a tenant before the join", a.send(0, a.OperatorKey, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: "x"}), apierror.Conflict)
		expect(t, "a name in use", s.operate(home, http.MethodPost, "/admin/cells", types.CellRequest{Name: "east"}), apierror.AlreadyExists)
		expect(t, "a bad name", s.operate(home, http.MethodPost, "/admin/cells", types.CellRequest{Name: "East Side"}), apierror.BadRequest)
		token := invite("a")
		expect(t, "half a token", join(a, types.CellToken{Token: token.Token[:100]}), apierror.BadRequest)
		expect(t, "the home itself", join(home, token), apierror.Conflict)
		expect(t, "another cell", join(east, token), apierror.Conflict)
		expect(t, "join", join(a, token), "")
		expect(t, "join again", join(a, token), "")
		expect(t, "a used token", join(b, token), apierror.NotFound)
		if token = invite("b"); cluster.Full() {
			time.Sleep(61 * time.Minute)
		} else {
			invite("b")
		}
		expect(t, "an old or a replaced token", join(b, token), apierror.NotFound)
		expect(t, "the home's operator at a stranger", s.operate(b, http.MethodGet, "/admin/cells", nil), apierror.InvalidToken)
		expect(t, "a cell's operator at the home", home.send(0, a.OperatorKey, http.MethodGet, "/admin/cells", nil), apierror.InvalidToken)
	})
}
