package raft

import (
	"context"
	"fmt"

	hraft "github.com/hashicorp/raft"
)

// Loss describes the voters that would remain if some members were gone.
type Loss struct {
	// Voters is the number of remaining voters, Answering the number of those that are healthy. Silent names the others.
	Voters, Answering int
	Silent            []string
}

// Majority is the number of votes that the remaining voters would need.
func (l Loss) Majority() int { return l.Voters/2 + 1 }

// Bearable reports whether those that answer would be a majority of the remaining voters (docs/CLUSTER.md).
func (l Loss) Bearable() bool { return l.Voters > 0 && l.Answering >= l.Majority() }

// FailuresTolerated is how many more voters could then fail.
func (l Loss) FailuresTolerated() int { return max(0, l.Answering-l.Majority()) }

// Voters counts the voters as they are.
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

// Title is the member's name, or its id if the name is unknown.
func (m Member) Title() string {
	if m.Name != "" {
		return m.Name
	}
	return m.ID
}

// Demote turns a voter into a learner. It must run on the leader; for a learner it does nothing. Errors: ErrNotLeader,
// the context's, the library's.
func (n *Node) Demote(ctx context.Context, nodeID string) error {
	if _, leading := n.Leadership(); !leading {
		return ErrNotLeader
	}
	if err := n.awaitIndex(ctx, n.raft().DemoteVoter(hraft.ServerID(nodeID), 0, enqueueTimeout)); err != nil {
		return fmt.Errorf("demote %s: %w", nodeID, err)
	}
	n.config.Logger.Info("voter demoted to learner", "node", nodeID)
	return nil
}

// Expel removes a member from the configuration. It must run on the leader; for a node that is not a member it does
// nothing. Errors: as for Demote.
func (n *Node) Expel(ctx context.Context, nodeID string) error {
	if _, leading := n.Leadership(); !leading {
		return ErrNotLeader
	}
	if err := n.awaitIndex(ctx, n.raft().RemoveServer(hraft.ServerID(nodeID), 0, enqueueTimeout)); err != nil {
		return fmt.Errorf("remove %s from the configuration: %w", nodeID, err)
	}
	n.config.Logger.Info("member removed from the configuration", "node", nodeID)
	return nil
}

// Suffrage reports whether a node is in the latest configuration, and whether it is a voter.
func (n *Node) Suffrage(nodeID string) (member, voter bool) {
	server, found := n.configured(nodeID)
	return found, found && server.Suffrage == hraft.Voter
}
