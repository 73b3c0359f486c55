package graph

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// mutation changes a private version. It is the only place where entities, derived structures, counts, size and digest
// change; drafts, Apply and Load each have one. Only one goroutine may use it.
//
// The size and digest of an entity are subtracted when it is first touched and added again by settle, so an entity that is
// changed ten times is hashed only twice.
type mutation struct {
	entities
	digests    digester
	touched    touchedIDs
	log        *touchedLog  // everything touched, for Output; nil in drafts
	decides    bool         // a draft, which decides about constraints; for the log they are already decided
	copies     bool         // a draft that repeats what another database has accepted
	pause      func() error // called regularly during long work; may be nil
	progress   *progress    // counts the entities visited for an index; may be nil
	incomplete incomplete   // entities that may lack a required property
	cost       indexCost    // of a draft
	watch      stopwatch    // of a draft
	replay     replayWork   // of a journal
	search     searchPace
	locking    locking    // of a draft
	suspects   suspects   // of a draft
	interned   []nameID   // by the current operation
	written    []property // by the current operation, if it only sets properties
	unlinked   []nodeEnd  // wait for link
	linker     *linker    // lends unlinked its memory, once it has more than one relationship
	peeked     bool       // the version has been handed out as it is, so nothing may wait

	labels             []Label    // scratch
	resolved           []Label    // scratch of apply
	resolvedProperties []property // scratch of apply
	record             []byte     // scratch
	packed             []byte     // scratch for a relationship's properties
	values             []byte     // scratch for index entries
	others             []byte     // scratch for index entries
	buffers            mutationBuffers
}

// entities are the nodes and relationships of a version, wherever they are.
type entities struct {
	g    *Graph       // has the entities only if cold is nil
	cold *coldRecords // those of a database that is not in memory
}

// mutationBuffers holds the scratch buffers of a small mutation, to allocate them together with the mutation.
type mutationBuffers struct {
	resolvedProperties [4]property
	labels, resolved   [2]Label
	ids                [2][2]uint64
	record, hashed     [96]byte
	values, others     [32]byte
	ends               [2]nodeEnd
}

// touchedIDs lists the entities whose size and digest were subtracted from meta.
type touchedIDs struct {
	nodes         idList
	relationships idList
}

// idList is a list of ids. Ids from fresh on are new in this mutation and are in the list since their creation.
type idList struct {
	ids     []uint64
	seen    map[uint64]uint64 // a bit for each id below fresh in the list, 64 to a word, since a bulk write touches neighbours
	fresh   uint64
	top     uint64 // above every id created in this mutation
	doubled bool   // an id may be in the list twice
}

// add adds an id and reports whether its old record, if any, must still be subtracted.
func (l *idList) add(id uint64, created bool) bool {
	switch {
	case created && id >= l.top:
		l.top = id + 1
	case created && id >= l.fresh:
		l.doubled = true
	case id >= l.fresh:
		return false
	default:
		word := l.seen[id/64]
		if word>>(id%64)&1 != 0 {
			return false
		}
		if l.seen == nil {
			l.seen = map[uint64]uint64{}
		}
		l.seen[id/64] = word | 1<<(id%64)
	}
	l.ids = append(doubled(l.ids, 1), id)
	return true
}

// doubled returns a buffer of medium size with twice its capacity if it lacks room. Growing by a quarter, as append does from 256
// elements on, would allocate five times the final size.
func doubled[T any](buffer []T, room int) []T {
	if n := len(buffer); cap(buffer)-n < room && n >= 256 && n < 1<<18 {
		return slices.Grow(buffer, n)
	}
	return buffer
}

// list returns the ids without duplicates.
func (l *idList) list() []uint64 {
	if l.doubled {
		l.ids = unique(l.ids)
		l.doubled = false
	}
	return l.ids
}

// reset empties the list. Ids from fresh on are unused.
func (l *idList) reset(fresh uint64) {
	*l = idList{ids: l.ids[:0], fresh: fresh, top: fresh}
}

// touchedLog lists what a whole mutation has touched.
type touchedLog struct {
	nodes, relationships, schema []uint64
	state                        []string
	events                       []StoredEvent // their records share memory with the changes
}

func newMutation(g *Graph) *mutation { return newIdleMutation().begin(entities{g: g}) }

func newIdleMutation() *mutation { return &mutation{digests: newDigester()} }

// begin starts a mutation that is idle: new, or ended.
func (m *mutation) begin(of entities) *mutation {
	m.entities = of
	g, r := of.g, &m.buffers
	m.resolvedProperties = r.resolvedProperties[:0]
	m.labels = r.labels[:0]
	m.resolved = r.resolved[:0]
	m.record = r.record[:0]
	m.values = r.values[:0]
	m.others = r.others[:0]
	m.digests.buffer = r.hashed[:0]
	m.unlinked = r.ends[:0]
	m.touched.nodes.ids, m.touched.relationships.ids = r.ids[0][:0], r.ids[1][:0]
	m.touched.nodes.reset(g.meta.NextNode)
	m.touched.relationships.reset(g.meta.NextRelationship)
	return m
}

// end makes the mutation idle. It keeps nothing of its version.
func (m *mutation) end() { *m = mutation{digests: digester{hash: m.digests.hash}} }

// settle links new relationships, compacts the pages, and adds the size and digest of the touched entities to meta.
func (m *mutation) settle() error {
	m.watch.unsettled = 0
	m.watch.unhashedNames = 0
	m.link()
	m.g.compactor().compact()
	meta := &m.g.meta
	for _, id := range m.touched.nodes.list() {
		record, err := m.node(NodeID(id))
		if err != nil {
			return err
		}
		if record != nil {
			meta.Bytes += m.nodeBytes(record)
			large := m.large(NodeEntity, id, len(record))
			m.addDigest(m.digests.node(m.g, NodeID(id), record, large), large)
		}
	}
	for _, id := range m.touched.relationships.list() {
		r, properties, found, err := m.relationship(RelationshipID(id))
		if err != nil {
			return err
		}
		if found {
			meta.Bytes += m.relationshipBytes(r, properties)
			large := m.large(RelationshipEntity, id, len(properties))
			m.addDigest(m.digests.relationship(m.g, RelationshipID(id), r, properties, large), large)
		}
	}
	if m.log != nil {
		m.log.nodes = append(m.log.nodes, m.touched.nodes.ids...)
		m.log.relationships = append(m.log.relationships, m.touched.relationships.ids...)
	}
	m.touched.nodes.reset(meta.NextNode)
	m.touched.relationships.reset(meta.NextRelationship)
	return nil
}

// addDigest adds the digest of an entity to meta, and keeps it in large unless that is nil.
func (m *mutation) addDigest(d Digest, large *largeRecord) {
	m.g.meta.Digest = m.g.meta.Digest.add(d)
	if large != nil {
		large.digest = d
	}
}

// touchNode subtracts a node's old record, which is nil for a new node, from meta when it is first touched.
func (m *mutation) touchNode(id NodeID, old []byte) {
	if !m.touched.nodes.add(uint64(id), old == nil) || old == nil {
		return
	}
	m.g.meta.Bytes -= m.nodeBytes(old)
	if l := m.large(NodeEntity, uint64(id), len(old)); l != nil {
		m.watch.unhashedNames += scanLabels(old).left + int(l.properties)
		m.g.meta.Digest = m.g.meta.Digest.subtract(l.digest)
		return
	}
	m.g.meta.Digest = m.g.meta.Digest.subtract(m.digests.node(m.g, id, old, nil))
}

func (m *mutation) touchRelationship(id RelationshipID, r Relationship, properties []byte, existed bool) {
	if !m.touched.relationships.add(uint64(id), !existed) || !existed {
		return
	}
	m.g.meta.Bytes -= m.relationshipBytes(r, properties)
	if l := m.large(RelationshipEntity, uint64(id), len(properties)); l != nil {
		m.watch.unhashedNames += 1 + int(l.properties)
		m.g.meta.Digest = m.g.meta.Digest.subtract(l.digest)
		return
	}
	m.g.meta.Digest = m.g.meta.Digest.subtract(m.digests.relationship(m.g, id, r, properties, nil))
}

// entityKeyBytes is the length of the key of a node or relationship without tenant and database: kind and id.
const entityKeyBytes = 9

// nodeBytes returns the storage size of a node, including its index entries.
func (m *mutation) nodeBytes(record []byte) uint64 {
	n := uint64(entityKeyBytes + len(record))
	if indexes := m.g.schema.onNode(nil, record); len(indexes) > 0 {
		n += m.g.schema.entryBytes(indexes, nodeFields(record))
	}
	return n
}

func (m *mutation) relationshipBytes(r Relationship, properties []byte) uint64 {
	m.record = appendRelationshipRecord(m.record[:0], r, properties)
	n := uint64(entityKeyBytes + len(m.record))
	if indexes := m.g.schema.onRelationship(r.Type, nil, properties); len(indexes) > 0 {
		n += m.g.schema.entryBytes(indexes, propertyFields(properties))
	}
	return n
}

// node returns a node's record, or nil if it does not exist.
func (e *entities) node(id NodeID) ([]byte, error) {
	if e.cold != nil {
		return e.cold.node(e.g, id)
	}
	return e.g.nodeRecord(id), nil
}

// existingNode returns a node's record or a NotFoundError.
func (m *mutation) existingNode(id NodeID) ([]byte, error) {
	record, err := m.node(id)
	if err == nil && (record == nil || m.g.pending.has(uint64(id))) {
		err = &NotFoundError{What: "node", ID: uint64(id)}
	}
	return record, err
}

func (e *entities) relationship(id RelationshipID) (Relationship, []byte, bool, error) {
	if e.cold != nil {
		return e.cold.relationship(e.g, id)
	}
	r, found := e.g.relationshipAt(id)
	if !found {
		return r, nil, false, nil
	}
	return r, e.g.relationshipProperties(id), true, nil
}

func (m *mutation) existingRelationship(id RelationshipID) (Relationship, []byte, error) {
	r, properties, found, err := m.relationship(id)
	if err == nil && !found {
		err = &NotFoundError{What: "relationship", ID: uint64(id)}
	}
	return r, properties, err
}

// intern returns the id of a name, which it adds if necessary.
func (m *mutation) intern(kind nameKind, name string) (uint32, error) {
	n := &m.g.names[kind]
	if id, ok := n.id(name); ok {
		return id, nil
	}
	if btree.Len(&n.byName) >= MaxNames {
		return 0, &LimitError{Limit: limitWords[kind], Max: MaxNames, Found: MaxNames + 1}
	}
	if len(name) > MaxNameBytes {
		return 0, &LimitError{Limit: LimitNameBytes, Max: MaxNameBytes, Found: uint64(len(name))}
	}
	if !utf8.ValidString(name) {
		return 0, malformed("a name that is not UTF-8")
	}
	m.g.meta.Bytes += nameBytes(name)
	id := n.add(name, m.g.token)
	m.interned = append(m.interned, nameID{kind, id})
	m.suspects.add(kind, id)
	return id, nil
}

// nameBytes returns the storage size of an interned name: its key (kind 'i', kind of name, id) and record.
func nameBytes(name string) uint64 {
	return uint64(1 + nameSuffixBytes + len(appendNameRecord(nil, name)))
}

// nameSuffixBytes is the length of the suffix of a name's key.
const nameSuffixBytes = 5

// dropNames removes the names that an operation has added before it failed.
func (m *mutation) dropNames() {
	for _, name := range m.interned {
		n := &m.g.names[name.kind]
		m.g.meta.Bytes -= nameBytes(n.name(name.id))
		n.remove(name.id, m.g.token)
	}
}

// sortLabels sorts labels by name and removes duplicates.
func (m *mutation) sortLabels(labels []Label) []Label {
	if len(labels) < 2 {
		return labels
	}
	slices.SortFunc(labels, func(a, b Label) int { return strings.Compare(m.g.LabelName(a), m.g.LabelName(b)) })
	return slices.Compact(labels)
}

// sortProperties sorts properties by name. Duplicates and nulls are an error.
func (m *mutation) sortProperties(list []property) error {
	order := func(a, b property) int {
		return strings.Compare(m.g.PropertyKeyName(a.key), m.g.PropertyKeyName(b.key))
	}
	if !slices.IsSortedFunc(list, order) {
		slices.SortFunc(list, order)
	}
	for i, p := range list {
		if i > 0 && list[i-1].key == p.key || p.value[0] == encodedNull {
			return malformed("a duplicate or null property")
		}
		if len(p.value) > MaxPropertyBytes {
			return &LimitError{Limit: "property bytes", Max: MaxPropertyBytes, Found: uint64(len(p.value))}
		}
	}
	return nil
}

// encodedNull is the encoding of null, which is never stored.
const encodedNull = 0xc0

// maxStoredRecordBytes bounds the records of a copy. Its names have other ids, and the 256 lowest of each kind have been one or two
// bytes shorter in the source.
const maxStoredRecordBytes = MaxRecordBytes + 1<<10

func checkRecordSize(n, limit int) error {
	if n > limit {
		return &LimitError{Limit: "record bytes", Max: MaxRecordBytes, Found: uint64(n)}
	}
	return nil
}

// checkRecordSize checks a record that is about to be written.
func (m *mutation) checkRecordSize(n int) error {
	if n <= MaxRecordBytes || m.decides && !m.copies {
		return checkRecordSize(n, MaxRecordBytes)
	}
	return checkRecordSize(n, maxStoredRecordBytes)
}

// checkNewID checks whether an id may be used for a new entity.
func checkNewID(id, next uint64) error {
	if id >= maxID || id > next+maxIDGap {
		return &LimitError{Limit: "id gap", Max: min(maxID-1, next+maxIDGap), Found: id}
	}
	return nil
}
