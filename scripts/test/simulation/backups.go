package simulation

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// archiveTime is the time within which an entry is in the archive. The log is uploaded every ten seconds.
const archiveTime = 11 * time.Second

// backup is a file or a moment of the archived log, and what the model held then.
type backup struct {
	name, kind string
	// source are the arguments that name it.
	source []string
	time   time.Time
	cell   *cell
	// accounts has the tenants that were certainly in the cell. If complete, there were no others, and the model was certain.
	accounts map[*tenant]model.Account
	complete bool

	// facts has all tenants of the service. The home's backup knows them if it is quiet: made without faults.
	facts map[*tenant]facts
	quiet bool
	// timeAhead says that cluster time was ahead of the clocks.
	timeAhead bool
	// forked says that the cell had been restored or recovered before.
	forked bool
	// number orders the backups, and moveCount is the world's at that time.
	number, moveCount int

	moves        map[*tenant]int
	level        uint32
	ownNodes     int
	member       bool
	cells        []*cell
	operatorKeys model.Keys
	checked      bool
}

func (b *backup) String() string { return b.name }

func takeBackup(s step) {
	s.need(len(s.backups) < maxBackups)
	c, kinds := choose(s, "cell", s.cells...), []string{"full", "full", "incremental", "export"}
	if s.scheduled {
		kinds = append(kinds, "moment", "moment", "moment")
	}
	s.backups = append(s.backups, createBackup(s, c, choose(s, "kind", kinds...)))
}

func createBackup(s step, c *cell, kind string) *backup {
	b := &backup{
		name: s.name("b"), kind: kind, time: time.Now(), cell: c, source: []string{s.path(s.unique("backup") + ".nxb")}, accounts: map[*tenant]model.Account{},
		level: s.level, ownNodes: s.ownNodes, member: c.member, cells: s.cells, operatorKeys: s.operatorKeys, complete: kind != "export", moves: map[*tenant]int{},
	}
	b.forked = c.restored || c.recovered
	tenants := s.tenants
	switch kind {
	case "full":
		s.at(c.hosts...).must("backup", "create", b.source[0])
	case "incremental":
		dir := c.dir + "-backups/"
		if _, err := os.Stat(dir); err != nil {
			s.repair()
			s.at(c.hosts...).must("backup", "create", dir)
		}
		time.Sleep(time.Second) // files are named by their time
		b.source[0] = decode[struct{ File string }](s.world, s.at(c.hosts...).must("backup", "create", dir, "--incremental")).File
	case "export":
		tenants = []*tenant{s.working(func(t *tenant) bool { return t.cell == c })}
		s.must("tenant", "export", tenants[0].argument(), b.source[0])
	case "moment":
		takeMoment(s, b)
	}
	b.facts, b.quiet, b.number, b.moveCount = map[*tenant]facts{}, !s.disturbed(), s.Number, s.moveCount
	for _, t := range tenants {
		b.facts[t] = factsOf(t)
		b.complete = b.complete && t.certain() && t.movingTo == nil
		if t.cell == c && t.movingTo == nil && !t.announced {
			then := t.Account
			then.Content = t.Content.WithEach(model.Pause(time.Now())) // as it is after any restore
			then.Possible = nil
			for _, possible := range t.Possible {
				then.Possible = append(then.Possible, possible.WithEach(model.Pause(time.Now())))
			}
			b.accounts[t], b.moves[t] = then, t.moves
		}
	}
	if kind == "moment" {
		markTime(s.world, c)
	}
	return b
}

// takeMoment notes the true time, also while the cell's clocks are wrong.
func takeMoment(s step, b *backup) {
	if s.stepIsUnmeasured() {
		s.repair()
	}
	s.omit(smallClockStep, s.unmeasuredStep && time.Since(s.wrongUntil) <= slightlyAhead)
	markTime(s.world, b.cell)
	time.Sleep(5 * time.Millisecond)
	b.time = time.Now()
	b.source = []string{b.cell.settings["backup.target"], "--to", b.moment()}
	time.Sleep(5 * time.Millisecond)
}

func (b *backup) moment() string { return b.time.UTC().Format("2006-01-02T15:04:05.000Z") }

// markTime writes in a cell, so that a restore which ends before or after this gives other data.
func markTime(w *world, c *cell) {
	if tenants := filter(w.tenantsIn(c), (*tenant).works); len(tenants) > 0 && (!w.disturbed() || w.faults["clock"] && len(w.faults) == 1) {
		apply(w, tenants[0], model.DefaultDatabase, model.Update(1), true)
	}
}

// checkMoment checks the time that the restore of a tenant reports.
func (b *backup) checkMoment(w *world, output []byte) {
	if reported := decode[struct{ Time string }](w, output).Time; b.kind == "moment" && reported != b.moment() {
		w.fail("backup", "the restore of %s reports the moment %s, want %s", b, reported, b.moment())
	}
}

// advertised reports whether a backup must restore: a file always, a moment if "backup list" includes it. Only an unmeasured
// step of a clock may make it ambiguous. It ends all faults.
func (b *backup) advertised(w *world) bool {
	if w.repair(); b.kind != "moment" {
		return true
	}
	time.Sleep(time.Until(b.time.Add(archiveTime)))
	// Only the first entry after a clock's correction measures that, and an idle leader writes one within five seconds.
	time.Sleep(time.Until(w.wrongUntil.Add(16 * time.Second)))
	if age := time.Since(b.time); (w.pruning && age > 90*time.Second || age > 72*time.Hour) && slices.Contains(w.cells, b.cell) {
		return false // it may be pruned before the restore reads it
	}
	type listed struct {
		Time  time.Time
		Until time.Time `json:"restorable_until"`
	}
	list := decode[struct{ Backups []listed }](w, w.offline("", "backup", "list", b.source[0]))
	return slices.ContainsFunc(list.Backups, func(l listed) bool { return l.Time.Before(b.time) && l.Until.After(b.time) }) &&
		!w.allow(ambiguousMoment, w.unmeasuredStep && strings.Contains(terminal{w: w}.try(append([]string{"backup", "verify"}, b.source...)...).String(), "is ambiguous"))
}

func (b *backup) restoreCommand(arguments ...string) []string {
	if b.kind == "export" {
		return slices.Concat([]string{"tenant", "import"}, b.source, arguments)
	}
	return slices.Concat([]string{"backup", "restore"}, b.source, arguments)
}

// active returns the tenants that worked at the time of the backup, and still exist.
func (b *backup) active(w *world) []*tenant {
	return filter(w.tenants, func(t *tenant) bool {
		return b.accounts[t].Status == model.Active && t.Status != model.Deleted && t.ID == b.accounts[t].ID
	})
}

// checkBackup restores a backup as a cluster, and one of its tenants.
func checkBackup(s step, b *backup) {
	if b.checked = true; b.kind != "export" {
		openBeside(s, b, false).destroy()
	}
	if tenants := b.active(s.world); len(tenants) > 0 {
		copyTenant(s, b, tenants[s.serial%len(tenants)], s.unique("copy"))
	}
}

func restoreBeside(s step) {
	b, standalone := choose(s, "backup", filter(s.backups, func(b *backup) bool { return b.kind != "export" })...), s.flag("standalone")
	s.need(b.advertised(s.world))
	s.offline("", append([]string{"backup", "verify"}, b.source...)...)
	openBeside(s, b, standalone).destroy()
}

// openBeside restores a backup as a node that has no contact with the service or the hub, and compares its tenants.
func openBeside(s step, b *backup, standalone bool) (c *cell) {
	if standalone {
		c = &cell{dir: s.path(s.unique("standalone")), settings: map[string]string{"mode": "standalone", "auth.required": "true"}}
		h := c.addHost(s, s.name("n"))
		s.offline("", b.restoreCommand("--data", h.Dir, "--standalone")...)
		c.ownKey = readKey(s.world, h.Dir)
	} else {
		c = createCluster(s, "beside", 1, b.restoreCommand()...)
		clear(c.settings)
	}
	c.hosts[0].Partition(-1)
	startCluster(s.world, c)
	operator := s.at(c.hosts...).as(c.ownKey)
	if b.member && !standalone {
		operator.must("cell", "leave", "--force")
	}
	for _, t := range b.active(s.world) {
		then := &tenant{name: fmt.Sprintf("%s of the %s backup %s", t, b.kind, b), Account: b.accounts[t]}
		if s.allow(laterSuspension, b.kind == "moment" && t.suspendedAt.After(b.time)) {
			operator.must("tenant", "resume", t.argument())
		}
		if !strings.HasPrefix(then.Keys[0].Text, "nx_") { // only the hub knows that key
			then.Keys = model.Keys{issuedKey(s.world, "first", operator.must("key", "create", "--name", "first", "--tenant", t.argument()))}
		}
		compare(s.world, "backup", then, c.hosts...)
	}
	return c
}
