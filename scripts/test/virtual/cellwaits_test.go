package virtual

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// Nothing is decided about a tenant while a cell that may know better is silent, or while its copy is not whole.

func (c *cell) isolate() { c.Links.Isolate(c.Nodes[0].Name) }

// healSoon connects an isolated cell again while the caller waits for it.
func (c *cell) healSoon() { time.AfterFunc(10*time.Second, func() { c.Links.Heal(c.Nodes[0].Name) }) }

// A move from east to west ends while the home is away. Then east is lost, and west is silent.
func TestCells_TheTargetOfAnUnreportedMoveIsAwaited(t *testing.T) {
	for _, source := range []string{"removed", "restored"} {
		t.Run(source, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				cli, west := commandLine{s: s, via: home}, s.addCell("west")
				shop, key := s.tenantIn(home, "shop", "east")
				export, earlier := cli.save("tenant", "export", "shop"), east.copyOf(t)
				resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, west) })
				home.isolate()
				resume()
				time.Sleep(untilSilent)
				west.must(t, key.Key, "CREATE ()")
				east.isolate()
				west.isolate()
				home.Links.Heal(home.Nodes[0].Name)

				if source == "restored" {
					east.recoverFrom(t, earlier)
					east.Links.Heal(east.Nodes[0].Name)
					time.Sleep(untilSilent)
					expect(t, "the source's old copy", east.query(0, key.Key, "RETURN 1"), apierror.NotReady)
					west.healSoon()
				} else {
					s.says(home, "DELETE /admin/cells/east?force=true", "", `^204`)
					s.cells = []*cell{home, west}
					time.Sleep(untilSilent)
					s.says(home, "DELETE /admin/tenants/"+shop.ID, "", `^503.*Cell west may have`)
					west.healSoon()
					cli.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "home")
				}
				time.Sleep(untilSilent)
				s.wantNodes(key.Key, 1)
			})
		})
	}
}

func TestImport_WaitsForTheCellsOfARestoredHome(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		home, east := s.cells[0], s.cells[1]
		earlier := home.copyOf(s.t)
		cli.bringBack(export, "--cell", "east")
		east.must(s.t, key.Key, "CREATE ()")
		east.isolate()
		home.recoverFrom(s.t, earlier)
		east.healSoon()
		wantNote(s.t, cli.imports(apierror.ExitConflict, export, "--same-tenant", "--cell", "home"), "until every cell has reported")
		s.wantNodes(key.Key, 2)
	})
}

func TestRevoke_OfADeletedTenantsKeyNeedsTheHome(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		home, east := s.cells[0], s.cells[1]
		east.isolate()
		time.Sleep(untilSilent)
		cli.bringBack(export, "--cell", "home")
		revocation := s.operate(east, http.MethodPost, "/admin/keys/"+key.KeyID+"/revoke", nil, types.HeaderCell, "east")
		expect(s.t, "a revocation in the former cell, which cannot end the key", revocation, apierror.NotReady)
		home.must(s.t, key.Key, "RETURN 1")
	})
}

func TestImport_IsNotAdmittedBeforeItsLastPiece(t *testing.T) {
	withDeletedShop(t, func(s *service, cli commandLine, export string, key types.Key) {
		home, node := s.cells[0], s.cells[0].Nodes[0]
		var request *restores.TenantImport
		cli.before = func(r *http.Request) {
			if r.URL.Path == "/admin/imports" {
				body := succeeded(io.ReadAll(r.Body))
				r.Body, request = io.NopCloser(bytes.NewReader(body)), succeeded(restores.DecodeTenantImport(body))
			} else if request != nil && strings.HasSuffix(r.URL.Path, "/import") {
				early := restores.Completion{Restore: restores.ID{Tenant: *key.TenantID, Set: node.Machine.Registry().Imports()[0].Set.ID}, Request: *request}
				if _, err := node.Service.Components().Restores.Admit(r.Context(), home.Operator(s.t, node), early); apierror.CodeOf(err) != apierror.BadRequest {
					s.t.Errorf("got %v, want that the import is incomplete", err)
				}
				request = nil
			}
		}
		cli.bringBack(export, "--cell", "home")
		s.wantNodes(key.Key, 1)
	})
}

func TestRestore_OfATargetServesNoHalfCopy(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.tenantIn(home, "shop", "home")
		resume := s.pauseAt("copied", func() { s.beginMove(shop.ID, east) })
		during := east.copyOf(t)
		resume()
		s.settle(shop.ID)
		east.recoverFrom(t, during)
		time.Sleep(untilSilent)
		expect(t, "its key", home.query(0, key.Key, "RETURN 1"), apierror.NotReady)
		s.says(home, "GET /cluster/doctor", "", `east has lost 1 tenant: `+shop.ID)
	})
}

func TestCells_AnyCellPassesCommandsAboutATenantOfARemovedCellToTheHome(t *testing.T) {
	for _, origin := range []string{"home", "west", "east"} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			west, cli := s.addCell("west"), commandLine{s: s, via: east}
			shop, key := s.tenantIn(home, "shop", origin)
			if origin != "west" {
				s.move(shop.ID, west)
			}
			s.giveUp(west)
			time.Sleep(3 * time.Second)
			cli.run(0, "key", "revoke", key.KeyID)
			cli.run(0, "tenant", "delete", "id:"+shop.ID, "--yes")
		})
	}
}

// acceptEarlierStay lets a restored cell serve the copy that it has of a tenant which has been away since the backup.
func (s *service) acceptEarlierStay(c *cell, id string) {
	s.t.Helper()
	cli := commandLine{s: s, via: c}
	expect(s.t, "an export that names no cell", s.operate(c, http.MethodGet, "/admin/tenants/"+id+"/export", nil), apierror.NotFound)
	export := cli.save("tenant", "export", "id:"+id, "--cell", c.name)
	cli.run(0, "cell", "discard", c.name, id, "--yes")
	cli.imports(0, export, "--same-tenant")
}

func TestCells_ALostTenantIsShownWithItsNameAndItsKeys(t *testing.T) {
	for _, givenUp := range []bool{false, true} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			cli, empty := commandLine{s: s, via: home}, east.copyOf(t)
			shop, key := s.tenantIn(home, "shop", "east")
			s.lose(east, givenUp, empty)
			for _, command := range [][]string{{"tenant", "show"}, {"tenant", "suspend"}, {"key", "create", "--name", "app", "--tenant"}} {
				_, notes := cli.run(apierror.ExitNotFound, append(command, "id:"+shop.ID)...)
				wantNote(t, notes, `("shop") is lost`)
			}
			_, notes := cli.run(apierror.ExitConflict, "tenant", "show", "shop")
			wantNote(t, notes, "id:"+shop.ID)
			listed, _ := cli.run(0, "key", "ls", "--tenant", "id:"+shop.ID)
			wantNote(t, string(listed), key.KeyID)
		})
	}
}
