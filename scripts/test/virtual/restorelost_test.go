package virtual

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
)

func wantNote(t *testing.T, notes, want string) {
	t.Helper()
	if !strings.Contains(notes, want) {
		t.Errorf("got %q, want %q in it", notes, want)
	}
}

// interruptAtEnd imports a lost tenant with its keys, but does not get it served.
func (c commandLine) interruptAtEnd(arguments ...string) {
	c.s.t.Helper()
	hasKeys := false
	c.before = func(r *http.Request) {
		hasKeys = hasKeys || strings.HasSuffix(r.URL.Path, "/restore/keys")
		if hasKeys && strings.HasSuffix(r.URL.Path, "/resolve") {
			r.Header.Del("Authorization")
		}
	}
	c.run(refusal.ExitPartlyDone, append([]string{"tenant", "import"}, arguments...)...)
}

// exportNamesake exports an empty tenant of another service, with the id and the name of a given one.
func exportNamesake(t *testing.T, of types.Tenant) (file string, key types.Key) {
	t.Helper()
	other := newService(t, 1)
	namesake, key := other.tenantIn(other.cells[0], of.Name, "")
	if namesake.ID != of.ID {
		t.Fatalf("got tenant %s, want %s", namesake.ID, of.ID)
	}
	return commandLine{s: other, via: other.cells[0]}.save("tenant", "export", of.Name), key
}

// withoutService rewrites an export as release 0.22.0 writes it.
func withoutService(t *testing.T, file string) string {
	t.Helper()
	from := succeeded(backup.NewReader(bytes.NewReader(succeeded(os.ReadFile(file)))))
	from.Header.Service = ""
	var old bytes.Buffer
	check(t, backup.Copy(&old, from, nil))
	check(t, os.WriteFile(file, old.Bytes(), 0o600))
	return file
}

// interruptImport imports a lost tenant up to its keys.
func (c commandLine) interruptImport(arguments ...string) {
	c.s.t.Helper()
	c.before = func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/restore/keys") {
			r.Header.Del("Authorization")
		}
	}
	c.run(refusal.ExitPartlyDone, append([]string{"tenant", "import"}, arguments...)...)
}

func TestRestore_FinishesALostTenantFromAnotherFileOnlyWithReplace(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		east.must(t, key.Key, "CREATE DATABASE people")
		monday := cli.save("tenant", "export", "shop")
		east.must(t, key.Key, "DROP DATABASE people")
		tuesday := cli.save("tenant", "export", "shop")
		east.must(t, key.Key, "MATCH (n) DELETE n CREATE (:New), (:New)")
		wednesday := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(monday)

		for _, file := range []string{tuesday, wednesday} {
			_, notes := cli.run(refusal.ExitPartlyDone, "tenant", "import", file, "--into", "shop")
			wantNote(t, notes, "add --replace")
		}
		_, notes := cli.run(refusal.ExitConflict, "tenant", "import", wednesday, "--replace", "--database", "default")
		wantNote(t, notes, "is lost")
		var unknown types.Key
		s.operate(home, "POST", "/admin/keys", map[string]string{"tenant_id": shop.ID, "name": "unknown"}).into(t, &unknown)
		_, notes = cli.run(refusal.ExitPartlyDone, "tenant", "import", wednesday, "--replace")
		wantNote(t, notes, "nexus key revoke "+unknown.KeyID)
		cli.run(0, "key", "revoke", unknown.KeyID)

		beforeSwapping := cli
		beforeSwapping.before = func(r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/swap") {
				r.Header.Del("Authorization")
			}
		}
		beforeDiscarding := cli
		beforeDiscarding.before = func(r *http.Request) {
			if r.Method == http.MethodDelete {
				r.Header.Del("Authorization")
			}
		}
		beforeDiscarding.run(refusal.ExitPartlyDone, "tenant", "import", wednesday, "--replace")
		beforeSwapping.run(refusal.ExitPartlyDone, "tenant", "import", tuesday, "--replace")
		cli.run(0, "tenant", "import", wednesday)
		s.wantNodes(key.Key, 2)
		east.must(t, key.Key, "CREATE DATABASE people") // which fails if it exists
		var kept types.RestoreList
		s.operate(home, "GET", "/admin/tenants/"+shop.ID+"/restores", nil).into(t, &kept)
		if len(kept.Restores) > 0 {
			t.Errorf("got %+v, want nothing: an undo would serve a part of the tenant, and a prepared restore blocks moves", kept.Restores)
		}
	})
}

func TestRestore_TakesNoNamesakeForALostTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		namesake, _ := exportNamesake(t, shop)
		east.recoverFrom(t, earlier)

		_, notes := cli.run(refusal.ExitConflict, "tenant", "import", namesake)
		wantNote(t, notes, "two customers")
		cli.interruptImport(export)
		for _, flags := range [][]string{nil, {"--replace"}, {"--replace", "--into", "shop"}} {
			_, notes = cli.run(refusal.ExitConflict, append([]string{"tenant", "import", namesake}, flags...)...)
			wantNote(t, notes, "two customers")
		}
		cli.run(0, "tenant", "import", export)
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_GivesACopyNoKeyOfALostTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		s.tenantIn(home, "first", "east") // so the tenant arrives under another id
		export, key := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		cli.run(0, "tenant", "import", export, "--cell", "east")
		east.recoverFrom(t, earlier)

		for _, flags := range [][]string{{"--name", "copy"}, {"--into", "id:t1"}} {
			if got := cli.importKey(append([]string{export}, flags...)...); got.KeyID == key.KeyID {
				t.Errorf("%v: another tenant has got the lost tenant's key", flags)
			}
		}
	})
}

func TestRestore_RecognizesAGivenUpTenantByItsKey(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		export, key := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		ofStranger, _ := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		cli.run(0, "tenant", "import", export, "--cell", "east")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)

		_, notes := cli.run(0, "tenant", "import", withoutService(t, export))
		wantNote(t, notes, "(shop) holds")
		s.wantNodes(key.Key, 0)
		_, notes = cli.run(0, "tenant", "import", withoutService(t, ofStranger))
		wantNote(t, notes, "(shop-restored) holds")
	})
}

func TestRestore_ACopyLeavesAGivenUpTenantItsName(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		s.tenantIn(home, "shop", "home")
		_, key := s.tenantIn(home, "shop-restored", "east")
		shop, givenUp := cli.save("tenant", "export", "shop"), cli.save("tenant", "export", "shop-restored")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)

		_, notes := cli.run(0, "tenant", "import", shop)
		wantNote(t, notes, "(shop-restored-2) holds")
		_, notes = cli.run(refusal.ExitConflict, "tenant", "import", shop)
		wantNote(t, notes, "--name chooses another")
		_, notes = cli.run(0, "tenant", "import", givenUp)
		wantNote(t, notes, "(shop-restored) holds")
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_AGivenUpTenantKeepsItsKeysWhenItsNamesAreTaken(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		cli.run(0, "tenant", "import", export, "--cell", "east")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
		s.tenantIn(home, "shop", "home")
		s.tenantIn(home, "shop-restored-2", "home")

		cli.interruptImport(export)
		cli.run(0, "tenant", "import", export, "--into", "shop-restored-3")
		s.wantNodes(key.Key, 1)
		_, notes := cli.run(refusal.ExitConflict, "tenant", "import", export)
		wantNote(t, notes, "--name chooses another")
	})
}

func TestRestore_AnInterruptedCopyStaysOneWithName(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		monday := cli.save("tenant", "export", "shop")
		east.must(t, key.Key, "CREATE ()")
		tuesday := cli.save("tenant", "export", "shop")
		cli.interruptImport(monday, "--cell", "home")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
		s.tenantIn(home, "shop", "home")

		_, notes := cli.run(refusal.ExitConflict, "tenant", "import", tuesday)
		wantNote(t, notes, "left from an interrupted import")
		cli.run(0, "tenant", "import", monday, "--into", "shop-restored", "--name", "shop-restored")
		cli.run(0, "tenant", "import", tuesday)
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_ASuccessorKeepsTheKeysWhereverItsImportWasInterrupted(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
		s.tenantIn(home, "shop", "home")

		beforeNoting := cli
		beforeNoting.before = func(r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/resolve") {
				r.Header.Del("Authorization")
			}
		}
		beforeNoting.run(refusal.ExitPartlyDone, "tenant", "import", export)
		cli.run(refusal.ExitConflict, "tenant", "import", export)
		cli.run(0, "tenant", "set", "shop", "--name", "newcomer")
		_, notes := cli.run(0, "tenant", "import", export, "--into", "shop-restored")
		wantNote(t, notes, "takes the place of")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_TakesTheNameOfAGivenUpTenantForItsSuccessor(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)

		cli.interruptImport(export)
		cli.run(0, "tenant", "import", export, "--into", "shop")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_NamesWhatAnInterruptedImportMayHaveLeft(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		export, _ := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		time.Sleep(time.Second) // with the same id and time of creation, it would be the same tenant
		cli.interruptImport(export)
		_, notes := cli.run(0, "tenant", "import", export)
		wantNote(t, notes, "left from an interrupted import")

		cli.run(0, "tenant", "delete", "shop-restored", "--yes")
		cli.run(0, "key", "create", "--tenant", "shop", "--name", "web")
		if _, notes = cli.run(0, "tenant", "import", export); strings.Contains(notes, "delete") {
			t.Errorf("got %q, want no advice to delete a tenant that has keys", notes)
		}
	})
}

func TestRestore_WarnsOfARepeatedReturnWithoutKeys(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		cli.run(0, "tenant", "create", "shop", "--cell", "east")
		export := cli.save("tenant", "export", "shop")
		s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
		cli.run(0, "tenant", "import", export)
		_, notes := cli.run(0, "tenant", "import", export)
		wantNote(t, notes, "left from an interrupted import")
	})
}

func TestRestore_TakesTheNameOfAMissingTenantForItsSuccessor(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		earlier, cli := home.copyOf(t), commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "home")
		home.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		home.recoverFrom(t, earlier)

		cli.run(0, "tenant", "import", export)
		home.must(t, key.Key, "CREATE ()")
		cli.run(0, "tenant", "import", export, "--into", "shop", "--replace")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_BringsALostTenantBackFromTheServiceThatItCameFrom(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		export, key := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		cli.run(0, "tenant", "import", export, "--cell", "east")
		east.recoverFrom(t, earlier)

		cli.run(0, "tenant", "import", export)
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_ServesNoLostTenantWithTheKeysOfAWrongFile(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		namesake, stranger := exportNamesake(t, shop)
		east.recoverFrom(t, earlier)
		cli.interruptAtEnd(namesake, "--into", "id:"+shop.ID)

		_, notes := cli.run(refusal.ExitPartlyDone, "tenant", "import", export)
		wantNote(t, notes, "nexus key revoke "+stranger.KeyID)
		cli.run(0, "key", "revoke", stranger.KeyID)
		cli.run(0, "tenant", "import", export)
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_ServesNoLostTenantToTheUserOfAWrongFile(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		other := newService(t, 1)
		ann := other.register("ann", "pro")
		other.wantNodes(ann.key, 0)
		wrong := commandLine{s: other, via: other.cells[0]}.save("tenant", "export", "id:"+shop.ID)
		east.recoverFrom(t, earlier)
		cli.interruptImport(wrong, "--into", "id:"+shop.ID)

		for _, flags := range [][]string{nil, {"--replace"}} {
			_, notes := cli.run(refusal.ExitPartlyDone, append([]string{"tenant", "import", export}, flags...)...)
			wantNote(t, notes, "nexus cell discard east "+shop.ID)
		}
	})
}

func TestRestore_ResumesWithAKeyThatTheHubHasIssuedSince(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		ann := s.registerIn(east, "ann")
		east.must(t, ann.key, "CREATE ()")
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)
		id, key := s.hub.Key(ann.token, "")
		apitest.WaitFor(t, "the key", func() bool {
			_, known := east.Nodes[0].Machine.Registry().Key(id)
			return known
		})

		cli.run(0, "tenant", "import", export, "--replace")
		s.wantNodes(key, 1)
	})
}

func TestRestore_RefusesToDeleteAHalfImportedTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)

		_, notes := cli.run(refusal.ExitConflict, "tenant", "delete", "id:"+shop.ID, "--yes")
		wantNote(t, notes, "nexus cell discard")
		cli.run(0, "cell", "discard", "east", shop.ID, "--yes")
		s.tenantIn(home, "shop", "east") // the name is free
	})
}

func TestRestore_ARepeatedImportLeavesATenantAloneThatIsBack(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		_, key := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)

		overtaken, waited := cli, false
		overtaken.before = func(r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/import") && !waited {
				waited = true
				cli.run(0, "tenant", "import", export)
				east.must(t, key.Key, "CREATE ()")
			}
		}
		_, notes := overtaken.run(refusal.ExitPartlyDone, "tenant", "import", export)
		wantNote(t, notes, "do not repeat")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_ACellDropsAHalfImportedTenantThatWasDeletedSince(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)
		half := east.copyOf(t)
		cli.run(0, "tenant", "import", export)
		s.deleteTenant(shop.ID)

		east.recoverFrom(t, half)
		cells := east.Nodes[0].Machine.Registry().Cells()
		lost, _ := cells.Lost(1)
		diverged, _ := cells.Diverged(1)
		if len(lost)+len(diverged) > 0 {
			t.Errorf("lost: %v, diverged: %v; want neither", lost, diverged)
		}
	})
}

func TestRestore_GivesAHalfImportedTenantItsNewestName(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		first, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)
		half := east.copyOf(t)
		cli.run(0, "tenant", "import", export)
		cli.run(0, "tenant", "set", "shop", "--name", "shop-old")
		second, _ := s.tenantIn(home, "shop", "home")

		east.recoverFrom(t, half)
		wantHolder := func(name, id string) {
			t.Helper()
			out, _ := commandLine{s: s, via: east}.run(0, "tenant", "show", name)
			wantNote(t, string(out), `"id": "`+id+`"`)
		}
		wantHolder("shop", second.ID)
		cli.run(0, "tenant", "import", export)
		wantHolder("shop", second.ID)
		wantHolder("shop-old", first.ID)
	})
}

func TestRestore_WarnsOfACopyThatItsHubUserCannotReach(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		ann := s.registerIn(east, "ann")
		east.must(t, ann.key, "CREATE ()")
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		east.recoverFrom(t, earlier)
		cli.run(0, "cell", "discard", "east", ann.tenant, "--yes")

		_, notes := cli.run(0, "tenant", "import", export)
		wantNote(t, notes, "the keys of HiveHub's user "+ann.id+" do not reach")
	})
}

func TestRestore_AdvisesNoOtherCustomersTenantForAnImportedOne(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		s.tenantIn(home, "local", "east")
		export, _ := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		arrived := cli.importKey(export, "--cell", "east")
		east.recoverFrom(t, earlier)

		_, notes := cli.run(refusal.ExitConflict, "tenant", "import", export)
		if wantNote(t, notes, "keys belong to tenant "+*arrived.TenantID); strings.Contains(notes, "--into") {
			t.Errorf("got %q, want no advice to force the import", notes)
		}
	})
}

func TestRestore_TakesNoHalfImportedTenantForAWholeOne(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)

		cli.interruptImport(export)

		const unfinished = "import is unfinished"
		_, notes := cli.run(refusal.ExitConflict, "tenant", "export", "id:"+shop.ID, filepath.Join(t.TempDir(), "part.nxb"))
		wantNote(t, notes, unfinished)
		backup := cli.save("backup", "create", "--cell", "east")
		_, notes = cli.run(0, "backup", "verify", backup)
		wantNote(t, notes, "import was unfinished")
		other, _ := s.tenantIn(home, "other", "home")
		for _, flags := range [][]string{nil, {"--name", "copy"}, {"--into", other.Name}, {"--into", other.Name, "--replace"}} {
			_, notes = cli.run(refusal.ExitConflict, append([]string{"tenant", "import", backup, "--tenant", "id:" + shop.ID}, flags...)...)
			wantNote(t, notes, "import was unfinished")
		}

		cli.run(0, "tenant", "import", export)
		s.wantNodes(key.Key, 1)
		cli.run(0, "tenant", "import", cli.save("tenant", "export", "shop"), "--name", "copy")
	})
}

func TestRestore_ACellThatLeavesDropsAHalfImportedTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)
		whole, _ := s.tenantIn(home, "whole", "east")

		expect(t, "leaving", east.send(0, east.OperatorKey, http.MethodDelete, "/cluster/cell?force=true", nil), "")
		if kept := east.Nodes[0].Machine.Registry().Tenants(); len(kept) != 1 || kept[0].ID.String() != whole.ID {
			t.Errorf("got %+v, want only %s", kept, whole.ID)
		}
	})
}

func TestRestore_DiscardsAHalfImportedTenantWhoseUserWasDeleted(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		ann := s.registerIn(east, "ann")
		east.must(t, ann.key, "CREATE ()")
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		east.recoverFrom(t, earlier)
		cli.interruptImport(export)
		s.hub.Change(ann.id, `{"status":"deleted"}`)
		apitest.WaitFor(t, "the deletion", func() bool { return east.Nodes[0].Machine.Hub().Retained() == 1 })

		_, notes := cli.run(refusal.ExitPartlyDone, "tenant", "import", export)
		wantNote(t, notes, "HiveHub has deleted its user")
		cli.run(0, "cell", "discard", "east", ann.tenant, "--yes")
		s.hub.Change(ann.id, `{"status":"active"}`)
		<-time.After(2 * time.Minute)
		_, key := s.hub.Key(ann.token, "")
		<-time.After(5 * time.Second)
		s.wantNodes(key, 0)
	})
}

func TestEachTenant_SaysThatLostTenantsWereLeftOut(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		s.tenantIn(home, "stays", "home")
		shop, _ := s.tenantIn(home, "shop", "east")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		list := t.TempDir()
		script := filepath.Join(list, "1-first.cypher")
		check(t, os.WriteFile(script, []byte("CREATE ()"), 0o600))

		const lacks = "lacks 1 tenant that a cell has lost"
		wantLeftOut := func() {
			for _, command := range [][]string{
				{"migrations", "apply", list}, {"migrations", "status", list}, {"each", script},
				{"migrations", "apply", list, "--cell", "east"}, {"migrations", "apply", list, "--tenant", "id:" + shop.ID},
				{"migrations", "status", list, "--tenant", "shop"},
			} {
				_, notes := cli.run(refusal.ExitPartlyDone, append([]string{"tenant"}, command...)...)
				wantNote(t, notes, lacks)
			}
			_, notes := cli.run(0, "tenant", "ls")
			wantNote(t, notes, lacks)
		}
		wantLeftOut()
		cli.interruptImport(export)
		wantLeftOut()
		cli.run(0, "tenant", "migrations", "status", list, "--tenant", "stays")
		cli.run(0, "tenant", "migrations", "status", list, "--cell", "home")

		cli.run(0, "tenant", "import", export)
		cli.run(0, "tenant", "migrations", "apply", list)
	})
}

func TestRestore_KeepsTheFormOfElementIDs(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		cli := commandLine{s: s, via: home}
		_, key := s.createIn(home, "shop")
		cli.run(0, "tenant", "set", "shop", "--cypher", "neo4j", "--isolation", "read-committed")
		home.must(t, key.Key, "CREATE (n) SET n.self = elementId(n)")
		export := cli.save("tenant", "export", "shop")
		var target types.Tenant
		s.operate(home, "POST", "/admin/tenants", map[string]string{"name": "target"}).into(t, &target)

		_, notes := cli.run(0, "tenant", "import", export, "--into", "target")
		wantNote(t, notes, "has taken the source's setting cypher, neo4j")
		wantNote(t, notes, "nexus tenant set id:"+target.ID+" --isolation read-committed")
		_, used := s.createIn(home, "used")
		home.must(t, used.Key, "CREATE ()")
		_, notes = cli.run(refusal.ExitConflict, "tenant", "import", export, "--into", "used", "--replace")
		wantNote(t, notes, "its setting cypher stays nexus")
		if _, notes = cli.run(0, "tenant", "import", export, "--name", "copy"); strings.Contains(notes, "tenant set") {
			t.Errorf("a copy: got %q, want no warning", notes)
		}
	})
}

func TestRestore_MakesNoCopyOfATenantThatAnotherCellHasLost(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		export, key := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		ofStranger, strangersKey := exportNamesake(t, types.Tenant{ID: "t1", Name: "acme"})
		cli.run(0, "tenant", "import", export, "--cell", "east")
		east.recoverFrom(t, earlier)
		_, notes := cli.run(refusal.ExitUsage, "tenant", "import", export, "--cell", "home")
		wantNote(t, notes, "leave out --cell")

		if got := cli.importKey(ofStranger, "--name", "acme-too"); got.KeyID != strangersKey.KeyID {
			t.Errorf("a stranger with the lost tenant's id: got key %s, want its own", got.KeyID)
		}
		if got := cli.importKey(withoutService(t, export), "--name", "copy"); got.KeyID == key.KeyID {
			t.Error("a copy from an export that names no service has got the lost tenant's key")
		}
		cli.run(0, "tenant", "import", export)
		s.wantNodes(key.Key, 0)
	})
}
