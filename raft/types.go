package raft

import (
	"github.com/hivellm/nexus/raft/internal/compaction"
	"github.com/hivellm/nexus/raft/internal/leadership"
	"github.com/hivellm/nexus/raft/internal/membership"
	"github.com/hivellm/nexus/raft/internal/network"
	"github.com/hivellm/nexus/raft/internal/protocol"
	"github.com/hivellm/nexus/raft/internal/replication"
	"github.com/hivellm/nexus/raft/internal/retention"
	"github.com/hivellm/nexus/raft/internal/survey"
)

var (
	// ErrNoLeader means that no leader is known, or that the known one no longer leads. The call may be retried.
	ErrNoLeader = protocol.ErrNoLeader
	// ErrNotLeader means that this node is not the leader.
	ErrNotLeader = protocol.ErrNotLeader
	// ErrUnknownNode means that a node is not in the configuration.
	ErrUnknownNode = protocol.ErrUnknownNode
	// ErrRemoved means that a node cannot start because it was removed from its cluster.
	ErrRemoved = protocol.ErrRemoved
	// ErrAlone is returned for calls between nodes on a node without a peer port.
	ErrAlone = protocol.ErrAlone
)

// The components that a Node exposes.
type (
	// Membership reads and changes the Raft configuration: Voters, Learners, Suffrage, Demote and Expel.
	Membership = membership.Roster
	// Compactor takes snapshots and truncates the log: Compact, Request and SinceSnapshot.
	Compactor = compaction.Compactor
)

// The state of a node and of its cluster.
type (
	// Leadership says whether this node leads, and in which term.
	Leadership = leadership.Leadership
	// Contact identifies a node and gives its addresses.
	Contact = network.Contact
	// Status is the state of the cluster as this node sees it.
	Status = survey.Status
	// Member is a node of the Raft configuration, with its state.
	Member = survey.Member
	// Progress describes how a member replicates the log, as the leader sees it.
	Progress = replication.Progress
	// Backlog describes a member or an archive for which the log is kept.
	Backlog = retention.Status
	// Loss describes the voters that would remain if some members were gone.
	Loss = survey.Loss
	// DiskError rejects a write that adds data, because a voter is short of disk space (R28).
	DiskError = survey.DiskError
)

// The values of Member.Role and Member.State.
const (
	RoleLeader   = survey.RoleLeader
	RoleVoter    = survey.RoleVoter
	RoleLearner  = survey.RoleLearner
	RoleDraining = survey.RoleDraining // being drained, whatever its other role

	StateAlive   = survey.StateAlive   // it answered
	StateSuspect = survey.StateSuspect // gossip sees it, but it did not answer
	StateDead    = survey.StateDead
)
