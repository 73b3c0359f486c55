package simulation

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// copyTenant restores a tenant under a new name, and compares it.
func copyTenant(s step, b *backup, t *tenant, name string) *tenant {
	s.must(b.restoreCommand("--tenant", t.argument(), "--name", name)...)
	copied, then := newTenant(name), b.accounts[t]
	copied.Plan, copied.Content, copied.Possible = s.current(then.Plan), then.Content, then.Possible
	copied.copied = t.copied || t.user != ""
	adopt(s.world, copied)
	if t.cell == b.cell && t.cell.dedicated && !copied.cell.dedicated {
		s.fail("placement", "%s is in the dedicated cell %s, and its copy in %s", t, t.cell, copied.cell)
	}
	compare(s.world, "backup", copied, s.next(s.hosts()))
	return copied
}

func restoreCopy(s step) {
	b := choose(s, "backup", s.backups...)
	t := choose(s, "tenant", b.copyable(s.world)...)
	s.need(len(s.tenants) < maxTenants && b.advertised(s.world))
	s.tenants = append(s.tenants, copyTenant(s, b, t, s.name("o")))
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
	if !interrupted || s.at().interrupted(1).try(arguments...).Exit != 0 {
		compare(s.world, "data", t, s.next(s.hosts()))
		s.must(arguments...)
	}
	t.undo, t.undoSince, t.Content, t.importing = t.Content, time.Now(), next, nil
	if t.restores++; slices.Contains(arguments, "--database") {
		t.undo = nil
	}
	compare(s.world, "backup", t, s.next(s.hosts()))
}

func undoRestore(s step) {
	t := s.working(func(t *tenant) bool { return t.undo != nil })
	s.repair()
	s.must("tenant", "restores", "undo", t.argument(), "--ignore-limits")
	t.undo, t.undoSince, t.Content, t.importing = t.Content, time.Now(), t.undo, nil
}

func discardRestore(s step) {
	t := s.working(func(t *tenant) bool { return t.restores > 0 })
	discardRestores(s.world, t.argument())
	t.restores, t.undo = 0, nil
}

func discardRestores(w *world, tenant string) {
	for _, r := range decode[types.RestoreList](w, w.must("tenant", "restores", "ls", tenant)).Restores {
		w.at().doneIf(refusal.ExitNotFound).must("tenant", "restores", "discard", tenant, fmt.Sprint(r.ID), "--yes")
	}
}

// restoreCell loses a cell, and replaces it from a backup as docs/CELLS.md says.
func restoreCell(s step) {
	b := choose(s, "backup", filter(s.backups, func(b *backup) bool { return b.complete && slices.Contains(s.cells, b.cell) })...)
	c, isHome := b.cell, b.cell == s.cells[0]
	s.need(b.advertised(s.world))
	if s.hub != nil && s.hub.published { // a suspension since the backup counts again only while the hub answers about another user
		suspended := func(t *tenant) bool { return t.user != "" && t.cell == c && t.Status != model.Active }
		confirms := func(t *tenant) bool {
			return t.user != "" && t.works() && (t.cell != c || b.accounts[t].Status == model.Active)
		}
		s.need(!slices.ContainsFunc(s.tenants, suspended) || slices.ContainsFunc(s.tenants, confirms))
	}
	checkUsage(s.world)
	checkPlans(s.world)
	c.destroy()
	restored := createCluster(s, c.name, choose(s, "nodes", 1, 1, 3), b.restoreCommand()...)
	restored.member, restored.dedicated = b.member, c.dedicated
	*c = *restored
	startCluster(s.world, c)
	// Other backups of the cell belong to a history that has ended.
	s.backups = filter(s.backups, func(other *backup) bool { return other.cell != c })
	if isHome {
		s.level, s.operatorKeys = b.level, unchanged(s.operatorKeys, b.operatorKeys)
		if len(s.cells) == 1 { // other cells have the newer plans
			s.ownNodes = b.ownNodes
		}
		rejoinHome(s.world, b)
	} else {
		joinCell(s.world, c, "--replace")
	}
	tenants := resolveLosses(s.world, b)
	awaitSound(s.world)
	for _, t := range tenants {
		rollBack(s.world, b, t)
	}
	checkOwners(s.world)
	s.repair()
}

// rejoinHome connects the cells with a restored home, and removes those that have gone since its backup.
func rejoinHome(w *world, b *backup) {
	home := w.at(w.cells[0].hosts...)
	if w.level < newest && (len(w.cells) > 1 || w.hub != nil) { // as docs/UPGRADE.md says
		home.must("upgrade", "finalize")
		w.level = newest
	}
	for _, c := range b.cells {
		if !slices.Contains(w.cells, c) {
			home.must("cell", "remove", c.name, "--force")
		}
	}
	for _, c := range w.cells[1:] {
		time.Sleep(3 * time.Second) // the operator types
		joinCell(w, c, "--replace")
	}
}

// unchanged returns the keys about which a restore has no news.
func unchanged(now, then model.Keys) model.Keys {
	return filter(now, func(k model.Key) bool { return k.FromHub || slices.Contains(then, k) })
}

// rollBack sets a tenant to what it is after a restore of a cell.
func rollBack(w *world, b *backup, t *tenant) {
	then, held := b.accounts[t]
	switch {
	case t.cell != b.cell && !(held && (t.Status == model.Deleted || t.ID != then.ID)):
	case !held || t.ID != then.ID || t.Status == model.Deleted || then.Status == model.Deleted || t.user != "" && w.hub.published && t.Status != model.Active:
		w.forget(t)
	default:
		rollBackTo(w, t, then)
	}
}

func rollBackTo(w *world, t *tenant, then model.Account) {
	if t.user == "" {
		t.Status, t.Plan = then.Status, w.current(then.Plan)
	}
	t.Content, t.Keys = then.Content, unchanged(t.Keys, then.Keys)
	t.announced, t.unmetered, t.open, t.importing, t.undo = true, t.user == "" || w.hub.published, nil, nil, nil
	clear(t.months)
	t.restores = len(decode[types.RestoreList](w, w.must("tenant", "restores", "ls", t.argument())).Restores)
}
