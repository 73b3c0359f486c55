package virtual

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// The home's backup has the first holder of a name. Only east knows that a second one has had it, and has given it up again.
func TestRecord_ANameNeverReturnsToAnEarlierTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		ann, _ := s.tenantIn(home, "shop", "home")
		earlier := home.copyOf(t)
		cli.run(0, "tenant", "set", "shop", "--name", "shop-2019")
		s.tenantIn(home, "shop", "east")
		cli.run(0, "tenant", "set", "shop", "--name", "store")
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		s.says(home, "GET /admin/tenants/"+ann.ID, "", `"name":"unnamed-`+ann.ID+`-shop"`)
		cli.run(0, "tenant", "set", "id:"+ann.ID, "--name", "shop")
		home.recoverFrom(t, home.copyOf(t))
		time.Sleep(untilSilent)
		s.says(home, "GET /admin/tenants?name=shop", "", `"id":"`+ann.ID+`"`)
	})
}

func TestRecord_ADeletionAtARestoredHomeHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "")
		export, earlier, east := cli.save("tenant", "export", "shop"), home.copyOf(t), s.addCell("east")
		s.move(shop.ID, east)
		east.must(t, key.Key, "CREATE ()")
		home.recoverFrom(t, earlier)
		s.deleteTenant(shop.ID)
		s.rejoin(east)
		time.Sleep(untilSilent)
		for _, via := range s.cells {
			expect(t, "its key through "+via.name, via.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		}
		written := cli.save("tenant", "export", "id:"+shop.ID, "--cell", "east")
		cli.run(0, "cell", "discard", "east", shop.ID, "--yes")
		cli.bringBack(export, "--cell", "east")
		cli.imports(0, written, "--replace")
		time.Sleep(untilSilent)
		s.wantNodes(key.Key, 1)
	})
}

// Only the cell of the import outlives the home, and no file that it has seen has the leaked key.
func TestRecord_TheKeysThatAnImportHasEndedOutlastTheHome(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "home")
		older := cli.save("tenant", "export", "shop")
		var leaked types.Key
		s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "leaked", TenantID: shop.ID}).into(t, &leaked)
		newer, earlier := cli.save("tenant", "export", "shop"), home.copyOf(t)
		s.deleteTenant(shop.ID)
		cli.bringBack(older, "--new-keys", "--cell", "east")
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		s.deleteTenant(shop.ID)
		cli.imports(0, newer, "--same-tenant")
		expect(t, "the leaked key", home.query(0, leaked.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestRevoke_EndsAKeyThatARestoreHasForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		single := s.cells[0]
		cli, earlier := commandLine{s: s, via: single}, single.copyOf(t)
		_, key := s.tenantIn(single, "shop", "")
		export := cli.save("tenant", "export", "shop")
		single.recoverFrom(t, earlier)
		cli.run(apierror.ExitNotFound, "key", "revoke", key.KeyID)
		cli.imports(0, export, "--same-tenant")
		expect(t, "the key", single.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

// The home forgets that the tenant came back to it, but east's cache has the epoch of that stay.
func TestCells_ACellFindsATenantDeletedWhoseReturnTheHomeHasLost(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		s.deleteTenant(shop.ID)
		earlier := home.copyOf(t)
		cli.bringBack(export, "--cell", "home")
		s.says(east, "GET /admin/tenants/"+shop.ID, "", `^200`)
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		for _, via := range s.cells {
			s.says(via, "GET /admin/tenants/"+shop.ID, "", `^404`)
		}
	})
}

func TestRecord_ARestoredCellServesNoCopyFromBeforeAnImport(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		home.must(t, key.Key, "CREATE ()")
		earlier := east.copyOf(t)
		s.deleteTenant(shop.ID)
		cli.bringBack(export, "--cell", "east")
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		expect(t, "its key", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		wantNote(t, cli.imports(apierror.ExitConflict, export, "--same-tenant"), "nexus cell discard")
		cli.save("tenant", "export", "id:"+shop.ID, "--cell", "east")
		cli.run(0, "cell", "discard", "east", shop.ID, "--yes")
		cli.bringBack(export)
		s.wantNodes(key.Key, 0)
	})
}

func TestImport_UndoesNoLaterDeletion(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		overtaken := cli.at("/admit", func() {
			cli.bringBack(export, "--cell", "home")
			s.deleteTenant(*key.TenantID)
		})
		wantNote(s.t, overtaken.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "east"), "since this import began")
		expect(s.t, "its key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		cli.bringBack(export, "--cell", "east")
		s.wantNodes(key.Key, 1)
	})
}

// The tenant's first stay has a node that the file of its second stay lacks, and a key that was revoked.
func TestRecord_ARestoreBringsNothingOfADeletedStayBack(t *testing.T) {
	for _, stays := range [][3]string{{"east", "east", "east"}, {"east", "home", "home"}, {"east", "home", "east"}, {"home", "east", "east"}, {"home", "east", "home"}} {
		t.Run(strings.Join(stays[:], ","), func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				cli, cells := commandLine{s: s, via: home}, map[string]*cell{"home": home, "east": east}
				shop, key := s.tenantIn(home, "shop", stays[0])
				export := cli.save("tenant", "export", "shop")
				var ended types.Key
				s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "ended", TenantID: shop.ID}).into(t, &ended)
				home.must(t, ended.Key, "CREATE ()")
				earlier := cells[stays[0]].copyOf(t)
				cli.run(0, "key", "revoke", ended.KeyID)
				s.deleteTenant(shop.ID)
				cli.bringBack(export, "--cell", stays[1])
				if stays[1] != stays[2] {
					s.move(shop.ID, cells[stays[2]])
				}
				cells[stays[0]].recoverFrom(t, earlier)
				time.Sleep(untilSilent)
				if stays[0] == stays[2] {
					expect(t, "the lost tenant", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
					cli.run(0, "cell", "discard", stays[0], shop.ID, "--yes")
					cli.bringBack(export)
				}
				s.wantNodes(key.Key, 0)
				for _, via := range s.cells {
					expect(t, "the key of the first stay through "+via.name, via.query(0, ended.Key, "RETURN 1"), apierror.InvalidToken)
				}
			})
		})
	}
}

func TestImport_ThatWasOvertakenAtAnyRequestUndoesNoDeletion(t *testing.T) {
	for _, cells := range [][2]string{{"", ""}, {"east", "east"}, {"home", "east"}, {"east", "home"}} {
		for _, request := range []string{"/import", "/admit"} {
			t.Run(cells[0]+","+cells[1]+request, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s, abroad := newService(t, 1), newService(t, 1)
					cli := commandLine{s: s, via: s.cells[0]}
					_, key := abroad.tenantIn(abroad.cells[0], "shop", "")
					abroad.cells[0].must(t, key.Key, "CREATE ()")
					export := commandLine{s: abroad, via: abroad.cells[0]}.save("tenant", "export", "shop")
					paused, second := []string{export, "--same-tenant"}, []string{export}
					if cells[0] != "" {
						s.addCell("east")
						paused, second = append(paused, "--cell", cells[0]), append(second, "--cell", cells[1])
					}
					overtaken := false
					cli.at(request, func() {
						s.deleteTenant(*cli.bringBack(second...).TenantID)
						overtaken = true
					}).imports(anyExit, paused...)
					if time.Sleep(untilSilent); !overtaken {
						t.Fatalf("the import has sent no request to %s", request)
					}
					expect(t, "its key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
				})
			})
		}
	}
}

// The restored cell has a diverged copy of an earlier stay, and has lost the tenant.
func TestDelete_OfALostTenantLeavesNeitherItNorItsDivergedCopy(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export, earlier := cli.save("tenant", "export", "shop"), east.copyOf(t)
		s.deleteTenant(shop.ID)
		cli.bringBack(export, "--cell", "east")
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		cli.run(0, "tenant", "delete", "id:"+shop.ID, "--yes")
		time.Sleep(3 * time.Second)
		cli.run(apierror.ExitNotFound, "cell", "discard", "east", shop.ID, "--yes")
		cli.run(0, "tenant", "create", "shop")
	})
}

func TestRecord_KeepsTheKeysThatAreNewerThanABackup(t *testing.T) {
	for _, fate := range []string{"restored", "given up", "deleted"} {
		t.Run(fate, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				cli := commandLine{s: s, via: home}
				shop, old := s.tenantIn(home, "shop", "east")
				export, earlier := cli.save("tenant", "export", "shop"), east.copyOf(t)
				var successor, revoked types.Key
				s.operate(home, "POST", "/admin/keys/"+old.KeyID+"/rotate", map[string]int{"grace_seconds": 300}).into(t, &successor)
				s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "revoked", TenantID: shop.ID}).into(t, &revoked)
				cli.run(0, "key", "revoke", revoked.KeyID)
				switch fate {
				case "restored":
					east.recoverFrom(t, earlier)
					time.Sleep(untilSilent)
				case "given up":
					s.giveUp(east)
					cli.imports(0, export, "--same-tenant")
				default:
					s.deleteTenant(shop.ID)
					cli.imports(0, export, "--same-tenant")
				}
				s.wantNodes(successor.Key, 0)
				s.wantNodes(old.Key, 0)
				expect(t, "the revoked key", home.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
				time.Sleep(5 * time.Minute)
				expect(t, "the rotated key after its grace period", home.query(0, old.Key, "RETURN 1"), apierror.InvalidToken)
			})
		})
	}
}
