package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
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
				east.isolate()
				home.recoverFrom(t, earlierHome)
				east.recoverFrom(t, earlierEast)
				east.Links.Heal(east.Nodes[0].Name)
				time.Sleep(untilSilent)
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
