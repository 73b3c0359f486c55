package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// spreadTime is the time within which all nodes of a sound service know of a change by the operator.
const spreadTime = 2 * time.Second

func newTenant(name string) *tenant {
	return &tenant{name: name, serviceName: name, Account: model.Account{Status: model.Active, Plan: model.Pro, Content: model.Empty()}, months: map[string]model.Usage{}}
}

// populate gives a new tenant some data to lose.
func populate(s step, t *tenant) {
	if t.works() {
		apply(s.world, t, model.DefaultDatabase, model.Create(s.firstKey(), 4, model.Text(s.Number, 8)), true)
	}
}

func createTenant(s step) {
	s.need(len(s.tenants) < maxTenants)
	createNamed(s, choose(s, "cell", s.cells...), s.name("o"))
}

func createNamed(s step, c *cell, name string) {
	t := newTenant(s.name("o"))
	s.setName(t, name)
	arguments := []string{"tenant", "create", name, "--plan", t.Plan.Name, "--reuse-name"}
	if c.member {
		arguments = append(arguments, "--cell", c.name)
	}
	s.at().doneIf(apierror.ExitConflict).must(arguments...)
	if adopt(s.world, t); t.cell != c {
		s.fail("command", "%s was created in %s, not in %s", t, t.cell, c)
	}
	s.tenants = append(s.tenants, t)
	populate(s, t)
}

// adopt finds a tenant that the operator has created, and gives it its first key.
func adopt(w *world, t *tenant) {
	locate(w, t, t.serviceName)
	t.Keys = model.Keys{issuedKey(w, "first", w.must("key", "create", "--name", "first", "--tenant", t.argument()))}
	if t.announced = true; !w.disturbed() {
		awaitAccount(w, t)
	}
}

// locate asks for a tenant's id and cell, which the service chooses.
func locate(w *world, t *tenant, argument string) {
	shown := decode[types.Tenant](w, w.must("tenant", "show", argument))
	at := slices.IndexFunc(w.cells, func(c *cell) bool { return c.name == cmp.Or(shown.Cell, "home") })
	if at < 0 {
		w.fail("owner", "%s is in the unknown cell %s", t, shown.Cell)
	}
	if t.cell != nil && t.cell != w.cells[at] {
		t.moves, w.moveCount = t.moves+1, w.moveCount+1
	}
	t.ID, t.cell = shown.ID, w.cells[at]
}

// refusals returns the errors of which a tenant's valid keys get one.
func refusals(w *world, t *tenant) []types.Code {
	switch {
	case t.Status == model.Active:
		return []types.Code{""}
	case t.Status == model.Suspended:
		return []types.Code{types.CodeTenantSuspended}
	}
	return []types.Code{types.CodeInvalidToken}
}

// awaitAccount waits until every node shows a tenant's status and limits. There must be no faults.
func awaitAccount(w *world, t *tenant) {
	within := spreadTime
	if t.user != "" {
		if within = 10 * hubPoll; t.Status == model.Active {
			within += time.Minute // for which a refusal is remembered, and after which a route to a lost cell is renewed
		}
	}
	for _, h := range w.hosts() {
		w.eventually("account", within, func() string {
			o := outcome{Response: w.call(h, t.Keys[0].Text, "GET /cluster/stats/self", nil)}
			if !o.is(refusals(w, t)...) {
				return fmt.Sprintf("%s is %s, and gets %.100s at %s", t, t.Status, o, h)
			} else if !o.OK() {
				return ""
			}
			shown := decode[struct {
				ID               string `json:"tenant_id"`
				Nodes, Databases struct{ Limit int }
			}](w, o.Body)
			if t.ID = cmp.Or(t.ID, shown.ID); shown.ID != t.ID {
				return fmt.Sprintf("%s was tenant %s, and is tenant %s at %s", t, t.ID, shown.ID, h)
			}
			if shown.Nodes.Limit != t.Plan.Nodes || shown.Databases.Limit != t.Plan.Databases {
				return fmt.Sprintf("%s has %+v at %s, want %#v", t, shown, h, t.Plan)
			}
			return ""
		})
	}
	if t.announced = false; t.cell == nil {
		locate(w, t, t.argument())
	}
}

// resumable reports whether a tenant is suspended, or that of a user who may return.
func (t *tenant) resumable() bool {
	return t.certain() && (t.Status == model.Suspended || t.Status == model.Deleted && t.user != "")
}

func reactivate(s step) {
	setStatus(s.world, choose(s, "tenant", filter(s.tenants, (*tenant).resumable)...), model.Active)
}

func deactivate(s step) {
	t, status := s.working(), choose(s, "to", model.Suspended, model.Deleted)
	if t.movingTo != nil && status == model.Deleted || t.user != "" && s.hub.published {
		s.repair()
	}
	if t.user != "" && s.hub.published {
		// The hub's 404 counts only while it answers about another user.
		confirms := func(other *tenant) bool { return other != t && other.user != "" && other.works() }
		s.omit(onlyUser, !slices.ContainsFunc(s.tenants, confirms))
		status = model.Suspended // nothing deletes data in this contract
	}
	setStatus(s.world, t, status)
}

func setStatus(w *world, t *tenant, status string) {
	if status == model.Suspended || status == model.Deleted && t.user != "" { // a restore to an earlier moment keeps what HiveHub has withdrawn
		t.suspendedAt = time.Now()
	}
	if t.user != "" {
		if t.Status == model.Deleted && time.Since(t.deletedAt)+time.Hour > w.hub.retention {
			w.forget(droppedUser, t) // it gets a new tenant, but only with the next month
			w.hub.call(serviceKey, "PATCH /dev/users/"+t.user, object{"status": status})
			return
		}
		t.Status, t.deletedAt = status, time.Now()
		w.hub.change(t, object{"status": status})
		return
	}
	arguments := map[string][]string{model.Active: {"resume"}, model.Suspended: {"suspend"}, model.Deleted: {"delete", "--yes"}}[status]
	w.at().doneIf(apierror.ExitNotFound).must(slices.Concat([]string{"tenant"}, arguments, []string{t.argument()})...)
	if t.Status, t.announced = status, true; !w.disturbed() {
		awaitAccount(w, t)
	}
}

func changePlan(s step) {
	t, plan := s.working(), model.Pro
	if t.user == "" || !s.hub.published {
		plan = choose(s, "plan", model.Free, model.Pro, model.Pro)
	}
	plan.Nodes = choose(s, "nodes", 10, 50, 5000)
	t.slowed = t.slowed || plan.Rate < t.Plan.Rate
	if t.user != "" {
		t.Plan = plan
		s.hub.change(t, object{"plan": plan.Name, "quota": object{"max_nodes": plan.Nodes}})
		return
	}
	s.must("tenant", "set", t.argument(), "--plan", plan.Name, "--max-nodes", strconv.Itoa(plan.Nodes))
	if t.Plan, t.announced = plan, true; !s.disturbed() {
		awaitAccount(s.world, t)
	}
}
