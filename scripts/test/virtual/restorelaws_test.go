package virtual

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/cli"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/tcp"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// commandLine runs the operator's commands against the first node of a cell.
type commandLine struct {
	s   *service
	via *cell
	// before is called with each request, unless it is nil.
	before func(*http.Request)
}

// anyExit accepts every exit code.
const anyExit = -1

// run fails unless the command has an exit code, and returns its output and its notes.
func (c commandLine) run(exit int, arguments ...string) (out []byte, notes string) {
	t := c.s.t
	t.Helper()
	const address = "127.0.0.1:1"
	network, keyFile := &apitest.Network{}, filepath.Join(t.TempDir(), "operator.key")
	check(t, os.WriteFile(keyFile, []byte(c.s.cells[0].OperatorKey), 0o600))
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.before != nil {
			c.before(r)
		}
		c.via.endpoints[0].Load().ServeHTTP(w, r)
	})}
	listener := succeeded(network.Listen("", address))
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) }) // until Close
	defer serving.Wait()
	defer server.Close()
	ctx := tcp.WithDialer(t.Context(), func(ctx context.Context, _, _ string) (net.Conn, error) { return network.Dial(ctx, "", address) })
	var stdout, stderr bytes.Buffer
	if got := cli.Run(ctx, append(arguments, "--addr", "http://"+address, "--key-file", keyFile), strings.NewReader(""), &stdout, &stderr); got != exit && exit != anyExit {
		t.Fatalf("%v: got exit code %d, want %d: %s%s", arguments, got, exit, &stderr, &stdout)
	}
	return stdout.Bytes(), stderr.String()
}

// save writes the file of a command such as "backup create", and returns its path.
func (c commandLine) save(arguments ...string) string {
	c.s.t.Helper()
	path := filepath.Join(c.s.t.TempDir(), "saved.nxb")
	c.run(0, append(arguments, path)...)
	return path
}

// importKey imports a tenant that has one key, and returns the key that it has got.
func (c commandLine) importKey(arguments ...string) types.Key {
	c.s.t.Helper()
	var imported struct{ Keys []types.Key }
	out, _ := c.run(0, append([]string{"tenant", "import"}, arguments...)...)
	if err := json.Unmarshal(out, &imported); err != nil || len(imported.Keys) != 1 {
		c.s.t.Fatalf("%v: got %s (%v), want one key", arguments, out, err)
	}
	return imported.Keys[0]
}

// bringBack is importKey for the tenant itself.
func (c commandLine) bringBack(arguments ...string) types.Key {
	c.s.t.Helper()
	return c.importKey(append(arguments, "--same-tenant")...)
}

// imports runs "tenant import", and returns its notes.
func (c commandLine) imports(exit int, arguments ...string) string {
	c.s.t.Helper()
	_, notes := c.run(exit, append([]string{"tenant", "import"}, arguments...)...)
	return notes
}

// at returns a command line that does something before its first request whose path has a suffix.
func (c commandLine) at(suffix string, do func()) commandLine {
	var once sync.Once
	c.before = func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, suffix) {
			once.Do(do)
		}
	}
	return c
}

func recordOf(c *cell, key types.Key) tenancy.KeyRecord {
	record, _ := c.Nodes[0].Machine.Registry().Key(key.KeyID)
	return *record
}

func (s *service) deleteTenant(id string) {
	s.t.Helper()
	expect(s.t, "deleting "+id, s.operate(s.cells[0], http.MethodDelete, "/admin/tenants/"+id, nil), "")
	synctest.Wait()
}

func TestRestore_ACopyGetsNewKeys(t *testing.T) {
	for i, fate := range []string{"lives", "deleted", "lost"} {
		for _, place := range size.Some([]string{"first", "east"}, min(i, 1)) {
			if fate == "lost" && place == "first" { // no other cell knows of it
				continue
			}
			t.Run(fate+"/"+place, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newService(t, 1)
					home := s.cells[0]
					shop, key := s.tenantIn(home, "first", "")
					east := s.addCell("east")
					own, other, earlier := home, east, east.copyOf(t)
					if place == "east" {
						own, other = east, home
						shop, key = s.tenantIn(home, "east", "east")
					}
					own.must(t, key.Key, "CREATE ()")
					backup := commandLine{s: s, via: own}.save("backup", "create")
					if fate == "deleted" {
						s.deleteTenant(shop.ID)
					} else if fate == "lost" {
						east.recoverFrom(t, earlier)
					}
					for _, to := range []*cell{other, own} {
						got := commandLine{s: s, via: other}.importKey(backup, "--tenant", shop.Name, "--name", "copy-"+to.name, "--cell", to.name)
						if got.KeyID == key.KeyID {
							t.Fatalf("the copy in %s has the key of its original", to.name)
						}
						s.wantNodes(got.Key, 1)
					}
					if fate != "lives" && (commandLine{s: s, via: other}).bringBack(backup, "--tenant", shop.Name).KeyID != key.KeyID {
						t.Error("the tenant has not got its key back")
					}
					s.wantNodes(key.Key, 1)
				})
			})
		}
	}
}

func TestRestore_ReplacesNoKeyThatHasEndedSinceTheFile(t *testing.T) {
	for _, place := range []string{"home", "east"} {
		t.Run(place, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, _ *cell) {
				operator := commandLine{s: s, via: home}
				shop, _ := s.tenantIn(home, "shop", place)
				var fired types.Key
				s.operate(home, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "fired", TenantID: shop.ID}).into(t, &fired)
				file := operator.save("tenant", "export", "shop")
				expect(t, "the revocation", s.operate(home, http.MethodPost, "/admin/keys/"+fired.KeyID+"/revoke", nil), "")
				operator.importKey(file, "--name", "copy")
				s.deleteTenant(shop.ID)
				operator.importKey(file, "--same-tenant", "--new-keys")
			})
		})
	}
}

func TestRestore_AnEarlierResumptionEndsNoLaterSuspension(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, abroad := newService(t, 1), newService(t, 1)
		here, there := commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}
		shop, key := s.tenantIn(s.cells[0], "shop", "")
		here.run(0, "tenant", "suspend", "shop")
		there.bringBack(here.save("tenant", "export", "shop"))
		here.run(0, "tenant", "resume", "shop")
		s.deleteTenant(shop.ID)
		there.run(0, "tenant", "suspend", "shop")
		here.bringBack(there.save("tenant", "export", "shop"))
		expect(t, "the key", s.cells[0].query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
	})
}

func TestKeys_ARotationEndsTheGracePeriodOfAnEarlierOne(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		_, key := s.tenantIn(home, "shop", "east")
		rotate := func(seconds int, want apierror.Code) {
			t.Helper()
			expect(t, "the rotation", s.operate(home, http.MethodPost, "/admin/keys/"+key.KeyID+"/rotate", map[string]any{"grace_seconds": seconds}), want)
		}
		rotate(3000, "")
		rotate(3000, "") // the first answer may have been lost
		rotate(10, apierror.Conflict)
		s.wantNodes(key.Key, 0)
		rotate(0, "")
		expect(t, "the old key", home.send(0, key.Key, http.MethodGet, "/databases", nil), apierror.InvalidToken)
	})
}

func TestRestore_ATenantLeavesForAnotherServiceAndReturns(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, _ *cell) {
		abroad := newService(t, 1)
		here, there := commandLine{s: s, via: home}, commandLine{s: abroad, via: abroad.cells[0]}
		abroad.tenantIn(abroad.cells[0], "native", "")
		shop, key := s.tenantIn(home, "shop", "east")
		first := here.save("tenant", "export", "shop")
		there.imports(apierror.ExitNotFound, first, "--replace")
		wantNote(t, there.imports(apierror.ExitUsage, first), "--same-tenant")
		if kept := there.bringBack(first); kept.KeyID != key.KeyID || *kept.TenantID == shop.ID {
			t.Errorf("got %+v abroad, want key %s and another id", kept, key.KeyID)
		}
		abroad.cells[0].must(t, key.Key, "CREATE ()")
		export := there.save("tenant", "export", "shop")
		here.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "home")
		s.deleteTenant(shop.ID)
		if back := here.bringBack(export, "--cell", "home"); back.KeyID != key.KeyID || *back.TenantID != shop.ID {
			t.Errorf("got %+v on its return, want key %s of %s", back, key.KeyID, shop.ID)
		}
		here.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "east", "--name", "second")
		s.wantNodes(key.Key, 1)
		there.imports(0, first, "--replace")
		abroad.wantNodes(key.Key, 0)
	})
}

func TestDoctor_FindsAKeyOfTwoTenants(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "east")
		copied, _ := s.tenantIn(home, "copy", "home")
		record := recordOf(east, key)
		proposeFor(t, home, copied.ID, func(h command.Header, id tenancy.ID) command.Command {
			record.Tenant = id
			return &command.CreateKey{Header: h, Record: record}
		})
		want := fmt.Sprintf("key %s belongs to %s in home and %s in east", key.KeyID, copied.ID, shop.ID)
		if out, _ := (commandLine{s: s, via: east}).run(apierror.ExitFailure, "doctor"); !bytes.Contains(out, []byte(want)) {
			t.Errorf("got %s, want %q", out, want)
		}
		for _, c := range s.cells { // as doctor advises
			commandLine{s: s, via: home}.run(0, "key", "revoke", key.KeyID, "--cell", c.name)
		}
		s.move(shop.ID, home)
		expect(t, "the shared key", home.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func (s *service) restoresOf(tenant string) []types.Restore {
	s.t.Helper()
	var list types.RestoreList
	s.operate(s.cells[0], http.MethodGet, "/admin/tenants/"+tenant+"/restores", nil).into(s.t, &list)
	return list.Restores
}

func TestRestore_AboveTheLimitsErasesNoWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli := commandLine{s: s, via: home}
		_, old := s.tenantIn(home, "old", "")
		home.must(t, old.Key, "UNWIND range(1, 20) AS i CREATE (:Old)")
		backup := cli.save("backup", "create")
		_, key := s.tenantIn(home, "small", "")
		quiet, quietKey := s.tenantIn(home, "quiet", "")
		for _, name := range []string{"small", "quiet"} {
			cli.run(0, "tenant", "set", name, "--max-nodes", "5")
		}
		cli.run(0, "tenant", "import", backup, "--tenant", "old", "--into", "quiet", "--ignore-limits", "--from-other-tenant")
		if s.wantNodes(quietKey.Key, 20); len(s.restoresOf(quiet.ID)) > 0 {
			t.Error("a fill without a writer has left a restore")
		}
		writing := cli
		writing.before = func(r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/admit") {
				expect(t, "the write", home.query(0, key.Key, "CREATE (:Order)"), "")
			}
		}
		writing.run(apierror.ExitConflict, "tenant", "import", backup, "--tenant", "old", "--into", "small", "--ignore-limits", "--from-other-tenant")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_StopsAtANameThatHasPassedToAnotherTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		first, firstKey := s.tenantIn(home, "shop", "east")
		second, secondKey := s.tenantIn(home, "store", "home")
		east.must(t, firstKey.Key, "CREATE ()")
		backup, export := commandLine{s: s, via: east}.save("backup", "create"), cli.save("tenant", "export", "shop")
		cli.run(0, "tenant", "set", "shop", "--name", "shop-2019")
		cli.run(0, "tenant", "set", "store", "--name", "shop")
		east.must(t, firstKey.Key, "CREATE ()")
		both := regexp.MustCompile("id:" + first.ID + "\\b.* id:" + second.ID)
		for _, arguments := range [][]string{
			{backup, "--tenant", "shop"}, {backup, "--tenant", "shop", "--replace"}, {backup, "--tenant", "shop", "--replace", "--cell", "east"},
		} {
			if _, notes := cli.run(apierror.ExitUsage, append([]string{"tenant", "import"}, arguments...)...); !both.MatchString(notes) {
				t.Errorf("%v: got %q, want both ids", arguments, notes)
			}
		}
		wantNote(t, cli.imports(apierror.ExitUsage, backup, "--tenant", "id:"+first.ID, "--into", "shop"), "--from-other-tenant")
		wantNote(t, cli.imports(apierror.ExitUsage, export, "--into", "shop", "--replace"), "--from-other-tenant")
		cli.run(0, "tenant", "set", "id:"+second.ID, "--name", first.ID)
		cli.run(apierror.ExitUsage, "tenant", "import", backup, "--tenant", first.ID, "--replace")
		s.wantNodes(firstKey.Key, 2)
		cli.run(0, "tenant", "import", backup, "--tenant", "id:"+first.ID, "--replace")
		s.wantNodes(firstKey.Key, 1)
		s.wantNodes(secondKey.Key, 0)
	})
}

func TestRestore_BesideALostTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		east := s.addCell("east")
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		first, key := s.tenantIn(home, "shop", "home")
		backup := cli.save("backup", "create")
		cli.run(0, "tenant", "set", "id:"+first.ID, "--name", "former")
		s.tenantIn(home, first.Name, "east")
		east.recoverFrom(t, earlier)
		home.must(t, key.Key, "CREATE ()")

		cli.run(2, "backup", "restore", backup, "--tenant", first.Name, "--replace")
		s.wantNodes(key.Key, 1)
		cli.run(0, "backup", "restore", backup, "--tenant", "id:"+first.ID, "--replace")
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_ResumesALostTenantWithoutTheKeysRevokedMeanwhile(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, revoked := s.tenantIn(home, "shop", "east")
		keys := make([]types.Key, 3)
		for i := range keys {
			s.operate(home, "POST", "/admin/keys", map[string]string{"tenant_id": shop.ID, "name": "more"}).into(t, &keys[i])
		}
		east.must(t, revoked.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		east.recoverFrom(t, earlier)
		cli.interruptImport(export, "--same-tenant")
		cli.at("/admit", func() { cli.run(0, "key", "revoke", revoked.KeyID) }).imports(0, export, "--same-tenant")
		for _, key := range keys {
			s.wantNodes(key.Key, 1)
		}
		expect(t, "the revoked key", east.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
	})
}
