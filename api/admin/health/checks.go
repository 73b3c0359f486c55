package health

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/raft/survey"
)

// The thresholds of docs/HEALTH.md.
const (
	// MaxLag is by how many log entries a node may be behind and count as caught up.
	MaxLag = 1000

	leastFreePercent = 20
	clockWarning     = 500 * time.Millisecond
	clockFailure     = 2 * time.Second // R29
	expiryWarnDays   = 30
	expiryFailDays   = 7
	leastMaxFiles    = 4096
)

// checks is the table. Each row has one function: for the cluster, for each member that answers, or for its examination.
var checks = []struct {
	name      string
	cluster   func(*facts) Finding
	member    func(*facts, survey.Member) Finding
	examined  func(examination) Finding
	silentToo bool
}{
	{name: "quorum", cluster: checkQuorum},
	{name: "lag", member: checkLag, silentToo: true},
	{name: "disks", member: checkDisk},
	{name: "clocks", member: checkClock},
	{name: "time", cluster: checkTime},
	{name: "certificates", member: checkCertificates},
	{name: "secrets", examined: checkSecrets},
	{name: "issuer", examined: checkIssuer},
	{name: "snapshots", examined: checkSnapshot},
	{name: "archive", examined: checkArchiveDir},
	{name: "backups", examined: checkTarget},
	{name: "erasure", examined: checkErasure},
	{name: "expiry", cluster: checkExpiry},
	{name: "hub", cluster: checkHub},
	{name: "plans", cluster: checkPlans},
	{name: "settings", cluster: checkSettings},
	{name: "versions", cluster: checkVersions},
	{name: "recount", examined: checkRecount},
	{name: "digests", cluster: checkDigests},
	{name: "limits", examined: checkLimits},
}

func checkQuorum(f *facts) Finding {
	s := Summarize(f.Status)
	switch {
	case s.Condition == Down:
		return Failure.Because("%s", s.Text).Next(s.Next)
	case s.Condition == Degraded:
		return Warning.Because("%s", s.Text).Next(s.Next)
	case f.Voters().Voters == 2:
		return Warning.Because("%s", s.Text).Next("add a third node: nexus cluster invite NAME=HOST:PEERPORT --data DIR")
	}
	return OK.Because("%s", s.Text)
}

func checkLag(f *facts, m survey.Member) Finding {
	fault, remedy := trouble(m, f.Quorum)
	switch progress, _ := catchingUp(m); {
	case progress != "":
		return Warning.Because("%s", fault).Next(remedy)
	case !m.Healthy():
		return Failure.Because("%s", fault).Next(remedy)
	case f.examined[m.ID].Stale:
		return Failure.Because("has not synchronized with a leader recently, and rejects tenants' API keys").Next("restore the quorum, or its network connection to the leader")
	case m.Behind > MaxLag:
		return Warning.Because("%s", cmp.Or(Note(m), fmt.Sprintf("is %d entries behind", m.Behind))).Next("wait; if it does not catch up, compare its nexus_raft_sync_seconds with the others'")
	}
	return OK.Because("%d entries behind", m.Behind)
}

func checkDisk(f *facts, m survey.Member) Finding {
	free := Size(m.DiskFree) + " free"
	if m.DiskTotal > 0 {
		free += " of " + Size(m.DiskTotal)
	}
	room := m.DiskFree - min(m.DiskFree, m.DiskNeeded)
	capacity := m.DiskTotal - min(m.DiskTotal, m.DiskNeeded)
	switch {
	case m.DiskStall > 0:
		return Failure.Because("%s", diskStall(m)).Next(remedyStall)
	case m.Disk.Short():
		return Failure.Because("%s: the disk is %s, and data must not grow", free, m.Disk).Next(remedyDisk)
	case f.examined[m.ID].AuditFails:
		return Failure.Because("%s, but the audit log cannot be written, and requests are refused", free).Next("read the cause in its log")
	case lacksRoomForSnapshot(f, m) > 0:
		return Warning.Because("%s: after a long absence it would have no room for a snapshot, even without its store; %s are missing", free, Size(lacksRoomForSnapshot(f, m))).
			Next("enlarge its disk, or make the others' stores smaller: nexus cluster erase")
	case room < capacity/100*leastFreePercent:
		return Warning.Because("%s, of which data can take %s: less than %d %% of its space", free, Size(room), leastFreePercent).Next("free space on its disk or enlarge it")
	}
	return OK.Because("%s", free)
}

// lacksRoomForSnapshot returns how many bytes a member lacks for the largest snapshot that another one might send.
func lacksRoomForSnapshot(f *facts, m survey.Member) (missingBytes uint64) {
	room := f.examined[m.ID].SnapshotRoomBytes
	for id, other := range f.examined {
		if id != m.ID && room > 0 && other.StoreBytes > room {
			missingBytes = max(missingBytes, other.StoreBytes-room)
		}
	}
	return missingBytes
}

// clockOffset returns how far a member's clock is ahead of the median of those that answer.
func clockOffset(status survey.Status, m survey.Member) time.Duration {
	offsets := []time.Duration{m.ClockOffset}
	for _, other := range status.Members {
		if other.State == survey.StateAlive && other.ID != m.ID {
			offsets = append(offsets, other.ClockOffset)
		}
	}
	slices.Sort(offsets)
	return m.ClockOffset - (offsets[(len(offsets)-1)/2]+offsets[len(offsets)/2])/2
}

func checkClock(f *facts, m survey.Member) Finding {
	const remedy = "synchronize its clock: timedatectl set-ntp true"
	switch off := clockOffset(f.Status, m).Abs().Round(time.Millisecond); {
	case off > clockFailure:
		return Failure.Because("%v off the median, too much to lead", off).Next(remedy)
	case off > clockWarning:
		return Warning.Because("%v off the median", off).Next(remedy)
	default:
		return OK.Because("%v off the median", off)
	}
}

func checkCertificates(f *facts, m survey.Member) Finding {
	var told []string
	least, remedy := math.Inf(1), ""
	for _, c := range []struct {
		name, remedy string
		expiry       time.Time
	}{
		{"authority", "nexus cluster renew --data DIR --authority, where ca.key is", m.AuthorityExpiry},
		{"node", "nexus cluster renew --data DIR, where ca.key is", m.CertificateExpiry},
		{"clients", "replace http.tls_cert_file and its key, then send SIGHUP", f.examined[m.ID].ClientCertificate},
	} {
		if c.expiry.IsZero() {
			continue
		}
		days := math.Floor(DaysLeft(c.expiry))
		told = append(told, fmt.Sprintf("%s %.0f", c.name, days))
		if days < least {
			least, remedy = days, c.remedy
		}
	}
	switch why := "days left: " + strings.Join(told, ", "); {
	case len(told) == 0:
		return OK.Because("it reports no certificate")
	case least < expiryFailDays:
		return Failure.Because("%s", why).Next(remedy)
	case least < expiryWarnDays:
		return Warning.Because("%s", why).Next(remedy)
	default:
		return OK.Because("%s", why)
	}
}

func checkSnapshot(e examination) Finding {
	const remedy = `read "could not compact" in its log, and check its disk`
	why := fmt.Sprintf("none yet, %s of log", Size(e.LogBytes))
	if e.SnapshotAge > 0 {
		why = fmt.Sprintf("%v old, %s of log since", e.SnapshotAge.Round(time.Second), Size(e.LogBytes))
	}
	switch {
	case e.SnapshotError != "":
		return Failure.Because("%s", e.SnapshotError).Next(remedy)
	case e.SnapshotOverdue:
		return Warning.Because("%s: the next one is overdue", why).Next(remedy)
	}
	return OK.Because("%s", why)
}

func checkArchive(e examination) Finding {
	switch {
	case !e.Archives:
		return OK.Because("backup.archive_dir is not set")
	case e.ArchiveError != "":
		return Failure.Because("the log is not being archived: %s", e.ArchiveError).Next("make backup.archive_dir writable; the node resumes automatically. Then: nexus backup create")
	}
	return OK.Because("%d entries behind", e.ArchiveBehind)
}

func checkSettings(f *facts) Finding {
	if differences := members.Differences(f.settings); len(differences) > 0 {
		return Warning.Because("%s", strings.Join(differences, "; ")).Next("give all nodes the same values, and restart those that change")
	}
	reporting := slices.DeleteFunc(slices.Clone(f.settings), func(s members.NodeSettings) bool { return len(s.Settings.Values) == 0 })
	return OK.Because("no difference; compared on %s", plural(len(reporting), "node"))
}

// Build names a release and the commit that it was built from, which may be unknown.
func Build(version, revision string) string {
	if revision == "" {
		return version
	}
	return fmt.Sprintf("%s (%.12s)", version, revision)
}

func checkVersions(f *facts) Finding {
	var builds, told []string
	possible := uint32(math.MaxUint32)
	for _, m := range f.Members {
		possible = min(possible, m.Level)
		if m.State == survey.StateAlive {
			build := fmt.Sprintf("%s for feature level %d", Build(m.Version, m.Revision), m.Level)
			builds = append(builds, build)
			told = append(told, m.Title()+" runs "+build)
		}
	}
	builds = slices.Compact(builds)
	switch {
	case len(builds) == 0:
		return Warning.Because("there are no members yet").Next("start the other nodes")
	case len(builds) > 1:
		return Warning.Because("%s", strings.Join(told, ", ")).Next("finish the upgrade: nexus upgrade check")
	case possible > f.level:
		return Warning.Because("all run %s, but the cluster is at level %d", builds[0], f.level).Next("nexus upgrade finalize")
	}
	return OK.Because("all reachable nodes run %s", builds[0])
}

func checkRecount(e examination) Finding {
	const remedy = "check its disk. It fetches a copy from another node by itself; without one: nexus backup restore"
	switch {
	case e.StoreDamaged:
		return Failure.Because("a file of its store is damaged").Next(remedy)
	case e.Damaged.Count > 0:
		return Failure.Because("damaged: %s", e.Damaged).Next(remedy)
	case e.RecountError != "":
		return Warning.Because("not recounted: %s", e.RecountError).Next("check its disk, then: nexus doctor")
	case e.Recounting:
		return Warning.Because("still recounting %s", Size(e.Bytes)).Next("nexus doctor --wait 30m")
	}
	return OK.Because("%s with %s: records, bytes and digests are as recorded", plural(e.Databases, "database"), Size(e.Bytes))
}

func checkDigests(f *facts) Finding {
	switch leader := f.examined[f.Leader]; {
	case leader.ReadOnly.Count > 0:
		return Failure.Because("no majority agrees on the contents of %s: writes to it are rejected", leader.ReadOnly).Next("bring all voters back; if all differ: nexus backup restore")
	case leader.Differing.Count > 0:
		return Failure.Because("a node differs from the majority in %s", leader.Differing).Next("it fetches a copy by itself; GET /cluster/digest on the leader names it: check its disk and memory")
	case !leader.Compared:
		return Warning.Because("no leader has reported a comparison").Next("nexus doctor, once a node of this release leads")
	}
	return OK.Because("equal at the leader's last comparison")
}

func checkLimits(e examination) Finding {
	const moreFiles = "restart it with LimitNOFILE=65536 in its unit, or after ulimit -n 65536"
	files := fmt.Sprintf("%d of %d files open", e.OpenFiles, e.MaxFiles)
	memory := "memory.budget " + Size(e.BudgetBytes)
	if e.MemoryBytes > 0 {
		memory += " of " + Size(e.MemoryBytes)
	}
	switch {
	case e.MaxFiles == 0:
		return Warning.Because("the operating system does not report its limits").Next("check them yourself: ulimit -a")
	case e.OpenFiles > e.MaxFiles/10*9:
		return Failure.Because("%s", files).Next(moreFiles)
	case e.MaxFiles < leastMaxFiles:
		return Warning.Because("%s; a busy node needs %d", files, leastMaxFiles).Next(moreFiles)
	case e.MemoryBytes > 0 && e.BoundBytes > e.MemoryBytes:
		return Warning.Because("%s: under full load the process may take %s", memory, Size(e.BoundBytes)).Next("lower memory.budget and restart it")
	}
	return OK.Because("%s, %s", files, memory)
}
