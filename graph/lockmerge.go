package graph

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/value"
)

// MergeLock computes the key of a pattern that MERGE has created, from its new nodes and relationships. The key does not depend on
// the order of the parts, on the ids of the new ones, or on directions.
type MergeLock struct {
	draft *Draft
	sum   uint64
}

// LockMerge begins a MergeLock; false if the draft reports no keys.
func (d *Draft) LockMerge() (MergeLock, bool) { return MergeLock{draft: d}, d.m.locking.locker != nil }

// NewNode adds a node that was created.
func (l *MergeLock) NewNode(id NodeID) {
	record := l.draft.m.g.nodeRecord(id)
	text := l.draft.m.others[:0]
	labels := scanLabels(record)
	for label, ok := labels.next(); ok; label, ok = labels.next() {
		text = l.appendName(text, labelNames, uint32(label))
	}
	l.add(text, nodeProperties(record))
}

// KnownNode adds a node that was bound before.
func (l *MergeLock) KnownNode(id NodeID) {
	var text [8]byte
	binary.BigEndian.PutUint64(text[:], uint64(id))
	l.sum += xxhash.Sum64(text[:])
}

// NewRelationship adds a relationship that was created.
func (l *MergeLock) NewRelationship(id RelationshipID) {
	g := l.draft.m.g
	r, _ := g.relationshipAt(id)
	l.add(l.appendName(l.draft.m.others[:0], typeNames, uint32(r.Type)), g.relationshipProperties(id))
}

// Report reports the key.
func (l *MergeLock) Report() { l.draft.m.locking.locker.Want(hashLock(l.sum)) }

func (l *MergeLock) add(text, properties []byte) {
	s := scanProperties(properties)
	for p, ok := s.next(); ok; p, ok = s.next() {
		text = value.AppendOrdered(l.appendName(text, keyNames, uint32(p.key)), decodeProperty(p.value))
	}
	l.sum += xxhash.Sum64(text)
	l.draft.m.others = text
}

// appendName appends a name. One that is new to the database gets a key of its own, if looking for it may have read that nothing
// has it.
func (l *MergeLock) appendName(text []byte, kind nameKind, id uint32) []byte {
	d, start := l.draft, len(text)
	text = append(append(append(text, byte(kind)), d.m.g.names[kind].name(id)...), 0)
	if old, now := &d.origin.names[kind], &d.m.g.names[kind]; !old.agree(now, id) && !slices.Contains(old.recent(), now.name(id)) && d.m.missed(kind, now.name(id)) {
		d.m.locking.locker.Want(hashLock(^xxhash.Sum64(text[start:])))
	}
	return text
}

// missed reports whether a transaction may depend on the absence of a name: this one, or others if the draft is a single statement's.
func (m *mutation) missed(kind nameKind, name string) bool {
	if r := m.g.reads; r != nil {
		return slices.Contains(r.absent[kind].fresh, name)
	}
	return !m.locking.all
}
