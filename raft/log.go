package raft

import (
	"context"

	hraft "github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/hivellm/nexus/raft/internal/maintenance"
	"github.com/hivellm/nexus/raft/proposer"
)

// Propose passes a command, built for a term, to group commit. It blocks only for admission (8 MiB in flight). The proposal then
// reports the outcome: applied, definitely not appended, or unknown.
func (n *Node) Propose(ctx context.Context, command []byte, term uint64) *proposer.Proposal {
	return n.proposer.Propose(ctx, command, term)
}

// ProposeAll is Propose for commands that belong together. They enter the log in order, in as few entries as possible. While this
// node's disk is short, large ones may first wait for a snapshot. They are also slowed if the log that is kept for a member or an
// archive is running out of room (R26).
func (n *Node) ProposeAll(ctx context.Context, commands [][]byte, term uint64) []*proposer.Proposal {
	n.compactor.AwaitRoom(ctx, commands)
	return n.proposer.ProposeAll(ctx, commands, term)
}

// FirstIndex returns the first index from which Entries can read up to the machine's applied index, or 0 if there is none: the log
// is empty, or not known to be committed that far. After a start or an installed snapshot the result is 0 until Raft has passed the
// machine an entry at or beyond its applied index.
func (n *Node) FirstIndex() (uint64, error) { return n.engine.FirstIndex() }

// Entries visits the entries first to last of this node's own log, in order. They are committed, and do not change until they
// are compacted away. An entry that is missing, or not known to be committed, is an error.
func (n *Node) Entries(first, last uint64, visit func(*hraft.Log) error) error {
	return n.engine.Entries(first, last, visit)
}

// Latencies returns the histograms of commits and of the log's syncs.
func (n *Node) Latencies() []prometheus.Metric { return n.engine.Latencies() }

// Compactor returns the component that takes snapshots and truncates the log.
func (n *Node) Compactor() *maintenance.Compactor { return n.compactor }
