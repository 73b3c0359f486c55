package engine

import (
	"errors"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/protocol"
)

// BeginTransfer registers a leadership transfer. ok is false if one is in progress. Otherwise the caller must call ended once the
// library has finished the transfer.
func (e *Engine) BeginTransfer() (ended func(), ok bool) { return e.transfers.begin() }

// ObserveApply must be called with the result of each hraft.Raft.Apply. It requests a rebuild if the library keeps rejecting
// entries because of a transfer that has ended.
func (e *Engine) ObserveApply(err error) {
	if e.transfers.observe(err, e.config.Factor.Scale(protocol.HeartbeatTimeout)) {
		e.RequestRebuild("it rejects entries because of a leadership transfer that has ended")
	}
}

// transferWatch tracks whether this node is transferring leadership, and detects that the library is stuck in a transfer.
//
// The library waits for a follower's response in a place that the end of a term does not interrupt, so its flag for a running
// transfer can stay set for the life of the instance. The node then wins elections, suppresses other candidates with its
// heartbeats, and rejects every entry. Only a new instance recovers from that.
type transferWatch struct {
	mu      sync.Mutex
	current *struct{ _ byte } // guarded by mu: the transfer in progress, or nil
	refused time.Time         // guarded by mu: the first rejection since the last accepted entry, or zero
}

// begin starts a transfer, unless one is in progress.
func (t *transferWatch) begin() (ended func(), free bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.current != nil {
		return nil, false
	}
	own := &struct{ _ byte }{}
	t.current = own
	t.refused = time.Time{}
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.current == own {
			t.current = nil
		}
	}, true
}

// reset clears the state for a new instance, which knows nothing of earlier transfers.
func (t *transferWatch) reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.current = nil
	t.refused = time.Time{}
}

// observe takes the library's result for an entry. It reports whether entries have been rejected for longer than grace although no
// transfer is in progress. The grace period is needed because the library's flag may briefly outlast a transfer.
func (t *transferWatch) observe(err error, grace time.Duration) (stuck bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case !errors.Is(err, hraft.ErrLeadershipTransferInProgress) || t.current != nil:
		t.refused = time.Time{}
	case t.refused.IsZero():
		t.refused = time.Now()
	}
	return !t.refused.IsZero() && time.Since(t.refused) > grace
}
