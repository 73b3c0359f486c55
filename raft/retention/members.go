package retention

import (
	"time"

	"github.com/hivellm/nexus/raft/protocol"
)

// installBytesPerSecond is the lowest speed at which a member installs a snapshot that has arrived. It is silent meanwhile.
const installBytesPerSecond = 8 << 20

// installTime returns how long a member may take to install its snapshot; 0 unless all of it was sent.
func (r *hold) installTime() time.Duration {
	if r.sentBytes < r.snapshotBytes {
		return 0
	}
	return time.Duration(r.snapshotBytes/installBytesPerSecond) * time.Second
}

// Transfer is one attempt to send a snapshot.
type Transfer struct {
	holds *Holds
	hold  *hold
}

// BeginTransfer keeps the log from a snapshot's index on, until the member has caught up. The caller must call End.
func (h *Holds) BeginTransfer(nodeID string, index uint64, sizeBytes int64) Transfer {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := &hold{index: index, durable: true, progressed: time.Now(), snapshotBytes: sizeBytes}
	if before := h.holds[nodeID]; before != nil {
		r.slowedFor = before.slowedFor
	}
	h.holds[nodeID] = r
	return Transfer{h, r}
}

// Write implements io.Writer. It counts bytes of the snapshot as sent.
func (t Transfer) Write(data []byte) (int, error) {
	t.holds.mu.Lock()
	defer t.holds.mu.Unlock()
	t.hold.sentBytes += int64(len(data))
	t.hold.reads.pending += int64(len(data))
	t.hold.progressed = time.Now()
	return len(data), nil
}

// End records whether the member has installed the snapshot. If not it needs no log, because the next attempt sends the newest one.
func (t Transfer) End(installed bool) {
	t.holds.mu.Lock()
	defer t.holds.mu.Unlock()
	t.hold.snapshotBytes = 0
	t.hold.sentBytes = 0
	t.hold.progressed = time.Now()
	t.hold.suspended = !installed
}

// Acknowledged records that a member has the log up to an index, while it was committed up to another.
func (h *Holds) Acknowledged(nodeID string, index, committed uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if index+protocol.MaxAppendEntries >= committed {
		delete(h.holds, nodeID)
	} else {
		h.follow(nodeID, index)
	}
}

// Unreachable records a failed request. A member that is down gets a snapshot later, unless it has just been sent one.
func (h *Holds) Unreachable(nodeID string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if r := h.holds[nodeID]; r != nil && !r.durable {
		r.suspended = true
	}
}

// Mirror makes a follower keep what the leader keeps for a member, so that a change of leader costs no further snapshot.
func (h *Holds) Mirror(nodeID string, leaders Status) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if leaders.Dropped || leaders.SnapshotBytes == 0 && !leaders.Replaying {
		delete(h.holds, nodeID)
		return
	}
	r := h.follow(nodeID, leaders.Index)
	r.durable = true
	r.progressed = time.Now()
}

// follow creates or advances the hold of a member. The caller holds mu.
func (h *Holds) follow(nodeID string, index uint64) *hold {
	r := h.holds[nodeID]
	if r == nil {
		r = &hold{index: index, progressed: time.Now()}
		h.holds[nodeID] = r
	}
	h.advance(r, index)
	r.index = index
	r.suspended = false
	return r
}
