package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// A tenant's record decides which keys work, whichever cell or id they have come from.

func TestCells_KeysMadeForAnOutdatedCopyReachTheTenant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		shop, old := s.tenantIn(home, "shop", "")
		earlier, east := home.copyOf(t), s.addCell("east")
		s.move(shop.ID, east)
		home.recoverFrom(t, earlier)
		var created, rotated types.Key
		s.operate(home, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "second", TenantID: shop.ID}).into(t, &created)
		s.operate(home, http.MethodPost, "/admin/keys/"+old.KeyID+"/rotate", map[string]any{"grace_seconds": 600}).into(t, &rotated)
		s.rejoin(east)
		time.Sleep(10 * time.Second)
		listed, _ := commandLine{s: s, via: home}.run(0, "key", "ls", "--tenant", "shop")
		for what, key := range map[string]types.Key{"the created key": created, "the new key": rotated, "the key in its grace period": old} {
			expect(t, what, home.query(0, key.Key, "RETURN 1"), "")
			wantNote(t, string(listed), key.KeyID)
		}
		time.Sleep(10 * time.Minute)
		expect(t, "the rotated key", home.query(0, old.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestImport_WithNewKeysEndsThoseOfTheUsersEarlierTenant(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli, ann := commandLine{s: s, via: home}, s.registerIn(east, "ann")
		var leaked types.Key
		s.operate(home, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "leaked", TenantID: ann.tenant}).into(t, &leaked)
		first := cli.save("tenant", "export", "id:"+ann.tenant)
		s.giveUp(east)
		west := s.addCell("west")
		cli.run(0, "cell", "set", "home", "--dedicated")
		s.deleteTenant(ann.tenant)
		time.Sleep(time.Minute)
		home.must(t, ann.key, "CREATE ()")
		second := cli.save("tenant", "export", "id:"+west.Nodes[0].Machine.Registry().TenantOfUser(ann.id).String())
		s.giveUp(west)
		north := s.addCell("north")
		cli.imports(0, second, "--same-tenant", "--new-keys", "--cell", "north")
		time.Sleep(5 * time.Second)
		s.giveUp(north)
		cli.imports(0, first, "--same-tenant", "--cell", "home")
		expect(t, "the key of the first tenant", home.query(0, leaked.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestCells_ADivergedCopyKeepsNoUserOutOfItsCell(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli, ann := commandLine{s: s, via: home}, s.registerIn(east, "ann")
		home.must(t, ann.key, "CREATE ()")
		earlier, west := east.copyOf(t), s.addCell("west")
		s.move(ann.tenant, west)
		s.giveUp(west)
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		s.wantDoctor("east keeps diverged copies", true)
		cli.run(0, "cell", "set", "home", "--dedicated")
		s.deleteTenant(ann.tenant)
		time.Sleep(time.Minute)
		s.wantNodes(ann.key, 0)
		next := east.Nodes[0].Machine.Registry().TenantOfUser(ann.id)
		east.kill(t, 0)
		east.restart(t, 0)
		time.Sleep(untilSilent)
		cli.run(0, "cell", "discard", "east", ann.tenant, "--yes")
		if after := east.Nodes[0].Machine.Registry().TenantOfUser(ann.id); next.IsZero() || after != next {
			t.Errorf("the user's tenant was %s, and is %s without the copy", next, after)
		}
		s.wantNodes(ann.key, 0)
	})
}

func TestCells_OfTwoGracePeriodsOfAKeyTheShorterHolds(t *testing.T) {
	for _, seconds := range [][2]int{{2, 3000}, {3000, 2}} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			shop, key := s.tenantIn(home, "shop", "")
			earlier, east := home.copyOf(t), s.addCell("east")
			s.move(shop.ID, east)
			rotate := func(via *cell, seconds int) {
				expect(t, "the rotation", s.operate(via, http.MethodPost, "/admin/keys/"+key.KeyID+"/rotate", map[string]any{"grace_seconds": seconds}), "")
			}
			rotate(east, seconds[0])
			rotated := east.copyOf(t)
			home.recoverFrom(t, earlier)
			rotate(home, seconds[1])
			s.rejoin(east)
			time.Sleep(10 * time.Second)
			expect(t, "after the join", east.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
			east.recoverFrom(t, rotated)
			time.Sleep(untilSilent)
			expect(t, "after a restore", east.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		})
	}
}

func TestImport_LengthensNoGracePeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "")
		earlier := home.copyOf(t)
		cli.run(0, "key", "rotate", key.KeyID, "--grace-seconds", "86400")
		export := cli.save("tenant", "export", "shop")
		home.recoverFrom(t, earlier)
		cli.run(0, "key", "rotate", key.KeyID, "--grace-seconds", "30")
		s.deleteTenant(shop.ID)
		time.Sleep(5 * time.Second)
		cli.imports(0, export, "--same-tenant")
		home.must(t, key.Key, "RETURN 1")
		time.Sleep(time.Minute)
		expect(t, "the rotated key", home.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestCells_AnImportedTenantIsFoundBeyondItsDivergedCopy(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, key := s.tenantIn(home, "shop", "east")
		home.must(t, key.Key, "CREATE ()")
		s.addCell("west")
		export, earlier := cli.save("tenant", "export", "shop"), east.copyOf(t)
		s.deleteTenant(shop.ID)
		time.Sleep(5 * time.Second)
		east.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		cli.imports(0, export, "--same-tenant", "--cell", "west")
		home.must(t, key.Key, "RETURN 1")
	})
}

func TestImport_EndsKeysThatADepartedCopyStillHas(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		shop, _ := s.tenantIn(home, "shop", "home")
		export := cli.save("tenant", "export", "shop")
		var revoked, replaced types.Key
		for _, key := range []*types.Key{&revoked, &replaced} {
			s.operate(home, http.MethodPost, "/admin/keys", types.KeyRequest{Name: "later", TenantID: shop.ID}).into(t, key)
		}
		west := s.addCell("west")
		defer s.pauseAt("activated", func() { s.beginMove(shop.ID, west) })()
		time.Sleep(5 * time.Second)
		s.giveUp(west)
		cli.run(0, "key", "revoke", revoked.KeyID)
		cli.imports(0, export, "--same-tenant", "--new-keys", "--cell", "east")
		time.Sleep(5 * time.Second)
		for _, key := range []types.Key{revoked, replaced} {
			expect(t, "a former key", east.query(0, key.Key, "RETURN 1"), apierror.InvalidToken)
		}
	})
}

func TestCells_ACellThatLeavesGivesOutNoIDOfTheService(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, _ := s.tenantIn(home, "shop", "home")
		s.says(east, "DELETE /cluster/cell?force=true", "", `^204`)
		if next := east.Nodes[0].Machine.NextTenant(); next <= home.Nodes[0].Machine.NextTenant()+1_000_000 {
			t.Errorf("the service has %s, and the cell goes on with the number %d", shop.ID, next)
		}
	})
}
