package virtual

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/fsm/command"
)

// megabyte writes about that much.
const megabyte = "UNWIND range(1, 10) AS i CREATE ({text: apoc.text.repeat('x', 100000) + i})"

func movePath(tenant string) string { return " /admin/tenants/" + tenant + "/move" }

func TestCells_AMoveChecksTheRoomOfItsTarget(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		blog, blogKey := s.tenantIn(home, "blog", "home")
		_, neighbour := s.tenantIn(home, "neighbour", "east")
		home.must(t, key.Key, megabyte)
		home.must(t, blogKey.Key, megabyte)
		move := "POST" + movePath(shop.ID)

		s.says(home, "PATCH /admin/cells/east", `{"capacity_bytes":500000}`, `^200`)
		s.says(home, move, `{"to":"east"}`, `^409.*capacity`)
		s.says(home, "PATCH /admin/cells/home", `{"draining":true}`, `^409.*have room for 0.5 MiB`)
		s.says(home, "PATCH /admin/cells/east", `{"capacity_bytes":0}`, `^200`)
		s.says(east, "PATCH /cluster/limits", `{"max_database_bytes":500000}`, `^200`)
		s.says(home, move, `{"to":"east"}`, `^409.*max_database_bytes`)
		s.says(east, "PATCH /cluster/limits", `{"max_database_bytes":null}`, `^200`)

		var free atomic.Uint64
		free.Store(2 << 20)
		east.kill(t, 0)
		east.Nodes[0].FreeBytes = free.Load
		east.restart(t, 0)
		time.Sleep(10 * time.Second)
		s.says(home, move, `{"to":"east"}`, `^409.*on each disk`)

		free.Store(4 << 20) // enough for one of the two
		resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, east) })
		s.beginMove(blog.ID, east)
		time.Sleep(time.Second)
		s.says(home, "GET"+movePath(blog.ID), "", `keeps its room for other tenants`)
		home.must(t, key.Key, megabyte)
		free.Store(2 << 20)
		if resume(); s.settle(shop.ID) != home {
			t.Error("a tenant that has outgrown the target's disk has moved")
		}
		s.says(home, "GET"+movePath(shop.ID), "", `"failed_attempts":1,.*no room for the rest`)
		east.must(t, neighbour.Key, "CREATE ()")
	})
}

func TestCells_AMoveChecksTheLevelAndTheMemoryOfItsTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var budget atomic.Int64
		s := newService(t, 1, func(o *apitest.Options) {
			o.Born, o.Settings = command.MinServedLevel, func(_ string, c *config.Config) { c.MemoryBudget = budget.Load() }
		})
		home := s.cells[0]
		shop, key := s.tenantIn(home, "shop", "")
		home.must(t, key.Key, megabyte)
		gone := s.register("gone", "pro")
		s.hub.Change(gone.id, `{"status":"deleted"}`)
		budget.Store(512 << 10)
		east := s.addCell("east")
		s.says(home, "POST /cluster/upgrade", "", `^200`)
		time.Sleep(2 * time.Second)
		s.says(home, "POST"+movePath(shop.ID), `{}`, `^409.*feature level 23`)
		s.says(home, "PATCH /admin/cells/home", `{"draining":true}`, `^409.*feature level 23`)

		s.says(east, "POST /cluster/upgrade", "", `^200`)
		s.says(home, "PATCH /admin/cells/home", `{"draining":true}`, `^200`)
		time.Sleep(5 * time.Second)
		s.says(home, "GET /admin/moves", "", `"moves":\[{"tenant_id":"`+shop.ID+`"[^}]*"blocked"[^}]*memory.budget[^}]*}\]`)
		s.says(east, "GET /admin/cells", "", `"tenants":1,.*"blocked":1,.*memory.budget`)
		s.says(east, "GET /cluster/doctor", "", `1 tenant cannot leave home now.*memory.budget`)

		budget.Store(0)
		west := s.addCell("west")
		s.says(west, "POST /cluster/upgrade", "", `^200`)
		s.says(home, "PATCH /admin/cells/west", `{"capacity_bytes":1073741824}`, `^200`) // less than that of east
		if time.Sleep(15 * time.Second); s.settle(shop.ID) != west {
			t.Errorf("the drain has not found the cell that fits: %+v", s.whereabouts(shop.ID))
		}
		s.says(home, "GET /admin/moves", "", `"moves":\[\]`)
	})
}

func TestCells_MovesToADeadCellBlockNoOther(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		var ids []string
		for i := range 4 {
			tenant, _ := s.tenantIn(home, fmt.Sprint("shop", i), "home")
			ids = append(ids, tenant.ID)
		}
		home.Links.Isolate(east.Nodes[0].Name)
		time.Sleep(6 * time.Second)
		for _, id := range ids[:3] {
			s.beginMove(id, east)
		}
		time.Sleep(5 * time.Second)
		s.says(home, "GET /admin/moves", "", `("wanted":"east","stage":"waiting","obstacle":"Cell east is silent.*){3}`)
		s.says(west, "DELETE"+movePath(ids[2]), "", `^200.*"moving":false`)
		for _, id := range ids[2:] {
			s.beginMove(id, west)
			time.Sleep(time.Second)
			s.says(home, "GET"+movePath(id), "", `"cell":"west"`)
		}
		time.Sleep(40 * time.Second)
		s.says(home, "GET"+movePath(ids[0]), "", `"moving":false,"failed_attempts":8,"failure":"Cell east is silent`)
	})
}

func TestCells_AMoveThatRunsIsShownAndCanceled(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		home.must(t, key.Key, "CREATE ()")
		s.says(home, "DELETE"+movePath(shop.ID), "", `^409.*not moving`)
		for _, way := range [][4]string{
			{"POST" + movePath(shop.ID), `{}`, "DELETE" + movePath(shop.ID), ""},
			{"PATCH /admin/cells/home", `{"draining":true}`, "PATCH /admin/cells/home", `{"draining":false}`},
		} {
			resume := s.pauseAt("copied", func() { s.says(east, way[0], way[1], `^20`) })
			if m := s.whereabouts(shop.ID); m.Stage != "copying" || m.CopiedBytes == 0 || m.CopiedBytes != m.TotalBytes {
				t.Errorf("got %+v at the end of the copy", m)
			}
			time.AfterFunc(time.Second, resume)
			if s.says(east, way[2], way[3], `^200`); s.settle(shop.ID) != home {
				t.Fatalf("the tenant has moved after %s", way[2])
			}
			time.Sleep(time.Second)
			east.must(t, key.Key, "CREATE ()")
		}
		s.move(shop.ID, east)
	})
}

func TestCells_AMoveCutsNoBatchedWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const batches = 150
		var slow atomic.Bool
		s := newService(t, 3, func(o *apitest.Options) {
			o.Network.Delay = func() time.Duration {
				if slow.Load() {
					return 25 * time.Millisecond
				}
				return 0
			}
		})
		home := s.cells[0]
		shop, key := s.tenantIn(home, "shop", "")
		east := s.add("east", home.AddCell(t, 1, "east"))
		slow.Store(true)
		var writers sync.WaitGroup
		var written atomic.Int64
		for at := range 2 { // their statements overlap, so there is no moment without one
			writers.Go(func() {
				for began := time.Now(); east.Nodes[0].Machine.Registry().TenantCount() == 0; {
					got := home.query(at, key.Key, fmt.Sprintf("UNWIND range(1, %d) AS i CALL (i) { CREATE () } IN TRANSACTIONS OF 1 ROWS", batches))
					if !got.ok() && got.code != apierror.NotReady || time.Since(began) > 3*time.Minute {
						t.Errorf("after %v the tenant has not moved, and gets %s", time.Since(began), got)
						return
					} else if got.ok() {
						written.Add(batches)
					} else {
						time.Sleep(time.Second)
					}
				}
			})
			time.Sleep(3 * time.Second)
		}
		s.beginMove(shop.ID, east)
		time.Sleep(5 * time.Second)
		s.says(home, "GET /admin/moves", "", `"obstacle":"A write in batches`)
		writers.Wait()
		if got := east.must(t, key.Key, "MATCH (n) RETURN count(n)").Rows[0][0]; got != written.Load() {
			t.Errorf("got %d nodes, want the %d of the statements that succeeded", got, written.Load())
		}
	})
}

func TestCells_ForwardingOutlivesAFrozenNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		east := s.add("east", home.AddCell(t, 3, "east"))
		time.Sleep(2 * time.Second)
		_, key := s.tenantIn(home, "shop", "east")
		burst := func(body map[string]any, within time.Duration) int64 {
			var requests sync.WaitGroup
			var failed atomic.Int64
			for range 12 {
				requests.Go(func() {
					began := time.Now()
					got := home.send(0, key.Key, http.MethodPost, "/cypher", body)
					if time.Since(began) > within {
						t.Errorf("%v: got %s after %v", body, got, time.Since(began))
					} else if !got.ok() {
						failed.Add(1)
					}
				})
			}
			requests.Wait()
			return failed.Load()
		}
		plain := map[string]any{"query": "RETURN 1"}
		burst(plain, time.Second)
		home.Links.Freeze(east.Follower(t).Name)
		if burst(map[string]any{"query": "RETURN 1", "timeout_ms": 500}, 3*time.Second) == 0 {
			t.Error("no request has met the frozen node")
		}
		for range 3 {
			if time.Sleep(7 * time.Second); burst(plain, time.Second) > 0 {
				t.Error("requests still go to the frozen node")
			}
		}
		for _, n := range east.Nodes {
			home.Links.Freeze(n.Name)
		}
		burst(plain, 15*time.Second)
	})
}
