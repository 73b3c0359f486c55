package engine

import (
	"errors"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/proposer"
	"github.com/hivellm/nexus/raft/protocol"
)

// Append implements proposer.Log.
func (e *Engine) Append(entry []byte) proposer.Appended {
	return appended{e, time.Now(), e.Raft().Apply(entry, protocol.EnqueueTimeout)}
}

// appended is an entry that was handed to the library.
type appended struct {
	engine *Engine
	began  time.Time
	future hraft.ApplyFuture
}

// Outcome implements proposer.Appended.
func (a appended) Outcome() proposer.Outcome {
	err := a.future.Error()
	a.engine.ObserveApply(err)
	switch {
	case err == nil:
		a.engine.latencies.commit.Observe(time.Since(a.began).Seconds())
		return proposer.Outcome{Kind: proposer.Applied, Result: a.future.Response(), Index: a.future.Index()}
	case definitelyNotAppended(err):
		return proposer.Outcome{Kind: proposer.NotAppended, Err: err}
	}
	return proposer.Outcome{Kind: proposer.Unknown, Err: err}
}

// definitelyNotAppended reports whether an error proves that the entry is in no log (R10). A failed write to this node's own disk
// does not prove that.
func definitelyNotAppended(err error) bool {
	return errors.Is(err, hraft.ErrEnqueueTimeout) || errors.Is(err, hraft.ErrLeadershipTransferInProgress) ||
		errors.Is(err, hraft.ErrNotLeader)
}
