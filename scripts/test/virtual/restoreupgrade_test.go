package virtual

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// These tests import the files of tenants that were lost, deleted or imported before the service knew identities.

func beforeIdentities(o *apitest.Options) { o.Born = command.LevelIdentities - 1 }

func (s *service) finalize() {
	for _, c := range s.cells {
		commandLine{s: s, via: c}.run(0, "upgrade", "finalize")
	}
	time.Sleep(untilSilent)
}

// adoptAsRelease23 creates a tenant with the entries of that release's import, which made another identity. It returns the tenant's id.
func adoptAsRelease23(t *testing.T, c *cell, account tenancy.Account, keys ...tenancy.KeyRecord) string {
	proposeFor(t, c, account.ID.String(), func(h command.Header, _ tenancy.ID) command.Command {
		return &command.AdoptTenant{Header: h, Account: account}
	})
	synctest.Wait()
	adopted, exists := c.Nodes[0].Machine.Registry().AccountNamed(account.Name)
	if !exists {
		t.Fatalf("tenant %s was not adopted", account.Name)
	}
	for _, key := range keys {
		proposeFor(t, c, adopted.ID.String(), func(h command.Header, id tenancy.ID) command.Command {
			key.Tenant = id
			return &command.CreateKey{Header: h, Record: key}
		})
	}
	return adopted.ID.String()
}

func TestImport_KeepsTheSuspensionOfAnImportOfTheLastRelease(t *testing.T) {
	for name, test := range map[string]struct {
		foreign, withoutKeys, staysActive, deletedLater bool
	}{
		"own":                        {},
		"own, without its keys":      {withoutKeys: true},
		"foreign":                    {foreign: true},
		"foreign, deleted later":     {foreign: true, deletedLater: true},
		"own and never suspended":    {staysActive: true},
		"foreign and never imported": {foreign: true, withoutKeys: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newService(t, 1, beforeIdentities)
				single, source := s.cells[0], s
				cli, earlier := commandLine{s: s, via: single}, single.copyOf(t)
				if test.foreign {
					source = newService(t, 1, beforeIdentities)
				}
				_, key := source.tenantIn(source.cells[0], "shop", "")
				export := commandLine{s: source, via: source.cells[0]}.save("tenant", "export", "shop")
				original, _ := source.cells[0].Nodes[0].Machine.Registry().AccountNamed("shop")
				account, keys := *original, []tenancy.KeyRecord{recordOf(source.cells[0], key)}
				if test.withoutKeys {
					keys = nil
				}
				single.recoverFrom(t, earlier)
				if test.foreign && !test.withoutKeys {
					account.ID, account.Name = tenancy.IDFromNumber(50_000), "store"
				}
				id := adoptAsRelease23(t, single, account, keys...)
				if !test.staysActive {
					cli.run(0, "tenant", "suspend", "id:"+id)
				}
				if test.deletedLater {
					s.finalize()
				}
				s.deleteTenant(id)
				s.finalize()

				cli.bringBack(export)
				want := apierror.TenantSuspended
				if test.staysActive || test.foreign && test.withoutKeys {
					want = ""
				}
				expect(t, "its key", single.query(0, key.Key, "RETURN 1"), want)

				cli.run(0, "tenant", "resume", "shop")
				cli.run(0, "tenant", "delete", "shop", "--yes")
				cli.bringBack(export)
				s.wantNodes(key.Key, 0)
			})
		})
	}
}

func TestImport_GivesAnIDWithoutAnIdentityToNoOtherCustomer(t *testing.T) {
	for _, fate := range []string{"lost", "deleted"} {
		t.Run(fate, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newService(t, 1, beforeIdentities)
				home, east := s.cells[0], s.addCell("east")
				cli := commandLine{s: s, via: home}
				shop, key := s.tenantIn(home, "shop", "east")
				s.tenantIn(home, "neighbour", "east")
				export, neighbour := cli.save("tenant", "export", "shop"), cli.save("tenant", "export", "neighbour")
				namesake, _ := exportNamesake(t, shop)
				cli.run(0, "tenant", "suspend", "shop")
				if time.Sleep(3 * time.Second); fate == "deleted" {
					s.deleteTenant(shop.ID)
					time.Sleep(3 * time.Second)
				}
				s.giveUp(east)
				s.finalize()

				into := []string{"--same-tenant", "--into", "id:" + shop.ID}
				for _, file := range []string{namesake, withoutService(t, namesake), neighbour} {
					cli.imports(apierror.ExitConflict, append([]string{file}, into...)...)
				}
				if fate == "lost" {
					wantNote(t, cli.imports(apierror.ExitUsage, export, "--same-tenant"), "--into id:"+shop.ID)
					cli.imports(0, append([]string{export}, into...)...)
					s.says(home, "GET /admin/tenants/"+shop.ID, "", `"name":"shop"`)
				} else {
					wantNote(t, cli.imports(apierror.ExitConflict, append([]string{export}, into...)...), "leave out --into")
					cli.bringBack(export)
					s.says(home, "GET /admin/tenants/"+shop.ID, "", `^404`)
				}
				expect(t, "its key", home.query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
			})
		})
	}
}

func TestImport_KnowsALostTenantWithoutKeysByItsServiceIDAndName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, beforeIdentities)
		home, east := s.cells[0], s.addCell("east")
		cli := commandLine{s: s, via: home}
		var shop types.Tenant
		s.operate(home, "POST", "/admin/tenants", types.TenantRequest{Name: "shop", Cell: "east"}).into(t, &shop)
		export := cli.save("tenant", "export", "shop")
		namesake, _ := exportNamesake(t, shop)
		s.giveUp(east)
		s.finalize()
		wantNote(t, cli.imports(apierror.ExitConflict, namesake, "--same-tenant", "--into", "id:"+shop.ID), "nexus tenant delete")
		cli.imports(0, export, "--same-tenant", "--into", "id:"+shop.ID)
		s.says(home, "GET /admin/tenants/"+shop.ID, "", `"name":"shop"`)
	})
}

// A customer has left and returned under that release, and so has had two tenants with one key.
func TestImport_OfAFirstTenantKeepsTheSuspensionOfTheLastOneWithItsKey(t *testing.T) {
	for _, suspendedAt := range []string{"level 23", "level 24"} {
		t.Run(suspendedAt, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newService(t, 1, beforeIdentities)
				single := s.cells[0]
				cli := commandLine{s: s, via: single}
				first, key := s.tenantIn(single, "shop", "")
				account, _ := single.Nodes[0].Machine.Registry().AccountNamed("shop")
				ofFirst, record := cli.save("tenant", "export", "shop"), recordOf(single, key)
				s.deleteTenant(first.ID)
				second := adoptAsRelease23(t, single, *account, record)
				if suspendedAt == "level 24" {
					ofSecond := cli.save("tenant", "export", "shop")
					s.finalize()
					s.deleteTenant(second)
					s.deleteTenant(*cli.bringBack(ofFirst).TenantID)
					cli.bringBack(ofSecond)
				}
				cli.run(0, "tenant", "suspend", "shop")
				s.deleteTenant(second)
				s.finalize()
				cli.bringBack(ofFirst)
				expect(t, "its key", single.query(0, key.Key, "RETURN 1"), apierror.TenantSuspended)
			})
		})
	}
}

func TestImport_BetweenTwoFinalizationsNamesTheCellThatItWaitsFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1, beforeIdentities)
		home, cli := s.cells[0], commandLine{s: s, via: s.cells[0]}
		s.tenantIn(home, "shop", s.addCell("east").name)
		export := cli.save("tenant", "export", "shop")
		s.says(home, "GET /admin/keys/any", "", `^404`)
		cli.run(0, "upgrade", "finalize")
		for _, intent := range []string{"--replace", "--same-tenant", "--name=copy"} {
			wantNote(t, cli.imports(apierror.ExitConflict, export, intent), "Cell east is below feature level")
		}
		s.says(home, "GET /admin/keys/any", "", `^409.*need the nexus command of release 0.24.0`)
	})
}
