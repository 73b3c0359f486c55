package virtual

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// A customer leaves for another service and returns, and a restore then loses that return.
func TestRestore_AReturnedTenantThatIsLostKeepsItsKeys(t *testing.T) {
	for _, kind := range []string{"single", "cells", "cells, deleted after the backup"} {
		synctest.Test(t, func(t *testing.T) {
			s, abroad, first, second := newService(t, 1), newService(t, 1), "", []string{}
			if kind != "single" {
				first, second = s.addCell("east").name, []string{"--cell", "home"}
			}
			home := s.cells[0]
			here, there := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}
			shop, key := s.tenantIn(home, "shop", first)
			time.Sleep(3 * time.Second)
			there.bringBack(here.save("tenant", "export", "shop"))
			earlier := home.copyOf(t)
			time.Sleep(untilSilent)
			if s.deleteTenant(shop.ID); !strings.Contains(kind, "after") {
				earlier = home.copyOf(t)
			}
			here.bringBack(append(second, there.save("tenant", "export", "shop"))...)
			export := here.save("tenant", "export", "shop")
			time.Sleep(time.Minute)
			home.recoverFrom(t, earlier)
			time.Sleep(untilSilent)
			if back := here.bringBack(export); back.KeyID != key.KeyID || *back.TenantID != shop.ID {
				t.Errorf("%s: got %+v, want key %s of %s", kind, back, key.KeyID, shop.ID)
			}
			s.wantNodes(key.Key, 0)
		})
	}
}

// The home goes back to a moment before a lost tenant was imported. Its cells must tell it what has happened since.
func TestRestore_AHomeLearnsWhatBecameOfAnImportedTenant(t *testing.T) {
	for _, then := range size.Some([]string{"home", "delete", "third delete"}, 0, 2) {
		withCells(t, func(t *testing.T, s *service, home, west *cell) {
			cli, third, east := commandLine{s: s, via: home}, s.addCell("third"), s.addCell("second")
			shop, key := s.tenantIn(home, "shop", east.name)
			backup := cli.save("backup", "create", "--cell", east.name)
			s.giveUp(east)
			earlier := home.copyOf(t)
			cli.bringBack(backup, "--tenant", "shop", "--cell", west.name)
			for step := range strings.FieldsSeq(then) {
				if step == "delete" {
					s.deleteTenant(shop.ID)
				} else {
					s.move(shop.ID, map[string]*cell{"home": home, "third": third}[step])
				}
			}
			time.Sleep(time.Minute)
			home.recoverFrom(t, earlier)
			time.Sleep(untilSilent)
			expect(t, fmt.Sprintf("the key after %q", then), home.query(0, key.Key, "RETURN 1"), map[bool]apierror.Code{true: apierror.NotReady, false: apierror.InvalidToken}[then == "home"])
			if got := cli.bringBack(backup, "--tenant", "id:"+shop.ID); *got.TenantID != shop.ID {
				t.Errorf("the import made %s beside %s", *got.TenantID, shop.ID)
			}
			time.Sleep(time.Minute)
			s.wantNodes(key.Key, 0)
		})
	}
}

// The home forgets its only cell, whose tenant is then imported and written. That cell joins again.
func TestRestore_KeepsAnImportAndItsOriginalThatIsBack(t *testing.T) {
	for _, target := range []string{"single", "home", "east"} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			cli, earlier, west := commandLine{s: s, via: home}, home.copyOf(t), s.addCell("west")
			_, key := s.tenantIn(home, "shop", west.name)
			west.must(t, key.Key, "CREATE ()")
			export := cli.save("tenant", "export", "shop")
			home.recoverFrom(t, earlier)
			var made types.Key
			if target == "single" {
				made = cli.bringBack(export)
			} else {
				s.addCell("east")
				made = cli.bringBack(export, "--cell", target)
			}
			home.must(t, key.Key, "CREATE ()")

			s.rejoin(west)
			home.query(0, key.Key, "RETURN 1") // renews its route
			time.Sleep(time.Second)
			diverged, served := "west", int64(2)
			if target == "single" { // a single cluster gives no epochs
				diverged, served = "home", 1
			}
			s.wantNodes(key.Key, served)
			s.says(home, "GET /cluster/doctor", "", diverged+` keeps diverged copies[^"]* 1 tenant: `+*made.TenantID)
			s.says(home, "GET /admin/tenants/"+*made.TenantID+"/export", "", `^200`, types.HeaderCell, diverged)
			s.says(home, "POST /admin/tenants/"+*made.TenantID+"/resolve", `{"action":"discard"}`, `^204`, types.HeaderCell, diverged)
			time.Sleep(time.Minute)
			s.wantNodes(key.Key, served)
		})
	}
}

// share gives a key to a second tenant, as an import of an earlier release could.
func share(t *testing.T, c *cell, tenant string, record tenancy.KeyRecord) {
	proposeFor(t, c, tenant, func(h command.Header, id tenancy.ID) command.Command {
		record.Tenant = id
		return &command.CreateKey{Header: h, Record: record}
	})
	time.Sleep(3 * time.Second)
}

func TestUpgrade_RevokesAKeyThatTwoTenantsStillShare(t *testing.T) {
	for _, cells := range [][2]int{{0, 1}, {1, 0}, {1, 2}} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1, beforeIdentities)
			s.addCell("east")
			s.addCell("west")
			own, other := s.cells[cells[0]], s.cells[cells[1]]
			_, shared := s.tenantIn(own, "shop", own.name)
			copied, unshared := s.tenantIn(own, "copy", other.name)
			share(t, other, copied.ID, recordOf(own, shared))
			s.wantNodes(shared.Key, 0)
			s.finalize()
			for _, via := range s.cells {
				expect(t, "the shared key through "+via.name, via.query(0, shared.Key, "RETURN 1"), apierror.InvalidToken)
			}
			s.wantNodes(unshared.Key, 0)
		})
	}
}

func TestRestore_KeepsTheGracePeriodOfAKey(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		abroad, cli, empty := newService(t, 1), commandLine{s: s, via: home}, east.copyOf(t)
		_, key := s.tenantIn(home, "shop", "east")
		cli.run(0, "key", "rotate", key.KeyID, "--grace-seconds", "180")
		export := cli.save("tenant", "export", "shop")
		cli.importKey(export, "--name", "copy")
		time.Sleep(3 * time.Second)
		s.lose(east, false, empty)
		cli.run(apierror.ExitUsage, "tenant", "import", export, "--cell", "home", "--same-tenant")
		cli.run(0, "tenant", "import", export, "--same-tenant")
		commandLine{s: abroad, via: abroad.cells[0]}.run(0, "tenant", "import", export, "--same-tenant")
		for i, want := range []apierror.Code{"", apierror.InvalidToken} {
			time.Sleep(time.Duration(i) * 3 * time.Minute)
			expect(t, "lost", east.query(0, key.Key, "RETURN 1"), want)
			expect(t, "abroad", abroad.cells[0].query(0, key.Key, "RETURN 1"), want)
		}
	})
}

func TestRestore_InPlaceNeedsNoHome(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: east}
		s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		home.Links.Isolate(home.Nodes[0].Name)
		time.Sleep(untilSilent)
		cli.run(0, "tenant", "import", export, "--replace")
	})
}

func TestRestore_AHomeLearnsWhatASurvivingCellHasSeen(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		bob, _ := s.tenantIn(home, "store", "east")
		ann, annsKey := s.tenantIn(home, "shop", "east")
		gone, goneKey := s.tenantIn(home, "gone", "east")
		time.Sleep(3 * time.Second)
		earlier := home.copyOf(t)
		late, lateKey := s.tenantIn(home, "late", "east")
		backup := cli.save("backup", "create", "--cell", "east")
		cli.run(0, "tenant", "set", "shop", "--name", "shop-2019")
		cli.run(0, "tenant", "set", "store", "--name", "shop")
		names := map[string]string{ann.ID: "shop-2019", bob.ID: "shop", late.ID: "late"}
		for id := range names {
			s.move(id, home)
		}
		cli.run(0, "tenant", "suspend", "gone")
		s.deleteTenant(gone.ID)
		time.Sleep(time.Minute)
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)

		cli.run(apierror.ExitUsage, "tenant", "import", backup, "--tenant", "shop", "--same-tenant")
		cli.run(0, "key", "revoke", lateKey.KeyID)
		for id, name := range names {
			var made types.Tenant
			if out, _ := cli.run(0, "tenant", "import", backup, "--tenant", "id:"+id, "--same-tenant"); json.Unmarshal(out, &made) != nil || made.ID != id || made.Name != name {
				t.Errorf("want %s, got %s", name, out)
			}
		}
		expect(t, "a lost tenant's key", home.query(0, annsKey.Key, "RETURN 1"), "")
		expect(t, "one that was revoked", home.query(0, lateKey.Key, "RETURN 1"), apierror.InvalidToken)
		cli.bringBack(backup, "--tenant", "gone")
		expect(t, "the deleted tenant", home.query(0, goneKey.Key, "RETURN 1"), apierror.TenantSuspended)
	})
}

func TestRestore_AHomeGivesANameToTheTenantThatTookItLast(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		earlier := home.copyOf(t)
		ann, _ := s.tenantIn(home, "shop", "east")
		bob, _ := s.tenantIn(home, "store", "east")
		backup := cli.save("backup", "create", "--cell", "east")
		s.move(ann.ID, home)
		time.Sleep(time.Minute)
		cli.run(0, "tenant", "set", "shop", "--name", "shop-2019")
		time.Sleep(3 * time.Second)
		cli.run(0, "tenant", "set", "store", "--name", "shop")
		s.move(bob.ID, home)
		time.Sleep(time.Minute)
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		for id, name := range map[string]string{ann.ID: "unnamed-" + ann.ID + "-shop", bob.ID: "shop"} {
			var made types.Tenant
			if out, _ := cli.run(0, "tenant", "import", backup, "--tenant", "id:"+id, "--same-tenant"); json.Unmarshal(out, &made) != nil || made.Name != name {
				t.Errorf("got %s, want the name %s", out, name)
			}
		}
	})
}

func TestRestore_RevokesAKeyThatItWouldLeaveWithTwoTenants(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		first, key := s.tenantIn(home, "first", home.name)
		second, _ := s.tenantIn(home, "second", "east")
		time.Sleep(3 * time.Second)
		earlier, record := home.copyOf(t), recordOf(home, key)
		s.deleteTenant(first.ID)
		share(t, east, second.ID, record)
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		for _, via := range s.cells {
			expect(t, "through "+via.name, via.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		}
	})
}

func TestRevoke_EndsAKeyThatRelease22HasSharedInBothCells(t *testing.T) {
	for _, asked := range []string{"home", "east"} {
		for _, otherIsDown := range []bool{false, true} {
			if otherIsDown && asked == "east" { // the command needs the home
				continue
			}
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				_, key := s.tenantIn(home, "shop", "east")
				copied, _ := s.tenantIn(home, "copy", "home")
				share(t, home, copied.ID, recordOf(east, key))
				if otherIsDown {
					east.kill(t, 0)
				}
				commandLine{s: s, via: home}.run(0, "key", "revoke", key.KeyID, "--cell", asked)
				if otherIsDown {
					s.deleteTenant(copied.ID)
					east.restart(t, 0)
					time.Sleep(10 * time.Second)
				}
				for _, c := range s.cells {
					expect(t, "through "+c.name, c.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
				}
			})
		}
	}
}
