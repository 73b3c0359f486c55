package health

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// world is a healthy cluster of three, and its leader n1 to be changed.
type world struct {
	facts
	m *survey.Member
	e examination
}

// complaints returns all findings that are not ok after a change.
func complaints(t *testing.T, change func(*world)) (text string) {
	w := world{e: examination{Host: Host{MaxFiles: 65536}, Compared: true, AccessChecked: true, Erasure: &types.NodeErasure{}}}
	w.Leader, w.level, w.hub.State, w.examined = "n1", 7, hivehub.StateFresh, map[string]examination{}
	for _, id := range []string{"n1", "n2", "n3"} {
		w.Members = append(w.Members, survey.Member{ID: id, Voter: true, State: survey.StateAlive, Level: 7, Version: "1", DiskFree: 500, DiskTotal: 1000})
		w.examined[id] = w.e
	}
	w.m = &w.Members[0]
	change(&w)
	w.examined["n1"], w.Quorum, w.FailuresTolerated = w.e, w.Voters().Bearable(), w.Voters().FailuresTolerated()
	diagnosis := w.diagnose()
	w.addCells(&diagnosis)
	for _, f := range diagnosis.Findings {
		if (f.Result == OK) != (f.Remedy == "") {
			t.Errorf("%+v: trouble, and only trouble, has a remedy", f)
		}
		if f.Result != OK {
			text += fmt.Sprintf("%s %s: %s\n", f.Result, strings.TrimSpace(f.Check+" "+f.Node), f.Why)
		}
	}
	return text
}

func TestChecks_NameEachFault(t *testing.T) {
	if got := complaints(t, func(*world) {}); got != "" {
		t.Errorf("a healthy cluster: %s", got)
	}
	now := time.Date(2027, 1, 31, 12, 0, 0, 0, time.UTC)
	backups := func(change func(*Backups)) backupFacts {
		b := Backups{Target: "b/", Archive: true, Last: now.Add(-3 * time.Hour), Restorable: now.Add(-5 * time.Second), Due: now.Add(time.Hour)}
		change(&b)
		return b.at(now)
	}
	if got := complaints(t, func(w *world) { w.e.Backups = backups(func(b *Backups) { b.Archive, b.Restorable = false, b.Last }) }); got != "" {
		t.Errorf("backups without an archive: %s", got)
	}
	east := func(report cells.Report) func(*world) {
		return func(w *world) {
			w.cells = cells.Overview{Self: tenancy.HomeCell, Cells: []cells.Status{
				{Cell: tenancy.Cell{ID: tenancy.HomeCell, Name: "home"}, Report: &cells.Report{}}, {Cell: tenancy.Cell{ID: 2, Name: "east"}, Report: &report},
			}}
		}
	}
	for _, c := range []struct {
		want   string
		change func(*world)
	}{
		{"warning quorum: 2 of 3: another loss stops writes\nfailure lag n1: does not answer", func(w *world) { w.m.State = survey.StateDead }},
		{"warning disks n1: 500 B free of 1000 B: after a long absence it would have no room for a snapshot", func(w *world) {
			other := w.examined["n2"]
			other.StoreBytes, w.e.SnapshotRoomBytes = 900, 800
			w.examined["n2"] = other
		}},
		{"failure quorum: 3 of 3 voters, but this node knows no leader", func(w *world) { w.Leader = "" }},
		{"failure quorum: this node is not in a cluster yet", func(w *world) { w.Members = nil }},
		{"warning backups n1: no backup is known in b/", func(w *world) { w.e.Backups = Backups{Target: "b/", Due: now}.at(now) }},
		{"failure backups n1: unreachable; the last backup is 3h0m0s old; restorable until 2027-01-31T11:59:55.000Z (5s ago)", func(w *world) {
			w.e.Backups = backups(func(b *Backups) { b.Error = "unreachable" })
		}},
		{"failure backups n1: a backup has been due for 2h0m0s", func(w *world) {
			w.e.Backups = backups(func(b *Backups) { b.Due = now.Add(-2 * time.Hour) })
		}},
		{"failure backups n1: the archive lags", func(w *world) { w.e.Backups = backups(func(b *Backups) { b.Restorable = b.Last }) }},
		{"warning backups n1: old backups are not deleted", func(w *world) { w.e.Backups = backups(func(b *Backups) { b.PruneError = "403" }) }},
		{"warning quorum: 2 of 2 voters, tolerates 0 failures", func(w *world) { w.m.Voter = false }},
		{"warning lag n1: is 5000 entries behind and is catching up at 900 entries/s, about 7s left", func(w *world) {
			w.m.Behind, w.m.Progress = 5000, &retention.Progress{EntriesPerSecond: 900, Left: 7 * time.Second}
		}},
		{"warning lag n1: receives a snapshot at 2.0 MiB/s, about 1m0s left", func(w *world) {
			w.m.State, w.m.Progress = survey.StateSuspect, &retention.Progress{BytesPerSecond: 2 << 20, Left: time.Minute}
		}},
		{"warning erasure n1: it is starting", func(w *world) { w.e.Erasure = nil }},
		{"warning erasure n1: overdue since 2027-01-31T12:00:00Z: it waits for n2", func(w *world) {
			w.e.Erasure = &types.NodeErasure{Deadline: &now, Overdue: true, WaitsFor: "n2"}
		}},
		{"failure secrets n1: changed", func(w *world) { w.e.SecretsError = "changed" }},
		{"warning issuer n1: id has not answered yet", func(w *world) { w.e.Issuer.URL = "id" }},
		{"failure issuer n1: no token is accepted: 404", func(w *world) { w.e.Issuer = oauth.IssuerStatus{URL: "id", Error: "404"} }},
		{"id publishes no usable signing key", func(w *world) { w.e.Issuer = oauth.IssuerStatus{URL: "id", Age: time.Hour} }},
		{"warning issuer n1: the signing keys are 1h0m0s old: 404", func(w *world) {
			w.e.Issuer = oauth.IssuerStatus{URL: "id", Keys: 1, Age: time.Hour, Error: "404"}
		}},
		{"warning disks n1", func(w *world) { w.m.DiskFree = 100 }},
		{"warning disks n1", func(w *world) { w.m.DiskNeeded = 450 }},
		{"writes that add data are refused\nfailure disks n1", func(w *world) { w.m.Disk = reserve.Low }},
		{"failure disks n1", func(w *world) { w.e.AuditFails = true }},
		{"warning clocks n1", func(w *world) { w.m.ClockOffset = -time.Second }},
		{"failure clocks n1", func(w *world) { w.Members[1].ClockOffset, w.Members[2].ClockOffset = time.Hour, time.Hour }},
		{"warning certificates n1: days left: authority 10", func(w *world) { w.m.AuthorityExpiry = time.Now().Add(250 * time.Hour) }},
		{"failure certificates n1: days left: clients -1", func(w *world) { w.e.ClientCertificate = time.Now().Add(-time.Hour) }},
		{"warning snapshots n1: 1h0m0s old", func(w *world) { w.e.SnapshotAge, w.e.SnapshotOverdue = time.Hour, true }},
		{"warning snapshots n2: not examined", func(w *world) { delete(w.examined, "n2") }},
		{"warning hub", func(w *world) { w.hub.State = hivehub.StateStale }},
		{"failure hub", func(w *world) { w.hub.State = hivehub.StateExpired }},
		{"failure hub: the hub refuses 2 usage reports: status 422", func(w *world) { w.e.Reports = hivehub.ReportFaults{Refused: 2, Cause: "status 422"} }},
		{"did not arrive: status 500", func(w *world) { w.e.Reports = hivehub.ReportFaults{Failed: 1, Cause: "status 500"} }},
		{"warning hub: this cluster had a hub", func(w *world) { w.hub.State, w.hub.LastPull = hivehub.StateOff, time.Now() }},
		{"warning hub: no hivehub.url on n2", func(w *world) {
			w.hub.State, w.settings = hivehub.StateOff, []members.NodeSettings{{ID: "n1", Hub: true}, {ID: "n2", Name: "n2"}}
		}},
		{"failure archive n1: the log is not being archived: full", func(w *world) { w.e.Archives, w.e.ArchiveError = true, "full" }},
		{"warning versions: n1 runs 1 (abc)", func(w *world) { w.m.Revision = "abc" }},
		{"the cluster is at level 6", func(w *world) { w.level = 6 }},
		{"failure recount n1: damaged: x and 2 more", func(w *world) { w.e.Damaged = sample{3, "x"} }},
		{"warning recount n1", func(w *world) { w.e.Recounting = true }},
		{"failure digests: no majority", func(w *world) { w.e.ReadOnly.Count = 1 }},
		{"failure digests: a node differs", func(w *world) { w.e.Differing.Count = 1 }},
		{"warning time: a wrong time has begun the month 2037-01", func(w *world) {
			w.time.Trusted, w.time.SettledMs, w.time.clocks, w.time.month = true, now.UnixMilli(), raft.Clocks{NowMs: now.UnixMilli(), Agreed: true}, 203701
		}},
		{"failure snapshots n1: no space", func(w *world) { w.e.SnapshotError = "no space" }},
		{"warning recount n1: not recounted: its disk is full", func(w *world) { w.e.RecountError = "its disk is full" }},
		{"warning hub: revocations of keys may not have arrived: status 404", func(w *world) { w.e.Hub.Keys = "status 404" }},
		{"failure hub: the limits of 2 users were not confirmed within hivehub.stale\n", func(w *world) { w.hub.ExpiredUsers = 2 }},
		{"warning plans: not defined, so that no change of a plan reaches their tenants: gold (2 tenants), silver (1 tenant)", func(w *world) {
			w.plans.undefined = map[string]int{"silver": 1, "gold": 2}
		}},
		{"warning expiry: the database d of t1 has had expired data for 3h0m0s", func(w *world) {
			w.expiry.Databases, w.expiry.Overdue, w.expiry.oldest = 1, 3*time.Hour, "d of t1"
		}},
		{"failure cells: this cell was removed", func(w *world) { w.cells.Removed = true }},
		{"warning cells: east was restored and serves no tenant", east(cells.Report{Unconfirmed: true})},
		{"warning cells: east does not agree with the home: restore it", east(cells.Report{Disagreement: "restore it"})},
		{"warning cells: east has lost 40 tenants: t7 …", east(cells.Report{Lost: []tenancy.ID{tenancy.IDFromNumber(7)}, LostCount: 40})},
		{"warning limits n1: the operating system does not report", func(w *world) { w.e.MaxFiles = 0 }},
		{"warning limits n1", func(w *world) { w.e.MaxFiles = 1024 }},
		{"failure limits n1", func(w *world) { w.e.OpenFiles = 65000 }},
		{"warning limits n1: memory.budget", func(w *world) { w.e.MemoryBytes, w.e.BoundBytes = 1<<30, 1<<30+1 }},
	} {
		if got := complaints(t, c.change); !strings.Contains(got, c.want) {
			t.Errorf("got %q, want %q in it", got, c.want)
		}
	}
}

func TestSize_HasAUnit(t *testing.T) {
	for bytes, want := range map[uint64]string{0: "0 B", 1023: "1023 B", 1536: "1.5 KiB", 150 << 20: "150 MiB", 5 << 40: "5.0 TiB"} {
		if got := Size(bytes); got != want {
			t.Errorf("Size(%d) = %q, want %q", bytes, got, want)
		}
	}
}
