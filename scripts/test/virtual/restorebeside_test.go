package virtual

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/cli"
)

// restoreBeside restores a backup into a new directory, and returns that.
func restoreBeside(t *testing.T, backup string, flags ...string) string {
	t.Helper()
	dir, notes := filepath.Join(t.TempDir(), "beside"), &bytes.Buffer{}
	if cli.Run(t.Context(), append([]string{"backup", "restore", backup, "--data", dir}, flags...), strings.NewReader(""), notes, notes) != 0 {
		t.Fatal(notes)
	}
	return dir
}

func TestRestore_ABackupThatWasRestoredToLookAtIsStillTheServicesOwn(t *testing.T) {
	for _, source := range []string{"home", "east", "east, removed since"} {
		t.Run(source, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				cli, name := commandLine{s: s, via: home}, source[:4]
				gone, key := s.tenantIn(home, "gone", name)
				s.tenantIn(home, "shop", name)
				look := restoreBeside(t, cli.save("backup", "create", "--cell", name), "--standalone")
				s.deleteTenant(gone.ID)
				cli.run(0, "tenant", "set", "shop", "--name", "former")
				s.tenantIn(home, "shop", "home")
				if name != source {
					s.giveUp(east)
				}
				cli.run(apierror.ExitUsage, "backup", "restore", look, "--tenant", "shop", "--into", "shop", "--replace")
				if got := cli.bringBack(look, "--tenant", "gone"); got.KeyID != key.KeyID || *got.TenantID != gone.ID {
					t.Errorf("got %+v, want key %s of %s", got, key.KeyID, gone.ID)
				}
			})
		})
	}
}

func TestRestore_ATenantMovesBetweenAClusterAndItsRestoredCopy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		single := s.cells[0]
		cli, node := commandLine{s: s, via: single}, single.Nodes[0]
		switchTo := func(dir string) {
			single.close(0)
			node.Stop(t)
			node.Dir = dir
			single.restart(t, 0)
			time.Sleep(5 * time.Second)
		}
		moved, key := s.tenantIn(single, "moved", "")
		first := node.Dir
		second := filepath.Join(restoreBeside(t, cli.save("backup", "create"), "--node", node.Name+"="+node.PeerAddress()), node.Name)
		time.Sleep(time.Minute)
		for _, target := range []string{second, first} {
			single.must(t, key.Key, "CREATE ()")
			export := cli.save("tenant", "export", "moved")
			switchTo(target)
			s.deleteTenant(moved.ID)
			if got := cli.bringBack(export); got.KeyID != key.KeyID {
				t.Fatalf("got key %s, want %s", got.KeyID, key.KeyID)
			}
		}
		s.wantNodes(key.Key, 2)
	})
}

func TestRestore_ATenantOfARemovedCellIsLostUntilItIsImportedOrDeleted(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		gone, goneKey := s.tenantIn(home, "gone", "east")
		var revoked types.Key
		s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "revoked", TenantID: shop.ID}).into(t, &revoked)
		export := cli.save("tenant", "export", "shop")
		s.giveUp(east)
		expect(t, "a lost tenant's key", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		time.Sleep(2 * time.Second)
		s.says(home, "GET /cluster/doctor", "", "removed cells have lost 2 tenants: "+shop.ID+" "+gone.ID)
		cli.run(apierror.ExitConflict, "tenant", "create", "shop")
		cli.run(apierror.ExitConflict, "cell", "leave")
		cli.imports(apierror.ExitConflict, export, "--replace")
		cli.imports(apierror.ExitConflict, export, "--name", "gone")
		cli.run(0, "key", "revoke", revoked.KeyID)
		cli.imports(0, export, "--name", "look")
		expect(t, "its key beside a copy", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		if got := cli.bringBack(export); *got.TenantID != shop.ID {
			t.Errorf("got tenant %s, want %s", *got.TenantID, shop.ID)
		}
		s.wantNodes(key.Key, 0)
		expect(t, "the revoked key", home.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)

		cli.run(0, "tenant", "delete", "id:"+gone.ID, "--yes")
		expect(t, "a deleted tenant's key", home.query(0, goneKey.Key, "RETURN 1"), apierror.InvalidToken)
		cli.run(0, "tenant", "create", "gone")
		cli.run(0, "cell", "leave")
	})
}

func TestRestore_ATenantOfALostCellComesBackAsItWasAtLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, keys := s.cells[0], map[string]types.Key{}
		first, firstKey := s.tenantIn(home, "first", "")
		west, east := s.addCell("west"), s.addCell("east")
		cli := commandLine{s: s, via: home}
		s.move(first.ID, east)
		keys["first"] = firstKey
		for _, name := range []string{"renamed", "named-anew", "suspended"} {
			_, keys[name] = s.tenantIn(home, name, "east")
		}
		for _, key := range keys {
			east.must(t, key.Key, "CREATE ()")
		}
		time.Sleep(time.Minute) // the home deletes its copy of the first
		backup, earlier := cli.save("backup", "create", "--cell", "east"), home.copyOf(t)
		cli.run(0, "tenant", "set", "renamed", "--name", "unused")
		cli.run(0, "tenant", "set", "named-anew", "--name", "newest")
		cli.run(0, "tenant", "set", "suspended", "--name", "renamed")
		cli.run(0, "tenant", "suspend", "renamed")
		s.giveUp(east)
		cli.run(apierror.ExitUsage, "tenant", "import", backup, "--tenant", "renamed", "--same-tenant")
		cli.run(0, "tenant", "import", backup, "--tenant", "first", "--cell", "west", "--same-tenant")
		cli.run(0, "tenant", "import", backup, "--tenant", "id:"+*keys["renamed"].TenantID, "--cell", "west", "--same-tenant")
		cli.run(0, "tenant", "import", backup, "--tenant", "named-anew", "--name", "newest", "--cell", "west", "--same-tenant")
		cli.run(0, "tenant", "import", restoreBeside(t, backup, "--standalone"), "--tenant", "suspended", "--cell", "west", "--same-tenant")
		s.says(west, "GET /admin/tenants?name=renamed", "", *keys["suspended"].TenantID)
		for _, restored := range []bool{false, true} {
			if restored {
				home.recoverFrom(t, earlier)
			}
			time.Sleep(untilSilent + time.Minute) // routes are cached
			for name, key := range keys {
				for _, via := range []*cell{home, west} {
					expect(t, name+" through "+via.name, via.query(0, key.Key, "RETURN 1"), map[string]apierror.Code{"suspended": apierror.TenantSuspended}[name])
				}
			}
		}
	})
}

func TestRestore_AnOlderRecordLiftsNoSuspension(t *testing.T) {
	for _, givenUp := range []bool{false, true} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			cli, emptyEast := commandLine{s: s, via: home}, east.copyOf(t)
			shop, key := s.tenantIn(home, "shop", "home")
			home.must(t, key.Key, "CREATE ()")
			s.move(shop.ID, east)
			time.Sleep(time.Minute)
			earlier := home.copyOf(t)
			_, newer := s.tenantIn(home, "newer", "east")
			cli.run(0, "tenant", "suspend", "shop")
			backup := commandLine{s: s, via: east}.save("backup", "create")
			east.Links.Isolate(east.Nodes[0].Name)
			home.recoverFrom(t, earlier)
			if givenUp {
				s.giveUp(east)
				time.Sleep(untilSilent)
				cli.run(0, "tenant", "import", backup, "--tenant", "newer", "--same-tenant", "--cell", "home")
				s.wantNodes(newer.Key, 0)
			} else {
				east.recoverFrom(t, emptyEast)
				east.Links.Heal(east.Nodes[0].Name)
				time.Sleep(untilSilent)
			}
			cli.run(0, "tenant", "import", backup, "--tenant", "shop", "--same-tenant", "--cell", map[bool]string{true: "home", false: "east"}[givenUp])
			expect(t, "a query", home.query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
		})
	}
}

func TestRestore_OfADeletedTenantKeepsWhatWasRevokedAndSuspended(t *testing.T) {
	for _, cells := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			if cells {
				s.addCell("east")
			}
			cli := commandLine{s: s, via: home}
			shop, revoked := s.tenantIn(home, "shop", "")
			var other types.Key
			s.operate(home, "POST", "/admin/keys", types.KeyRequest{Name: "other", TenantID: shop.ID}).into(t, &other)
			home.must(t, revoked.Key, "CREATE ()")
			export := cli.save("tenant", "export", "shop")
			cli.run(0, "key", "revoke", revoked.KeyID)
			cli.run(0, "tenant", "suspend", "shop")
			s.deleteTenant(shop.ID)
			time.Sleep(2 * time.Second)
			cli.bringBack(export)
			expect(t, "the revoked key", home.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
			expect(t, "the other key", home.query(0, other.Key, "RETURN 1"), apierror.TenantSuspended)
		})
	}
}
