package virtual

import (
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// leaveCopy creates a tenant whose name and user are name. When it returns, owner serves the tenant and holder has a copy in a phase.
func (s *service) leaveCopy(name, phase string, owner, holder *cell) (id string, resume func()) {
	from, to := owner, holder
	if phase == "departed" {
		from, to = holder, owner
	}
	var tenant types.Tenant
	s.createUser(from, name, name).into(s.t, &tenant)
	step := map[string]string{"arriving": "copied", "sealed": "sealed", "departed": "activated"}[phase]
	resume = s.pauseAt(step, func() { s.beginMove(tenant.ID, to) })
	if phase == "sealed" { // a cancellation that was admitted just before the fence
		proposeFor(s.t, owner, tenant.ID, func(h command.Header, id tenancy.ID) command.Command {
			residence, _ := owner.Leader(s.t).Machine.Registry().Residence(id)
			return &command.MoveTenant{Header: h, Tenant: id, Step: tenancy.Step{Kind: tenancy.StepGiveUp, Epoch: residence.Move}}
		})
	}
	return tenant.ID, resume
}

func (s *service) createUser(in *cell, name, user string) response {
	return s.operate(in, http.MethodPost, "/admin/tenants", map[string]any{"name": name, "user_id": user, "plan": "pro", "cell": in.name})
}

func TestCells_TheCopyOfAMoveKeepsNoNameAndNoUser(t *testing.T) {
	for i, phase := range []string{"arriving", "sealed", "departed"} {
		for _, holderAt := range size.Some([]int{0, 1}, i%2) {
			holderName := []string{"home", "east"}[holderAt]
			t.Run(phase+" in "+holderName, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					s := newService(t, 1, func(o *apitest.Options) { o.Control = nil })
					s.addCell("east")
					owner, holder := s.addCell("west"), s.cells[holderAt]
					for _, in := range s.cells {
						for _, how := range []string{"renamed", "deleted", "same-user"} {
							s.reuse(phase, how, owner, holder, in)
						}
					}
				})
			})
		}
	}
}

// reuse gives the name of a tenant with a copy, and perhaps its user, to a new tenant in a cell.
func (s *service) reuse(phase, how string, owner, holder, in *cell) {
	name := how + "-" + in.name
	former, resume := s.leaveCopy(name, phase, owner, holder)
	defer time.Sleep(5 * time.Second)
	defer resume()
	expect(s.t, name+", while the name is in use", s.createUser(in, name, ""), apierror.AlreadyExists)
	expect(s.t, name+", while the user is in use", s.createUser(in, "other", name), apierror.AlreadyExists)
	if how == "renamed" {
		expect(s.t, name, s.rename(owner, former, "former-"+name), "")
	} else {
		s.says(owner, "DELETE /admin/tenants/"+former, "", `^20`)
	}
	if _, found := holder.Leader(s.t).Machine.Registry().AccountNamed(name); found && phase != "departed" {
		s.t.Errorf("%s: the OAuth tokens of the name still lead to the copy", name)
	}
	created := s.createUser(in, name, map[string]string{"same-user": name}[how])
	if how == "same-user" && in == holder && created.code == apierror.NotReady { // a cell stores one tenant for each user
		time.Sleep(2 * time.Second)
		created = s.createUser(in, name, name)
	}
	if expect(s.t, name, created, ""); !created.ok() {
		return
	}
	var tenant types.Tenant
	created.into(s.t, &tenant)
	for _, via := range s.cells {
		s.says(via, "GET /admin/tenants?name="+name, "", `"id":"`+tenant.ID+`"`)
	}
}

// The home's first tenants have no routes until their first move is published.
func TestCells_AMovingTenantKeepsItsName(t *testing.T) {
	for _, step := range []string{"copied", "fenced", "sealed", "departed", "activated"} {
		synctest.Test(t, func(t *testing.T) {
			s := newService(t, 1)
			home := s.cells[0]
			var shop, blog types.Tenant
			s.operate(home, http.MethodPost, "/admin/tenants", map[string]any{"name": "shop", "plan": "pro"}).into(t, &shop)
			s.operate(home, http.MethodPost, "/admin/tenants", map[string]any{"name": "blog", "plan": "pro"}).into(t, &blog)
			east, west := s.addCell("east"), s.addCell("west")
			wiki, _ := s.createIn(west, "wiki")
			for _, to := range []*cell{east, home} {
				resume := s.pauseAt(step, func() { s.beginMove(shop.ID, to) })
				var lookups sync.WaitGroup
				for _, via := range s.cells {
					lookups.Go(func() { s.says(via, "GET /admin/tenants?name=shop", "", `"id":"`+shop.ID+`"`) })
				}
				expect(t, step+": a new tenant", s.createUser(west, "shop", ""), apierror.AlreadyExists)
				expect(t, step+": a rename in another cell", s.rename(west, wiki.ID, "shop"), apierror.AlreadyExists)
				expect(t, step+": a rename in the home", s.rename(home, blog.ID, "shop"), apierror.AlreadyExists)
				resume()
				lookups.Wait()
				s.settle(shop.ID)
			}
		})
	}
}
