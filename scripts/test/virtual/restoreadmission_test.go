package virtual

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// withDeletedShop runs a test with the export of a deleted tenant that has one node.
func withDeletedShop(t *testing.T, test func(s *service, cli commandLine, export string, key types.Key)) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		home.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		s.deleteTenant(shop.ID)
		time.Sleep(2 * time.Second)
		test(s, cli, export, key)
	})
}

func TestImport_HoldsNothingUntilItIsAdmitted(t *testing.T) {
	for _, target := range []string{"home", "east"} {
		withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
			cli.interruptImport(export, "--same-tenant", "--cell", target)
			for _, via := range s.cells {
				expect(s.t, "its key", via.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
				s.says(via, "GET /admin/tenants", "", `"tenants":\[\]`)
				s.says(via, "GET /admin/tenants/"+*key.TenantID+"/export", "", `^404`)
			}
			wantNote(s.t, cli.at("/admit", func() { cli.run(0, "tenant", "create", "shop") }).imports(apierror.ExitConflict, export, "--same-tenant"), "has the name")
			cli.bringBack(export, "--name", "store")
			s.wantNodes(key.Key, 1)
		})
	}
}

func TestImport_OfTwoAtOnceOneIsAdmitted(t *testing.T) {
	for _, cells := range [][2]string{{"home", "east"}, {"east", "home"}} {
		for _, request := range []string{"/import", "/admit"} {
			withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
				overtaken := cli.at(request, func() {
					cli.bringBack(export, "--cell", cells[0])
					s.cells[0].must(s.t, key.Key, "CREATE ()")
				})
				overtaken.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", cells[1], "--name", "second")
				s.wantNodes(key.Key, 2)
				s.move(*key.TenantID, s.cells[map[string]int{"home": 0, "east": 1}[cells[1]]])
				s.wantNodes(key.Key, 2)
			})
		}
	}
}

func TestImport_IsFinishedByItsCellOnceItIsSealed(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		home, east := s.cells[0], s.cells[1]
		id, admitted := succeeded(tenancy.ParseID(*key.TenantID)), make(chan struct{})
		atEast := commandLine{s: s, via: east}.at("/admit", func() {
			go func() {
				defer close(admitted)
				for open, _ := east.Nodes[0].Machine.Registry().Import(id); !open.Sealed; open, _ = east.Nodes[0].Machine.Registry().Import(id) {
					time.Sleep(10 * time.Microsecond)
				}
				east.Links.Isolate(east.Nodes[0].Name)
				time.Sleep(untilSilent)
				expect(s.t, "while the home is away", east.query(0, key.Key, "RETURN 1"), apierror.NotReady)
				east.Links.Heal(east.Nodes[0].Name)
			}()
		})
		isolate := atEast.before
		var asked atomic.Bool
		atEast.before = func(r *http.Request) {
			if isolate(r); strings.HasSuffix(r.URL.Path, "/admit") && asked.Swap(true) { // the command gives up
				r.Header.Del("Authorization")
			}
		}
		atEast.imports(apierror.ExitPermission, export, "--same-tenant", "--cell", "east")
		<-admitted
		time.Sleep(untilSilent)
		home.must(s.t, key.Key, "CREATE ()")
		s.wantNodes(key.Key, 2)
	})
}

func TestImport_IsKeptForADayOrUntilItIsDiscarded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		single := s.cells[0]
		cli := commandLine{s: s, via: single}
		s.tenantIn(single, "shop", "")
		export := cli.save("tenant", "export", "shop")
		cli.interruptImport(export)
		cli.interruptImport(export)
		open := single.Nodes[0].Machine.Registry().Imports()
		if len(open) != 1 {
			t.Fatalf("got the imports %+v, want one", open)
		}
		if left := time.Until(time.UnixMilli(open[0].Set.ExpiresAtMs)); left > 24*time.Hour || left < 23*time.Hour {
			t.Errorf("it expires in %v, want a day", left)
		}
		cli.run(0, "tenant", "restores", "discard", "id:"+open[0].Tenant.String(), fmt.Sprint(open[0].Set.ID), "--yes")
		if open = single.Nodes[0].Machine.Registry().Imports(); len(open) > 0 {
			t.Errorf("got the imports %+v after a discard", open)
		}
	})
}

func TestImport_WithNewKeysEndsTheOldOnesForGood(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		renewed := cli.bringBack(export, "--new-keys", "--cell", "east")
		s.wantNodes(renewed.Key, 1)
		expect(s.t, "the old key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		s.deleteTenant(*key.TenantID)
		cli.imports(0, export, "--same-tenant", "--cell", "home")
		expect(s.t, "the old key after another import", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestImport_ACopyIsAnotherTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		copied := cli.importKey(export)
		cli.imports(apierror.ExitConflict, export)
		home.must(t, copied.Key, "CREATE ()")
		ofCopy := cli.save("tenant", "export", "shop-restored")
		cli.imports(0, ofCopy, "--replace")
		cli.imports(apierror.ExitUsage, ofCopy, "--replace", "--into", "shop")
		s.wantNodes(key.Key, 0)
		cli.imports(apierror.ExitConflict, export, "--into", "shop-restored", "--from-other-tenant")
		cli.imports(0, ofCopy, "--into", "shop", "--from-other-tenant")
		s.wantNodes(key.Key, 1)
	})
}

func TestImport_EndsKeysThatItsFileLacks(t *testing.T) {
	for _, place := range []string{"", "home", "east"} {
		for _, how := range []string{"--new-keys", "revoke"} {
			synctest.Test(t, func(t *testing.T) {
				s := newService(t, 1)
				home := s.cells[0]
				cli := commandLine{s: s, via: home}
				if place != "" {
					s.addCell("east")
				}
				shop, _ := s.tenantIn(home, "shop", place)
				older := cli.save("tenant", "export", "shop")
				var leaked types.Key
				s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "leaked", TenantID: shop.ID}).into(t, &leaked)
				newer := cli.save("tenant", "export", "shop")
				s.deleteTenant(shop.ID)
				if time.Sleep(2 * time.Second); how == "revoke" {
					commandLine{s: s, via: s.cells[len(s.cells)-1]}.run(0, "key", "revoke", leaked.KeyID)
				} else {
					cli.bringBack(older, how)
					s.deleteTenant(shop.ID)
				}
				cli.imports(0, newer, "--same-tenant")
				expect(t, how+" in "+place, home.query(0, leaked.Key, "RETURN 1"), apierror.InvalidToken)
			})
		}
	}
}

func TestImport_EndsTheKeysThatOnlyTheRecordOfItsFileKnowsAsRevoked(t *testing.T) {
	for _, save := range [][]string{{"tenant", "export", "shop"}, {"backup", "create"}} {
		synctest.Test(t, func(t *testing.T) {
			services := []*service{newService(t, 1), newService(t, 1), newService(t, 1)}
			source := services[0]
			cli := commandLine{s: source, via: source.cells[0]}
			shop, _ := source.tenantIn(source.cells[0], "shop", "")
			older := cli.save("tenant", "export", "shop")
			var leaked types.Key
			source.operate(source.cells[0], "POST", "/admin/keys", types.KeyRequest{Name: "leaked", TenantID: shop.ID}).into(t, &leaked)
			rehearsal := cli.save("tenant", "export", "shop")
			cli.run(0, "key", "revoke", leaked.KeyID)
			source.deleteTenant(shop.ID)
			cli.bringBack(older)
			for i, s := range services[1:] { // each passes the revocation on to the next
				file := cli.save(save...)
				cli = commandLine{s: s, via: s.cells[0]}
				cli.imports(0, rehearsal, "--same-tenant")
				cli.run(0, "tenant", "delete", "shop", "--yes")
				cli.imports(0, file, "--same-tenant", "--tenant", "shop")
				expect(t, fmt.Sprint(save, " in service ", i+1), s.cells[0].query(0, leaked.Key, "RETURN 1"), apierror.InvalidToken)
			}
		})
	}
}

func TestImport_NoEarlierResumptionEndsTheSuspensionOfAnotherService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, abroad := newService(t, 1), newService(t, 1)
		here, there := commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}
		shop, key := s.tenantIn(s.cells[0], "shop", "")
		here.run(0, "tenant", "suspend", "shop")
		here.run(0, "tenant", "resume", "shop")
		older := here.save("tenant", "export", "shop")
		there.bringBack(older)
		there.run(0, "tenant", "suspend", "shop")
		for _, file := range []string{older, there.save("tenant", "export", "shop")} {
			time.Sleep(2 * time.Second)
			s.deleteTenant(shop.ID)
			here.bringBack(file)
		}
		expect(t, "its key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
	})
}

func TestImport_BringsBackTheNewestKeysWhateverWasRevokedSince(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "")
		older := cli.save("tenant", "export", "shop")
		keys := make([]types.Key, 260)
		for i := range keys {
			s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "key", TenantID: shop.ID}).into(t, &keys[i])
		}
		for _, key := range keys[1:] {
			cli.run(0, "key", "revoke", key.KeyID)
		}
		s.deleteTenant(shop.ID)
		cli.imports(0, older, "--same-tenant")
		s.wantNodes(keys[0].Key, 0)
		expect(t, "a revoked key", home.query(0, keys[1].Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestImport_FollowsNoAbandonedCopyOfAnotherTenantIntoItsCell(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, _ types.Key) {
		s.tenantIn(s.cells[0], "other", "home")
		cli.interruptImport(cli.save("tenant", "export", "other"), "--name", "scratch", "--cell", "home")
		time.Sleep(3 * time.Second) // the home hears of it
		cli.imports(0, export, "--name", "scratch")
		s.says(s.cells[0], "GET /admin/tenants?name=scratch", "", `"cell":"east"`)
	})
}

func TestImport_AsksForACellIfNoneIsLikeTheFormerOne(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		cli.run(0, "cell", "drain", "east")
		wantNote(s.t, cli.imports(anyExit, export, "--same-tenant"), "--cell")
		cli.bringBack(export, "--cell", "home")
		s.wantNodes(key.Key, 1)
	})
}

// Two files with the same data share one import, so the command that comes second finds its databases live.
func TestImport_FailsIfAnotherHasAdmittedItsDataWithoutItsRevocationOrSuspension(t *testing.T) {
	for _, ending := range []string{"revoke", "suspend"} {
		synctest.Test(t, func(t *testing.T) {
			s, abroad := newService(t, 1), newService(t, 1)
			here, there := commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}
			_, key := abroad.tenantIn(abroad.cells[0], "shop", "")
			older := there.save("tenant", "export", "shop")
			if ending == "revoke" {
				there.run(0, "key", "revoke", key.KeyID)
			} else {
				there.run(0, "tenant", "suspend", "shop")
			}
			overtaken := here.at("/admit", func() { here.bringBack(older) })
			wantNote(t, overtaken.imports(apierror.ExitConflict, there.save("tenant", "export", "shop"), "--same-tenant"), "were not applied")
		})
	}
}

// Only the home knows of the revocation, so its admission must bring it to the cell.
func TestImport_ServesNoKeyThatAnotherCellHasRevoked(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "home")
		export := cli.save("tenant", "export", "shop")
		cli.run(0, "key", "revoke", key.KeyID)
		s.deleteTenant(shop.ID)
		if out, _ := cli.run(0, "tenant", "import", export, "--same-tenant", "--cell", "east"); strings.Contains(string(out), key.KeyID) {
			t.Errorf("the command lists the revoked key: %s", out)
		}
		expect(t, "the revoked key", east.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestImport_GivesNoDatabaseAnIDOfAnEarlierStay(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		databaseID := func() string {
			var answer struct {
				ID string `json:"database_id"`
			}
			s.cells[0].query(0, key.Key, "RETURN 1").into(s.t, &answer)
			return answer.ID
		}
		west := s.addCell("west")
		cli.bringBack(export, "--cell", "home")
		first := databaseID()
		s.deleteTenant(*key.TenantID)
		cli.bringBack(export, "--cell", west.name)
		second := databaseID()
		if second == first {
			s.t.Errorf("both stays have the database id %q", first)
		}
		if s.move(*key.TenantID, s.cells[1]); databaseID() != second {
			s.t.Errorf("a move has changed the database id %q to %q", second, databaseID())
		}
	})
}

func TestImport_ThatAWriteHasStoppedSaysThatItHasChangedTheFormOfElementIDs(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, _ types.Key) {
		home := s.cells[0]
		store, key := s.tenantIn(home, "store", "home")
		cli.run(0, "tenant", "set", "store", "--cypher", "neo4j")
		disturbed := cli.at("/import", func() { home.must(s.t, key.Key, "CREATE ()") })
		wantNote(s.t, disturbed.imports(apierror.ExitConflict, export, "--into", "store", "--from-other-tenant"), "has changed only the tenant's setting cypher")
		s.says(home, "GET /admin/tenants/"+store.ID, "", `"cypher":"nexus"`)
	})
}

func TestImport_HasRoomForMoreRevokedKeysThanRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, abroad := newService(t, 1), newService(t, 1)
		here, there, source := commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}, abroad.cells[0]
		shop, key := abroad.tenantIn(source, "shop", "")
		var leaked types.Key
		abroad.operate(source, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "leaked", TenantID: shop.ID}).into(t, &leaked)
		older := there.save("tenant", "export", "shop")
		there.run(0, "key", "revoke", leaked.KeyID)
		var creating sync.WaitGroup
		for n := range command.MaxImportedKeys {
			record := recordOf(source, leaked)
			record.ID = fmt.Sprintf("zzzzzzzzzz%06d", n) // these come last, so the leaked key gets no record
			creating.Go(func() {
				proposeFor(t, source, shop.ID, func(h command.Header, _ tenancy.ID) command.Command {
					return &command.CreateKey{Header: h, Record: record}
				})
			})
			if n%250 == 0 {
				creating.Wait()
			}
		}
		creating.Wait()
		synctest.Wait()
		if got := len(source.Nodes[0].Machine.Registry().KeysOf(recordOf(source, key).Tenant)); got <= command.MaxImportedKeys {
			t.Fatalf("the tenant has only %d keys", got)
		}
		s.deleteTenant(*here.bringBack(there.save("tenant", "export", "shop")).TenantID)
		here.bringBack(older)
		s.wantNodes(key.Key, 0)
		expect(t, "the leaked key", s.cells[0].query(0, leaked.Key, "RETURN 1"), apierror.InvalidToken)
	})
}
