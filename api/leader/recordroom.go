package leader

import (
	"math"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// RecordRoom admits what a request leaves on the disks besides its changes (R28): the record of its idempotency key, and its answer. No
// storage quota counts them, and a request that changes nothing has them too.
type RecordRoom struct {
	Node    *raft.Node
	Machine *fsm.StateMachine
}

const (
	// recordBytes is the size of a record with its key and its entry in the index of expiry, without its contents.
	recordBytes = 640
	// SmallAnswerBytes is the size up to which an answer is part of its record.
	SmallAnswerBytes = 1 << 10
	// fewKeys is how many keys a tenant may have without room for them. Its request may be a delete, which must get through.
	fewKeys = 128
)

// RecordRoom returns the part that admits records.
func (l *Leader) RecordRoom() RecordRoom { return RecordRoom{l.node, l.machine} }

// ClaimRecord claims room for a record with so many bytes of contents, in the log and in the store. Like an update, it needs a quorum with room.
func (r RecordRoom) ClaimRecord(tenant tenancy.ID, contentBytes int) error {
	err := r.Node.ClaimRewrite(tenant, 2*uint64(recordBytes+contentBytes), 0)
	if err != nil && (tenant.IsZero() || r.Machine.IdempotencyKeys(tenant) < fewKeys) {
		return nil
	}
	return err
}

// KeepsAnswer claims room for an answer, and reports whether it may be kept. A repetition can do without a large one, so that leaves as much
// of the room as the largest tenant must.
func (r RecordRoom) KeepsAnswer(tenant tenancy.ID, sizeBytes int) bool {
	return sizeBytes <= SmallAnswerBytes || r.Node.CheckDisks() == nil && r.Node.ClaimRoom(tenant, 2*uint64(sizeBytes), math.MaxUint64) == nil
}
