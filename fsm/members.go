package fsm

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
)

// memberMark is the replicated status of a cluster member, removed or draining, which Raft's configuration does not
// record. Most nodes have none.
type memberMark byte

// The stored values, which must never change.
const (
	memberRemoved  memberMark = 0
	memberDraining memberMark = 1
)

var errMemberUnnamed = errors.New("the member's node id is missing")

// memberBatch marks members as draining or removed.
type memberBatch struct {
	*batchContext
	ledger *ledgerBatch

	changed bool
}

// mark marks a node as draining, or removes the mark. It is idempotent.
func (b *memberBatch) mark(c *command.MarkMember) Result {
	if c.NodeID == "" {
		return Result{Err: &command.InvalidError{Err: errMemberUnnamed}}
	}
	switch mark, marked := b.state.members.Get(c.NodeID); {
	case marked && mark == memberRemoved:
		return Result{Err: ErrMemberRemoved}
	case c.Draining && !marked:
		b.set(c.NodeID, memberDraining)
	case !c.Draining && marked:
		b.records.System().Delete(store.Members, []byte(c.NodeID))
		b.state.members.Delete(c.NodeID)
		b.changed = true
	}
	return Result{}
}

func (b *memberBatch) remove(c *command.RemoveMember) Result {
	if c.NodeID == "" {
		return Result{Err: &command.InvalidError{Err: errMemberUnnamed}}
	}
	b.set(c.NodeID, memberRemoved)
	b.ledger.removeNode(c.NodeID)
	return Result{}
}

func (b *memberBatch) set(id string, mark memberMark) {
	b.records.System().Set(store.Members, []byte(id), encodeMember(mark))
	b.state.members.Set(id, mark)
	b.changed = true
}

// encodeMember encodes a member's status. A removed member is encoded as the format byte alone, for compatibility with
// existing stores.
func encodeMember(mark memberMark) []byte {
	if mark == memberRemoved {
		return []byte{systemRecordFormat}
	}
	return []byte{systemRecordFormat, byte(mark)}
}

func decodeMember(raw []byte) (memberMark, error) {
	switch {
	case len(raw) == 0 || raw[0] != systemRecordFormat:
		return 0, fields.Malformed("unknown format of a member's record: %v", raw)
	case len(raw) == 1:
		return memberRemoved, nil
	case len(raw) == 2 && memberMark(raw[1]) == memberDraining:
		return memberDraining, nil
	}
	return 0, fields.Malformed("unknown member's record: %v", raw)
}

func (st *state) loadMembers(sys store.System) error {
	return sys.Scan(store.Members, nil, func(suffix, value []byte) error {
		mark, err := decodeMember(value)
		if err != nil {
			return err
		}
		st.members.Set(string(suffix), mark)
		return nil
	})
}

// RemovedMember reports whether a node was permanently removed from this cluster (R32).
func (m *StateMachine) RemovedMember(id string) bool { return m.Members().marked(id, memberRemoved) }

// DrainingMember reports whether a node is marked as draining.
func (m *StateMachine) DrainingMember(id string) bool { return m.Members().marked(id, memberDraining) }

func (s Members) marked(id string, as memberMark) bool {
	mark, found := s.status.Get(id)
	return found && mark == as
}

// DrainingMembers returns the nodes that are marked as draining, sorted by id.
func (s Members) DrainingMembers() []string { return s.marks(memberDraining) }

// RemovedMembers returns the nodes that were permanently removed, sorted by id.
func (s Members) RemovedMembers() []string { return s.marks(memberRemoved) }

func (s Members) marks(as memberMark) (ids []string) {
	s.status.Scan(func(id string, mark memberMark) bool {
		if mark == as {
			ids = append(ids, id)
		}
		return true
	})
	return slices.Clip(ids)
}

// Members is a snapshot of which nodes are draining and which were removed.
type Members struct {
	status ordered.Map[string, memberMark]
}

// Members returns the status of the cluster's members at the applied index.
func (m *StateMachine) Members() Members { return Members{m.published.Load().members} }
