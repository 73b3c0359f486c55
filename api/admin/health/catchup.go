package health

import (
	"fmt"
	"time"

	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/survey"
)

// catchingUp is trouble for a member that receives a snapshot, or replays the log that the leader has kept for it.
func catchingUp(m survey.Member) (fault, remedy string) {
	if m.Progress == nil || m.Disk.Short() || m.DiskStall > 0 {
		return "", ""
	}
	switch b := m.Progress.Backlog; {
	case m.Progress.BytesPerSecond > 0: // a new node knows no members before that, and answers none
		fault = "receives a snapshot " + pace(*m.Progress)
		if b.SnapshotBytes > 0 {
			fault += fmt.Sprintf(" (%s of %s sent), and then %s", Size(uint64(b.SentBytes)), Size(uint64(b.SnapshotBytes)), backlogText(b))
		}
	case b.Replaying && m.State == survey.StateAlive:
		fault = fmt.Sprintf("is %d entries behind and %s", m.Behind, backlogText(b))
	default:
		return "", ""
	}
	if b := m.Progress.Backlog; b.Dropped || b.Slowing {
		return fault, "free space on the leader's disk, or write less"
	}
	return fault, "wait; nexus cluster status shows how far it is"
}

// backlogText describes the log that a member or an archive lacks, to follow its name.
func backlogText(b retention.Status) string {
	text := "needs " + Size(uint64(b.LogBytes)) + " of log"
	switch {
	case b.Dropped:
		return "needs more log than is kept for it"
	case b.Left > 0:
		text += fmt.Sprintf(", caught up in about %v", b.Left.Round(time.Second))
	default:
		text += ", not gaining on the writes"
	}
	if b.Slowing {
		text += "; writes are slowed for it"
	}
	return text
}

// withBacklog adds to the finding of an archive that it catches up.
func withBacklog(f Finding, b retention.Status) Finding {
	if !b.Replaying {
		return f
	}
	if f.Result == OK {
		f = Warning.Because("%s", f.Why).Next("wait; if it does not gain, give the archive faster storage")
	}
	f.Why += "; the archive " + backlogText(b)
	return f
}

func checkArchiveDir(e examination) Finding { return withBacklog(checkArchive(e), e.ArchiveBacklog) }

func checkTarget(e examination) Finding { return withBacklog(checkBackups(e), e.TargetBacklog) }
