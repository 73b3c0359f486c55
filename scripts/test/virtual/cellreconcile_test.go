package virtual

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// rejoin has a cluster join under the name of a cell that exists, or did.
func (s *service) rejoin(c *cell) {
	s.t.Helper()
	var token types.CellToken
	s.operate(s.cells[0], http.MethodPost, "/admin/cells", types.CellRequest{Name: c.name, Replace: true}).into(s.t, &token)
	c.send(0, c.OperatorKey, http.MethodPost, "/cluster/cell", types.CellToken{Token: token.Token}).into(s.t, new(types.Cell))
	time.Sleep(8 * time.Second)
}

func (s *service) wantNodes(key string, want int64) {
	s.t.Helper()
	for _, via := range s.cells {
		if got := via.must(s.t, key, "MATCH (n) RETURN count(n)").Rows[0][0]; got != want {
			s.t.Errorf("got %d nodes through %s, want %d", got, via.name, want)
		}
	}
}

// The home's state predates its only other cell, so it serves old copies, and gives that cell's users new tenants.
func TestCells_KeepBothCopiesThatTookWrites(t *testing.T) {
	startCompressors(t)
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		written, writtenKey := s.tenantIn(home, "written", "")
		idle, idleKey := s.tenantIn(home, "idle", "")
		home.must(t, idleKey.Key, "CREATE (n) DELETE n")
		earlier, east := home.copyOf(t), s.addCell("east", "plan:pro")
		s.move(written.ID, east)
		s.move(idle.ID, east)
		busy, quiet := s.register("busy", "pro"), s.register("quiet", "pro")
		keys := []string{writtenKey.Key, idleKey.Key, busy.key, quiet.key}
		for _, key := range keys {
			east.must(t, key, "CREATE (), ()")
		}
		home.recoverFrom(t, earlier)
		home.must(t, writtenKey.Key, "CREATE ()")
		home.must(t, busy.key, "CREATE ()")
		second := home.Nodes[0].Machine.Registry().TenantOfUser(busy.id).String()
		_, newKey := s.tenantIn(home, "new", "")

		s.rejoin(east)
		home.kill(t, 0)
		home.restart(t, 0)
		time.Sleep(5 * time.Second)
		for _, key := range keys {
			s.wantNodes(key, 2)
		}
		s.wantNodes(newKey.Key, 0)
		s.says(home, "GET /admin/cells", "", `"labels":\["plan:pro"\]`)
		s.says(east, "GET /cluster/doctor", "", `home keeps diverged copies[^"]* 3 tenants: `+written.ID+" "+idle.ID+" "+second+`"`)
		s.says(east, "POST /admin/tenants/"+written.ID+"/resolve", `{"action":"discard"}`, `^404`)
		for _, id := range []string{written.ID, idle.ID, second} {
			s.says(east, "GET /admin/tenants/"+id+"/export", "", `^200`, types.HeaderCell, "home")
			s.says(east, "POST /admin/tenants/"+id+"/resolve", `{"action":"discard"}`, `^204`, types.HeaderCell, "home")
			s.says(east, "GET /admin/tenants/"+id+"/export", "", `^404`, types.HeaderCell, "home")
		}
		s.move(written.ID, home)
		s.move(busy.tenant, home)
		s.wantNodes(writtenKey.Key, 2)
		s.wantNodes(busy.key, 2)
		time.Sleep(10 * time.Second)
		if billed := s.hub.Billed(busy.id); billed != 6 {
			t.Errorf("%d requests are billed, want 6", billed)
		}
	})
}

func TestCells_TheHomeWaitsForACellThatItLearnsOf(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		earlier, west := home.copyOf(t), s.addCell("west")
		s.move(shop.ID, west)
		west.must(t, key.Key, "CREATE ()")
		west.Links.Isolate(west.Nodes[0].Name)
		home.recoverFrom(t, earlier)
		expect(t, "the old copy", home.query(0, key.Key, "CREATE ()"), apierror.NotReady)
		s.says(home, "GET /ready", "", `^503`)
		west.Links.Heal(west.Nodes[0].Name)
		time.Sleep(8 * time.Second)
		s.wantNodes(key.Key, 1)
	})
}

func TestCells_ALostTenantIsEmptyOnlyOnTheOperatorsWord(t *testing.T) {
	for at, name := range []string{"home", "east"} {
		t.Run(name, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, _, _ *cell) {
				lost, other := s.cells[at], s.cells[1-at]
				s.says(lost, "PATCH /admin/cells/"+other.name, `{"labels":["plan:pro"]}`, `^200`)
				earlier, ann := lost.copyOf(t), s.register("ann", "pro")
				other.must(t, ann.key, "CREATE ()")
				s.move(ann.tenant, lost)
				lost.recoverFrom(t, earlier)
				lost.kill(t, 0)
				lost.restart(t, 0)
				s.hub.Change(ann.id, `{"plan":"enterprise"}`)
				time.Sleep(8 * time.Second)
				for _, via := range s.cells {
					if got := via.query(0, ann.key, "RETURN 1"); !strings.Contains(got.String(), "data was lost") {
						t.Errorf("through %s: %s", via.name, got)
					}
				}
				s.says(other, "GET /cluster/doctor", "", name+" has lost 1 tenant: "+ann.tenant)
				s.says(other, "POST /admin/tenants/"+ann.tenant+"/resolve", `{"action":"serve"}`, `^400`)
				s.says(other, "POST /admin/tenants/"+ann.tenant+"/resolve", `{"action":"discard"}`, `^204`)
				for range 8 { // caches are renewed by use
					lost.query(0, ann.key, "RETURN 1")
					other.query(0, ann.key, "RETURN 1")
					time.Sleep(10 * time.Second)
				}
				s.wantNodes(ann.key, 0)
			})
		})
	}
}

func TestCells_ARecoveredCellKeepsACopyOfWhatARemovedCellHad(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		shop, key := s.tenantIn(home, "shop", "eu")
		east.must(t, key.Key, "CREATE ()")
		cli := commandLine{s: s, via: home}
		earlier, export := east.copyOf(t), cli.save("tenant", "export", "shop")
		s.move(shop.ID, west)
		s.wantNodes(key.Key, 1)
		west.Links.Isolate(west.Nodes[0].Name)
		s.says(home, "DELETE /admin/cells/west?force=true", "", `^204`)
		s.cells = s.cells[:2]
		east.recoverFrom(t, earlier)
		expect(t, "the lost tenant", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		cli.save("tenant", "export", "--cell", "east", "id:"+shop.ID)
		wantNote(t, cli.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "east"), "diverged copy")
		cli.run(0, "cell", "discard", "east", shop.ID, "--yes")
		cli.bringBack(export, "--cell", "east")
		home.must(t, key.Key, "CREATE ()")
		s.wantNodes(key.Key, 2)
		s.move(shop.ID, home)
		s.wantNodes(key.Key, 2)
	})
}

func TestCells_AReplacedClusterStopsServing(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "eu")
		east.Links.Isolate(east.Nodes[0].Name)
		s.rejoin(s.add("east", home.StartBeside(t, 1)))
		east.Links.Heal(east.Nodes[0].Name)
		time.Sleep(5 * time.Second)
		expect(t, "the replaced cluster", east.query(0, key.Key, "CREATE ()"), apierror.NotReady)
		s.says(home, "GET /cluster/doctor", "", "east has lost 1 tenant: "+shop.ID)
		s.says(home, "DELETE /admin/cells/east", "", `^409.*has lost tenants`)
		s.says(home, "POST /admin/tenants", `{"name":"shop"}`, `^409.*lost`)
	})
}

func TestCells_ARecoveredCellPassesOnATenantThatCameAndWent(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		shop, key := s.tenantIn(home, "shop", "west")
		earlier := east.copyOf(t)
		s.move(shop.ID, east)
		west.must(t, key.Key, "CREATE ()") // it remembers that cell
		s.move(shop.ID, home)
		east.recoverFrom(t, earlier)
		west.must(t, key.Key, "CREATE ()")
	})
}

// No cell has a record of the move any more, but caches have its epoch, which is higher than the directory's.
func TestCells_ARecoveredHomeBringsBackADiscardedTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		shop, key := s.tenantIn(home, "shop", "home")
		home.must(t, key.Key, "CREATE ()")
		earlierHome, earlierEast, sameEast := home.copyOf(t), east.copyOf(t), east.copyOf(t)
		s.move(shop.ID, east)
		east.recoverFrom(t, earlierEast)
		for _, via := range s.cells {
			expect(t, "the lost tenant", via.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		}
		s.says(home, "POST /admin/tenants/"+shop.ID+"/resolve", `{"action":"discard"}`, `^204`)
		east.Links.Isolate(east.Nodes[0].Name) // or it would learn of the deletion again
		east.recoverFrom(t, sameEast)
		home.recoverFrom(t, earlierHome)
		east.Links.Heal(east.Nodes[0].Name)
		time.Sleep(untilSilent)
		west.must(t, key.Key, "CREATE ()")
		s.wantNodes(key.Key, 2)
	})
}

func TestCells_TheSourceKeepsTheLastCopy(t *testing.T) {
	startCompressors(t)
	for _, fate := range []string{"recovered", "removed"} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			shop, key := s.tenantIn(home, "shop", "home")
			home.must(t, key.Key, "CREATE ()")
			earlier := east.copyOf(t)
			resume := s.pauseAt("departed", func() { s.beginMove(shop.ID, east) })
			east.Links.Isolate(east.Nodes[0].Name)
			if resume(); fate == "removed" {
				s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
			} else {
				east.recoverFrom(t, earlier)
				east.Links.Heal(east.Nodes[0].Name)
			}
			time.Sleep(untilSilent)
			s.says(home, "GET /cluster/doctor", "", `home keeps diverged copies`)
			s.says(home, "GET /admin/tenants/"+shop.ID+"/export", "", `^200`, types.HeaderCell, "home")
		})
	}
}

func TestCells_ARecoveredHomeDoesNotServeItsOlderCopyOfALostTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		s.says(home, "PATCH /admin/cells/home", `{"labels":["plan:pro"]}`, `^200`)
		ann := s.register("ann", "pro")
		earlierHome, earlierEast := home.copyOf(t), east.copyOf(t)
		s.move(shop.ID, east)
		s.move(ann.tenant, east)
		east.recoverFrom(t, earlierEast)
		home.recoverFrom(t, earlierHome)
		for _, via := range s.cells {
			if got := via.query(0, key.Key, "CREATE ()"); got.ok() {
				t.Errorf("%s serves a tenant that east has lost: %s", via.name, got)
			}
			expect(t, "the user through "+via.name, via.query(0, ann.key, "CREATE ()"), apierror.NotReady)
		}
		s.says(home, "GET /cluster/doctor", "", "east has lost 2 tenants: "+shop.ID)
	})
}

func TestCells_TheDirectoryGetsTheKeysOfASecondRecovery(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, _ := s.tenantIn(home, "shop", "east")
		newKey := func() string {
			var issued struct{ Key string }
			s.operate(east, http.MethodPost, "/admin/keys", map[string]any{"tenant_id": shop.ID, "name": "spare"}).into(t, &issued)
			time.Sleep(2 * time.Second)
			return issued.Key
		}
		tooOld := east.copyOf(t)
		key := newKey()
		right := east.copyOf(t)
		east.recoverFrom(t, tooOld)
		newKey() // the directory has as many routes as the right copy
		east.recoverFrom(t, right)
		s.wantNodes(key, 0)
	})
}

func TestCells_ADiscardedTenantStaysDeletedAfterARecoveryOfTheHome(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		earlierHome, earlierEast := home.copyOf(t), east.copyOf(t)
		s.move(shop.ID, east)
		east.recoverFrom(t, earlierEast)
		s.says(home, "POST /admin/tenants/"+shop.ID+"/resolve", `{"action":"discard"}`, `^204`)
		home.recoverFrom(t, earlierHome)
		expect(t, "its key", home.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestCells_ACellKeepsTheRevocationsAndTheStatusOfALostTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlierHome, earlierEast := home.copyOf(t), east.copyOf(t)
		shop, key := s.tenantIn(home, "shop", "east")
		s.says(east, "POST /admin/keys/"+key.KeyID+"/revoke", "", `^20`)
		s.says(east, "PATCH /admin/tenants/"+shop.ID, `{"status":"suspended"}`, `^200`)
		time.Sleep(2 * time.Second)
		east.recoverFrom(t, earlierEast)
		home.recoverFrom(t, earlierHome)
		s.says(home, "GET /ready", "", `^200`)
		directory := home.Nodes[0].Machine.Directory()
		revoked, _, err := directory.Revocation(tenancy.RouteOfKey(key.KeyID))
		if status := succeeded(directory.Status(succeeded(tenancy.ParseID(shop.ID)))); !revoked || err != nil || status.Status != tenancy.StatusSuspended {
			t.Errorf("the home has the key as revoked: %t (%v), and the status %+v", revoked, err, status)
		}
	})
}

func TestCells_ARecoveredCellTellsARecoveredHomeWhatItHadForgotten(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		renamed, _ := s.tenantIn(home, "shop", "home")
		deleted, deletedKey := s.tenantIn(home, "deleted", "home")
		left, leftKey := s.tenantIn(home, "left", "home")
		earlierHome, earlierEast := home.copyOf(t), east.copyOf(t)
		s.says(home, "PATCH /admin/tenants/"+renamed.ID, `{"name":"store"}`, `^200`)
		for _, id := range []string{renamed.ID, deleted.ID, left.ID} {
			s.move(id, east)
		}
		s.says(east, "DELETE /admin/tenants/"+deleted.ID, "", `^20`)
		s.says(east, "POST /admin/keys/"+leftKey.KeyID+"/revoke", "", `^20`)
		s.move(left.ID, home)
		s.says(home, "PATCH /admin/cells/east", `{"labels":["plan:pro"]}`, `^200`)
		ann := s.register("ann", "pro")
		_, rotated := s.tenantIn(home, "rotated", "east")
		s.says(east, "POST /admin/keys/"+rotated.KeyID+"/rotate", `{"grace_seconds":3600}`, `^20`)
		time.Sleep(2 * time.Second)
		east.recoverFrom(t, earlierEast)
		home.recoverFrom(t, earlierHome)

		expect(t, "the key of the deleted tenant", home.query(0, deletedKey.Key, "RETURN 1"), apierror.InvalidToken)
		expect(t, "the key that was revoked in east", home.query(0, leftKey.Key, "RETURN 1"), apierror.InvalidToken)
		expect(t, "the lost user", home.query(0, ann.key, "CREATE ()"), apierror.NotReady)
		s.says(home, "POST /admin/tenants", `{"name":"store"}`, `^(409|503)`)
		s.says(home, "POST /admin/tenants", `{"name":"shop"}`, `^201`)
		if revoked, final, err := home.Nodes[0].Machine.Directory().Revocation(tenancy.RouteOfKey(rotated.KeyID)); !revoked || final || err != nil {
			t.Errorf("the home has the rotated key as revoked: %t, without a grace period: %t (%v)", revoked, final, err)
		}
	})
}

func TestCells_ATenantThatWasDiscardedIsNotLostAgain(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		empty := east.copyOf(t)
		shop, _ := s.tenantIn(home, "shop", "east")
		time.Sleep(2 * time.Second)
		east.recoverFrom(t, empty)
		whileLost := east.copyOf(t)
		s.says(home, "POST /admin/tenants/"+shop.ID+"/resolve", `{"action":"discard"}`, `^204`)
		east.recoverFrom(t, whileLost)
		if lost, _ := east.Nodes[0].Machine.Registry().Cells().Lost(1); len(lost) > 0 {
			t.Errorf("east has lost %v", lost)
		}
	})
}
