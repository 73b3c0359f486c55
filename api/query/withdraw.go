package query

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft/peer"
)

// A follower that stops cannot tell whether a forwarded write only waits, so hanging up would leave the outcome unknown. It asks the
// leader to cancel the write instead, and passes on the answer: a retryable error if the write had no effect.

const methodWithdraw = "api.withdraw"

// remoteWrites are the writes that this node runs for others.
type remoteWrites struct {
	mu      sync.Mutex // guards cancels
	cancels map[command.RequestID]context.CancelCauseFunc
}

// add returns the context of a write. The caller must call remove.
func (w *remoteWrites) add(ctx context.Context, id command.RequestID) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cancels == nil {
		w.cancels = map[command.RequestID]context.CancelCauseFunc{}
	}
	w.cancels[id] = cancel
	return ctx
}

// remove ends the context of a write, if it is still there.
func (w *remoteWrites) remove(id command.RequestID, cause error) {
	w.mu.Lock()
	cancel := w.cancels[id]
	delete(w.cancels, id)
	w.mu.Unlock()
	if cancel != nil {
		cancel(cause)
	}
}

// serveWithdraw handles methodWithdraw.
func (w *remoteWrites) serveWithdraw(_ context.Context, _ string, request []byte) ([]byte, error) {
	var id command.RequestID
	if err := peer.Unmarshal(request, &id); err != nil {
		return nil, peer.Refuse(peer.CodeRefused, "malformed request: %v", err)
	}
	w.remove(id, running.ErrStopping)
	return nil, nil
}

// withdraw reports whether a node has heard that it should cancel a write.
func (e *Engine) withdraw(node string, id command.RequestID) bool {
	request, err := peer.Marshal(&id)
	if err == nil {
		_, err = e.node.Call(e.stopping.Patience(), node, methodWithdraw, request)
	}
	return err == nil
}
