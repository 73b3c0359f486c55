package graph

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph/value"
)

// MergeLock computes the keys of a pattern that MERGE has created, from its new nodes and relationships. They do not depend on the
// order of the parts, on the ids of the new ones, or on directions.
//
// One key stands for the pattern with its values, so equal patterns wait for each other. But different patterns can match each
// other's relationships too: MERGE (u)-[r:IN]->(g) SET r.role = 1 creates a match of MERGE (u)-[:IN {role: 1}]->(g). After
// ReportAllLocks, a new relationship therefore has further keys, which leave the values out:
//
//   - If both ends are in the draft's base, the rival of the key that every creation of that type between those ends has
//     (pairLock). It has both keys then, and so waits for any creation of a possible match, by MERGE or not.
//   - For each such end, a variant of the subject "this type at this node". The variant is the pattern's shape: its labels, types and
//     property keys. So writers that merge different children of one parent in the same way do not wait for each other. All patterns
//     without a new node have one shape, since the first key decides between them. The variants of shapes are above 1.
type MergeLock struct {
	draft      *Draft
	sum, shape uint64
	newNodes   bool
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
	l.newNodes = true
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
	locking := &l.draft.m.locking
	if !locking.all {
		return
	}
	typ := g.names[typeNames].name(uint32(r.Type))
	for _, end := range [...]NodeID{r.Start, r.End} {
		if l.draft.origin.hasNode(end) {
			locking.ends = append(locking.ends, hashWith(xxhash.Sum64String(typ), end))
		}
	}
	if key, known := pairLock(l.draft.origin, typ, r.Start, r.End); known {
		locking.locker.Want(key.Rival())
	}
}

// pairLock is the key for creating a relationship of a type between two nodes, in either direction; false unless a base has both.
func pairLock(base *Graph, typ string, a, b NodeID) (LockKey, bool) {
	if !base.hasNode(a) || !base.hasNode(b) {
		return 0, false
	}
	return variantLock(hashWith(hashWith(xxhash.Sum64String(typ), min(a, b)), max(a, b)), 0), true
}

func hashWith(hash uint64, id NodeID) uint64 {
	var text [16]byte
	binary.BigEndian.PutUint64(text[:], hash)
	binary.BigEndian.PutUint64(text[8:], uint64(id))
	return xxhash.Sum64(text[:])
}

// Report reports the remaining keys.
func (l *MergeLock) Report() {
	// 0 and 1 are the variants of a pair
	locking := &l.draft.m.locking
	variant := uint64(2)
	if l.newNodes {
		variant = l.shape | 3
	}
	if l.newNodes || !locking.all {
		locking.locker.Want(hashLock(l.sum))
	}
	for _, subject := range locking.ends {
		locking.locker.Want(variantLock(subject, variant))
	}
	locking.ends = locking.ends[:0]
}

// add adds a new entity. text has its labels or its type.
func (l *MergeLock) add(text, properties []byte) {
	shape := xxhash.Sum64(text)
	s := scanProperties(properties)
	for p, ok := s.next(); ok; p, ok = s.next() {
		name := len(text)
		text = l.appendName(text, keyNames, uint32(p.key))
		shape ^= xxhash.Sum64(text[name:])
		text = value.AppendOrdered(text, decodeProperty(p.value))
	}
	l.shape += shape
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
