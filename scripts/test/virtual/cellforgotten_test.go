package virtual

import (
	"net/http"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// These tests put a home back to a state that lacks one of its cells, and let that cell join later.

func TestCells_ARecoveryDeletesNoWriteToAnOutdatedCopy(t *testing.T) {
	for _, joinsFirst := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			shop, key := s.tenantIn(home, "shop", "")
			earlier, east := home.copyOf(t), s.addCell("east")
			s.move(shop.ID, east)
			home.recoverFrom(t, earlier)
			home.must(t, key.Key, "CREATE (:OnlyHere)")
			if joinsFirst {
				s.rejoin(east)
			}
			home.recoverFrom(t, home.copyOf(t))
			s.rejoin(east)
			s.wantDoctor("home keeps diverged copies", true)
			s.says(east, "GET /admin/tenants/"+shop.ID+"/export", "", `^200`, types.HeaderCell, "home")
		})
	}
}

func TestCells_AForgottenTenantInheritsTheHoldsOfItsStandIn(t *testing.T) {
	for _, place := range []string{"home", "east"} {
		t.Run(place, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				abroad := newService(t, 1)
				here, there := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}
				earlierHome, earlierEast, west := home.copyOf(t), east.copyOf(t), s.addCell("west")
				names, files, keys := []string{"served", "suspended", "deleted"}, map[string]string{}, map[string]types.Key{}
				for _, name := range names {
					_, keys[name] = abroad.tenantIn(abroad.cells[0], name, "")
					files[name] = there.save("tenant", "export", name)
					here.bringBack(files[name], "--cell", "west")
				}
				west.isolate()
				s.forgetLastCell(t, earlierHome, earlierEast)
				for _, name := range names {
					here.bringBack(files[name], "--cell", place)
				}
				here.run(0, "tenant", "suspend", "suspended")
				here.run(0, "tenant", "delete", "deleted", "--yes")
				time.Sleep(5 * time.Second)
				west.Links.Heal(west.Nodes[0].Name)
				s.rejoin(west)
				for name, want := range map[string]apierror.Code{"served": "", "suspended": apierror.TenantSuspended, "deleted": apierror.TenantSuspended} {
					expect(t, name, west.query(0, keys[name].Key, "RETURN 1"), want)
				}
				for _, name := range names[1:] {
					here.run(0, "tenant", "resume", name)
				}
				s.operate(home, http.MethodPatch, "/admin/cells/west", map[string]any{"labels": []string{"again"}}) // the cells compare their tenants again
				time.Sleep(10 * time.Second)
				for _, name := range names {
					expect(t, name+" after a resumption", west.query(0, keys[name].Key, "RETURN 1"), "")
				}
			})
		})
	}
}

func TestCells_KeepACopyThatIsNewerThanAnImportedFile(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlierHome, earlierEast, west := home.copyOf(t), east.copyOf(t), s.addCell("west")
		shop, key := s.tenantIn(home, "shop", "west")
		export := commandLine{s: s, via: home}.save("tenant", "export", "shop")
		west.must(t, key.Key, "CREATE (:Newer)")
		west.recoverFrom(t, west.copyOf(t))
		west.isolate()
		s.forgetLastCell(t, earlierHome, earlierEast)
		commandLine{s: s, via: home}.bringBack(export, "--cell", "home")
		west.Links.Heal(west.Nodes[0].Name)
		s.rejoin(west)
		s.says(home, "GET /admin/tenants/"+shop.ID+"/export", "", `^200`, types.HeaderCell, "west")
	})
}

// forgetLastCell puts the home back to a state that has only its first other cell. That cell is put back too, since it knows the later one.
func (s *service) forgetLastCell(t *testing.T, home, east string) {
	s.cells[1].isolate()
	s.cells[0].recoverFrom(t, home)
	s.cells[1].recoverFrom(t, east)
	s.cells[1].Links.Heal(s.cells[1].Nodes[0].Name)
	time.Sleep(untilSilent)
}

func TestCells_AUserNeverGetsTheWrongOneOfTwoTenants(t *testing.T) {
	const user = "1470ead8-9fd8-404b-be7b-2bf3328b2d68"
	create := func(s *service, in *cell, name string) (tenant types.Tenant, key types.Key) {
		s.operate(s.cells[0], http.MethodPost, "/admin/tenants", types.TenantRequest{Name: name, UserID: user, Cell: in.name}).into(s.t, &tenant)
		s.operate(s.cells[0], http.MethodPost, "/admin/keys", types.KeyRequest{Name: name, TenantID: tenant.ID}).into(s.t, &key)
		in.must(s.t, key.Key, "CREATE ()")
		time.Sleep(2 * time.Second)
		return tenant, key
	}
	withoutHub := func(t *testing.T, test func(t *testing.T, s *service, home, east *cell)) {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1, func(o *apitest.Options) { o.Control = nil })
			test(t, s, s.cells[0], s.addCell("east"))
		})
	}
	t.Run("the home has the user's earlier tenant", func(t *testing.T) {
		withoutHub(t, func(t *testing.T, s *service, home, east *cell) {
			first, firstKey := create(s, home, "first")
			earlier := home.copyOf(t)
			s.deleteTenant(first.ID)
			second, _ := create(s, east, "second")
			home.recoverFrom(t, earlier)
			time.Sleep(untilSilent)
			expect(t, "the earlier tenant", home.query(0, firstKey.Key, "RETURN 1"), apierror.TenantSuspended)
			s.says(home, "GET /admin/tenants/"+second.ID+"/export", "", `^200`, types.HeaderCell, "east")
		})
	})
	t.Run("the home has made a stand-in before another recovery", func(t *testing.T) {
		withoutHub(t, func(t *testing.T, s *service, home, east *cell) {
			earlierHome, earlierEast, west := home.copyOf(t), east.copyOf(t), s.addCell("west")
			_, key := create(s, west, "real")
			west.isolate()
			s.forgetLastCell(t, earlierHome, earlierEast)
			create(s, home, "stand-in")
			home.recoverFrom(t, home.copyOf(t))
			time.Sleep(untilSilent)
			west.Links.Heal(west.Nodes[0].Name)
			s.rejoin(west)
			s.wantNodes(key.Key, 1)
		})
	})
}

func TestCells_ARecoveredDiskKeepsWritesThatItsReplacementLacked(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "east")
		earlier := east.copyOf(t)
		east.must(t, key.Key, "CREATE (:OnlyOnThisDisk)")
		disk := east.copyOf(t)
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		s.move(shop.ID, home)
		east.recoverFrom(t, disk)
		time.Sleep(untilSilent)
		s.wantDoctor("east keeps diverged copies", true)
		s.says(home, "GET /admin/tenants/"+shop.ID+"/export", "", `^200`, types.HeaderCell, "east")
		s.wantNodes(key.Key, 0)
		s.says(home, "POST /admin/tenants/"+shop.ID+"/move", `{"to":"east"}`, `^409.*nexus cell discard east `+shop.ID)
	})
}

func TestCells_KeysFollowAForgottenTenantThatJoinsAfterItsStandIn(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		abroad := newService(t, 1)
		here, there := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}
		earlierHome, earlierEast, west := home.copyOf(t), east.copyOf(t), s.addCell("west")
		sameHome := t.TempDir()
		check(t, os.CopyFS(sameHome, os.DirFS(earlierHome)))
		_, key := abroad.tenantIn(abroad.cells[0], "shop", "")
		file := there.save("tenant", "export", "shop")
		here.bringBack(file, "--cell", "west")
		west.must(t, key.Key, "CREATE (:InTheOriginal)")
		west.isolate()
		s.forgetLastCell(t, earlierHome, earlierEast)
		here.bringBack(file, "--cell", "east")
		home.recoverFrom(t, sameHome)
		time.Sleep(untilSilent)
		west.Links.Heal(west.Nodes[0].Name)
		s.rejoin(west)
		here.run(0, "tenant", "resume", "shop")
		time.Sleep(5 * time.Second)
		s.wantNodes(key.Key, 1)
	})
}
