package simulation

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

func (w *world) disturbed() bool { return len(w.faults) > 0 }

// victims chooses a node, or all nodes of a cell.
func victims(s step) []*site.Host {
	c := choose(s, "cell", s.cells...)
	if len(c.hosts) == 1 || choose(s, "all", false, false, true) {
		return c.hosts
	}
	return []*site.Host{choose(s, "node", c.hosts...)}
}

// crash ends nodes, at once or during the next steps.
func crash(s step) {
	hosts, how := victims(s), choose(s, "how", "kill", "power", "power", "terminate")
	delay := time.Duration(choose(s, "after_hops", 0, 0, 1, 2, 3, 5, 8, 13, 40))*s.latency + s.latency/2
	s.faults["crash"] = true
	s.crashes.Go(func() {
		time.Sleep(delay)
		s.logf("%s %v", how, hosts)
		var err error
		if how != "terminate" {
			err = s.site.Crash(how == "power", hosts...)
		}
		for _, h := range hosts {
			err = errors.Join(err, h.Terminate())
		}
		if err != nil {
			panic(err)
		}
	})
}

// restart starts the nodes that are down, and leaves the other faults.
func restart(s step) {
	s.need(s.faults["crash"] && !s.faults["disk"])
	s.crashes.Wait()
	for _, h := range s.hosts() {
		s.check(h.Start())
	}
}

func cut(s step) {
	s.need(len(s.hosts()) > 1)
	for _, h := range victims(s) {
		h.Partition(s.Number)
	}
	s.faults["cut"] = true
}

func freeze(s step) {
	s.need(len(s.hosts()) > 1 && !s.faults["freeze"])
	choose(s, "node", s.hosts()...).Freeze(true)
	s.faults["freeze"] = true
}

func slowLinks(s step) {
	s.site.SetLatency(choose(s, "latency", 30*time.Millisecond, 150*time.Millisecond))
	s.faults["slow"] = true
}

const slightlyAhead = 3 * time.Second

func stepClock(s step) {
	const decade = 3650 * 24 * time.Hour
	hosts, ahead := victims(s), choose(s, "by", -decade, -24*time.Hour, -time.Minute, slightlyAhead, time.Minute, time.Hour, 24*time.Hour, decade)
	for _, h := range hosts {
		h.SetClock(ahead)
	}
	if s.allow(firstAgreement, ahead > 0 && time.Since(s.lastFounding) < 2*time.Second) {
		s.wrongStart = true
	}
	s.faults["clock"], s.wrongClock = true, true
	whole := slices.ContainsFunc(s.cells, func(c *cell) bool { return len(c.hosts) == len(hosts) && c.hosts[0] == hosts[0] })
	s.clocksLed = s.clocksLed || ahead > 0
	s.unmeasuredStep = s.unmeasuredStep || !whole || s.stepIsUnmeasured()
}

// stepIsUnmeasured reports whether a clock is wrong while another fault may end a term.
func (w *world) stepIsUnmeasured() bool {
	return w.faults["clock"] && (len(w.faults) > 1 || w.unmeasuredStep)
}

// correctClock lets a cell believe fast clocks, as after an hour or from its first start on, and then corrects them. Cluster time
// stays ahead, while the cell writes and a moment is noted.
func correctClock(s step) {
	const ahead = 3 * time.Minute
	c := choose(s, "cell", s.cells...)
	s.repair()
	soon := time.Now().Add(10 * time.Minute) // keys and months would end early
	endsSoon := func(k model.Key) bool { return !k.Ended(time.Now()) && !k.Works(soon) }
	s.need(s.scheduled && len(s.backups) < maxBackups && soon.Month() == time.Now().Month() && !slices.ContainsFunc(s.operatorKeys, endsSoon) &&
		!slices.ContainsFunc(s.tenants, func(t *tenant) bool { return slices.ContainsFunc(t.Keys, endsSoon) }))
	for _, h := range c.hosts {
		h.SetClock(ahead)
	}
	s.wrongClock, s.clocksLed = true, true
	time.Sleep(2 * spreadTime)
	s.at(c.hosts...).must("cluster", "repair-time", "--yes")
	for _, h := range c.hosts {
		h.SetClock(0)
	}
	defer s.at(c.hosts...).must("cluster", "repair-time", "--yes")
	time.Sleep(2 * spreadTime)
	if s.flag("restart") {
		s.check(s.site.Crash(false, c.hosts...))
		startCluster(s.world, c)
	}
	b := createBackup(s, c, "moment")
	b.timeAhead, s.backups = true, append(s.backups, b)
	s.wrongUntil = time.Now()
}

// passDays stops the whole service for days or months.
func passDays(s step) {
	days := time.Duration(choose(s, "days", 2, 31, 120)) * 24 * time.Hour
	s.repair()
	checkUsage(s.world)
	for _, h := range s.hosts() {
		s.check(h.Terminate())
	}
	time.Sleep(days)
	s.report.Stopped += days
	for _, t := range s.tenants {
		t.announced = true
		if t.importing != nil && time.Since(t.importing.began) > 6*24*time.Hour {
			t.importing = nil
		}
		if time.Since(t.undoSince) > 7*24*time.Hour {
			t.undo = nil
		}
	}
	s.faults["crash"] = true
	s.repair()
	setClusterTime(s) // an hour of running nodes would take minutes
	checkMonth(s.world)
	checkErasure(s.world)
}

func repairTime(s step) {
	if s.repair(); s.report.Stopped > 0 { // cluster time may lag by months, whose usage is not kept beyond the repair
		checkUsage(s.world)
	}
	setClusterTime(s)
}

func setClusterTime(s step) {
	for _, c := range s.cells {
		s.at(c.hosts...).must("cluster", "repair-time", "--yes")
	}
}

// repair ends all faults, and waits until everything that was begun has ended and the model is certain.
func (w *world) repair() {
	if w.disturbed() {
		w.crashes.Wait()
		w.logf("REPAIR %v", slices.Sorted(maps.Keys(w.faults)))
		w.site.SetLatency(w.latency)
		if w.faults["hub"] {
			w.hub.call(serviceKey, "POST /dev/faults", object{})
		}
		for _, h := range w.hosts() {
			h.ResumeDisk()
			h.Freeze(false)
			h.Partition(0)
			h.SetClock(0)
			h.FreeDisk()
		}
		for _, h := range w.hosts() {
			w.check(h.Start())
		}
		if w.faults["clock"] {
			w.unmeasuredStep, w.wrongUntil = w.stepIsUnmeasured(), time.Now()
		}
		clear(w.faults)
		time.Sleep(max(spreadTime, time.Until(w.lockedUntil)))
		awaitSound(w)
		for _, t := range w.tenants {
			awaitMove(w, t, true)
		}
	}
	for _, t := range w.tenants {
		if awaitMove(w, t, false); t.announced {
			awaitAccount(w, t)
		}
		if len(t.Possible) > 0 {
			compare(w, "data", t, w.hosts()...)
		}
	}
}
