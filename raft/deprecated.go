package raft

import "context"

// Voters lists the voters of the latest configuration.
//
// Deprecated: use Membership().Voters.
func (n *Node) Voters() []string { return n.roster.Voters() }

// Learners lists the members of the latest configuration that do not vote.
//
// Deprecated: use Membership().Learners.
func (n *Node) Learners() []string { return n.roster.Learners() }

// Suffrage reports whether a node is a member, and whether it is a voter.
//
// Deprecated: use Membership().Suffrage.
func (n *Node) Suffrage(nodeID string) (member, voter bool) { return n.roster.Suffrage(nodeID) }

// Demote turns a voter into a learner.
//
// Deprecated: use Membership().Demote.
func (n *Node) Demote(ctx context.Context, nodeID string) error { return n.roster.Demote(ctx, nodeID) }

// Expel removes a member from the configuration.
//
// Deprecated: use Membership().Expel.
func (n *Node) Expel(ctx context.Context, nodeID string) error { return n.roster.Expel(ctx, nodeID) }

// Compact takes a snapshot now and truncates the log.
//
// Deprecated: use Compactor().Compact.
func (n *Node) Compact() error { return n.compactor.Compact() }

// AskCompact requests a snapshot soon.
//
// Deprecated: use Compactor().Request.
func (n *Node) AskCompact() { n.compactor.Request() }

// SinceSnapshot returns the size of the log after the last snapshot.
//
// Deprecated: use Compactor().SinceSnapshot.
func (n *Node) SinceSnapshot() (sizeBytes uint64, overdue bool) { return n.compactor.SinceSnapshot() }
