package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"sync"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// maxTapBytes bounds what waits in a Tap.
const maxTapBytes = 128 << 20

// ErrTapOverflow says that a Tap has missed a change.
var ErrTapOverflow = apierror.Sentinel(apierror.Conflict, "the tenant's changes did not fit into the %d MiB that wait to be sent, or a large write had already begun", maxTapBytes>>20)

// Tap collects the changes of one tenant as this node applies them, for the source of a move. It has no effect on Apply. It is
// safe for concurrent use.
type Tap struct {
	machine *StateMachine
	tenant  tenancy.ID
	// parts has the writes in parts that are under way. It is guarded by the apply lock.
	parts map[tenancy.DatabaseID][]graph.Changes

	mu        sync.Mutex // guards all below
	tapped    Tapped
	sizeBytes int
	err       error
}

// Tapped is what a Tap has collected, in the order of the log.
type Tapped struct {
	Writes   []TappedWrite
	Outcomes []command.StoredOutcome
}

// TappedWrite is a write that was applied.
type TappedWrite struct {
	Database tenancy.DatabaseID
	// Parts has one element unless the write came in parts.
	Parts []graph.Changes
	After graph.Meta
}

// Tap begins to collect a tenant's changes, in place of an earlier tap. The caller must close it.
func (m *StateMachine) Tap(id tenancy.ID) *Tap {
	t := &Tap{machine: m, tenant: id, parts: map[tenancy.DatabaseID][]graph.Changes{}}
	m.apply.Lock()
	defer m.apply.Unlock()
	if m.state.taps == nil {
		m.state.taps = map[tenancy.ID]*Tap{}
	}
	m.state.taps[id] = t
	return t
}

// Close ends the collection.
func (t *Tap) Close() {
	t.machine.apply.Lock()
	defer t.machine.apply.Unlock()
	if t.machine.state.taps[t.tenant] == t {
		delete(t.machine.state.taps, t.tenant)
	}
}

// Take returns what was collected since the last call. A tap whose store was replaced collects nothing more, so the caller must
// compare the result with the databases in the end.
func (t *Tap) Take() (Tapped, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	taken := t.tapped
	t.tapped = Tapped{}
	t.sizeBytes = 0
	return taken, t.err
}

func (t *Tap) add(sizeBytes int, add func(*Tapped)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sizeBytes += sizeBytes
	if t.sizeBytes > maxTapBytes || t.err != nil {
		t.tapped = Tapped{}
		t.err = ErrTapOverflow
		return
	}
	add(&t.tapped)
}

// tap passes on a write, or a part of one, that has been applied. after is the resulting metadata.
func (b *writeBatch) tap(c *command.GraphWrite, after graph.Meta) {
	t := b.state.taps[c.Tenant]
	if t == nil {
		return
	}
	var parts []graph.Changes
	if c.Part != nil {
		parts = t.parts[c.Database][:min(int(c.Part.Number), len(t.parts[c.Database]))]
	}
	delete(t.parts, c.Database)
	changes := c.Changes
	changes.Ops = bytes.Clone(changes.Ops)
	parts = append(parts, changes)
	sizeBytes := 0
	for _, part := range parts {
		sizeBytes += len(part.Ops) + 32*len(part.Strings) + 256
	}
	switch {
	case c.Part != nil && (len(parts) != int(c.Part.Number)+1 || sizeBytes > maxTapBytes):
		t.add(maxTapBytes+1, nil)
	case c.Part != nil && !c.Part.Last:
		t.parts[c.Database] = parts
	default:
		t.add(sizeBytes, func(to *Tapped) { to.Writes = append(to.Writes, TappedWrite{c.Database, parts, after}) })
	}
}

func (b *idempotencyBatch) tap(c *command.GraphWrite, record *IdempotencyRecord) {
	if t := b.state.taps[c.Tenant]; t != nil {
		o := command.StoredOutcome{Name: idempotencyName(c.Idempotency), Record: encodeIdempotency(record)}
		t.add(len(o.Name)+len(o.Record), func(to *Tapped) { to.Outcomes = append(to.Outcomes, o) })
	}
}

// Outcomes returns the next of the tenant's idempotency records after a name, nil for the first ones: up to limit of them, or a
// little more than maxBytes.
func (t *Tap) Outcomes(after []byte, limit, maxBytes int) (list []command.StoredOutcome, err error) {
	m := t.machine
	m.handles.RLock()
	defer m.handles.RUnlock()
	if m.store == nil {
		return nil, errClosed
	}
	from := append(append(tenantSuffix(t.tenant), after...), 0)
	err = m.store.System().Scan(store.IdempotencyRecords, from, func(suffix, value []byte) error {
		if len(suffix) < 8 || binary.BigEndian.Uint64(suffix) != t.tenant.Number() || len(list) == limit || maxBytes <= 0 {
			return errStopLoading
		}
		list = append(list, command.StoredOutcome{Name: bytes.Clone(suffix[8:]), Record: bytes.Clone(value)})
		maxBytes -= len(suffix) + len(value)
		return nil
	})
	if errors.Is(err, errStopLoading) {
		err = nil
	}
	return list, err
}

// KeysOfUser returns the keys of a user that HiveHub has validated. It visits those of all users.
func (h Hub) KeysOfUser(userID string) (list []hivehub.ValidatedKey) {
	h.now().hub.polls.keys.Scan(func(_ string, key *hivehub.ValidatedKey) bool {
		if key.UserID == userID {
			list = append(list, *key)
		}
		return true
	})
	return list
}

// Elsewhere reports whether the cell knows a user only from a tenant that another cell owns.
func (h Hub) Elsewhere(userID string) bool {
	now := h.now()
	if !now.registry.cells.Member() {
		return false
	}
	user, known := now.hub.users.Get(userID)
	if !known {
		return true
	}
	t, ok := now.registry.tenants.Get(user.tenant.Number())
	return ok && !t.phase().Owns()
}
