package virtual

import (
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// HiveHub knows nothing of what an operator does to its keys and tenants, and offers them again after every restore.

func TestRestore_AKeyOfTheHubStaysRevoked(t *testing.T) {
	for name, lose := range map[string]func(s *service, ann *customer, revoke func()){
		"its cell is restored": func(s *service, _ *customer, revoke func()) {
			earlier := s.cells[1].copyOf(s.t)
			revoke()
			s.cells[1].recoverFrom(s.t, earlier)
		},
		"the home is restored": func(s *service, ann *customer, revoke func()) {
			home := s.cells[0]
			s.move(ann.tenant, home)
			earlier := home.copyOf(s.t)
			s.move(ann.tenant, s.cells[1])
			revoke()
			s.move(ann.tenant, home)
			home.recoverFrom(s.t, earlier)
			time.Sleep(untilSilent)
			s.acceptEarlierStay(home, ann.tenant)
		},
		"its cell is given up": func(s *service, ann *customer, revoke func()) {
			revoke()
			s.giveUp(s.cells[1])
			s.deleteTenant(ann.tenant)
			time.Sleep(time.Minute)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCells(t, func(t *testing.T, s *service, home, east *cell) {
				ann := s.registerIn(east, "ann")
				var id, leaked string
				lose(s, ann, func() {
					id, leaked = s.hub.Key(ann.token, "")
					<-time.After(3 * time.Second)
					s.operate(home, http.MethodPost, "/admin/keys/"+id+"/revoke", nil).into(t, new(types.Key))
					<-time.After(3 * time.Second)
				})
				<-time.After(untilSilent)
				for _, via := range s.cells {
					via.must(t, ann.key, "RETURN 1")
					<-time.After(3 * time.Second)
					expect(t, "the revoked key through "+via.name, via.query(0, leaked, "RETURN 1"), apierror.InvalidToken)
				}
			})
		})
	}
}

// registerIn is register for a user whose tenant is in a cell.
func (s *service) registerIn(c *cell, name string) *customer {
	u := s.register(name, "pro")
	if s.settle(u.tenant) != c {
		s.move(u.tenant, c)
	}
	return u
}

// giveUp removes the last cell by force. It takes its labels first, so that imports need not be told where its tenants go.
func (s *service) giveUp(c *cell) {
	s.operate(s.cells[0], http.MethodPatch, "/admin/cells/"+c.name, types.CellChange{Labels: &[]string{}}) // a home that was just restored refuses
	c.Links.Isolate(c.Nodes[0].Name)
	<-time.After(untilSilent)
	s.says(s.cells[0], "DELETE /admin/cells/"+c.name+"?force=true", "", `^204`)
	s.cells = s.cells[:len(s.cells)-1]
}

func TestRestore_AUsersLostTenantComesBackWithItsLastStatus(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli := commandLine{s: s, via: home}
		suspended, replaced, resumed := s.registerIn(east, "suspended"), s.registerIn(east, "replaced"), s.registerIn(east, "resumed")
		cli.run(0, "tenant", "suspend", resumed.tenant)
		backup := commandLine{s: s, via: east}.save("backup", "create")
		time.Sleep(time.Second) // within the millisecond of the backup, its suspension would hold
		cli.run(0, "tenant", "resume", resumed.tenant)
		cli.run(0, "tenant", "suspend", suspended.tenant)
		s.giveUp(east)
		s.deleteTenant(replaced.tenant)
		for u, want := range map[*customer]apierror.Code{suspended: apierror.TenantSuspended, replaced: "", resumed: ""} {
			time.Sleep(time.Minute)
			if u == replaced {
				expect(t, "the user's new tenant", home.query(0, u.key, "RETURN 1"), want)
				wantNote(t, cli.imports(apierror.ExitConflict, backup, "--tenant", "id:"+u.tenant, "--same-tenant"), "--replace")
				cli.imports(0, backup, "--tenant", "id:"+u.tenant, "--replace")
			} else {
				expect(t, "the lost "+u.tenant, home.query(0, u.key, "RETURN 1"), apierror.NotReady)
				cli.imports(0, backup, "--tenant", "id:"+u.tenant, "--same-tenant")
			}
			expect(t, "a query of "+u.tenant, home.query(0, u.key, "RETURN 1"), want)
		}
	})
}

func TestRestore_GivingUpATenantDoesNotResumeItsUser(t *testing.T) {
	for _, next := range []string{"home", "west"} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			cli, ann := commandLine{s: s, via: home}, s.registerIn(east, "ann")
			cli.run(0, "tenant", "suspend", ann.tenant)
			s.giveUp(east)
			if next == "west" {
				s.addCell(next)
				cli.run(0, "cell", "set", "home", "--dedicated")
			}
			s.deleteTenant(ann.tenant)
			time.Sleep(time.Minute)
			expect(t, "the new tenant in "+next, home.query(0, ann.key, "RETURN 1"), apierror.TenantSuspended)
			cli.run(0, "tenant", "resume", "id:"+s.cells[len(s.cells)-1].Nodes[0].Machine.Registry().TenantOfUser(ann.id).String())
			time.Sleep(time.Minute)
			expect(t, "after its resumption", home.query(0, ann.key, "RETURN 1"), "")
		})
	}
}

func TestRestore_GivesNoUserTheFileOfAnother(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli, ann, bob := commandLine{s: s, via: home}, s.registerIn(east, "ann"), s.registerIn(east, "bob")
		home.must(t, ann.key, "CREATE ()")
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		for _, flags := range [][]string{nil, {"--replace"}, {"--replace", "--from-other-tenant"}} {
			cli.imports(apierror.ExitConflict, append(flags, export, "--into", "id:"+bob.tenant)...)
		}
		s.wantNodes(bob.key, 0)
	})
}

func TestRestore_DoesNotRepeatASuspensionThatTheHubHasEnded(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli, users := commandLine{s: s, via: home}, []*customer{s.registerIn(east, "backed-up"), s.registerIn(east, "exported")}
		for _, u := range users {
			s.hub.Change(u.id, `{"status":"suspended"}`)
		}
		<-time.After(untilSilent)
		files := []string{commandLine{s: s, via: east}.save("backup", "create"), cli.save("tenant", "export", users[1].tenant)}
		s.giveUp(east)
		for i, u := range users {
			s.hub.Change(u.id, `{"status":"active"}`)
			<-time.After(untilSilent)
			cli.imports(0, files[i], "--tenant", "id:"+u.tenant, "--same-tenant")
			expect(t, "a query of "+u.tenant, home.query(0, u.key, "RETURN 1"), "")
		}
	})
}

func TestRestore_TheFileOfAUsersEarlierTenantKeepsTheSuspensionOfTheLaterOne(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		cli, u := commandLine{s: s, via: home}, s.registerIn(east, "ann")
		export := cli.save("tenant", "export", "id:"+u.tenant)
		s.giveUp(east)
		s.deleteTenant(u.tenant)
		time.Sleep(time.Minute)
		home.must(t, u.key, "RETURN 1")
		var list types.TenantList
		s.operate(home, "GET", "/admin/tenants?name="+u.id, nil).into(t, &list)
		later, west := list.Tenants[0].ID, s.addCell("west")
		s.move(later, west)
		cli.run(0, "tenant", "suspend", "id:"+later)
		s.giveUp(west)
		cli.at("/imports", func() { s.deleteTenant(later) }).imports(0, export, "--same-tenant", "--cell", "home")
		time.Sleep(time.Minute)
		expect(t, "the user's key", home.query(0, u.key, "RETURN 1"), apierror.TenantSuspended)
	})
}

func TestImport_ThatWasInterruptedLetsNoKeyOfAUserIntoAServiceWithoutAHub(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		abroad, s := newService(t, 1), newService(t, 1, func(o *apitest.Options) { o.Control = nil })
		u, cli := abroad.register("ann", "pro"), commandLine{s: s, via: s.cells[0]}
		export := commandLine{s: abroad, via: abroad.cells[0]}.save("tenant", "export", "id:"+u.tenant)
		cli.interruptImport(export, "--same-tenant", "--new-keys")
		wantNote(t, cli.imports(apierror.ExitUsage, export, "--same-tenant"), "--new-keys")
	})
}

func TestImport_WithNewKeysEndsAKeyThatOnlyTheHubKnows(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		ann, cli := s.registerIn(east, "ann"), commandLine{s: s, via: home}
		gone, _ := s.hub.Key(ann.token, "")
		time.Sleep(3 * time.Second)
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		s.giveUp(east)
		_, later := s.hub.Key(ann.token, "")
		s.hub.Revoke(ann.token, gone)
		time.Sleep(3 * time.Second)
		replacement := cli.importKey(export, "--same-tenant", "--new-keys", "--cell", "home")
		time.Sleep(5 * time.Second)
		home.must(t, replacement.Key, "RETURN 1")
		for _, former := range []string{ann.key, later} {
			expect(t, "a former key", home.query(0, former, "RETURN 1"), apierror.InvalidToken)
		}
	})
}

func TestImport_LetsNoNewKeyOfAKnownUserIntoAServiceWithoutAHub(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		abroad, s := newService(t, 1), newService(t, 1, func(o *apitest.Options) { o.Control = nil })
		u, here, there := abroad.register("ann", "pro"), commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}
		here.imports(0, there.save("tenant", "export", "id:"+u.tenant), "--same-tenant", "--new-keys")
		own := here.save("tenant", "export", u.id)
		here.run(0, "tenant", "delete", u.id, "--yes")
		abroad.hub.Key(u.token, "")
		time.Sleep(time.Minute)
		wantNote(t, here.imports(apierror.ExitUsage, there.save("tenant", "export", "id:"+u.tenant), "--same-tenant"), "--new-keys")
		here.imports(0, own, "--same-tenant")
	})
}

func TestImport_ACopyReplacesNoKeyThatOnlyTheHubHasRevoked(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		ann, cli := s.registerIn(east, "ann"), commandLine{s: s, via: home}
		gone, _ := s.hub.Key(ann.token, "")
		time.Sleep(3 * time.Second)
		export := cli.save("tenant", "export", "id:"+ann.tenant)
		s.giveUp(east)
		s.hub.Revoke(ann.token, gone)
		home.must(t, cli.importKey(export, "--name", "look", "--cell", "home").Key, "RETURN 1") // which wants exactly one key
	})
}

func TestImport_OfADeletedUserWithRetainedDataNamesWhatWorks(t *testing.T) {
	for _, inHome := range []bool{true, false} {
		withCells(t, func(t *testing.T, s *service, home, east *cell) {
			ann, cli := s.registerIn(map[bool]*cell{true: home, false: east}[inHome], "ann"), commandLine{s: s, via: home}
			export := cli.save("tenant", "export", "id:"+ann.tenant)
			s.hub.Change(ann.id, `{"status":"deleted"}`)
			time.Sleep(time.Minute)
			for _, flags := range [][]string{nil, {"--same-tenant"}, {"--replace"}} {
				wantNote(t, cli.imports(apierror.ExitConflict, append(flags, export)...), "reactivate the user")
			}
			cli.imports(0, export, "--name", "look")
		})
	}
}

func TestImport_AsksWhetherTwoServicesWithoutAHubMeanOneUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		abroad, s := newService(t, 1, withoutHub), newService(t, 1, withoutHub)
		here, there := commandLine{s: s, via: s.cells[0]}, commandLine{s: abroad, via: abroad.cells[0]}
		there.run(0, "tenant", "create", "ann", "--user-id", "42")
		time.Sleep(time.Second)
		here.run(0, "tenant", "create", "bob", "--user-id", "42")
		here.run(apierror.ExitUsage, "tenant", "create", "id:t1")
		foreign := there.save("tenant", "export", "ann")
		wantNote(t, here.imports(apierror.ExitUsage, foreign, "--replace"), "--into id:t1 --from-other-tenant")
		here.imports(0, here.save("tenant", "export", "bob"), "--replace")
		here.imports(0, foreign, "--replace", "--into", "id:t1", "--from-other-tenant")
	})
}
