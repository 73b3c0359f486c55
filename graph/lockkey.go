package graph

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// LockKey names what two writers of a database should not write at the same time: a node, a relationship, or a value (a key of a
// uniqueness constraint, a pattern that MERGE creates, or an index or constraint). Values are hashed; a collision only causes a
// needless wait.
//
// Some keys are variants of a subject. Many may hold one variant, while nobody else holds another. Most subjects have a pair of
// variants: those who change the relationships of a node against one who deletes it, and those who write under a label or type
// against one who creates a constraint on it, and those who create a relationship between two nodes against one who merges it. The
// subject of MERGE at a node has a variant for each shape of pattern (MergeLock).
type LockKey uint64

// The two highest bits of a LockKey are its kind. That of an entity is its EntityKind.
const (
	lockKindShift = 62
	valueLock     = LockKey(2) << lockKindShift
	pairedLock    = LockKey(3) << lockKindShift
	// hashedBit marks a paired key whose subject is a hash. Otherwise the subject is the id of a node.
	hashedBit = LockKey(1) << (lockKindShift - 1)
	// The variant is in the lowest bits, so that the variants of a subject are adjacent in a sorted list.
	rivalBit      = LockKey(1)
	hashedVariant = LockKey(1)<<20 - 1
)

func entityLock(kind EntityKind, id uint64) LockKey {
	return LockKey(kind)<<lockKindShift | LockKey(id)
}

func hashLock(hash uint64) LockKey { return valueLock | LockKey(hash>>(64-lockKindShift)) }

// endLock is the key for creating or deleting relationships of a node.
func endLock(id uint64) LockKey { return pairedLock | LockKey(id)<<1 }

// nameLock is the key for writing under a label or type.
func nameLock(kind EntityKind, name string) LockKey {
	return variantLock(xxhash.Sum64String(name)+uint64(kind)*oddMultiplier, 0)
}

func variantLock(subject, variant uint64) LockKey {
	return pairedLock | hashedBit | LockKey(subject)&(hashedBit-1)&^hashedVariant | LockKey(variant)&hashedVariant
}

// Paired reports whether the key is a variant of a subject.
func (k LockKey) Paired() bool { return k >= pairedLock }

// Subject returns the lowest variant of a paired key's subject, and any other key as it is.
func (k LockKey) Subject() LockKey {
	switch {
	case !k.Paired():
		return k
	case k&hashedBit != 0:
		return k &^ hashedVariant
	}
	return k &^ rivalBit
}

// End returns the key of a node, if k is the key for creating or deleting relationships of that node.
func (k LockKey) End() (node LockKey, ok bool) {
	_, id, isEntity := k.Entity()
	return entityLock(NodeEntity, id), isEntity && k == endLock(id)
}

// Rival returns a key whose holders exclude the holders of this one: the other of a pair, or else the key itself.
func (k LockKey) Rival() LockKey {
	if k.Paired() {
		return k ^ rivalBit
	}
	return k
}

// Entity returns the node or relationship that the key names; false if it names a value.
func (k LockKey) Entity() (kind EntityKind, id uint64, ok bool) {
	if k.Paired() {
		return NodeEntity, uint64(k&(hashedBit-1)) >> 1, k&hashedBit == 0
	}
	return EntityKind(k >> lockKindShift), uint64(k) & (1<<lockKindShift - 1), k < valueLock
}

// Locker is told the keys that a draft's writes need, also those of writes that change nothing. A key may be told repeatedly.
// Entities that the draft has created need none.
type Locker interface{ Want(LockKey) }

// locking is the state of a draft that reports lock keys.
type locking struct {
	locker Locker // nil for none
	all    bool   // see ReportAllLocks
	names  distinct[nameID]
	ends   []uint64 // scratch of MergeLock

	// The rest is for Outdated, and kept only with remembers.
	remembers bool
	recent    []lockedWrite // the first writes since ReportLocks
	patterns  patterns      // unless a read set has them
	// defines means that the schema was written, and constrains that a constraint was created.
	defines, constrains bool
}

// lockedWrite is a write of an entity or of its relationships, or of an entry of a uniqueness constraint's index.
type lockedWrite struct {
	key   LockKey
	index uint64 // the definition's id
	entry []byte // nil for an entity
}

// Bounds of the writes that Outdated looks at. The second, for ReportAllLocks, is that of a transaction's locks.
const maxRecentWrites, maxAllRecentWrites = 1024, 1 << 18

// keptRecentWrites is the room for them that an open transaction keeps between statements, without a charge.
const keptRecentWrites = 16

// ReportLocks makes the draft tell locker the keys of its further writes; nil ends that.
func (d *Draft) ReportLocks(locker Locker) {
	recent := d.m.locking.recent
	clear(recent)
	if cap(recent) > keptRecentWrites {
		recent = nil
	}
	d.m.locking = locking{locker: locker, remembers: d.rebases && locker != nil, recent: recent[:0]}
}

// ReportAllLocks is ReportLocks with all keys that make the writes valid on any later version, as long as everybody takes them: also
// the paired ones, and the unique values that a write gives up.
func (d *Draft) ReportAllLocks(locker Locker) {
	d.ReportLocks(locker)
	d.m.locking.all = true
}

// Lock reports the key of a node or relationship, as a write to it would.
func (d *Draft) Lock(kind EntityKind, id uint64) {
	if l := &d.m.locking; l.locker != nil && d.origin.hasEntity(kind, id) {
		l.want(lockedWrite{key: entityLock(kind, id)})
	}
}

// lockEnd reports a paired key of a node, if the draft's base has it.
func (l *locking) lockEnd(base *Graph, id NodeID, deletes bool) {
	key := endLock(uint64(id))
	if deletes {
		key = key.Rival()
	}
	if l.all && base.hasNode(id) {
		l.want(lockedWrite{key: key})
	}
}

func (l *locking) want(w lockedWrite) {
	l.locker.Want(w.key)
	n := len(l.recent)
	room := n < maxRecentWrites && len(w.entry) <= maxRecentEntryBytes || l.all && n < maxAllRecentWrites
	if l.remembers && room && (n == 0 || l.recent[n-1].key != w.key) {
		w.entry = bytes.Clone(w.entry)
		l.recent = append(l.recent, w)
	}
}

// lockName reports that an entity with a label or type is written.
func (m *mutation) lockName(kind EntityKind, id uint32) {
	if l, name := &m.locking, (nameID{kind.names(), id}); !hasDistinct(&l.names, name) {
		addDistinct(&l.names, name)
		l.locker.Want(nameLock(kind, m.g.names[name.kind].name(id)))
	}
}

// lockConstrained reports that a constraint is created for a label or type.
func (l *locking) lockConstrained(kind EntityKind, name string) {
	if l.all {
		l.locker.Want(nameLock(kind, name).Rival())
		l.constrains = true
	}
}

// lockDefinition reports the name of an index or constraint that is created or dropped, and what a new one covers.
func (l *locking) lockDefinition(x *IndexDefinition) {
	if l.locker == nil {
		return
	}
	l.defines = true
	l.locker.Want(hashLock(xxhash.Sum64String("name " + x.Name)))
	if len(x.Properties) > 0 {
		l.locker.Want(hashLock(xxhash.Sum64(fmt.Append(nil, x.Kind, x.Entity, x.LabelsOrTypes, x.Properties))))
	}
}

// lockNode reports the further keys of ReportAllLocks for a change of a node's record. Either record may be nil.
func (m *mutation) lockNode(old, node fields) {
	for _, one := range [...][]byte{old.record, node.record} {
		labels := scanLabels(one)
		for l, ok := labels.next(); ok; l, ok = labels.next() {
			m.lockName(NodeEntity, uint32(l))
		}
	}
	if old.record == nil {
		return
	}
	for _, i := range m.g.schema.onNode(old.record, nil) {
		if x := m.g.schema.at(i); x.constraint != "" && x.coversNode(old) {
			var has fields
			if x.coversNode(node) {
				has = node
			}
			m.lockEntry(x, has, old)
		}
	}
}

// lockRelationship is lockNode for a relationship. has is empty for one that is deleted.
func (m *mutation) lockRelationship(t Type, had, has fields) {
	m.lockName(RelationshipEntity, uint32(t))
	for _, i := range m.g.schema.onRelationship(t, had.properties, nil) {
		if x := m.g.schema.at(i); x.constraint != "" && had.properties != nil {
			m.lockEntry(x, has, had)
		}
	}
}

func (g *Graph) hasEntity(kind EntityKind, id uint64) bool {
	if kind == NodeEntity {
		return g.nodeRecord(NodeID(id)) != nil && !g.pending.has(id)
	}
	return g.hasRelationship(RelationshipID(id))
}

// lockEntry reports the key of the entry that an entity's properties give it in a uniqueness constraint's index. had are the
// properties with which the index covered it before; empty if it did not.
func (m *mutation) lockEntry(x *Index, had, has fields) {
	l := &m.locking
	if l.locker == nil || had.properties != nil && sameProperties(x.keys, had, has) {
		return
	}
	entry, _, ok := x.appendEntry(m.values[:0], has)
	m.values = entry
	if !ok {
		return
	}
	l.want(lockedWrite{hashLock(xxhash.Sum64(entry) ^ x.definition.ID*oddMultiplier), x.definition.ID, entry})
}

const (
	// oddMultiplier spreads a small number over 64 bits.
	oddMultiplier = 0x9e3779b97f4a7c15
	// maxRecentEntryBytes is the longest index entry that Outdated looks at.
	maxRecentEntryBytes = 256
)

// Outdated reports whether a later version has changed what the draft of a transaction has reported keys for since ReportLocks: an
// entity or the relationships of such a node, a unique value, or the schema. After ReportAllLocks, it also reports a new constraint,
// and an entity that MERGE might have found. pause is that of ReadSet.Difference.
func (d *Draft) Outdated(later *Graph, pause func() error) (bool, error) {
	l, base := &d.m.locking, d.origin
	if l.constrains || (l.all || l.defines) && base.meta.SchemaVersion != later.meta.SchemaVersion {
		return true, nil
	}
	pace := pacer{pause: pause}
	outdated := slices.ContainsFunc(l.recent, func(w lockedWrite) bool {
		switch kind, id, isEntity := w.key.Entity(); {
		case !pace.step(0) || isEntity && !pace.stepEntity(base, kind, id):
			return true
		case !isEntity:
			return later.hasEntry(w) != base.hasEntry(w)
		case w.key.Paired():
			return !later.hasNode(NodeID(id))
		case kind == NodeEntity && !base.adjacencyOf(NodeID(id)).same(later.adjacencyOf(NodeID(id))):
			return true
		default:
			return !sameEntity(base, later, kind, id)
		}
	}) || l.patterns.cameToFit(&pace, base, later, true)
	return outdated && pace.err == nil, pace.err
}

func (g *Graph) hasEntry(w lockedWrite) bool {
	x := g.Schema().indexOf(w.index)
	if x == nil || !x.whole() {
		return false
	}
	_, found := x.holder(w.entry, maxID)
	return found
}
