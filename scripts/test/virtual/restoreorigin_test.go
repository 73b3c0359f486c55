package virtual

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// A cell that has left its service before the upgrade gives out the service's ids again.
func TestRestore_TheExportOfAFormerCellIsAStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, beforeIdentities, func(o *apitest.Options) { o.Settings = func(_ string, c *config.Config) { c.AwaitJoin = false } })
		home := s.cells[0]
		alice, aliceKey := s.tenantIn(home, "alice", "")
		east := s.addCell("east")
		home.must(t, aliceKey.Key, "CREATE ()")
		s.operate(home, "PATCH", "/admin/cells/east", types.CellChange{Draining: new(true)}).into(t, new(types.Cell))
		apitest.WaitFor(t, "the removal", func() bool { return s.operate(home, "DELETE", "/admin/cells/east", nil).ok() })
		<-time.After(5 * time.Second)
		alone := &service{t: t, cells: []*cell{east}}
		there := commandLine{s: alone, via: east}
		there.run(0, "cell", "leave", "--force")
		s.finalize()
		carol, carolKey := alone.tenantIn(east, "carol", "")
		if carol.ID != alice.ID {
			t.Fatalf("carol is %s, want alice's id %s", carol.ID, alice.ID)
		}
		here, export := commandLine{s: s, via: home}, there.save("tenant", "export", "carol")
		for _, file := range []string{export, withoutService(t, export)} {
			here.run(apierror.ExitNotFound, "tenant", "import", file, "--replace")
		}
		s.cells = s.cells[:1]
		s.wantNodes(aliceKey.Key, 1)
		if got := here.bringBack(export); got.KeyID != carolKey.KeyID {
			t.Errorf("got key %s, want carol's %s", got.KeyID, carolKey.KeyID)
		}
	})
}

func TestRestore_OneTenantKeepsAKeyThatWasImportedAgain(t *testing.T) {
	for _, one := range []struct {
		trial, final string
		restored     []int
	}{{"home", "east", []int{0}}, {"east", "west", []int{0}}, {"east", "west", []int{0, 1}}, {"east", "home", []int{1}}} {
		t.Run(fmt.Sprint(one), func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, _ *cell) {
				west, abroad := s.addCell("west"), newService(t, 1)
				_, key := abroad.tenantIn(abroad.cells[0], "shop", "")
				here, export := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}.save("tenant", "export", "shop")
				trial := here.bringBack(export, "--cell", one.trial)
				<-time.After(2 * time.Second)
				copies := map[int]string{}
				for _, at := range one.restored {
					copies[at] = s.cells[at].copyOf(t)
				}
				s.deleteTenant(*trial.TenantID)
				<-time.After(2 * time.Second)
				here.bringBack(export, "--cell", one.final)
				west.must(t, key.Key, "CREATE ()")
				east := s.cells[1]
				east.Links.Isolate(east.Nodes[0].Name) // so it publishes last
				for _, at := range one.restored {
					s.cells[at].recoverFrom(t, copies[at])
				}
				east.Links.Heal(east.Nodes[0].Name)
				<-time.After(untilSilent + time.Minute) // routes are cached
				for _, via := range s.cells {
					via.query(0, key.Key, "RETURN 1") // renews its route
				}
				<-time.After(time.Second)
				s.wantNodes(key.Key, 1)
			})
		})
	}
}

func TestRestore_OfALostTenantKeepsTheLastStatus(t *testing.T) {
	for name, want := range map[string]apierror.Code{"suspended in the export": apierror.TenantSuspended, "resumed since": ""} {
		t.Run(name, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
				shop, key := s.tenantIn(home, "shop", "home")
				s.move(shop.ID, east)
				cli.run(0, "tenant", "suspend", "shop")
				export := cli.save("tenant", "export", "shop")
				if name == "resumed since" {
					cli.run(0, "tenant", "resume", "shop")
				}
				<-time.After(2 * time.Second)
				east.recoverFrom(t, earlier)
				cli.bringBack(export)
				expect(t, "a query", east.query(0, key.Key, "RETURN 1"), want)
			})
		})
	}
}

func TestRestore_IntoTheOriginalLeavesItsStatus(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "home")
		cli.run(0, "tenant", "suspend", "shop")
		export := cli.save("tenant", "export", "shop")
		cli.run(0, "tenant", "resume", "shop")
		cli.run(0, "tenant", "import", export, "--into", "shop")
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_OfAHomeFromBeforeItsFirstCellLearnsWhatEndedThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli, ids, keys := commandLine{s: s, via: home}, map[string]string{}, map[string]types.Key{}
		want := map[string]apierror.Code{
			"untouched": "", "revoked": apierror.InvalidToken, "suspended": apierror.TenantSuspended, "suspended-since": apierror.TenantSuspended, "resumed-since": "",
		}
		for name := range want {
			tenant, key := s.tenantIn(home, name, "")
			ids[name], keys[name] = tenant.ID, key
		}
		cli.run(0, "tenant", "suspend", "resumed-since")
		earlier, east := home.copyOf(t), s.addCell("east")
		for _, id := range ids {
			s.move(id, east)
		}
		cli.run(0, "key", "revoke", keys["revoked"].KeyID)
		cli.run(0, "tenant", "suspend", "suspended")
		for _, id := range ids {
			s.move(id, home)
		}
		home.recoverFrom(t, earlier)
		cli.run(0, "tenant", "suspend", "suspended-since")
		cli.run(0, "tenant", "resume", "resumed-since")
		s.rejoin(east)
		for name, code := range want {
			expect(t, "the copy of "+name+" from an earlier stay", home.query(0, keys[name].Key, "RETURN 1"), apierror.NotReady)
			cli.run(apierror.ExitConflict, "tenant", "create", name)
			s.acceptEarlierStay(home, ids[name])
			for _, via := range s.cells {
				expect(t, name+" through "+via.name, via.query(0, keys[name].Key, "RETURN 1"), code)
			}
		}
	})
}

func TestRestore_StopsAtANameThatHasPassedBetweenLostTenants(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		first, key := s.tenantIn(home, "shop", "home")
		second, _ := s.tenantIn(home, "store", "home")
		backup := cli.save("backup", "create")
		s.move(first.ID, east)
		s.move(second.ID, east)
		cli.run(0, "tenant", "set", "shop", "--name", "former")
		cli.run(0, "tenant", "set", "store", "--name", "shop")
		<-time.After(2 * time.Second)
		east.recoverFrom(t, earlier)
		s.tenantIn(home, "interim", "home")
		for _, flags := range [][]string{nil, {"--same-tenant"}, {"--into", "interim", "--from-other-tenant"}, {"--name", "look"}} {
			_, notes := cli.run(apierror.ExitUsage, append([]string{"tenant", "import", backup, "--tenant", "shop"}, flags...)...)
			if !strings.Contains(notes, "id:"+first.ID) || !strings.Contains(notes, "id:"+second.ID) {
				t.Errorf("with %q, the message does not name both tenants: %s", flags, notes)
			}
		}
		cli.run(0, "tenant", "import", backup, "--tenant", "id:"+first.ID, "--same-tenant")
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_ChecksANameWhileItsCellIsDown(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		s.tenantIn(home, "shop", "home")
		s.tenantIn(home, "store", "east")
		backup := cli.save("backup", "create")
		cli.run(0, "tenant", "set", "shop", "--name", "former")
		cli.run(0, "tenant", "set", "store", "--name", "shop")
		east.Links.Isolate(east.Nodes[0].Name)
		cli.run(apierror.ExitUsage, "backup", "restore", backup, "--tenant", "shop", "--name", "yesterday")
	})
}

func TestRestore_AHomeThatLeavesRemembersKeys(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, revoked := s.tenantIn(home, "shop", "east")
		var other types.Key
		s.operate(home, "POST", "/admin/keys", map[string]string{"tenant_id": shop.ID, "name": "other"}).into(t, &other)
		export := cli.save("tenant", "export", "shop")
		cli.run(0, "key", "revoke", revoked.KeyID)
		s.says(home, "DELETE /admin/tenants/"+shop.ID, "", `^20`)
		time.Sleep(untilSilent)
		s.giveUp(east)
		cli.run(0, "cell", "leave")
		if got := cli.bringBack(export); *got.TenantID != shop.ID {
			t.Errorf("got tenant %s, want %s", *got.TenantID, shop.ID)
		}
		expect(t, "the revoked key", home.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
		s.wantNodes(other.Key, 0)
	})
}

func TestRestore_ATenantThatWasGivenUpTakesItsLastStatus(t *testing.T) {
	for _, discarded := range []bool{false, true} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			cli, earlier, ids := commandLine{s: s, via: home}, east.copyOf(t), map[string]string{}
			for _, name := range []string{"suspended", "active"} {
				tenant, _ := s.tenantIn(home, name, "east")
				ids[name] = tenant.ID
			}
			cli.run(0, "tenant", "suspend", "active")
			backup := commandLine{s: s, via: east}.save("backup", "create")
			cli.run(0, "tenant", "suspend", "suspended")
			cli.run(0, "tenant", "resume", "active")
			if discarded {
				east.recoverFrom(t, earlier)
				for _, id := range ids {
					cli.run(0, "tenant", "delete", "id:"+id, "--yes")
				}
				time.Sleep(untilSilent)
			} else {
				s.giveUp(east)
			}
			for name, id := range ids {
				cli.bringBack(backup, "--tenant", name)
				s.says(home, "GET /admin/tenants/"+id, "", `"status":"`+name+`"`)
			}
		})
	}
}

func TestRestore_OtherTenantsDoNotTakeTheStatusOfTheOriginal(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		cli.run(0, "tenant", "suspend", "shop")
		s.wantNodes(cli.importKey(export).Key, 0)
		s.deleteTenant(shop.ID)
		other, key := s.tenantIn(home, "shop", "east")
		cli.run(0, "tenant", "import", export, "--tenant", "id:"+shop.ID, "--into", "id:"+other.ID, "--from-other-tenant")
		s.wantNodes(key.Key, 0)
	})
}

// withMissingTenant runs a test in a single cluster that was restored from before it had the tenant shop, of which prepare makes exports.
func withMissingTenant(t *testing.T, prepare func(*service, commandLine, types.Key), test func(*service, commandLine, types.Key)) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		single := s.cells[0]
		cli, earlier := commandLine{s: s, via: single}, single.copyOf(t)
		_, key := s.tenantIn(single, "shop", "")
		prepare(s, cli, key)
		time.Sleep(time.Minute)
		single.recoverFrom(t, earlier)
		test(s, cli, key)
	})
}

func TestRestore_AnOlderExportOfAReturnedTenantRevivesNoKey(t *testing.T) {
	var older, newer string
	withMissingTenant(t, func(s *service, cli commandLine, key types.Key) {
		older = cli.save("tenant", "export", "shop")
		cli.run(0, "key", "revoke", key.KeyID)
		newer = cli.save("tenant", "export", "shop")
	}, func(s *service, cli commandLine, key types.Key) {
		cli.imports(0, newer, "--same-tenant")
		cli.imports(apierror.ExitConflict, older, "--same-tenant")
		cli.run(0, "tenant", "delete", "shop", "--yes")
		cli.imports(0, older, "--same-tenant")
		expect(s.t, "the revoked key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestRestore_ACopyLeavesAMissingTenantItsIDAndStatus(t *testing.T) {
	var export string
	withMissingTenant(t, func(s *service, cli commandLine, key types.Key) {
		cli.run(0, "tenant", "suspend", "shop")
		export = cli.save("tenant", "export", "shop")
	}, func(s *service, cli commandLine, key types.Key) {
		cli.run(0, "tenant", "import", export, "--name", "look")
		cli.run(0, "tenant", "resume", "look")
		if got := cli.bringBack(export); *got.TenantID != *key.TenantID {
			s.t.Errorf("got tenant %s, want %s", *got.TenantID, *key.TenantID)
		}
		expect(s.t, "the tenant's key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
	})
}

// A restore has erased the home's tenant, and a cell that left before the upgrade has given the same id to another customer.
func TestImport_OfAFormerCellsTenantTakesNoIDThatARestoreHasSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, beforeIdentities, func(o *apitest.Options) { o.Settings = func(_ string, c *config.Config) { c.AwaitJoin = false } })
		home, east := s.cells[0], s.addCell("east")
		s.operate(home, "PATCH", "/admin/cells/east", types.CellChange{Draining: new(true)}).into(t, new(types.Cell))
		apitest.WaitFor(t, "the removal", func() bool { return s.operate(home, "DELETE", "/admin/cells/east", nil).ok() })
		time.Sleep(5 * time.Second)
		s.cells = s.cells[:1]
		alone := &service{t: t, cells: []*cell{east}}
		here, there := commandLine{s: s, via: home}, commandLine{s: alone, via: east}
		there.run(0, "cell", "leave", "--force")
		s.finalize()
		alone.finalize()
		earlier := home.copyOf(t)
		ann, _ := s.tenantIn(home, "ann", "")
		if bob, _ := alone.tenantIn(east, "bob", ""); bob.ID != ann.ID {
			t.Fatalf("bob is %s, want ann's id %s", bob.ID, ann.ID)
		}
		ofAnn, ofBob := here.save("tenant", "export", "ann"), there.save("tenant", "export", "bob")
		home.recoverFrom(t, earlier)
		if got := here.bringBack(ofBob); *got.TenantID == ann.ID {
			t.Errorf("bob has got ann's id %s", ann.ID)
		}
		if got := here.bringBack(ofAnn); *got.TenantID != ann.ID {
			t.Errorf("ann has got the id %s, want %s", *got.TenantID, ann.ID)
		}
	})
}

func TestImport_OfAnotherServicesTenantMayChooseItByANameThatIsTakenHere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lines []commandLine
		for range 2 {
			s := newService(t, 1)
			s.tenantIn(s.cells[0], "shop", "")
			lines = append(lines, commandLine{s: s, via: s.cells[0]})
		}
		backup := lines[0].save("backup", "create")
		lines[1].imports(0, backup, "--tenant", "shop", "--same-tenant", "--name", "shop2")
		wantNote(t, lines[1].imports(apierror.ExitUsage, backup, "--tenant", "shop", "--replace"), "is tenant t2 here")
	})
}
