package graph

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/value"
)

// LockKey names what two writers of a database should not write at the same time: a node, a relationship, or a value (a key of a
// uniqueness constraint, or a pattern that MERGE creates). Values are hashed; a collision only causes a needless wait.
type LockKey uint64

// The two highest bits of a LockKey are its kind. That of an entity is its EntityKind.
const (
	lockKindShift = 62
	valueLock     = LockKey(2) << lockKindShift
)

func entityLock(kind EntityKind, id uint64) LockKey {
	return LockKey(kind)<<lockKindShift | LockKey(id)
}

func hashLock(hash uint64) LockKey { return valueLock | LockKey(hash>>(64-lockKindShift)) }

// Entity returns the node or relationship that the key names; false if it names a value.
func (k LockKey) Entity() (kind EntityKind, id uint64, ok bool) {
	return EntityKind(k >> lockKindShift), uint64(k) & (1<<lockKindShift - 1), k < valueLock
}

// Locker is told the keys that a draft's writes need, also those of writes that change nothing. A key may be told repeatedly.
// Entities that the draft has created need none, and neither do the ends of a new relationship.
type Locker interface{ Want(LockKey) }

// locking is the state of a draft that reports lock keys.
type locking struct {
	locker Locker // nil for none
	// recent are the first writes of a tracked draft since ReportLocks, for Outdated.
	recent []lockedWrite
}

// lockedWrite is a write of an entity, or of an entry of a uniqueness constraint's index.
type lockedWrite struct {
	key   LockKey
	index uint64 // the definition's id
	entry []byte // nil for an entity
}

// maxRecentWrites bounds the writes that Outdated looks at.
const maxRecentWrites = 1024

// keptRecentWrites is the room for them that an open transaction keeps between statements, without a charge.
const keptRecentWrites = 16

// ReportLocks makes the draft tell locker the keys of its further writes; nil ends that.
func (d *Draft) ReportLocks(locker Locker) {
	recent := d.m.locking.recent
	if clear(recent); cap(recent) > keptRecentWrites {
		recent = nil
	}
	d.m.locking = locking{locker, recent[:0]}
}

// Lock reports the key of a node or relationship, as a write to it would.
func (d *Draft) Lock(kind EntityKind, id uint64) {
	l := &d.m.locking
	if l.locker == nil || !d.origin.hasEntity(kind, id) {
		return
	}
	key := entityLock(kind, id)
	l.locker.Want(key)
	if n := len(l.recent); d.m.g.reads != nil && n < maxRecentWrites && (n == 0 || l.recent[n-1].key != key) {
		l.recent = append(l.recent, lockedWrite{key: key})
	}
}

func (g *Graph) hasEntity(kind EntityKind, id uint64) bool {
	if kind == NodeEntity {
		return g.nodeRecord(NodeID(id)) != nil
	}
	return g.hasRelationship(RelationshipID(id))
}

// lockEntry reports the key of the entry that an entity's properties give it in a uniqueness constraint's index. had are the
// properties with which the index covered it before; nil if it did not.
func (m *mutation) lockEntry(x *Index, had, has []byte) {
	l := &m.locking
	if l.locker == nil || had != nil && x.sameValues(had, has) {
		return
	}
	entry, _, ok := x.appendEntry(m.values[:0], has)
	if m.values = entry; !ok {
		return
	}
	key := hashLock(xxhash.Sum64(entry) ^ x.definition.ID*oddMultiplier)
	l.locker.Want(key)
	if m.g.reads != nil && len(l.recent) < maxRecentWrites && len(entry) <= maxRecentEntryBytes {
		l.recent = append(l.recent, lockedWrite{key, x.definition.ID, bytes.Clone(entry)})
	}
}

const (
	// oddMultiplier spreads a small number over 64 bits.
	oddMultiplier = 0x9e3779b97f4a7c15
	// maxRecentEntryBytes is the longest index entry that Outdated looks at.
	maxRecentEntryBytes = 256
)

func (x *Index) sameValues(had, has []byte) bool {
	for _, k := range x.keys {
		if !bytes.Equal(findProperty(had, k), findProperty(has, k)) {
			return false
		}
	}
	return true
}

// Outdated reports whether a later version has changed an entity that the tracked draft has written since ReportLocks, or the
// relationships of such a node, or has an entity with a unique value that it has written.
func (d *Draft) Outdated(later *Graph) bool {
	for _, w := range d.m.locking.recent {
		kind, id, isEntity := w.key.Entity()
		if isEntity && !sameEntity(d.origin, later, kind, id) || !isEntity && later.hasEntry(w) && !d.origin.hasEntry(w) {
			return true
		}
	}
	return false
}

func sameEntity(a, b *Graph, kind EntityKind, id uint64) bool {
	if kind == NodeEntity {
		return bytes.Equal(a.nodeRecord(NodeID(id)), b.nodeRecord(NodeID(id))) && a.adjacencyOf(NodeID(id)).same(b.adjacencyOf(NodeID(id)))
	}
	return b.hasEntity(kind, id) && bytes.Equal(a.relationshipProperties(RelationshipID(id)), b.relationshipProperties(RelationshipID(id)))
}

func (g *Graph) hasEntry(w lockedWrite) bool {
	x := g.indexOf(w.index)
	if x == nil || !x.whole() {
		return false
	}
	_, found := x.holder(w.entry, maxID)
	return found
}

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

// appendName appends a name. One that is new to the database gets a key of its own, because looking for it has read that nothing
// has it.
func (l *MergeLock) appendName(text []byte, kind nameKind, id uint32) []byte {
	d, start := l.draft, len(text)
	text = append(append(append(text, byte(kind)), d.m.g.names[kind].name(id)...), 0)
	if old, now := &d.origin.names[kind], &d.m.g.names[kind]; !old.agree(now, id) && !slices.Contains(old.recent(), now.name(id)) {
		d.m.locking.locker.Want(hashLock(^xxhash.Sum64(text[start:])))
	}
	return text
}
