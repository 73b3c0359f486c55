package simulation

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

var (
	lostTenants     = regexp.MustCompile(`has lost \d+ tenants?: ([t0-9 ]+)`)
	strandedTenants = regexp.MustCompile(`removed cells have lost \d+ tenants?: ([t0-9 ]+)`)
	divergedCopies  = regexp.MustCompile(`keeps diverged copies.* of \d+ tenants?: ([t0-9 ]+)`)
)

// namedByDoctor returns the ids in a finding about a cell.
func namedByDoctor(w *world, c *cell, finding *regexp.Regexp) []string {
	for _, complaint := range complaints(w, c, w.next(c.hosts)) {
		if match := finding.FindStringSubmatch(complaint); match != nil && strings.Contains(complaint, ": "+c.name+" ") {
			return strings.Fields(match[1])
		}
	}
	return nil
}

// awaitCells waits until every cell has compared its tenants with the directory.
func awaitCells(w *world) {
	w.eventually("progress", recoveryTime, func() string {
		for _, listed := range decode[types.CellList](w, w.at(w.cells[0].hosts...).must("cell", "ls")).Cells {
			if listed.Condition != "ready" {
				return listed.Name + " is " + listed.Condition + ": " + listed.Next
			}
		}
		return ""
	})
	time.Sleep(5 * hubPoll)
}

// discardFenced gives up the copies that a restored cell has fenced. None may be that of a tenant which exists, unless the tenant
// has moved away from a cell that had forked before its backup: that cell cannot tell whether the move took its writes along.
func discardFenced(w *world, b *backup) {
	c := b.cell
	for _, id := range namedByDoctor(w, c, divergedCopies) {
		exists := func(t *tenant) bool { return t.ID == id && t.Status != model.Deleted && (t.cell == c || !b.forked) }
		if slices.ContainsFunc(w.tenants, exists) {
			w.fail("fence", "the restored cell %s has fenced the tenant %s, which was not deleted", c, id)
		}
		w.must("cell", "discard", c.name, "--yes", id)
	}
}

// deleteStranded deletes the tenants that were lost with removed cells. The model must have none of them in another cell than the home,
// which alone can lose a move by a restore.
func deleteStranded(w *world) {
	time.Sleep(spreadTime)
	match := strandedTenants.FindStringSubmatch(strings.Join(complaints(w, w.cells[0], w.next(w.cells[0].hosts)), ";"))
	if match == nil {
		return
	}
	for id := range strings.FieldsSeq(match[1]) {
		if at := slices.IndexFunc(w.tenants, func(t *tenant) bool { return t.ID == id && t.Status != model.Deleted }); at >= 0 {
			if t := w.tenants[at]; !t.cell.restored {
				w.fail("lost", "%s is in %s, and is reported as lost with a removed cell", t, t.cell)
			}
			w.forget(lostCell, w.tenants[at])
		}
		w.must("tenant", "delete", "id:"+id, "--yes")
	}
	time.Sleep(spreadTime)
}

// discardForgottenStays gives up the tenants that other cells report as lost after a restore of the home. Such a cell must have been
// restored after the tenant had left it, so that nobody remembers that move.
func discardForgottenStays(w *world, r restoration) {
	for _, c := range w.cells[1:] {
		if r.home == nil || r.other != nil && c == r.other.cell {
			continue
		}
		for _, id := range namedByDoctor(w, c, lostTenants) {
			at := slices.IndexFunc(w.tenants, func(t *tenant) bool { return t.ID == id })
			if !c.restored || at >= 0 && w.tenants[at].cell != r.home.cell && w.tenants[at].works() {
				w.fail("lost", "%s has lost %s through a restore of the home", c, id)
			}
			if at >= 0 {
				w.forget(lostTenant, w.tenants[at])
			}
			w.must("tenant", "delete", "id:"+id, "--yes")
		}
	}
}

// resolveLosses checks which tenants a restored cell has lost. It restores those that another backup has, gives up the others, and
// returns the tenants that were not lost.
func resolveLosses(s step, r restoration, restored *backup) (others []*tenant) {
	w, c := s.world, restored.cell
	lost := namedByDoctor(w, c, lostTenants)
	for _, t := range w.tenants {
		then, held := restored.accounts[t]
		held = held && (then.Status != model.Deleted || t.Status == model.Deleted || t.user != "") // or it has returned since
		earlierStay := held && t.cell == c && restored.moves[t] != t.moves && slices.Contains(lost, t.ID)
		if held = held && !earlierStay; earlierStay && slices.Contains(namedByDoctor(w, c, divergedCopies), t.ID) {
			w.must("cell", "discard", c.name, "--yes", t.ID)
		}
		if held && t.cell == c && t.works() && r.home == nil && restored.moves[t] != t.moves {
			w.fail("lost", "the restored cell %s serves its copy of %s from an earlier stay", c, t)
		}
		missing, marked := t.cell == c && !held, slices.Contains(lost, t.ID)
		// The home's own losses are known only to the cells from which they came.
		newest, since := r.newestFacts(t)
		if marked && !missing || missing && !marked && t.works() && c != w.cells[0] && since != 0 {
			w.fail("lost", "%s (%s) is in %s, and the restored cell %s has lost %v", t, t.ID, t.cell, c, lost)
		}
		if !marked {
			others = append(others, t)
		} else if t.works() && restoreLost(s, r, t, newest) {
			lost = without(lost, t.ID)
		} else {
			w.forget(lostTenant, t)
		}
	}
	for _, id := range lost {
		w.must("tenant", "delete", "id:"+id, "--yes")
	}
	return others
}

// checkWithheld checks that neither a client nor an export gets anything of a lost tenant.
func checkWithheld(w *world, t *tenant) {
	if lines, o := readLines(w, t, w.next(w.hosts())); o.OK() {
		w.fail("lost", "%s is lost, and is served as %q", t, lines)
	}
	if result := w.at().try("tenant", "export", "id:"+t.ID, w.path(w.unique("part"))); result.Exit == 0 {
		w.fail("lost", "%s is lost, and was exported", t)
	}
}

func restoreLost(s step, r restoration, t *tenant, newest facts) bool {
	w := s.world
	checkWithheld(w, t)
	files := filter(w.backups, func(b *backup) bool {
		then := b.accounts[t]
		return b.kind != "moment" && slices.Contains(b.active(w), t) && then.ID == t.ID && then.Status == model.Active && len(then.Possible) == 0
	})
	if len(files) == 0 {
		return false
	}
	file := files[s.Number%len(files)]
	then, arguments := file.accounts[t], file.restoreCommand("--tenant", t.argument(), "--same-tenant", "--reuse-name")
	newest.ended = slices.Concat(newest.ended, revokeLostKey(w, r, t, then.Keys))
	if !slices.Contains(w.cells, t.cell) && t.cell.dedicated {
		arguments = append(arguments, "--cell", w.cells[0].name)
	}
	bringBack(s, t, arguments)
	then.Keys = filter(then.Keys, func(k model.Key) bool { return k.Parent == "" && !k.Temporary }) // their parents derive new ones
	rollBackTo(w, r, t, then, newest)
	time.Sleep(spreadTime)
	compare(w, "lost", t, w.hosts()...)
	return true
}

// revokeLostKey revokes a spare key that a lost tenant has in a backup, unless the home was restored too. It returns the keys that the
// import must leave out.
func revokeLostKey(w *world, r restoration, t *tenant, backedUp model.Keys) model.Keys {
	spare := filter(lasting(t.Keys), func(k model.Key) bool { return !k.FromHub && k.Parent == "" && slices.Contains(backedUp, k) })
	if r.home != nil || len(spare) < 2 {
		return nil
	}
	w.must("key", "revoke", spare[1].ID)
	t.Keys = t.Keys.Ending(spare[1].Name, time.Now(), time.Now())
	return filter(t.Keys, func(k model.Key) bool { return k.Name == spare[1].Name })
}
