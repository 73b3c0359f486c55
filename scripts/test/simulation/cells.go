package simulation

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// moveTime is the time within which a move ends in a sound service.
const moveTime = 2 * time.Minute

func addCell(s step) {
	s.need(len(s.cells) < maxCells)
	nodes, dedicated := choose(s, "nodes", 1, 1, 1, 3), choose(s, "dedicated", false, false, false, true)
	s.repair()
	c := createCluster(s, s.name("c"), nodes, "cluster", "init")
	c.dedicated, c.settings["cell.await_join"] = dedicated, "true"
	startCluster(s.world, c)
	s.lastFounding = time.Now()
	joinCell(s.world, c)
	s.cells = append(slices.Clip(s.cells), c)
	awaitSound(s.world)
}

func joinCell(w *world, c *cell, options ...string) {
	if c.dedicated && len(options) == 0 {
		options = append(options, "--dedicated", "--labels", "eu")
	}
	token := w.at(w.cells[0].hosts...).must(append([]string{"cell", "add", c.name}, options...)...)
	w.at(c.hosts...).as(c.ownKey).reading(token).must("cell", "join")
	c.member, w.cells[0].member = true, true
	time.Sleep(spreadTime)
}

// moveTenant begins a move. The operator waits for it, or the tenant writes meanwhile, or the next steps run.
func moveTenant(s step) {
	t := choose(s, "tenant", filter(s.tenants, func(t *tenant) bool {
		return t.certain() && t.Status != model.Deleted && t.restores == 0
	})...)
	if t.movingTo != nil {
		s.repair()
	}
	to := choose(s, "to", without(s.cells, t.cell)...)
	rememberMonths(s.world, t)
	arguments, meanwhile := []string{"tenant", "move", t.argument(), "--to", to.name}, choose(s, "meanwhile", "wait", "wait", "write", "go-on")
	if meanwhile != "wait" {
		arguments = append(arguments, "--no-wait")
	}
	switch t.movingTo = to; {
	case s.disturbed():
		s.at().try(arguments...)
	case meanwhile == "wait":
		s.must(arguments...)
		awaitMove(s.world, t, false)
	default:
		s.must(arguments...)
	}
	if meanwhile == "write" && t.works() {
		writeSeries(s, t, model.DefaultDatabase, 30)
	}
}

// cancelMove begins a move and cancels it. The tenant stays, unless the move was decided first.
func cancelMove(s step) {
	t := s.working(func(t *tenant) bool { return t.restores == 0 })
	s.repair()
	from, to := t.cell, choose(s, "to", without(s.cells, t.cell)...)
	after := choose(s, "after", 0, 10*time.Millisecond, 50*time.Millisecond, 200*time.Millisecond)
	s.must("tenant", "move", t.argument(), "--to", to.name, "--no-wait")
	time.Sleep(after)
	if t.movingTo = to; s.at().try("tenant", "move", "id:"+t.ID, "--cancel").Exit == 0 {
		t.movingTo = from
	}
	awaitMove(s.world, t, false)
	if listed := decode[types.MoveList](s.world, s.must("cell", "moves")).Moves; len(listed) > 0 {
		s.fail("move", "no tenant moves, and the list has %+v", listed)
	}
}

// locateRetained asks for the cell of a deleted user's data, if that is still kept.
func locateRetained(w *world, t *tenant) {
	if r := w.call(w.next(w.hosts()), w.operator, "GET /admin/tenants/"+t.ID+"/move", nil); r.OK() {
		name := decode[types.Move](w, r.Body).Cell
		at := slices.IndexFunc(w.cells, func(c *cell) bool { return c.name == name && c != t.cell })
		if at < 0 {
			w.fail("command", "the data of %s is in %s after the drain of %s", t, name, t.cell)
		}
		t.cell, t.moves, w.moveCount = w.cells[at], t.moves+1, w.moveCount+1
	}
}

// awaitMove waits for the end of a tenant's move, if it has one. A move that met faults may have been given up.
func awaitMove(w *world, t *tenant, metFaults bool) {
	if t.movingTo == nil {
		return
	}
	var r site.Response
	w.eventually("move", moveTime, func() string {
		if r = w.call(w.next(w.hosts()), w.operator, "GET /admin/tenants/"+t.ID+"/move", nil); !r.OK() || decode[types.Move](w, r.Body).Moving {
			return fmt.Sprintf("%s has not arrived: %s", t, r)
		}
		return ""
	})
	if locate(w, t, t.argument()); t.cell != t.movingTo && !metFaults {
		w.fail("move", "%s has not moved to %s: %s", t, t.movingTo, r)
	}
	if t.movingTo = nil; metFaults {
		w.loseUsage(unitsAtMove, t)
	}
}

// drainCell empties a cell, and removes it or opens it again.
func drainCell(s step) {
	c := choose(s, "cell", filter(s.cells, func(c *cell) bool {
		return slices.ContainsFunc(s.cells, func(other *cell) bool { return other != c && other.dedicated == c.dedicated })
	})...)
	removes := c != s.cells[0] && choose(s, "remove", true, true, false)
	s.repair()
	tenants := s.tenantsIn(c)
	for _, t := range tenants {
		rememberMonths(s.world, t)
	}
	if slices.ContainsFunc(tenants, func(t *tenant) bool { return t.undo != nil && t.works() }) {
		s.must("cell", "drain", c.name)
		s.eventually("drain", moveTime, func() string {
			if result := s.at().try("cell", "ls"); !strings.Contains(result.Notes, "restore in place") {
				return fmt.Sprintf("a restore in place blocks the drain of %s, and the list of cells says %s", c, result)
			}
			return ""
		})
	}
	for _, listed := range decode[types.TenantList](s.world, s.must("tenant", "ls")).Tenants {
		if listed.Cell == c.name && listed.Status != model.Deleted {
			discardRestores(s.world, "id:"+listed.ID)
		}
	}
	for _, t := range tenants {
		if t.Status == model.Deleted && t.restores > 0 && s.call(s.next(c.hosts), s.operator, "GET /admin/tenants/"+t.ID+"/move", nil).OK() {
			discardRestores(s.world, t.argument()) // of a deleted user, whose data is retained
			t.restores, t.undo = 0, nil
		}
	}
	s.must("cell", "drain", c.name, "--wait")
	for _, t := range tenants {
		if t.Status == model.Deleted {
			locateRetained(s.world, t)
			continue
		}
		t.restores, t.undo = 0, nil
		if locate(s.world, t, t.argument()); t.cell == c || t.cell.dedicated != c.dedicated {
			s.fail("command", "%s is in %s after the drain of %s", t, t.cell, c)
		}
	}
	if removes {
		removeCell(s, c)
	} else {
		s.must("cell", "drain", c.name, "--undo")
		time.Sleep(spreadTime)
	}
}

// removeCell removes a cell that is empty. Its nodes stay behind the service's address for a while.
func removeCell(s step, c *cell) {
	before := readAudit(s.world, c)
	s.must("cell", "remove", c.name)
	s.cells = without(s.cells, c)
	time.Sleep(spreadTime)
	checkAuditKept(s.world, before, s.cells[0])
	if tenants := filter(s.tenants, (*tenant).works); len(tenants) > 0 {
		h := c.hosts[0]
		s.check(errors.Join(h.Terminate(), h.Start()))
		time.Sleep(5 * time.Second)
		if _, o := readLines(s.world, tenants[0], h); !o.OK() && s.call(h, c.ownKey, "GET /ready", nil).OK() {
			s.fail("ready", "%s of the removed cell is ready, and %s gets %s", h, tenants[0], o)
		}
	}
	s.at(c.hosts...).as(c.ownKey).must("cell", "leave")
	c.destroy()
}

// loseCell gives a cell up. Its tenants are imported or deleted, after which its users get new ones. Its machines may come back.
func loseCell(s step) {
	s.need(len(s.cells) > 1)
	c := choose(s, "cell", s.cells...)
	s.repair()
	checkUsage(s.world)
	checkPlans(s.world)
	s.check(s.site.Crash(true, c.hosts...))
	if c == s.cells[0] {
		goOnAlone(s.world, s.cells[1])
		return
	}
	s.cells = without(s.cells, c)
	s.must("cell", "remove", c.name, "--force")
	time.Sleep(spreadTime)
	served := filter(s.tenantsIn(c), (*tenant).works)
	for _, t := range served {
		checkWithheld(s.world, t)
		if t.user == "" && s.at().try("tenant", "create", t.serviceName, "--reuse-name").Exit != apierror.ExitConflict {
			s.fail("name", "%s is lost, and its name is free", t)
		}
		if s.flag("imports") {
			restoreLost(s, restoration{}, t, facts{name: t.serviceName, ended: factsOf(t).ended, status: t.Status})
		}
	}
	users := filter(s.tenantsIn(c), func(t *tenant) bool { return t.user != "" && t.works() })
	for _, t := range s.tenantsIn(c) {
		if t.user != "" || t.Status != model.Deleted { // the home remembers a deletion
			s.forget(lostCell, t)
		}
	}
	deleteStranded(s.world)
	for _, t := range users {
		if s.hub.published { // the user's keys were the lost cell's, and that hub announces no user
			continue
		}
		next := newTenant(t.name)
		next.user, next.Plan, next.Keys, next.announced = t.user, t.Plan, unchanged(t.Keys, nil), true
		next.meter, s.tenants = t.meter, append(s.tenants, next)
	}
	s.repair()
	if len(served) > 0 && s.flag("returns") {
		for _, h := range c.hosts {
			s.check(h.Start())
		}
		time.Sleep(15 * time.Second)
		if r := statement(model.DefaultDatabase, model.Update(1)); s.call(c.hosts[0], served[0].Keys[0].Text, r.route, r.body).OK() {
			s.fail("fence", "the removed cell %s acknowledges a write of %s", c, served[0])
		}
		c.destroy()
	}
}

// goOnAlone makes the one cell that is left a single cluster.
func goOnAlone(w *world, c *cell) {
	for _, other := range without(w.cells, c) {
		other.destroy()
	}
	w.cells, w.tenants, w.backups = []*cell{c}, w.tenantsIn(c), nil
	w.must("cell", "leave", "--force")
	c.name, c.member, c.dedicated = "home", false, false
	if users := filter(w.tenants, func(t *tenant) bool { return t.user != "" && t.works() && !w.hub.published }); len(users) > 0 {
		for _, status := range []string{model.Suspended, model.Active} {
			setStatus(w, users[0], status)
			w.repair()
		}
	}
	delete(c.settings, "cell.await_join") // with it, no tenant is created
	for _, h := range c.hosts {
		delete(h.Settings, "cell.await_join") // a node that has joined has settings of its own
	}
	w.check(w.site.Crash(false, c.hosts...))
	w.faults["crash"] = true
}
