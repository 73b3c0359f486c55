package simulation

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// expiryTime is the time within which deletion begins in a database that is in use.
const expiryTime = time.Minute

// addVisits gives a database an expiry rule and data that is due in seconds, in an hour and in weeks. It may pause the rule.
// Later steps bring the faults, moves and restores, and compare checks the laws.
func addVisits(s step) {
	s.repair()
	t, database := inDatabase(s, hasRoom(1), func(t *tenant) bool { return t.open == nil })
	addVisitsTo(s, t, database, s.flag("paused"))
}

func addVisitsTo(s step, t *tenant, database string, paused bool) {
	run := func(text string, change func(model.Database)) {
		apply(s.world, t, database, model.Statement{Query: text, Apply: change}, true)
	}
	s.expiring = true
	if !t.Content[database].HasRule() {
		run(model.TypeVisits, func(model.Database) {})
		run(model.ExpireRule, func(d model.Database) { d.Expiry.Visits = map[int]time.Time{} })
	}
	if paused {
		switchExpiry(s.world, t, database, "pause", func(d model.Database) { d.Expiry.ByHand = true })
		t.Content = t.Content.With(database, model.PauseExpiry(time.Now()))
	}
	var due []time.Time
	for _, span := range []time.Duration{time.Second, 12 * time.Second, 40 * time.Second, time.Hour, 40 * 24 * time.Hour} {
		due = append(due, time.Now().Add(span))
	}
	apply(s.world, t, database, model.Visit(s.firstKey(), due), true)
}

// resumeExpiry ends the pauses of all cells and of one database, in which all that is due must then go.
func resumeExpiry(s step) {
	s.repair()
	t := s.working(func(t *tenant) bool { return hasRules(t.Content) })
	database := choose(s, "database", filter(t.Content.Databases(), func(name string) bool { return t.Content[name].HasRule() })...)
	compare(s.world, "data", t, s.next(s.hosts()))
	resumeClusters(s)
	switchExpiry(s.world, t, database, "resume", endPause)

	now := time.Now()
	t.Content = t.Content.With(database, func(d model.Database) {
		maps.DeleteFunc(d.Expiry.Visits, func(_ int, due time.Time) bool { return due.Before(now) })
	})
	s.eventually("expiry", expiryTime, func() string {
		for _, key := range readVisits(s.world, t, s.next(t.cell.hosts), database) {
			if _, waits := t.Content[database].Expiry.Visits[key]; !waits {
				return fmt.Sprintf("the visit %d in %s of %s is due, and stays", key, database, t)
			}
		}
		return ""
	})
}

func endPause(d model.Database) { d.Expiry.PausedSince, d.Expiry.ByHand = time.Time{}, false }

// resumeClusters ends the pauses that a restore or a jump of time has caused in whole cells.
func resumeClusters(s step) {
	if s.wrongClock || s.allow(timeOfBackup, s.oldRestore) || s.allow(ageOfBackup, s.outages > expiryTime/2) {
		repairTime(s)
	}
	for _, c := range s.cells {
		s.at(c.hosts...).must("cluster", "expiry", "resume")
	}
	for _, t := range s.tenants {
		t.Content = t.Content.WithEach(func(d model.Database) {
			if !d.Expiry.ByHand {
				d.Expiry.PausedSince = time.Time{}
			}
		})
	}
}

// switchExpiry pauses or resumes a database, which costs no write.
func switchExpiry(w *world, t *tenant, database, procedure string, change func(model.Database)) {
	conclude(w, t, w.send(t, query(database, "CALL db.expiry."+procedure+"()")), t.Content.With(database, change))
}

func hasRules(c model.Content) bool {
	return slices.ContainsFunc(c.Databases(), func(name string) bool { return c[name].HasRule() })
}

func readVisits(w *world, t *tenant, at *site.Host, database string) (keys []int) {
	r := query(database, model.ListVisits)
	r.at = at
	o := w.send(t, r)
	if !o.OK() {
		w.fail("expiry", "%s cannot read its visits: %s", t, o)
	}
	for _, row := range decode[struct{ Rows [][]int }](w, o.Body).Rows {
		keys = append(keys, row[0])
	}
	return keys
}

// checkVisits checks that nothing was deleted early or during a pause, and that nothing has come back.
func checkVisits(w *world, t *tenant, at *site.Host) {
	var early time.Duration
	for name, d := range t.Content {
		if !d.HasRule() {
			continue
		}
		if w.allow(clocksAhead, w.clocksLed) {
			early = 24 * time.Hour
		}
		keys := readVisits(w, t, at, name)
		for key, due := range d.Expiry.Visits {
			if !slices.Contains(keys, key) && !d.Expiry.MayBeGone(key, time.Now(), early) {
				w.fail("expiry", "the visit %d in %s of %s is gone. It is due at %v, and expiry is paused since %v", key, name, t, due, d.Expiry.PausedSince)
			}
		}
		if i := slices.IndexFunc(keys, func(key int) bool { return d.Expiry.Visits[key].IsZero() }); i >= 0 {
			w.fail("expiry", "the visit %d in %s of %s has come back", keys[i], name, t)
		}
	}
}
