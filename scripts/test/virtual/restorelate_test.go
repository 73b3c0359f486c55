package virtual

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

// An import may be admitted long after it was checked. So the admission itself must refuse what the service has done meanwhile.

// sealAndIsolate runs an import into east, which loses the home as soon as it has sealed the import. The command then gives up.
func sealAndIsolate(s *service, arguments ...string) {
	east, isolated := s.cells[1], make(chan struct{})
	atEast := commandLine{s: s, via: east}.at("/admit", func() {
		node := east.Nodes[0]
		release := node.Gate.Hold()
		go func() {
			defer close(isolated)
			for !node.Gate.Waiting() { // the seal is in the log
				time.Sleep(10 * time.Microsecond)
			}
			east.Links.Isolate(node.Name)
			release()
		}()
	})
	isolate := atEast.before
	var asked atomic.Bool
	atEast.before = func(r *http.Request) {
		if isolate(r); strings.HasSuffix(r.URL.Path, "/admit") && asked.Swap(true) {
			r.Header.Del("Authorization")
		}
	}
	atEast.imports(apierror.ExitPermission, append(arguments, "--cell", "east")...)
	<-isolated
	if open := east.Nodes[0].Machine.Registry().Imports(); len(open) != 1 || !open[0].Sealed {
		s.t.Fatalf("got the imports %+v, want a sealed one", open)
	}
}

func TestImport_TakesNoNameThatWasUsedSinceItWasSealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, func(o *apitest.Options) {
			o.Configure = func(_ string, c *api.Config) {
				c.OAuth = &api.OAuthSettings{
					Issuer: "http://127.0.0.1:1", Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "tenant", TenantBy: "name",
				}
			}
		})
		home, east := s.cells[0], s.addCell("east")
		cli := commandLine{s: s, via: home}
		s.tenantIn(home, "shop", "home")
		export := cli.save("tenant", "export", "shop")
		sealAndIsolate(s, export, "--name", "store")
		s.tenantIn(home, "store", "home")
		cli.run(0, "tenant", "set", "store", "--name", "renamed")
		east.Links.Heal(east.Nodes[0].Name)
		time.Sleep(untilSilent)
		s.says(home, "GET /admin/tenants?name=store", "", `"tenants":\[\]`)
		wantNote(t, cli.imports(apierror.ExitConflict, export, "--name", "store", "--cell", "east"), "--reuse-name")
		cli.imports(0, export, "--name", "store", "--cell", "east", "--reuse-name")
	})
}

func TestImport_GivesNoTenantToADrainingCell(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		s.addCell("west", "eu")
		drained := cli.at("/admit", func() { cli.run(0, "cell", "drain", "east", "--wait") })
		wantNote(s.t, drained.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "east"), "is draining")
		cli.bringBack(export)
		cli.run(0, "cell", "remove", "east")
		s.cells = slices.Delete(s.cells, 1, 2)
		s.wantNodes(key.Key, 1)
	})
}

// Only a third cell remembers the import, after both the home and the tenant's cell have gone back to before it.
func TestCells_ACopyFromBeforeAForgottenImportLeavesItsTenantLost(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		cli := commandLine{s: s, via: home}
		empty := east.copyOf(t)
		shop, key := s.tenantIn(home, "shop", "west")
		s.move(shop.ID, home)
		export, earlierHome := cli.save("tenant", "export", "shop"), home.copyOf(t)
		s.move(shop.ID, east)
		earlierEast := east.copyOf(t)
		s.lose(east, false, empty)
		cli.bringBack(export)
		time.Sleep(untilSilent)
		west.must(t, key.Key, "CREATE ()")
		west.kill(t, 0)
		west.restart(t, 0) // its new leader fetches the records of its former tenants
		time.Sleep(untilSilent)
		west.must(t, key.Key, "CREATE ()")
		home.close(0)
		east.kill(t, 0)
		home.recoverFrom(t, earlierHome)
		east.recoverFrom(t, earlierEast)
		time.Sleep(untilSilent)
		for _, via := range []*cell{west, home, east} {
			if got := via.query(0, key.Key, "RETURN 1"); !strings.Contains(got.String(), "was lost") {
				t.Errorf("through %s: got %s, want the tenant lost", via.name, got)
			}
		}
		s.wantDoctor("east has lost 1 tenant", true)
		cli.run(0, "cell", "discard", "east", shop.ID, "--yes")
		cli.bringBack(export)
		s.wantNodes(key.Key, 0)
	})
}
