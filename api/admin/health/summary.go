package health

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/survey"
)

// Condition is the state of a cluster in one word.
type Condition string

// The conditions.
const (
	Healthy  Condition = "healthy"
	Degraded Condition = "degraded" // it serves, but a voter needs attention
	Down     Condition = "down"     // it takes no writes
)

// Summary is a status in words.
type Summary struct {
	Condition Condition
	Text      string
	Next      string // what to do; "" if nothing
}

// String implements fmt.Stringer.
func (s Summary) String() string {
	if s.Next == "" {
		return s.Text
	}
	return s.Text + "; next: " + s.Next
}

// Summarize describes a status.
func Summarize(status survey.Status) Summary {
	voters := status.Voters()
	count := fmt.Sprintf("%d of %s", voters.Answering, plural(voters.Voters, "voter"))
	var steps []string
	var short, gone bool
	for _, m := range status.Members {
		if fault, remedy := trouble(m, status.Quorum); m.Voter && fault != "" {
			steps = append(steps, fmt.Sprintf("%s %s: %s", m.Title(), fault, remedy))
			short = short || m.Disk.Short()
			gone = gone || m.State != survey.StateAlive
		}
	}
	s := Summary{Degraded, count + ", tolerates " + plural(status.FailuresTolerated, "failure"), strings.Join(steps, "; ")}
	switch {
	case voters.Voters == 0:
		return Summary{Down, "this node is not in a cluster yet", "start the other nodes; this node's log says what it waits for"}
	case !status.Quorum:
		if gone {
			s.Next += "; only if a majority is permanently lost: nexus cluster recover"
		}
		return Summary{Down, fmt.Sprintf("%s: quorum is lost, writes need %d", count, voters.Majority()), s.Next}
	case status.Leader == "":
		return Summary{Down, count + ", but this node knows no leader", cmp.Or(s.Next, "wait a few seconds for the election, then run nexus doctor")}
	case len(steps) == 0:
		s.Condition = Healthy
	case status.FailuresTolerated == 0 && voters.Answering < voters.Voters:
		s.Text = fmt.Sprintf("%d of %d: another loss stops writes", voters.Answering, voters.Voters)
	}
	if short {
		s.Text += "; writes that add data are refused"
	}
	return s
}

// trouble returns what is wrong with a member, to follow its name, and what helps; "" if nothing is.
func trouble(m survey.Member, quorum bool) (fault, remedy string) {
	fault, remedy = catchingUp(m)
	if fault != "" {
		return fault, remedy
	}
	network := "check the network to and from " + m.Peer
	switch {
	case m.Progress != nil && m.Progress.MissingBytes > 0 && !quorum:
		return "needs " + Size(m.Progress.MissingBytes) + " more disk space to receive a snapshot",
			"start the other voters, enlarge its disk, or restart it with: nexus serve --discard-store"
	case m.Progress != nil && m.Progress.MissingBytes > 0:
		return "needs " + Size(m.Progress.MissingBytes) + " more disk space to receive a snapshot", remedyDisk
	case m.State != survey.StateAlive && quorum:
		return "does not answer", "start it or " + network + " (if it is permanently lost: nexus cluster remove " + m.Title() + ")"
	case m.State != survey.StateAlive:
		return "does not answer", "start it or " + network
	case m.DiskStall > 0:
		return diskStall(m), remedyStall
	case m.Disk == reserve.Full:
		return "has a full disk and is not replicating", remedyDisk
	case m.Disk == reserve.Low:
		return "is short of disk space", remedyDisk
	case m.Stalled:
		return fmt.Sprintf("responds but has not replicated for %v", m.Progress.Silence.Round(time.Second)), "read its log, and " + network
	}
	return "", ""
}

const remedyDisk = "free space on its disk or enlarge it; it resumes automatically"

const remedyStall = "check its storage; it resumes automatically, or exits at disk.stall_limit"

func diskStall(m survey.Member) string {
	return fmt.Sprintf("has waited %v for its disk", m.DiskStall.Round(time.Second))
}

// Note describes a member that is in trouble or catches up, to follow its name; "" for others.
func Note(m survey.Member) string {
	if fault, _ := trouble(m, true); fault != "" {
		return fault
	}
	switch {
	case m.Progress == nil || m.Role != survey.RoleLearner && m.Behind <= MaxLag:
		return ""
	case m.Progress.Left == 0 && m.Behind <= MaxLag:
		return fmt.Sprintf("has caught up (%.0f entries/s), and votes within seconds", m.Progress.EntriesPerSecond)
	}
	return fmt.Sprintf("is %d entries behind and is catching up %s", m.Behind, pace(*m.Progress))
}

func pace(p retention.Progress) string {
	speed := fmt.Sprintf("at %.0f entries/s", p.EntriesPerSecond)
	if p.BytesPerSecond > 0 {
		speed = "at " + Size(uint64(p.BytesPerSecond)) + "/s"
	}
	if p.Left < 0 {
		return speed + ", time left unknown"
	}
	return fmt.Sprintf("%s, about %v left", speed, max(time.Second, p.Left.Round(time.Second)))
}

// DaysLeft returns the days until a moment; negative after it.
func DaysLeft(expiry time.Time) float64 { return time.Until(expiry).Hours() / 24 }

// Size formats a number of bytes with a unit.
func Size(bytes uint64) string {
	n := float64(bytes)
	for _, unit := range []string{"B", "KiB", "MiB", "GiB"} {
		switch {
		case n >= 1024:
			n /= 1024
		case unit == "B" || n >= 100:
			return fmt.Sprintf("%.0f %s", n, unit)
		default:
			return fmt.Sprintf("%.1f %s", n, unit)
		}
	}
	return fmt.Sprintf("%.1f TiB", n)
}

func plural(count int, noun string) string {
	if count != 1 {
		noun += "s"
	}
	return strconv.Itoa(count) + " " + noun
}
