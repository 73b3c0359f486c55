package raft

import (
	"context"
	"slices"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/reserve"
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

// statusTimeout bounds the status request to each member.
const statusTimeout = 500 * time.Millisecond

// Member is a node of the Raft configuration.
type Member struct {
	ID, Name      string
	Peer, HTTP    string // host:port
	Bolt          string // host:port for Neo4j's drivers; "" for none
	Role, State   string
	Voter         bool
	Version       string
	AppliedIndex  uint64
	Behind        uint64        // the highest commit index seen, less AppliedIndex
	LastContact   time.Duration // since it last answered this node; negative: never
	DiskFree      uint64        // bytes
	ResidentBytes uint64
	Level         uint32 // newest feature level that it can apply; 0 if it did not answer

	// These are zero if the member did not answer, or runs a release that does not report them.
	Revision                           string
	Disk                               reserve.State
	DiskTotal                          uint64        // bytes
	ClockOffset                        time.Duration // how far its clock is ahead of this node's
	CertificateExpiry, AuthorityExpiry time.Time

	Progress *Progress // nil for the leader, and if the leader did not tell
	Stalled  bool      // it takes no log, whether or not it answers
}

// Healthy reports whether the member answers and takes the log.
func (m Member) Healthy() bool { return m.State == StateAlive && !m.Stalled }

// firstLevel is the feature level of a node that does not report one.
const firstLevel = 1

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

// selfStatus is what a node reports about itself.
type selfStatus struct {
	Name     string `msgpack:"name"`
	Peer     string `msgpack:"peer"`
	HTTP     string `msgpack:"http"`
	Version  string `msgpack:"version"`
	Applied  uint64 `msgpack:"applied"`
	Commit   uint64 `msgpack:"commit"`
	Last     uint64 `msgpack:"last"` // last index of its log; 0 from an older release
	DiskFree uint64 `msgpack:"disk_free"`
	Resident uint64 `msgpack:"resident"`
	ClockMs  int64  `msgpack:"clock_ms"` // Unix milliseconds at the time of the answer
	Level    uint32 `msgpack:"level"`    // absent means firstLevel
	Bolt     string `msgpack:"bolt"`

	Revision          string              `msgpack:"revision"`
	Disk              reserve.State       `msgpack:"disk"`
	DiskTotal         uint64              `msgpack:"disk_total"`
	CertificateExpiry time.Time           `msgpack:"certificate_expiry,omitempty"`
	AuthorityExpiry   time.Time           `msgpack:"authority_expiry,omitempty"`
	Term              uint64              `msgpack:"term"`
	Followers         map[string]Progress `msgpack:"followers"` // nil unless it leads

	clockOffset time.Duration // estimated by the node that asked
}

// Contact says who a node is and how to reach it. Name and HTTP of another node come from gossip and may be empty
// shortly after a start.
type Contact struct {
	ID, Name   string
	HTTP, Peer string // host:port
	Bolt       string // host:port for clients; "" for none
}

// Self returns this node's own contact.
func (n *Node) Self() Contact {
	return Contact{ID: n.config.NodeID, Name: n.config.Name, HTTP: n.config.HTTPAddress, Peer: n.advertise, Bolt: n.config.BoltAddress}
}

// Leader returns the leader, as far as this node knows it.
func (n *Node) Leader() (Contact, bool) {
	id := n.leaderID()
	switch id {
	case "":
		return Contact{}, false
	case n.config.NodeID:
		return n.Self(), true
	}
	leader := Contact{ID: id}
	leader.Peer, _ = n.address(id)
	if gossiping := n.gossip.Load(); gossiping != nil {
		if node, found := gossiping.Node(id); found {
			leader.Name, leader.HTTP, leader.Bolt = node.Meta.Name, node.Meta.HTTP, node.Meta.Bolt
		}
	}
	return leader, true
}

// Live returns this node and the members that gossip reaches. Unless gossip has heard of all, which it has not just after a
// start, it asks them. That takes at most half a second.
func (n *Node) Live(ctx context.Context) []Contact {
	live := []Contact{n.Self()}
	gossiping := n.gossip.Load()
	unheard := func(server hraft.Server) bool {
		_, found := gossiping.Node(string(server.ID))
		return !found
	}
	if gossiping == nil || slices.ContainsFunc(n.servers(), unheard) {
		for _, m := range n.Members(ctx) {
			if m.State == StateAlive && m.ID != n.config.NodeID {
				live = append(live, Contact{ID: m.ID, Name: m.Name, HTTP: m.HTTP, Peer: m.Peer, Bolt: m.Bolt})
			}
		}
		return live
	}
	for _, node := range gossiping.Nodes() {
		if node.Alive && node.ID != n.config.NodeID && n.isMember(node.ID) {
			live = append(live, Contact{ID: node.ID, Name: node.Meta.Name, HTTP: node.Meta.HTTP, Peer: node.Meta.Peer, Bolt: node.Meta.Bolt})
		}
	}
	return live
}

// Members returns the members with their current state. It takes at most half a second.
func (n *Node) Members(ctx context.Context) []Member { return n.Status(ctx).Members }

// Status asks every member for its state. Members are in the order of the configuration.
func (n *Node) Status(ctx context.Context) Status {
	servers := n.servers()
	answers := n.askStatuses(ctx, servers)
	status := Status{ClusterID: n.config.ClusterID, Leader: n.leaderID(), Term: n.raft().CurrentTerm()}
	for _, answer := range answers {
		if answer != nil {
			status.CommitIndex = max(status.CommitIndex, answer.Commit)
		}
	}
	for i, server := range servers {
		status.Members = append(status.Members, n.describe(server, answers[i], status))
	}
	n.addProgress(status.Members, answers)
	now := status.Voters()
	status.Quorum, status.FailuresTolerated = now.Bearable(), now.FailuresTolerated()
	return status
}

// askStatuses asks all servers concurrently. The answer is nil for a node that does not answer.
func (n *Node) askStatuses(ctx context.Context, servers []hraft.Server) []*selfStatus {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	answers := make([]*selfStatus, len(servers))
	var asking sync.WaitGroup
	for i, server := range servers {
		asking.Add(1)
		go func() {
			defer asking.Done()
			answers[i] = n.askStatus(ctx, string(server.ID))
		}()
	}
	asking.Wait()
	return answers
}

func (n *Node) askStatus(ctx context.Context, nodeID string) *selfStatus {
	if nodeID == n.config.NodeID {
		own := n.ownStatus()
		return &own
	}
	asked := time.Now()
	answer, err := n.control(ctx, nodeID, methodStatus, nil)
	if err != nil {
		return nil // shown as suspect or dead
	}
	var status selfStatus
	if err := msgpack.Unmarshal(answer, &status); err != nil {
		return nil
	}
	if status.ClockMs != 0 { // it answered at some moment since the question: half the time is the best guess
		status.clockOffset = time.UnixMilli(status.ClockMs).Sub(n.config.Clock().Add(-time.Since(asked) / 2))
	}
	return &status
}

func (n *Node) ownStatus() selfStatus {
	status := selfStatus{Name: n.config.Name, Peer: n.advertise, HTTP: n.config.HTTPAddress, Version: n.config.Version,
		Applied: n.machine.Applied(), Commit: n.raft().CommitIndex(),
		Last: n.raft().LastIndex(), ClockMs: n.config.Clock().UnixMilli(), Level: n.config.Level, Bolt: n.config.BoltAddress}
	status.Revision, status.Disk = n.config.Revision, n.config.Disk.State()
	status.Term, status.Followers = n.raft().CurrentTerm(), n.followers()
	status.CertificateExpiry, status.AuthorityExpiry = n.CertificateExpiry()
	if free, total, err := disk.Space(n.config.DataDir); err == nil {
		status.DiskFree, status.DiskTotal = free, total
	}
	if n.config.ResidentBytes != nil {
		status.Resident = n.config.ResidentBytes()
	}
	return status
}

func (n *Node) serveStatus(context.Context, string, []byte) ([]byte, error) {
	return msgpack.Marshal(n.ownStatus())
}

// describe combines what the configuration, gossip and the node itself report.
func (n *Node) describe(server hraft.Server, answer *selfStatus, status Status) Member {
	id := string(server.ID)
	member := Member{ID: id, Role: RoleLearner, State: StateDead, LastContact: n.contacts.since(id)}
	member.Peer, _ = n.address(id)
	if member.Voter = server.Suffrage == hraft.Voter; member.Voter {
		member.Role = RoleVoter
	}
	if id == status.Leader {
		member.Role = RoleLeader
	}
	if n.machine.DrainingMember(id) {
		member.Role = RoleDraining
	}
	if gossiping := n.gossip.Load(); gossiping != nil {
		if node, found := gossiping.Node(id); found {
			member.Name, member.HTTP, member.Version, member.Bolt = node.Meta.Name, node.Meta.HTTP, node.Meta.Version, node.Meta.Bolt
			if node.Alive {
				member.State = StateSuspect
			}
		}
	}
	if id == n.config.NodeID {
		member.LastContact = 0
	}
	if answer != nil {
		member.State, member.Name, member.HTTP, member.Version = StateAlive, answer.Name, answer.HTTP, answer.Version
		member.Bolt, member.Revision, member.ClockOffset = answer.Bolt, answer.Revision, answer.clockOffset
		member.Disk, member.DiskTotal = answer.Disk, answer.DiskTotal
		member.CertificateExpiry, member.AuthorityExpiry = answer.CertificateExpiry, answer.AuthorityExpiry
		member.Peer, member.AppliedIndex, member.DiskFree = answer.Peer, answer.Applied, answer.DiskFree
		member.ResidentBytes, member.Level = answer.Resident, max(firstLevel, answer.Level)
		member.Behind = status.CommitIndex - min(status.CommitIndex, answer.Applied)
	}
	return member
}

// commonLevel is the newest feature level that all members that answer can apply.
func (n *Node) commonLevel() uint32 {
	level := max(firstLevel, n.config.Level)
	for _, answer := range n.askStatuses(n.ctx, n.servers()) {
		if answer != nil {
			level = min(level, max(firstLevel, answer.Level))
		}
	}
	return level
}

// servers returns the latest configuration.
func (n *Node) servers() []hraft.Server {
	running := n.engine.Load()
	if running == nil {
		return nil
	}
	return running.raft.GetConfiguration().Configuration().Servers
}

// voters lists the voters of the latest configuration.
func (n *Node) voters() []string {
	servers := n.servers()
	voters := make([]string, 0, len(servers))
	for _, server := range servers {
		if server.Suffrage == hraft.Voter {
			voters = append(voters, string(server.ID))
		}
	}
	return voters
}

// committedVoters are the voters at a committed index, which never change.
type committedVoters struct {
	index  uint64
	voters []string
}

// leadingVoters is voters on the leader, for every strong read. While the whole log is committed it spares them the library's
// copy of the configuration. The caller must not change the list.
func (n *Node) leadingVoters() []string {
	instance := n.raft()
	committed := instance.CommitIndex()
	if known := n.lastVoters.Load(); known != nil && known.index == instance.LastIndex() {
		return known.voters
	}
	voters := n.voters()
	if instance.State() == hraft.Leader && committed == instance.LastIndex() {
		n.lastVoters.Store(&committedVoters{committed, voters})
	}
	return voters
}

// configured looks a node up in the latest configuration.
func (n *Node) configured(nodeID string) (hraft.Server, bool) {
	for _, server := range n.servers() {
		if string(server.ID) == nodeID {
			return server, true
		}
	}
	return hraft.Server{}, false
}

// isMember reports whether a node is in the latest configuration.
func (n *Node) isMember(nodeID string) bool {
	_, found := n.configured(nodeID)
	return found
}

// leaderID returns the id of the leader, or "" if it is unknown.
func (n *Node) leaderID() string {
	_, id := n.raft().LeaderWithID()
	return string(id)
}

// address returns a node's peer address: from gossip if known, otherwise from the configuration.
func (n *Node) address(nodeID string) (string, bool) {
	if gossiping := n.gossip.Load(); gossiping != nil {
		if node, found := gossiping.Node(nodeID); found && node.Meta.Peer != "" {
			return node.Meta.Peer, true
		}
	}
	server, found := n.configured(nodeID)
	return string(server.Address), found
}
