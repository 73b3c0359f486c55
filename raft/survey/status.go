package survey

import (
	"time"

	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
)

// Roles and states of members in the status.
const (
	RoleLeader   = "leader"
	RoleVoter    = "voter"
	RoleLearner  = "learner"
	RoleDraining = "draining" // being drained, whatever its other role

	StateAlive   = "alive"   // it answered
	StateSuspect = "suspect" // gossip sees it, but it did not answer
	StateDead    = "dead"
)

// Member is a node of the Raft configuration.
type Member struct {
	ID, Name      string
	Peer, HTTP    string // host:port
	Bolt          string // host:port for Neo4j's drivers; "" for none
	Role, State   string
	Voter         bool
	Version       string
	AppliedIndex  uint64
	Behind        uint64        // the highest commit index seen, minus AppliedIndex
	LastContact   time.Duration // since it last answered this node; negative: never
	DiskFree      uint64        // bytes
	ResidentBytes uint64
	Level         uint32 // newest feature level that it can apply; 0 if it did not answer

	// These are zero if the member did not answer.
	Revision                           string
	Disk                               reserve.State
	DiskTotal                          uint64 // bytes
	DiskNeeded                         uint64 // the free bytes below which data must not grow
	diskTight                          bool
	ClockOffset                        time.Duration // how far its clock is ahead of this node's
	CertificateExpiry, AuthorityExpiry time.Time

	Progress *retention.Progress // nil for the leader, and if the leader did not report it
	Stalled  bool                // it does not replicate the log, even if it answers
	// DiskStall is how long a stalled call to its disk has taken so far; 0 if there is none.
	DiskStall time.Duration
	// Damaged means that some of its data cannot be read, or differs from that of the others.
	Damaged bool
}

// Healthy reports whether the member answers and replicates the log.
func (m Member) Healthy() bool { return m.State == StateAlive && !m.Stalled }

// Title is the member's name, or its id if the name is unknown.
func (m Member) Title() string {
	if m.Name != "" {
		return m.Name
	}
	return m.ID
}

// Status is the current state of the cluster as this node sees it.
type Status struct {
	ClusterID         string
	Leader            string // node id, or ""
	Term              uint64
	CommitIndex       uint64 // the highest seen
	Quorum            bool   // a majority of the voters is healthy
	FailuresTolerated int    // how many more voters may fail
	Members           []Member
}

// Loss describes the voters that would remain if some members were gone.
type Loss struct {
	// Voters is the number of remaining voters, Answering the number of those that are healthy. Silent names the others.
	Voters, Answering int
	Silent            []string
}

// Majority is the number of votes that the remaining voters would need.
func (l Loss) Majority() int { return l.Voters/2 + 1 }

// Bearable reports whether the healthy voters would be a majority of the remaining ones (docs/CLUSTER.md).
func (l Loss) Bearable() bool { return l.Voters > 0 && l.Answering >= l.Majority() }

// FailuresTolerated is how many more voters could then fail.
func (l Loss) FailuresTolerated() int { return max(0, l.Answering-l.Majority()) }

// Voters counts the current voters, with none removed.
func (s Status) Voters() Loss { return s.Without(func(string) bool { return false }) }

// Without returns the voters that would remain without the members for which gone returns true.
func (s Status) Without(gone func(nodeID string) bool) Loss {
	var left Loss
	for _, m := range s.Members {
		switch {
		case !m.Voter || gone(m.ID):
			continue
		case m.Healthy():
			left.Answering++
		default:
			left.Silent = append(left.Silent, m.Title())
		}
		left.Voters++
	}
	return left
}
