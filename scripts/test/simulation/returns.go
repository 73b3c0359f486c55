package simulation

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// Imports with --same-tenant: of a lost tenant, a deleted one, and one from another service.

// bringBack runs such an import, and locates its tenant. At any of its requests the command may be killed, a second one may overtake
// it, or the nodes of a cell may be killed. Until the tenant is whole, nothing may show it.
func bringBack(s step, t *tenant, arguments []string) {
	raiseLevel(s.world)
	at, event := choose(s, "interrupt", 0, 0, 1, 2, 3, 4, 6), choose(s, "event", "kill", "rival", "crash")
	if event == "crash" && s.pruning && slices.Contains(arguments, "--to") { // the command may wait for the crashed cell until its moment is pruned
		event = "kill"
	}
	var first, rival site.Result
	requests, crashed := 0, choose(s, "crashed", s.cells...)
	switch rival.Exit = apierror.ExitFailure; {
	case at > 0 && event == "kill":
		first = s.at().interrupted(at).try(arguments...)
	case at > 0:
		first = s.at().observed(func(string) {
			if requests++; requests == at && event == "rival" {
				rival = s.at().try(arguments...)
			} else if requests == at {
				crashSoon(s, crashed)
			}
		}).try(arguments...)
	default:
		first.Out = s.must(arguments...)
	}
	restartCrashed(s.world, crashed)
	time.Sleep(spreadTime)
	argument := t.argument()
	if t.ID == "" {
		argument = t.serviceName
	}
	if first.Exit != 0 && rival.Exit != 0 {
		listed := s.at().try("tenant", "show", argument)
		again := s.at().try(arguments...)
		if wasBack := listed.Exit == 0; again.Exit != 0 && !(again.Exit == apierror.ExitConflict && wasBack) || wasBack && again.Exit == 0 {
			s.fail("lost", "after an import of %s that ends with %s, looking it up ends with %s, and a repetition with %s", t, first, listed, again)
		}
	}
	locate(s.world, t, argument)
	t.moves, s.moveCount = t.moves+1, s.moveCount+1
}

// crashSoon kills the nodes of a cell while they work on the next request.
func crashSoon(s step, c *cell) {
	after := time.Duration(choose(s, "hops", 0, 1, 2, 3, 4, 5, 6, 8, 12, 16)) * s.latency
	s.faults["crash"] = true
	s.loseUsage(unitsOfLostNode, s.tenantsIn(c)...)
	s.crashes.Go(func() {
		time.Sleep(after)
		if err := s.site.Crash(false, c.hosts...); err != nil {
			s.logf("the crash of %s has failed: %v", c, err)
		}
		s.crashedAt = time.Now()
	})
}

// restartCrashed is not a repair, since the doctor may still have lost tenants to report.
func restartCrashed(w *world, c *cell) {
	if w.crashes.Wait(); !w.faults["crash"] {
		return
	}
	if !w.crashedAt.IsZero() {
		w.outages, w.crashedAt = w.outages+time.Since(w.crashedAt), time.Time{}
	}
	for _, h := range c.hosts {
		w.check(h.Start())
	}
	time.Sleep(15 * time.Second)
	awaitCells(w)
	delete(w.faults, "crash")
}

// returnTenant brings back a tenant that was deleted, or that it deletes first. It must have its id, the data and keys of the file, and
// no key that was revoked since.
func returnTenant(s step) {
	b := choose(s, "backup", s.backups...)
	s.need(b.advertised(s.world))
	t := choose(s, "tenant", filter(s.tenants, func(t *tenant) bool {
		then := b.accounts[t]
		return t.user == "" && then.Status == model.Active && then.ID == t.ID && len(then.Possible) == 0 && (t.works() || t.Status == model.Deleted)
	})...)
	to, newKeys := choose(s, "cell", s.cells...), choose(s, "new_keys", false, false, true)
	then, arguments := b.accounts[t], b.restoreCommand("--tenant", t.argument(), "--same-tenant", "--ignore-limits", "--reuse-name")
	if raiseLevel(s.world); t.works() {
		refuseImport(s.world, apierror.ExitConflict, t.name+" is served", arguments)
		setStatus(s.world, t, model.Deleted)
	}
	name := b.facts[t].name
	if b.kind == "moment" || s.bearerOf(name) != nil {
		if b.kind != "moment" {
			refuseImport(s.world, apierror.ExitConflict, "its name is taken", arguments)
		}
		name = s.name("r")
		arguments = append(arguments, "--name", name)
	}
	if to.member {
		arguments = append(arguments, "--cell", to.name)
	}
	if newKeys {
		arguments = append(arguments, "--new-keys")
	}
	newest, began := facts{status: model.Active, ended: factsOf(t).ended}, time.Now()
	if s.allow(unknownRevocation, s.cells[0].restored) {
		newest.ended = nil
	}
	if to == s.cells[0] && t.cell != to { // a restored home would forget the return, and its former cell remembers the deletion
		s.backups = filter(s.backups, func(other *backup) bool { return other.cell != to })
	}
	s.setName(t, name)
	bringBack(s, t, arguments)
	if t.cell != to {
		s.fail("placement", "%s has returned to %s, want %s", t, t.cell, to)
	}
	then.Keys = filter(then.Keys, func(k model.Key) bool { return k.Parent == "" && !k.Temporary })
	rollBackTo(s.world, restoration{returns: true}, t, then, newest)
	if newKeys || !slices.Contains(t.Keys, then.Keys[0]) {
		for _, key := range filter(t.Keys, func(model.Key) bool { return newKeys }) {
			t.Keys = t.Keys.Ending(key.Name, began, time.Now())
		}
		first := issuedKey(s.world, s.name("k"), s.must("key", "create", "--name", s.name("k"), "--tenant", t.argument()))
		t.Keys = slices.Concat(model.Keys{first}, t.Keys)
	}
	// The model does not tell what an earlier state of a cell makes of keys that have all ended, or of a later deletion in its log.
	s.backups = filter(s.backups, func(other *backup) bool {
		_, has := other.accounts[t]
		return !has || !newKeys && !s.allow(laterDeletion, other.kind == "moment")
	})
	checkReturned(s.world, t)
}

func refuseImport(w *world, exit int, why string, arguments []string) {
	if result := w.at().try(arguments...); result.Exit != exit {
		w.fail("command", "%s, and the import ends with %s", why, result)
	}
}

func checkReturned(w *world, t *tenant) {
	awaitAccount(w, t)
	compare(w, "backup", t, w.hosts()...)
	checkOwners(w)
	checkNames(w)
	checkKeyListings(w)
	checkKeyOwners(w)
	checkKeys(w)
}

// importForeigner imports the first tenant of another service. That has the id of this one's first tenant, and may have its name.
func importForeigner(s step) {
	s.need(len(s.tenants) < maxTenants)
	s.repair()
	t := newTenant(s.name("o"))
	t.serviceName = choose(s, "name", append(s.usedNames(), t.name)...)
	file := exportForeigner(s, t)
	raiseLevel(s.world)
	refuseImport(s.world, apierror.ExitNotFound, "the file is a stranger's", []string{"tenant", "import", file, "--replace"})
	arguments := []string{"tenant", "import", file, "--same-tenant", "--reuse-name"}
	if s.bearerOf(t.serviceName) != nil {
		refuseImport(s.world, apierror.ExitConflict, "its name is taken", arguments)
		t.serviceName, arguments = t.name, append(arguments, "--name", t.name)
	}
	bringBack(s, t, arguments)
	if slices.ContainsFunc(s.tenants, func(other *tenant) bool { return other.ID == t.ID }) {
		s.fail("owner", "%s has got the id %s of another tenant", t, t.ID)
	}
	s.setName(t, t.serviceName)
	t.Plan, s.tenants = s.current(t.Plan), append(s.tenants, t)
	refuseImport(s.world, apierror.ExitConflict, t.name+" is here", []string{"tenant", "import", file, "--same-tenant", "--name", s.name("r")})
	checkReturned(s.world, t)
}

// exportForeigner gives a tenant a key and data in a cluster of its own, and returns its export.
func exportForeigner(s step, t *tenant) (file string) {
	c := createCluster(s, "abroad", 1, "cluster", "init")
	maps.DeleteFunc(c.settings, func(name, _ string) bool { return !strings.HasPrefix(name, "compatibility.") }) // the model has one form of ids
	c.hosts[0].Partition(-1)
	startCluster(s.world, c)
	defer c.destroy()
	operator, file := s.at(c.hosts...).as(c.ownKey), s.path(s.unique("foreign")+".nxb")
	id := decode[types.Tenant](s.world, operator.must("tenant", "create", t.serviceName, "--plan", t.Plan.Name)).ID
	t.Keys = model.Keys{issuedKey(s.world, "first", operator.must("key", "create", "--name", "first", "--tenant", "id:"+id))}
	st := model.Create(s.firstKey(), 4, model.Text(s.Number, 8))
	r := statement(model.DefaultDatabase, st)
	if response := s.call(c.hosts[0], t.Keys[0].Text, r.route, r.body); !response.OK() {
		s.fail("progress", "a write of %s in another service fails: %s", t, response)
	}
	t.Content = t.Content.With(model.DefaultDatabase, st.Apply)
	operator.must("tenant", "export", "id:"+id, file)
	return file
}
