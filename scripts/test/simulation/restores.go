package simulation

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// copyTenant restores a tenant under a new name, and compares it.
func copyTenant(s step, b *backup, t *tenant, name string) *tenant {
	copied, then, arguments := newTenant(name), b.accounts[t], b.restoreCommand("--tenant", t.argument(), "--name", name)
	if s.current(then.Plan) != then.Plan { // the plan has changed, and may allow less
		arguments = append(arguments, "--ignore-limits")
	}
	raiseLevel(s.world)
	b.checkMoment(s.world, s.must(arguments...))
	copied.Plan, copied.Content, copied.Possible = s.current(then.Plan), then.Content, then.Possible
	copied.readCommitted = t.readCommitted
	adopt(s.world, copied)
	s.copies = append(s.copies, copied)
	if t.cell == b.cell && t.cell.dedicated && !copied.cell.dedicated {
		s.fail("placement", "%s is in the dedicated cell %s, and its copy in %s", t, t.cell, copied.cell)
	}
	compare(s.world, "backup", copied, s.next(s.hosts()))
	return copied
}

func restoreCopy(s step) {
	b := choose(s, "backup", s.backups...)
	t := choose(s, "tenant", b.active(s.world)...)
	s.need(len(s.tenants) < maxTenants && b.advertised(s.world))
	copied := copyTenant(s, b, t, s.name("o"))
	s.tenants = append(s.tenants, copied)
	s.setName(copied, copied.name)
}

// restoreInPlace replaces a tenant's data, or one database. The command may be interrupted before the swap, and run again.
func restoreInPlace(s step) {
	b := choose(s, "backup", s.backups...)
	t := s.working(func(t *tenant) bool {
		return slices.Contains(b.active(s.world), t) && len(b.accounts[t].Possible) == 0 && t.restores < 7
	})
	next, arguments := b.accounts[t].Content, b.restoreCommand("--tenant", t.argument(), "--replace", "--ignore-limits")
	if database := choose(s, "database", append(next.Databases(), "all", "all")...); database != "all" {
		next, arguments = maps.Clone(t.Content), append(arguments, "--database", database)
		next[database] = b.accounts[t].Content[database]
	}
	interrupted := s.flag("interrupted")
	s.need(b.advertised(s.world))
	raiseLevel(s.world)
	if !interrupted || s.at().interrupted(1).try(arguments...).Exit != 0 {
		compare(s.world, "data", t, s.next(s.hosts()))
		b.checkMoment(s.world, s.must(arguments...))
	}
	t.undo, t.undoSince, t.Content, t.importing = t.Content.WithEach(model.Pause(time.Now())), time.Now(), next.Replacing(t.Content), nil
	if t.restores++; slices.Contains(arguments, "--database") {
		t.undo = nil
	}
	compare(s.world, "backup", t, s.next(s.hosts()))
}

// prepareRestore begins a restore in place as a program would, and abandons it. The tenant's data must not change.
func prepareRestore(s step) {
	t := s.working(func(t *tenant) bool { return t.restores < 7 })
	s.repair()
	call := func(route string, body any) []byte {
		r := s.call(s.next(s.hosts()), s.operator, "POST /admin/tenants/"+t.ID+route, body)
		if !r.OK() {
			s.fail("command", "%s of %s gets %s", route, t, r)
		}
		return r.Body
	}
	digest := func() any { return decode[object](s.world, call("/import", []byte{}))["digest"] } // without a piece, it only tells the state
	before := digest()
	empty := object{"name": model.DefaultDatabase, "digest": fmt.Sprintf("%032d", 0)}
	prepared := decode[types.Restore](s.world, call("/restores", object{"databases": []object{empty}, "ignore_limits": true}))
	s.must("tenant", "restores", "discard", t.argument(), fmt.Sprint(prepared.ID), "--yes")
	if after := digest(); after != before && !s.expiring {
		s.fail("data", "the digest of %s was %v before an abandoned restore, and is %v", t, before, after)
	}
}

func undoRestore(s step) {
	t := s.working(func(t *tenant) bool { return t.undo != nil })
	s.repair()
	s.must("tenant", "restores", "undo", t.argument(), "--ignore-limits")
	t.undo, t.undoSince, t.Content, t.importing = t.Content.WithEach(model.Pause(time.Now())), time.Now(), t.undo.Replacing(t.Content), nil
}

func discardRestore(s step) {
	t := s.working(func(t *tenant) bool { return t.restores > 0 })
	discardRestores(s.world, t.argument())
	t.restores, t.undo = 0, nil
}

func discardRestores(w *world, tenant string) {
	for _, r := range decode[types.RestoreList](w, w.must("tenant", "restores", "ls", tenant)).Restores {
		w.at().doneIf(apierror.ExitNotFound).must("tenant", "restores", "discard", tenant, fmt.Sprint(r.ID), "--yes")
	}
}
