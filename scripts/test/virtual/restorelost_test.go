package virtual

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/api/types"
)

func wantNote(t *testing.T, notes, want string) {
	t.Helper()
	if !strings.Contains(notes, want) {
		t.Errorf("got %q, want %q in it", notes, want)
	}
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

// withoutService copies an export as release 0.22.0 writes it.
func withoutService(t *testing.T, file string) string {
	t.Helper()
	from := succeeded(backup.NewReader(bytes.NewReader(succeeded(os.ReadFile(file)))))
	from.Header.Service = ""
	var old bytes.Buffer
	check(t, backup.Copy(&old, from, nil))
	check(t, os.WriteFile(file+".22", old.Bytes(), 0o600))
	return file + ".22"
}

// interruptImport copies the data of an import, and does not get it admitted.
func (c commandLine) interruptImport(arguments ...string) {
	c.s.t.Helper()
	c.before = func(r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/admit") {
			r.Header.Del("Authorization")
		}
	}
	wantNote(c.s.t, c.imports(apierror.ExitPermission, arguments...), "has changed no tenant")
}

func TestRestore_TakesNoNamesakeForALostTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		east.must(t, key.Key, "CREATE ()")
		export := cli.save("tenant", "export", "shop")
		namesake, _ := exportNamesake(t, shop)
		east.recoverFrom(t, earlier)

		wantNote(t, cli.imports(apierror.ExitConflict, namesake, "--same-tenant"), "has the name")
		cli.interruptImport(export, "--same-tenant")
		cli.imports(apierror.ExitNotFound, namesake, "--replace")
		cli.imports(apierror.ExitConflict, namesake, "--same-tenant", "--into", "id:"+shop.ID)
		cli.imports(apierror.ExitConflict, namesake, "--replace", "--into", "id:"+shop.ID, "--from-other-tenant")
		cli.bringBack(export)
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_BringsALostTenantBackFromTheServiceThatItCameFrom(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		export, key := exportNamesake(t, types.Tenant{ID: "t1", Name: "shop"})
		cli.bringBack(export, "--cell", "east")
		east.recoverFrom(t, earlier)

		cli.bringBack(export)
		s.wantNodes(key.Key, 0)
	})
}

func TestRestore_ResumesWithAKeyThatTheHubHasIssuedSince(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		earlier, cli := east.copyOf(t), commandLine{s: s, via: home}
		ann := s.registerIn(east, "ann")
		east.must(t, ann.key, "CREATE ()")
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		east.recoverFrom(t, earlier)
		cli.interruptImport(export, "--same-tenant")
		_, key := s.hub.Key(ann.token, "")
		time.Sleep(5 * time.Second)

		cli.imports(0, export, "--same-tenant")
		time.Sleep(5 * time.Second)
		s.wantNodes(key, 1)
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
				_, notes := cli.run(apierror.ExitPartlyDone, append([]string{"tenant"}, command...)...)
				wantNote(t, notes, lacks)
			}
			_, notes := cli.run(0, "tenant", "ls")
			wantNote(t, notes, lacks)
		}
		wantLeftOut()
		cli.interruptImport(export, "--same-tenant")
		wantLeftOut()
		cli.run(0, "tenant", "migrations", "status", list, "--tenant", "stays")
		cli.run(0, "tenant", "migrations", "status", list, "--cell", "home")

		cli.bringBack(export)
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

		_, notes := cli.run(0, "tenant", "import", export, "--into", "target", "--from-other-tenant")
		wantNote(t, notes, "has taken the source's setting cypher, neo4j")
		wantNote(t, notes, "nexus tenant set id:"+target.ID+" --isolation read-committed")
		_, used := s.createIn(home, "used")
		home.must(t, used.Key, "CREATE ()")
		_, notes = cli.run(apierror.ExitConflict, "tenant", "import", export, "--into", "used", "--replace", "--from-other-tenant")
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
		cli.run(0, "tenant", "import", export, "--cell", "east", "--same-tenant")
		east.recoverFrom(t, earlier)
		_, notes := cli.run(apierror.ExitUsage, "tenant", "import", export, "--cell", "home", "--same-tenant")
		wantNote(t, notes, "leave out --cell")

		if got := cli.bringBack(ofStranger, "--name", "acme-too"); got.KeyID != strangersKey.KeyID {
			t.Errorf("a stranger with the lost tenant's id: got key %s, want its own", got.KeyID)
		}
		if got := cli.importKey(withoutService(t, export), "--name", "copy"); got.KeyID == key.KeyID {
			t.Error("a copy from an export that names no service has got the lost tenant's key")
		}
		cli.bringBack(export)
		s.wantNodes(key.Key, 0)
	})
}
