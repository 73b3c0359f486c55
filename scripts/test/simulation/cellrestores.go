package simulation

import (
	"math"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// facts is what the directory remembers of a tenant, so that no restore of its cell undoes it.
type facts struct {
	name    string
	deleted bool
	ended   model.Keys
	// status is "" unless the home survives, and the restored cell has told it of every suspension and resumption.
	status string
}

func factsOf(t *tenant) facts {
	return facts{name: t.serviceName, deleted: t.Status == model.Deleted, ended: filter(t.Keys, func(k model.Key) bool { return k.Ended(time.Now()) })}
}

// restoration is the backups from which cells are restored together. Either may be nil.
type restoration struct {
	home, other *backup
	// returns says that a deleted tenant is imported. The service may have forgotten its newer keys.
	returns bool
}

func (r restoration) backups() []*backup { return without([]*backup{r.home, r.other}, nil) }

func (r restoration) hasMoment() bool {
	return slices.ContainsFunc(r.backups(), func(b *backup) bool { return b.kind == "moment" })
}

// keepsLaterDeletions reports whether the home goes back to a moment, so that its archive has every cell's deletions.
func (r restoration) keepsLaterDeletions() bool { return r.home != nil && r.home.kind == "moment" }

// now is after the number of every backup.
const now = math.MaxInt

// newestFacts returns the newest that the home or the tenant's cell knows after the restore, and the number of the backup that has them.
func (r restoration) newestFacts(t *tenant) (newest facts, since int) {
	if r.home == nil || t.cell != r.home.cell && (r.other == nil || t.cell != r.other.cell) {
		if newest = factsOf(t); r.home == nil {
			newest.status = t.Status
		}
		return newest, now
	}
	for _, b := range r.backups() {
		if known, has := b.facts[t]; has && b.number > since && (b == r.home || b.cell == t.cell) {
			newest, since = known, b.number
		}
	}
	return newest, since
}

func restorable(w *world) []*backup {
	return filter(w.backups, func(b *backup) bool { return b.complete && slices.Contains(w.cells, b.cell) })
}

// restoreCell loses a cell, and replaces it from a backup as docs/CELLS.md says.
func restoreCell(s step) {
	if b := choose(s, "backup", restorable(s.world)...); b.cell == s.cells[0] {
		restore(s, restoration{home: b})
	} else {
		restore(s, restoration{other: b})
	}
}

// restoreBoth loses the home and another cell. If only one of them has a backup, the other makes one first.
func restoreBoth(s step) {
	s.repair()
	// The model does not tell which moves two backups know of.
	usable := filter(restorable(s.world), func(b *backup) bool { return b.quiet && b.moveCount == s.moveCount && slices.Equal(b.cells, s.cells) })
	first := choose(s, "backup", usable...)
	others := s.cells[:1]
	if first.cell == s.cells[0] {
		others = s.cells[1:]
	}
	c := choose(s, "cell", others...)
	var second *backup
	if existing := filter(usable, func(b *backup) bool { return b.cell == c }); len(existing) > 0 {
		second = choose(s, "second", existing...)
	} else {
		second = createBackup(s, c, "full")
	}
	if c == s.cells[0] {
		first, second = second, first
	}
	restore(s, restoration{home: first, other: second})
}

func restore(s step, r restoration) {
	s.oldRestore = s.oldRestore || s.report.Stopped > 0
	for _, b := range r.backups() {
		s.need(b.advertised(s.world))
		s.omit(onlyUser, !hubCanConfirm(s.world, r, b))
	}
	if r.keepsLaterDeletions() {
		time.Sleep(archiveTime)
	}
	checkUsage(s.world)
	checkPlans(s.world)
	for _, b := range r.backups() {
		b.cell.destroy()
	}
	nodes := choose(s, "nodes", 1, 1, 3)
	for _, b := range r.backups() {
		restored := createCluster(s, b.cell.name, nodes, b.restoreCommand()...)
		restored.member, restored.dedicated = b.member, b.cell.dedicated
		restored.restored = true
		s.outages += time.Since(b.time)
		*b.cell = *restored
		startCluster(s.world, b.cell)
		if b.timeAhead { // as the doctor asks
			s.at(b.cell.hosts...).as(b.cell.ownKey).must("cluster", "repair-time", "--yes")
		}
		// Other backups of the cell belong to a history that has ended.
		s.backups = filter(s.backups, func(other *backup) bool { return other.cell != b.cell })
	}
	var written []*backup
	if rollBackOperatorKeys(s.world, r); r.home == nil {
		joinCell(s.world, r.other.cell, "--replace")
	} else {
		s.level = newest
		if len(s.cells) == len(r.backups()) { // other cells have the newer plans
			s.ownNodes = slices.MaxFunc(r.backups(), func(a, b *backup) int { return a.number - b.number }).ownNodes
		}
		written = writeOutdatedCopies(s, r)
		rejoinHome(s.world, r.home)
		exportOutdatedCopies(s, written)
	}
	s.moveCount++ // what older backups know of other cells is outdated
	reconcile(s, r)
	importOutdatedCopies(s, written)
}

// hubCanConfirm is false if a suspension since a backup would not count again: the published hub must answer about another user.
func hubCanConfirm(w *world, r restoration, b *backup) bool {
	suspended := func(t *tenant) bool { return t.user != "" && t.cell == b.cell && t.Status != model.Active }
	confirms := func(t *tenant) bool {
		return t.user != "" && t.works() && !slices.ContainsFunc(r.backups(), func(b *backup) bool { return t.cell == b.cell && b.accounts[t].Status != model.Active })
	}
	return w.hub == nil || !w.hub.published || !slices.ContainsFunc(w.tenants, suspended) || slices.ContainsFunc(w.tenants, confirms)
}

// reconcile takes the operator's decisions after a restore, and checks who reaches which data.
func reconcile(s step, r restoration) {
	w := s.world
	awaitCells(w)
	deleteStranded(w)
	discardForgottenStays(w, r)
	for _, b := range r.backups() {
		for _, t := range resolveLosses(s, r, b) {
			rollBack(w, r, b, t)
		}
	}
	for _, b := range r.backups() {
		discardFenced(w, b)
	}
	resolveNames(w, r)
	awaitSound(w)
	checkOwners(w)
	checkNames(w)
	w.repair()
	checkKeys(w)
	for _, t := range filter(w.tenants, (*tenant).works) {
		compare(w, "backup", t, w.next(w.hosts()))
	}
}

// rejoinHome connects the cells with a restored home, and removes those that have gone since its backup.
func rejoinHome(w *world, b *backup) {
	home := w.at(w.cells[0].hosts...)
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
	return filter(now, func(k model.Key) bool { return k.FromHub || k.EndedAtHub || slices.Contains(then, k) })
}

// rollBack sets a tenant to what it is after a restore of a cell.
func rollBack(w *world, r restoration, b *backup, t *tenant) {
	then, held := b.accounts[t]
	newest, _ := r.newestFacts(t)
	switch {
	case t.user == "" && t.Status == model.Deleted && r.keepsLaterDeletions():
	case t.user == "" && t.Status == model.Deleted && newest.deleted && (r.home == nil || t.cell != r.home.cell && slices.Contains(w.cells, t.cell)):
		// It stays deleted.
	case t.Status == model.Deleted && r.home != nil && !r.home.facts[t].deleted && !slices.Contains(w.cells, t.cell):
		w.forget(unknownDeletion, t)
	case t.cell != b.cell && !(held && (t.Status == model.Deleted || t.ID != then.ID)):
	case !held || t.ID != then.ID || t.Status == model.Deleted || then.Status == model.Deleted || t.user != "" && w.hub.published && t.Status != model.Active:
		w.forget(afterBackup, t)
	default:
		rollBackTo(w, r, t, then, newest)
	}
}

// restoredStatus returns a tenant's status after a restore. Unless the home has certainly seen its last change, a surviving cell or
// the home's backup may know a later one than the tenant's own backup.
func restoredStatus(w *world, r restoration, t *tenant, newest facts) string {
	if newest.status != "" {
		return newest.status
	}
	shown := decode[types.Tenant](w, w.must("tenant", "show", "id:"+t.ID)).Status
	if shown != t.Status && !slices.ContainsFunc(r.backups(), func(b *backup) bool { return b.accounts[t].Status == shown }) {
		w.fail("backup", "%s is %s after a restore, which it was neither before nor in a backup", t, shown)
	}
	return shown
}

func rollBackTo(w *world, r restoration, t *tenant, then model.Account, newest facts) {
	if t.user == "" {
		t.Status, t.Plan = restoredStatus(w, r, t, newest), w.current(then.Plan)
	}
	if r.home == nil && !r.returns { // the home has the keys that are newer than the file
		then.Keys = slices.Concat(then.Keys, filter(t.Keys, func(k model.Key) bool { return k.Parent == "" && !k.Temporary }))
	}
	t.Content, t.Keys = then.Content, unchanged(t.Keys, slices.Concat(then.Keys, newest.ended))
	t.announced, t.open, t.importing, t.undo = true, nil, nil, nil
	t.unmetered = w.allow(usageOfBackup, t.user == "" || w.hub.published)
	clear(t.months)
	t.restores = len(w.restoresOf(t))
}
