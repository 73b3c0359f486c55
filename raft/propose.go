package raft

import (
	"context"
	"errors"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/proposer"
)

// enqueueTimeout bounds the wait until the library's main loop accepts an entry.
const enqueueTimeout = 2 * time.Second

// Propose passes a command, made for a term, to group commit. It waits only for admission (8 MiB in flight). The
// proposal then reports the outcome: applied, definitely not appended, or unknown.
func (n *Node) Propose(ctx context.Context, command []byte, term uint64) *proposer.Proposal {
	return n.proposer.Propose(ctx, command, term)
}

// ProposeAll is Propose for commands that belong together. They enter the log in order, in as few entries as possible.
func (n *Node) ProposeAll(ctx context.Context, commands [][]byte, term uint64) []*proposer.Proposal {
	return n.proposer.ProposeAll(ctx, commands, term)
}

// libraryLog implements proposer.Log with the library.
type libraryLog struct{ node *Node }

// Append implements proposer.Log.
func (l libraryLog) Append(entry []byte) proposer.Appended {
	return appended{l.node, time.Now(), l.node.raft().Apply(entry, enqueueTimeout)}
}

type appended struct {
	node   *Node
	began  time.Time
	future hraft.ApplyFuture
}

// Outcome implements proposer.Appended.
func (a appended) Outcome() proposer.Outcome {
	err := a.future.Error()
	a.node.checkTransferStuck(err)
	switch {
	case err == nil:
		a.node.latencies.commit.Observe(time.Since(a.began).Seconds())
		return proposer.Outcome{Kind: proposer.Applied, Result: a.future.Response(), Index: a.future.Index()}
	case definitelyNotAppended(err):
		return proposer.Outcome{Kind: proposer.NotAppended, Err: err}
	}
	return proposer.Outcome{Kind: proposer.Unknown, Err: err}
}

// definitelyNotAppended reports whether an error means that the entry is in no log (R10). A failed write to this node's
// own disk does not mean that.
func definitelyNotAppended(err error) bool {
	return errors.Is(err, hraft.ErrEnqueueTimeout) || errors.Is(err, hraft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, hraft.ErrNotLeader)
}
