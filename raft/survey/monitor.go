package survey

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
)

const (
	// Timeout bounds the status request to each member.
	Timeout = 500 * time.Millisecond
	// The intervals of the periodic survey. The leader acts on the results, so it asks more often.
	leaderSurveyEvery   = time.Second
	followerSurveyEvery = 2 * time.Second
)

// Config holds the settings of a Monitor. The fields are documented in raft.Config.
type Config struct {
	NodeID, Name, ClusterID  string
	HTTPAddress, BoltAddress string
	Version, Revision        string
	Level                    uint32
	Factor                   protocol.Factor
	TLS                      peer.Identity
	Clock                    func() time.Time
	Disk                     interface{ State() reserve.State }
	Space                    func() (freeBytes, totalBytes uint64) // as last measured
	ResidentBytes            func() uint64
	Damaged                  func() bool
	Holds                    *retention.Holds
}

// Machine is the part of the replicated state that a survey reports.
type Machine interface {
	Applied() uint64
	DrainingMember(nodeID string) bool
}

// Monitor surveys the members of the cluster. It is safe for concurrent use.
type Monitor struct {
	config   Config
	life     *protocol.Lifetime
	machine  Machine
	engine   *engine.Engine
	peers    *network.Network
	progress *retention.ReplicationTracker

	claims claims

	last   atomic.Pointer[Status]    // nil before the first periodic survey
	agreed atomic.Pointer[agreement] // nil until a majority's clocks have agreed
}

// New returns a monitor. The caller must run Run and register ServeStatus.
func New(config Config, life *protocol.Lifetime, machine Machine, engine *engine.Engine, peers *network.Network, progress *retention.ReplicationTracker) *Monitor {
	return &Monitor{config: config, life: life, machine: machine, engine: engine, peers: peers, progress: progress}
}

// Run surveys the members periodically until the node stops, and calls asLeader with each status in which this node leads. It
// needs its own goroutine, because that of maintenance waits for snapshots and can therefore block on a full disk.
func (m *Monitor) Run(asLeader func(Status)) {
	for {
		status := m.CompareClocks()
		m.last.Store(&status)
		m.claims.age()
		pause := followerSurveyEvery
		switch status.Leader {
		case m.config.NodeID:
			m.measureFollowers(status)
			asLeader(status)
			pause = leaderSurveyEvery
		case "":
			pause = leaderSurveyEvery
		default:
			m.mirrorHolds(status)
		}
		if !m.life.Pause(pause) {
			return
		}
	}
}

// Last returns the result of the latest periodic survey, without asking any node. The caller must not modify it.
func (m *Monitor) Last() Status {
	if last := m.last.Load(); last != nil {
		return *last
	}
	return Status{}
}

// Status asks every member for its state. Members are in the order of the configuration.
func (m *Monitor) Status(ctx context.Context) Status {
	servers := m.engine.Servers()
	answers := m.AskAll(ctx, servers)
	status := Status{ClusterID: m.config.ClusterID, Leader: m.engine.LeaderID(), Term: m.engine.Raft().CurrentTerm()}
	for _, answer := range answers {
		if answer != nil {
			status.CommitIndex = max(status.CommitIndex, answer.Commit)
		}
	}
	for i, server := range servers {
		status.Members = append(status.Members, m.describe(server, answers[i], status))
	}
	m.addProgress(status.Members, answers)
	now := status.Voters()
	status.Quorum, status.FailuresTolerated = now.Bearable(), now.FailuresTolerated()
	return status
}

// describe combines what the configuration, gossip and the node itself report about a member.
func (m *Monitor) describe(server hraft.Server, answer *Report, status Status) Member {
	id := string(server.ID)
	member := Member{ID: id, Role: RoleLearner, State: StateDead, LastContact: m.peers.SinceContact(id)}
	member.Peer, _ = m.peers.Address(id)
	member.Voter = server.Suffrage == hraft.Voter
	if member.Voter {
		member.Role = RoleVoter
	}
	if id == status.Leader {
		member.Role = RoleLeader
	}
	if m.machine.DrainingMember(id) {
		member.Role = RoleDraining
	}
	if gossiping := m.peers.Gossip(); gossiping != nil {
		if node, found := gossiping.Node(id); found {
			member.Name = node.Meta.Name
			member.HTTP = node.Meta.HTTP
			member.Version = node.Meta.Version
			member.Bolt = node.Meta.Bolt
			if node.Alive {
				member.State = StateSuspect
			}
		}
	}
	if id == m.config.NodeID {
		member.LastContact = 0
	}
	if answer != nil {
		member.State = StateAlive
		member.Name = answer.Name
		member.HTTP = answer.HTTP
		member.Version = answer.Version
		member.Bolt = answer.Bolt
		member.Revision = answer.Revision
		member.ClockOffset = answer.clockOffset
		member.Disk = answer.Disk
		member.DiskTotal = answer.DiskTotal
		member.diskTight = answer.DiskTight
		member.DiskNeeded = answer.DiskNeeded
		member.CertificateExpiry = answer.CertificateExpiry
		member.AuthorityExpiry = answer.AuthorityExpiry
		member.Peer = answer.Peer
		member.AppliedIndex = answer.Applied
		member.DiskFree = answer.DiskFree
		member.ResidentBytes = answer.Resident
		member.Level = max(firstLevel, answer.Level)
		member.Behind = status.CommitIndex - min(status.CommitIndex, answer.Applied)
		member.DiskStall = answer.DiskStall
		member.Damaged = answer.Damaged
	}
	return member
}

// addProgress adds the leader's view of replication to the members, if the leader answered, and marks the stalled ones.
func (m *Monitor) addProgress(members []Member, answers []*Report) {
	var leader Report
	for _, answer := range answers {
		if answer != nil && answer.Followers != nil && answer.Term > leader.Term {
			leader = *answer
		}
	}
	for i := range members {
		member := &members[i]
		member.Stalled = member.Disk == reserve.Full || member.DiskStall > 0
		if progress, known := leader.Followers[member.ID]; known {
			member.Progress = &progress
			member.Stalled = member.Stalled || progress.Silence > max(retention.StallAfter, m.config.Factor.Scale(retention.StallAfter))
		}
	}
}

// measureFollowers passes the applied indexes from a survey that this node made as the leader to the replication tracker.
func (m *Monitor) measureFollowers(status Status) {
	for _, member := range status.Members {
		if member.State == StateAlive {
			m.progress.Observe(status.Term, member.ID, member.AppliedIndex, member.Behind)
		}
	}
}

// mirrorHolds keeps on a follower the log that the leader keeps for the other members.
func (m *Monitor) mirrorHolds(status Status) {
	for _, member := range status.Members {
		if member.Progress != nil && member.ID != m.config.NodeID {
			m.config.Holds.Mirror(member.ID, member.Progress.Backlog)
		}
	}
}

// Live returns this node and the members that gossip reports as alive. If gossip does not know all members, as just after a
// start, it surveys them instead.
func (m *Monitor) Live(ctx context.Context) []network.Contact {
	live := []network.Contact{m.peers.Self()}
	gossiping := m.peers.Gossip()
	unheard := func(server hraft.Server) bool {
		_, found := gossiping.Node(string(server.ID))
		return !found
	}
	if gossiping == nil || slices.ContainsFunc(m.engine.Servers(), unheard) {
		for _, member := range m.Status(ctx).Members {
			if member.State == StateAlive && member.ID != m.config.NodeID {
				live = append(live, network.Contact{ID: member.ID, Name: member.Name, HTTP: member.HTTP, Peer: member.Peer, Bolt: member.Bolt})
			}
		}
		return live
	}
	for _, node := range gossiping.Nodes() {
		if node.Alive && node.ID != m.config.NodeID && m.engine.IsMember(node.ID) {
			live = append(live, network.Contact{ID: node.ID, Name: node.Meta.Name, HTTP: node.Meta.HTTP, Peer: node.Meta.Peer, Bolt: node.Meta.Bolt})
		}
	}
	return live
}
