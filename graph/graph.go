package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// Graph is one immutable version of a database. All methods only read, and any number of goroutines may call them at
// the same time without a lock. Returned values may share memory with the version.
type Graph struct {
	token         uint64 // of the mutation that created it; later versions on top of it have others
	meta          Meta
	names         [nameKinds]names
	namesUsed     bool     // no name is unused, as FreeUnusedNames has found; false if that is not known
	reads         *ReadSet // records what is read from versions of a tracked draft; nil for all others
	nodes         spine[nodePage]
	relationships spine[relationshipPage]
	edges         spine[edgePage] // by node
	labelSets     table[idSet]
	typeSets      table[idSet]
	keyUses       table[uint64]
	setBytes      uint64 // memory of the sets in labelSets and typeSets
	schema        schema
	state         State
	pending       *idSet   // the nodes that wait for the deletion of their relationships; nil if there are none
	columns       *columns // shared by all versions of the database
}

// Empty returns the version of a new database.
func Empty() *Graph { return &Graph{token: 1, columns: &columns{}} }

// Meta returns the figures of the version.
func (g *Graph) Meta() Meta {
	if g.reads != nil {
		g.reads.totals = true
	}
	return g.meta
}

// Stamp returns the stamp of the version.
func (g *Graph) Stamp() VersionID { return g.meta.Stamp }

// Advanced returns a version with the same contents and another stamp, which hands out no ids below the given ones.
func (g *Graph) Advanced(stamp VersionID, nextNode, nextRelationship uint64) *Graph {
	next := *g
	next.meta.Stamp = stamp
	next.meta.NextNode = max(g.meta.NextNode, nextNode)
	next.meta.NextRelationship = max(g.meta.NextRelationship, nextRelationship)
	return &next
}

// HasNode reports whether a node exists.
func (g *Graph) HasNode(id NodeID) bool {
	if g.reads != nil {
		g.reads.node(id)
	}
	return g.hasNode(id) && !g.pending.has(uint64(id))
}

func (g *Graph) hasNode(id NodeID) bool {
	p := pageAt(&g.nodes, uint64(id)>>pageBits)
	return p != nil && p.uses(p.slot(uint64(id)))
}

// nodeRecord returns a node's record, or nil if it does not exist.
func (g *Graph) nodeRecord(id NodeID) []byte {
	p := pageAt(&g.nodes, uint64(id)>>pageBits)
	if p == nil {
		return nil
	}
	return p.records.at(p.slot(uint64(id)))
}

// HasLabel reports whether a node exists and has a label.
func (g *Graph) HasLabel(id NodeID, l Label) bool {
	if g.reads != nil {
		g.reads.nodeLabels(id)
	}
	return itemAt(&g.labelSets, uint64(l)).has(uint64(id))
}

func recordHasLabel(record []byte, l Label) bool {
	if len(record) > 3 && record[2] == 0x91 && record[3] < 0x80 { // one label with a small id
		return Label(record[3]) == l
	}
	return len(record) > 0 && scansLabel(record, l)
}

func scansLabel(record []byte, l Label) bool {
	s := scanLabels(record)
	for found, ok := s.next(); ok; found, ok = s.next() {
		if found == l {
			return true
		}
	}
	return false
}

// NodeLabels appends a node's labels to dst, sorted by name.
func (g *Graph) NodeLabels(id NodeID, dst []Label) []Label {
	if g.reads != nil {
		g.reads.nodeLabels(id)
	}
	s := scanLabels(g.nodeRecord(id))
	for l, ok := s.next(); ok; l, ok = s.next() {
		dst = append(dst, l)
	}
	return dst
}

// LabelsInOrder returns the names of a node's labels in the order of their ids, which is that in which the database first saw them.
func LabelsInOrder(g *Graph, id NodeID) []string {
	labels := g.NodeLabels(id, make([]Label, 0, 8))
	slices.Sort(labels)
	names := make([]string, len(labels))
	for i, label := range labels {
		names[i] = g.LabelName(label)
	}
	return names
}

// LabelStrings returns the names of a node's labels, sorted by their UTF-8 bytes.
func (g *Graph) LabelStrings(id NodeID) []string {
	if g.reads != nil {
		g.reads.nodeLabels(id)
	}
	s := scanLabels(g.nodeRecord(id))
	if s.left == 0 {
		return nil
	}
	list := make([]string, 0, s.left)
	for l, ok := s.next(); ok; l, ok = s.next() {
		list = append(list, g.LabelName(l))
	}
	return list
}

// NodeProperty returns one property, or null if the node or property does not exist. It does not decode other
// properties.
func (g *Graph) NodeProperty(id NodeID, key PropertyKey) value.Value {
	if g.reads != nil {
		g.reads.nodeProperty(g, id, key)
	}
	return decodeFound(g.findProperty(NodeEntity, uint64(id), key))
}

// PropertyNamed returns a property of a node or relationship by its name, or null.
func (g *Graph) PropertyNamed(entity EntityKind, id uint64, name string) value.Value {
	return decodeFound(findNamed(g, entity, id, name))
}

// findNamed is findProperty by a name, and records the read.
func findNamed(g *Graph, entity EntityKind, id uint64, name string) (raw []byte, floats bool) {
	if r := g.reads; r != nil {
		r.setProperty([...]*entityReads{NodeEntity: &r.nodes, RelationshipEntity: &r.relationships}[entity], int(entity), id, name)
	}
	if key, known := g.names[keyNames].id(name); known {
		return g.findProperty(entity, id, PropertyKey(key))
	}
	return nil, false
}

// NodeProperties returns all properties of a node. The map is empty if the node does not exist.
func (g *Graph) NodeProperties(id NodeID) *value.Map {
	if g.reads != nil {
		g.reads.nodeProperties(id)
	}
	return g.propertyMap(NodeEntity, uint64(id))
}

// ScalarProperty returns a node's property, or null if that is a list, which it does not decode.
func ScalarProperty(g *Graph, id NodeID, name string) value.Value {
	key, known := g.PropertyKey(name)
	if !known {
		return value.Null
	}
	if raw, _ := g.findProperty(NodeEntity, uint64(id), key); listBytes(raw) > 0 {
		return value.Null
	}
	return g.NodeProperty(id, key)
}

// smallPropertiesBytes is the size of encoded properties up to which their decoding needs no reservation.
const smallPropertiesBytes = 8 << 10

// RecordBytes returns the size of what must be scanned to read the properties of an entity. For a node that includes its labels.
func RecordBytes(g *Graph, entity EntityKind, id uint64) int {
	if entity == NodeEntity {
		return len(g.nodeRecord(NodeID(id)))
	}
	return len(g.relationshipProperties(RelationshipID(id)))
}

// DecodedBytes returns the most memory that all properties of an entity take once they are decoded, or 0 if that is little. A list of
// small numbers takes 24 times its encoding, so those who account for memory reserve this much first.
func DecodedBytes(g *Graph, entity EntityKind, id uint64) (bytes int) {
	properties := g.propertiesOf(entity, id)
	if len(properties) <= smallPropertiesBytes {
		return 0
	}
	s := scanProperties(properties)
	for p, ok := s.next(); ok; p, ok = s.next() {
		bytes += listBytes(p.value) + len(p.value)
	}
	return bytes
}

// VisitNodeProperties calls fn for each property, sorted by name, until it returns false.
func (g *Graph) VisitNodeProperties(id NodeID, fn func(PropertyKey, value.Value) bool) {
	if g.reads != nil {
		g.reads.nodeProperties(id)
	}
	g.visitProperties(NodeEntity, uint64(id), g.propertiesOf(NodeEntity, uint64(id)), fn)
}

// Relationship returns a relationship's type, start and end.
func (g *Graph) Relationship(id RelationshipID) (Relationship, bool) {
	if g.reads != nil {
		g.reads.relationship(id)
	}
	return g.relationshipAt(id)
}

func (g *Graph) relationshipAt(id RelationshipID) (Relationship, bool) {
	if p := pageAt(&g.relationships, uint64(id)>>pageBits); p != nil {
		if slot := p.slot(uint64(id)); p.uses(slot) {
			return p.link(slot), true
		}
	}
	return Relationship{}, false
}

func (g *Graph) hasRelationship(id RelationshipID) bool {
	_, found := g.relationshipAt(id)
	return found
}

// relationshipProperties returns the encoded properties of a relationship, or nil if there are none.
func (g *Graph) relationshipProperties(id RelationshipID) []byte {
	p := pageAt(&g.relationships, uint64(id)>>pageBits)
	if p == nil {
		return nil
	}
	return p.propertiesAt(p.slot(uint64(id)))
}

// RelationshipProperty returns one property, or null if the relationship or property does not exist.
func (g *Graph) RelationshipProperty(id RelationshipID, key PropertyKey) value.Value {
	if g.reads != nil {
		g.reads.relationshipProperty(g, id, key)
	}
	return decodeFound(g.findProperty(RelationshipEntity, uint64(id), key))
}

// RelationshipProperties returns all properties of a relationship. The map is empty if the relationship does not exist.
func (g *Graph) RelationshipProperties(id RelationshipID) *value.Map {
	if g.reads != nil {
		g.reads.relationshipProperties(id)
	}
	return g.propertyMap(RelationshipEntity, uint64(id))
}

// VisitRelationshipProperties calls fn for each property, sorted by name, until it returns false.
func (g *Graph) VisitRelationshipProperties(id RelationshipID, fn func(PropertyKey, value.Value) bool) {
	if g.reads != nil {
		g.reads.relationshipProperties(id)
	}
	g.visitProperties(RelationshipEntity, uint64(id), g.relationshipProperties(id), fn)
}

// visitProperties decodes the encoded properties of an entity.
func (g *Graph) visitProperties(entity EntityKind, id uint64, properties []byte, fn func(PropertyKey, value.Value) bool) {
	if l := (&entities{g: g}).large(entity, id, len(properties)); l != nil {
		for l, i := *l, 0; i < int(l.properties); i++ { // a copy, since fn may write to a draft's page
			if p, floats := l.at(i); !fn(p.key, decodeFound(p.value, floats)) {
				return
			}
		}
		return
	}
	s := scanProperties(properties)
	for p, ok := s.next(); ok; p, ok = s.next() {
		if !fn(p.key, decodeProperty(p.value)) {
			return
		}
	}
}

func (g *Graph) propertyMap(entity EntityKind, id uint64) *value.Map {
	properties := g.propertiesOf(entity, id)
	n := scanProperties(properties).left
	if n == 0 {
		return nil
	}
	keys := make([]string, 0, n)
	values := make([]value.Value, 0, n)
	g.visitProperties(entity, id, properties, func(key PropertyKey, v value.Value) bool {
		keys = append(keys, g.PropertyKeyName(key))
		values = append(values, v)
		return true
	})
	return value.NewMap(keys, values)
}

// LabelCount returns the number of nodes with a label.
func (g *Graph) LabelCount(l Label) uint64 {
	if g.reads != nil {
		g.reads.count(g, labelNames, uint32(l))
	}
	return setCount(&g.labelSets, uint64(l))
}

// TypeCount returns the number of relationships of a type.
func (g *Graph) TypeCount(t Type) uint64 {
	if g.reads != nil {
		g.reads.count(g, typeNames, uint32(t))
	}
	return setCount(&g.typeSets, uint64(t))
}

// TypesCount returns the number of relationships of some different types, or of all if types is nil.
func (g *Graph) TypesCount(types []Type) (n uint64) {
	if types == nil {
		return g.Meta().Relationships
	}
	for _, t := range types {
		n += g.TypeCount(t)
	}
	return n
}

func setCount(sets *table[idSet], id uint64) uint64 {
	if s := itemAt(sets, id); s != nil {
		return s.count
	}
	return 0
}
