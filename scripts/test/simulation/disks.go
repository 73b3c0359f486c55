package simulation

import (
	"bytes"
	"fmt"
	"time"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
)

// disturbDisk lets another program fill a disk, or stalls the disks of some nodes for a while.
func disturbDisk(s step) {
	if choose(s, "fault", "full", "stall") == "stall" {
		length := choose(s, "for", 4*time.Second, 8*time.Second, 20*time.Second)
		for _, h := range victims(s) {
			h.HangDisk(site.Hang{Log: true}, length)
		}
		s.faults["stall"] = true
		return
	}
	if h, free := choose(s, "node", s.hosts()...), choose[uint64](s, "free", 0, site.ReserveBytes/4); s.onTheClock {
		h.LimitDisk(int64(free) - site.ReserveBytes) // it takes the room of the ballast too
	} else {
		h.ReportFree(free)
	}
	s.faults["disk"] = true
}

// hangingCalls are the calls that may hang together.
var hangingCalls = map[string][]files.Op{
	"measure": {files.Measure},
	"syncs":   {files.Sync, files.Update, files.Measure},
	"writes":  {files.Write, files.Allocate, files.Truncate, files.Update},
	"names":   {files.Create, files.Open, files.Rename, files.Link, files.Remove, files.RemoveAll, files.Mkdir, files.List, files.Stat},
	"all": {files.Open, files.Create, files.Read, files.Write, files.Allocate, files.Truncate, files.Sync, files.WriteBack, files.Map, files.Close,
		files.Update, files.Rename, files.Link, files.Remove, files.RemoveAll, files.Mkdir, files.List, files.Stat, files.Measure},
}

// chooseHang returns calls that hold no mutex, or on the real clock any.
func chooseHang(s step) site.Hang {
	if !s.onTheClock {
		return site.Hang{Log: s.flag("log"), Ops: hangingCalls[choose(s, "calls", "measure", "measure", "none")]}
	}
	calls := choose(s, "calls", "all", "all", "syncs", "writes", "names")
	return site.Hang{Ops: hangingCalls[calls], Dir: choose(s, "in", ".", ".", "machine", "machine", "audit", "spending")}
}

// hangDisk lets calls of one node hang, most often the leader's. The others are a healthy majority, and must go on writing.
func hangDisk(s step) {
	const length, watched, resumeTime = time.Minute, 12 * time.Second, 15 * time.Second
	t := s.working(hasRoom(20), func(t *tenant) bool { return len(t.cell.hosts) >= 3 && t.movingTo == nil })
	calls, leads := chooseHang(s), choose(s, "leader", true, true, true, false)
	s.repair()
	victim := filter(t.cell.hosts, func(h *site.Host) bool {
		return bytes.Contains(s.call(h, s.operator, "GET /ready", nil).Body, []byte(`"leader":true`)) == leads
	})[0]
	victim.HangDisk(calls, length)
	s.faults["stall"] = true
	for began, i := time.Now(), 0; time.Since(began) < watched; i++ {
		st := model.Create(s.firstKey()+i, 1, model.Text(s.Number, 8))
		r := statement(model.DefaultDatabase, st)
		r.headers, r.repeatable = []string{"Idempotency-Key", s.unique("write")}, true
		s.eventually("majority", resumeTime, func() string {
			r.at = s.next(without(t.cell.hosts, victim))
			if o := s.send(t, r); !o.OK() {
				return fmt.Sprintf("only the disk of %s hangs, and a write of %s at %s gets %s", victim, t, r.at, o)
			}
			return ""
		})
		t.Content = t.Content.With(model.DefaultDatabase, st.Apply)
		time.Sleep(time.Second)
	}
	if !s.onTheClock { // after larger writes the store would wait for its compactions, with a mutex
		victim.HangDisk(site.Hang{Log: calls.Log}, length)
	}
}

// fillDisks leaves the nodes of a cell little space, and has a tenant write until that is refused. To spare the time, most of the
// space may go to data that is only counted.
func fillDisks(s step) {
	t := chooseFiller(s)
	counted := choose(s, "with", "data", "counted", "counted") == "counted"
	s.repair()
	fill(s, t, counted)
}

// fillWithEvents fills the disks with a database that captures its changes and has an expiry rule. It then deletes all or half of that data,
// whose events do not fit, and waits for expiry.
func fillWithEvents(s step) {
	t := chooseFiller(s, func(t *tenant) bool { return t.open == nil })
	mode, every := choose(s, "mode", "FULL", "DIFF"), choose(s, "every", 1, 1, 2)
	s.repair()
	resumeClusters(s) // the model knows only where expiry is certainly paused, and not where it certainly runs
	s.capturing = true
	setCapture(s.world, t, model.DefaultDatabase, mode)
	addVisitsTo(s, t, model.DefaultDatabase, false)
	switchExpiry(s.world, t, model.DefaultDatabase, "resume", endPause)
	fill(s, t, false)
	apply(s.world, t, model.DefaultDatabase, model.Delete(s.firstKey(), every), true)
	for range 3 { // the disks are measured four times a second, and surveyed once
		time.Sleep(time.Second)
		for _, h := range t.cell.hosts {
			if bytes.Contains(s.call(h, s.operator, "GET /cluster/status", nil).Body, []byte(`"disk":"full"`)) {
				s.fail("disk", "a delete of %s has filled a disk with its events", t)
			}
		}
	}
	rule := t.Content[model.DefaultDatabase].Expiry
	if s.wrongClock || s.clocksLed || s.oldRestore || s.outages > 0 {
		return
	}
	due := time.Now()
	s.eventually("expiry", expiryTime, func() string {
		for _, key := range readVisits(s.world, t, s.next(t.cell.hosts), model.DefaultDatabase) {
			if rule.Visits[key].Before(due) {
				status := s.send(t, query(model.DefaultDatabase, "CALL db.expiry.status()"))
				return fmt.Sprintf("the visit %d of %s is due, and stays on a full disk: %s", key, t, status.Body)
			}
		}
		return ""
	})
}

// mostFills bounds the writes with which a tenant fills the disks.
const mostFills = 200

func chooseFiller(s step, conditions ...func(*tenant) bool) *tenant {
	s.need(s.scale.BudgetBytes == 0)
	return s.working(append(conditions, hasRoom(mostFills), func(t *tenant) bool { return t.movingTo == nil })...)
}

func fill(s step, t *tenant, counted bool) {
	const freeBytes = site.AuditBytes + 6<<20
	itemBytes, countedBytes := 128<<10, int64(0)
	if counted {
		itemBytes, countedBytes = 1<<10, 128<<10
	}
	for _, h := range t.cell.hosts {
		h.LimitDisk(freeBytes)
	}
	s.faults["filled"] = true
	s.churned = true
	for i := range mostFills {
		st := model.Create(s.firstKey()+i, 1, model.Text(s.firstKey()+i, itemBytes))
		r := statement(model.DefaultDatabase, st)
		r.at = s.next(t.cell.hosts)
		if !conclude(s.world, t, s.send(t, r), t.Content.With(model.DefaultDatabase, st.Apply)) {
			return
		}
		for _, h := range t.cell.hosts {
			if h.TakeDisk(countedBytes); i >= mostFills/2 { // truncating its log may have freed more than all these writes take
				h.LimitDisk(freeBytes)
			}
		}
		time.Sleep(200 * time.Millisecond) // a reserve of a MiB is sized for such a speed
	}
	s.fail("disk", "%s fills the disks, and is not refused", t)
}

// readOften sends many small reads to one node. Each adds a record to its audit log.
func readOften(s step) {
	t := s.working(func(t *tenant) bool { return t.Plan.Rate == model.Pro.Rate })
	r, count := query(model.DefaultDatabase, "RETURN 1"), choose(s, "count", 300, 8000, 8000)
	r.at = choose(s, "node", filter(t.cell.hosts, (*site.Host).Responds)...)
	if s.onTheClock || !s.onlyFilled() { // so many take a minute and a half
		count = 300
	}
	for range count {
		if o := s.send(t, r); !o.OK() {
			if s.onlyFilled() || !o.excused(s.world) {
				s.fail("progress", "a read of %s fails: %s", t, o)
			}
			return
		}
		time.Sleep(time.Second / time.Duration(t.Plan.Rate))
	}
}

// onlyFilled reports whether the one fault is that tenants have filled disks.
func (w *world) onlyFilled() bool { return len(w.faults) == 1 && w.faults["filled"] }

// refusedForSpace reports whether a write was refused as docs/HEALTH.md says for a short disk.
func (o outcome) refusedForSpace() bool {
	return o.is(types.CodeOverloaded) && bytes.Contains(o.Body, []byte("short of disk space"))
}
