package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// post sends an operator's request that has to succeed.
func (s *service) post(via *cell, path string, in any) {
	s.t.Helper()
	if got := s.operate(via, http.MethodPost, path, in); !got.ok() {
		s.t.Fatalf("POST %s: %s", path, got)
	}
}

func TestCells_ACellsOwnOperatorKeyStaysRevoked(t *testing.T) {
	for _, homeFirst := range []bool{false, true} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			revoked, rotated, kept := s.operatorKey(east), s.operatorKey(east), s.operatorKey(east)
			oldHome, oldEast := home.copyOf(t), east.copyOf(t)
			s.post(east, "/admin/keys/"+rotated.KeyID+"/rotate", map[string]int{"grace_seconds": 3600})
			s.post(east, "/admin/keys/"+revoked.KeyID+"/revoke", nil)
			if homeFirst {
				home.recoverFrom(t, oldHome)
				time.Sleep(untilSilent)
			}
			east.recoverFrom(t, oldEast)
			expect(t, "the revoked key", east.send(0, revoked.Key, http.MethodGet, "/admin/keys", nil), apierror.InvalidToken)
			expect(t, "the rotated key", east.send(0, rotated.Key, http.MethodGet, "/admin/keys", nil), apierror.InvalidToken)
			expect(t, "the other key", east.send(0, kept.Key, http.MethodGet, "/admin/keys", nil), "")
		})
	}
}

func TestCells_AFormerCellTellsARestoredHomeOfRevocations(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		returns, returnsKey := s.createIn(home, "returns")
		deleted, deletedKey := s.createIn(east, "deleted")
		cli := commandLine{s: s, via: home}
		export, oldHome := cli.save("tenant", "export", "deleted"), home.copyOf(t)
		s.move(returns.ID, east)
		s.post(east, "/admin/keys/"+returnsKey.KeyID+"/revoke", nil)
		s.post(east, "/admin/keys/"+deletedKey.KeyID+"/revoke", nil)
		s.move(returns.ID, home)
		s.says(east, "DELETE /admin/tenants/"+deleted.ID, "", `^20`)
		home.recoverFrom(t, oldHome)
		time.Sleep(untilSilent)
		s.acceptEarlierStay(home, returns.ID)
		expect(t, "the key of a tenant that has returned", home.query(0, returnsKey.Key, "RETURN 1"), apierror.InvalidToken)
		cli.imports(0, export, "--same-tenant", "--cell", "home")
		expect(t, "the imported key of a deleted tenant", home.query(0, deletedKey.Key, "RETURN 1"), apierror.InvalidToken)
	})
}

func TestCells_TheLaterOfASuspensionAndAResumptionHolds(t *testing.T) {
	for name, test := range map[string]struct {
		owner    int
		away     bool // the changes are made during a stay in the other cell
		restored []int
	}{
		"cell":                {owner: 1, restored: []int{1}},
		"home, then cell":     {owner: 1, restored: []int{0, 1}},
		"cell after a return": {owner: 1, away: true, restored: []int{1}},
		"home after a return": {owner: 0, away: true, restored: []int{0}},
	} {
		t.Run(name, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				owner, other := s.cells[test.owner], s.cells[1-test.owner]
				suspended, suspendedKey := s.createIn(owner, "suspended")
				resumed, resumedKey := s.createIn(owner, "resumed")
				s.post(owner, "/admin/tenants/"+resumed.ID+"/suspend", nil)
				backups := []string{home.copyOf(t), east.copyOf(t)}
				moveBoth := func(to *cell) {
					if test.away {
						s.move(suspended.ID, to)
						s.move(resumed.ID, to)
					}
				}
				moveBoth(other)
				s.post(owner, "/admin/tenants/"+suspended.ID+"/suspend", nil)
				s.post(owner, "/admin/tenants/"+resumed.ID+"/resume", nil)
				moveBoth(owner)
				for _, at := range test.restored {
					s.cells[at].recoverFrom(t, backups[at])
					time.Sleep(untilSilent)
				}
				if test.away {
					s.acceptEarlierStay(owner, suspended.ID)
					s.acceptEarlierStay(owner, resumed.ID)
				}
				expect(t, "the suspended tenant", owner.query(0, suspendedKey.Key, "RETURN 1"), apierror.TenantSuspended)
				expect(t, "the resumed tenant", owner.query(0, resumedKey.Key, "RETURN 1"), "")
			})
		})
	}
}

func TestCells_ALostTenantComesBackWithItsLatestStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home, east := s.cells[0], s.addCell("east", "eu")
		s.says(home, "PATCH /admin/cells/east", `{"labels":["plan:pro"]}`, `^200`)
		oldHome, ann := home.copyOf(t), s.register("ann", "pro")
		cli := commandLine{s: s, via: home}
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		s.post(east, "/admin/tenants/"+ann.tenant+"/suspend", nil)
		s.move(ann.tenant, home)
		time.Sleep(untilSilent)
		home.recoverFrom(t, oldHome)
		time.Sleep(untilSilent)
		cli.imports(0, export, "--same-tenant")
		time.Sleep(untilSilent)
		expect(t, "the imported tenant", home.query(0, ann.key, "RETURN 1"), apierror.TenantSuspended)
	})
}

// The restored cell reads the hub's resumption again, which is older than the operator's suspension.
func TestCells_TheHubsEarlierResumptionDoesNotEndASuspension(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		s.says(home, "PATCH /admin/cells/east", `{"labels":["plan:pro"]}`, `^200`)
		ann, bob := s.register("ann", "pro"), s.register("bob", "pro")
		atHub := func(u *customer, status string) {
			s.hub.Change(u.id, `{"status":"`+status+`"}`)
			time.Sleep(3 * time.Second)
		}
		atHub(ann, "suspended")
		oldEast := east.copyOf(t)
		atHub(ann, "active")
		s.post(east, "/admin/tenants/"+ann.tenant+"/suspend", nil)
		atHub(bob, "suspended")
		east.Links.Isolate(east.Nodes[0].Name)
		east.recoverFrom(t, oldEast)
		atHub(bob, "active")
		east.Links.Heal(east.Nodes[0].Name)
		time.Sleep(3 * untilSilent)
		expect(t, "suspended by the operator", east.query(0, ann.key, "RETURN 1"), apierror.TenantSuspended)
		expect(t, "resumed by the hub", east.query(0, bob.key, "RETURN 1"), "")
		atHub(ann, "suspended")
		atHub(ann, "active")
		expect(t, "resumed by the hub later", east.query(0, ann.key, "RETURN 1"), "")
	})
}

func TestCells_ARestoredCellSuspendsUsersWhileTheHubIsDown(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		s.says(home, "PATCH /admin/cells/east", `{"labels":["plan:pro"]}`, `^200`)
		ann, bob := s.register("ann", "pro"), s.register("bob", "pro")
		oldEast := east.copyOf(t)
		for _, u := range []*customer{ann, bob} {
			s.hub.Change(u.id, `{"status":"suspended"}`)
		}
		<-time.After(3 * time.Second)
		s.hub.Faults(`{"status":503}`)
		east.recoverFrom(t, oldEast)
		<-time.After(untilSilent)
		for _, u := range []*customer{ann, bob} {
			expect(t, "without the hub", east.query(0, u.key, "RETURN 1"), apierror.TenantSuspended)
		}
		s.hub.Faults(`{}`)
		s.hub.Change(bob.id, `{"status":"active"}`)
		<-time.After(2 * time.Minute)
		expect(t, "still suspended", east.query(0, ann.key, "RETURN 1"), apierror.TenantSuspended)
		expect(t, "resumed", east.query(0, bob.key, "RETURN 1"), "")
	})
}

func TestCells_ACellFindsAHomeWithOtherNodes(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		shop, key := s.createIn(home, "shop")
		cells := east.Leader(t).Machine.Registry().Cells()
		current, _ := cells.Cell(tenancy.HomeCell)
		self, _ := cells.Cell(cells.Self)
		outdated := *current
		outdated.Addresses, outdated.Revision = self.Addresses, current.Revision-1 // no node of the home listens there
		proposeFor(t, east, shop.ID, func(h command.Header, _ tenancy.ID) command.Command {
			return &command.SetCells{Header: h, Cells: []tenancy.Cell{outdated}}
		})
		east.kill(t, 0)
		time.Sleep(time.Minute)
		east.restart(t, 0)
		time.Sleep(30 * time.Second)
		expect(t, "a tenant of the home", east.query(0, key.Key, "RETURN 1"), "")
	})
}

// A restored home has lost one of its operator keys, which two cells still have.
func TestCells_AnOperatorKeyThatTheHomeLacksEndsInAllCells(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		earlier := home.copyOf(t)
		revoked, kept := s.operatorKey(home), s.operatorKey(home)
		time.Sleep(untilSilent)
		home.recoverFrom(t, earlier)
		time.Sleep(untilSilent)
		s.post(east, "/admin/keys/"+revoked.KeyID+"/revoke", nil)
		time.Sleep(untilSilent)
		expect(t, "the revoked key", west.send(0, revoked.Key, http.MethodGet, "/admin/keys", nil), apierror.InvalidToken)
		expect(t, "the other key", west.send(0, kept.Key, http.MethodGet, "/admin/keys", nil), "")
	})
}

func TestCells_ALostTenantAndItsRevocationsOutlastTheHome(t *testing.T) {
	for _, homeKnows := range []bool{false, true} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			oldHome, oldEast, cli := home.copyOf(t), east.copyOf(t), commandLine{s: s, via: home}
			shop, revoked := s.tenantIn(home, "shop", "east")
			var kept types.Key
			s.operate(home, "POST", "/admin/keys", map[string]string{"tenant_id": shop.ID, "name": "kept"}).into(t, &kept)
			east.must(t, kept.Key, "CREATE ()")
			export := cli.save("tenant", "export", "shop")
			if homeKnows {
				oldHome = home.copyOf(t)
			}
			east.recoverFrom(t, oldEast)
			cli.run(0, "key", "revoke", revoked.KeyID)
			home.recoverFrom(t, oldHome)
			time.Sleep(untilSilent)
			cli.bringBack(export)
			s.wantNodes(kept.Key, 1)
			expect(t, "the revoked key", east.query(0, revoked.Key, "RETURN 1"), apierror.InvalidToken)
			if _, lost := east.Leader(t).Machine.Registry().Cells().Lost(1); lost != 0 {
				t.Errorf("the tenant is still lost")
			}
		})
	}
}

// The home serves its outdated copies until it learns of the cell that has the tenants.
func TestCells_AJoiningCellTakesWhatEndedAtTheRestoredHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newService(t, 1)
		home := s.cells[0]
		cli, ids, keys := commandLine{s: s, via: home}, map[string]string{}, map[string]types.Key{}
		want := map[string]apierror.Code{
			"untouched": "", "revoked": apierror.InvalidToken, "written": apierror.InvalidToken, "suspended": apierror.TenantSuspended, "resumed": "",
			"resumed-last": apierror.TenantSuspended, // the cell that resumes it does not know of the home's suspension
		}
		for name := range want {
			tenant, key := s.tenantIn(home, name, "")
			ids[name], keys[name] = tenant.ID, key
		}
		cli.run(0, "tenant", "suspend", "resumed")
		earlier, east := home.copyOf(t), s.addCell("east")
		for _, id := range ids {
			s.move(id, east)
		}
		cli.run(0, "tenant", "suspend", "resumed-last")
		home.recoverFrom(t, earlier)
		home.must(t, keys["written"].Key, "CREATE ()")
		for _, name := range []string{"revoked", "written"} {
			cli.run(0, "key", "revoke", keys[name].KeyID)
		}
		cli.run(0, "tenant", "suspend", "suspended")
		cli.run(0, "tenant", "resume", "resumed")
		cli.run(0, "tenant", "suspend", "resumed-last")
		time.Sleep(time.Minute)
		s.post(east, "/admin/tenants/"+ids["resumed-last"]+"/resume", nil)
		earlier = east.copyOf(t)
		s.rejoin(east)
		for range 2 {
			time.Sleep(untilSilent)
			for name, code := range want {
				for _, via := range s.cells {
					expect(t, name+" through "+via.name, via.query(0, keys[name].Key, "RETURN 1"), code)
				}
			}
			east.recoverFrom(t, earlier)
		}
	})
}
