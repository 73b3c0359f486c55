package graph

import "github.com/hivellm/nexus/graph/value"

// A record is searched from its beginning. One operation may search it for each name in thousands of indexes and constraints, and
// nothing can interrupt an operation. A wide or long record therefore gets a hash table once it has been searched often, and from then on
// each of its values is decoded only once. An operation thus takes the sum of the two sizes, not their product.

const (
	// wideFields is the number of labels or properties from which a record may get a table.
	wideFields = 24
	// longPropertiesBytes is the size from which properties may get a table, however few they are.
	longPropertiesBytes = 1 << 10
	// scansBeforeTable is the number of searches that take about as long as building the table.
	scansBeforeTable = 16
)

// fields finds the labels and properties of one entity. The zero value has none. It is for one goroutine, and valid as long as the
// record is unchanged.
type fields struct {
	record     []byte // nil for a relationship
	properties []byte
	table      *fieldTable // nil for a small record
}

// fieldTable counts the searches of a large record, and has its maps after scansBeforeTable of them.
type fieldTable struct {
	labelScans, propertyScans int
	labels                    map[Label]bool
	values                    map[PropertyKey][]byte
	// types and ordered remember the results of typesOf and appendOrdered.
	types   map[PropertyKey]PropertyType
	ordered map[PropertyKey][]byte
}

// nodeFields returns the fields of a node's record, which may be nil.
func nodeFields(record []byte) fields {
	if record == nil {
		return fields{}
	}
	f := propertyFields(nodeProperties(record))
	f.record = record
	if f.table == nil && len(record)-len(f.properties) >= wideFields && scanLabels(record).left >= wideFields {
		f.table = &fieldTable{}
	}
	return f
}

// propertyFields returns the fields of an encoded map of properties, which may be nil.
func propertyFields(properties []byte) fields {
	if len(properties) >= longPropertiesBytes || len(properties) >= wideFields && scanProperties(properties).left >= wideFields {
		return fields{properties: properties, table: &fieldTable{}}
	}
	return fields{properties: properties}
}

// find returns the encoded value of a property, or nil if it is missing.
func (f fields) find(key PropertyKey) []byte {
	t := f.table
	if t == nil {
		return findProperty(f.properties, key)
	}
	if t.propertyScans < scansBeforeTable {
		t.propertyScans++
		return findProperty(f.properties, key)
	}
	if t.values == nil {
		scan := scanProperties(f.properties)
		t.values = make(map[PropertyKey][]byte, scan.left)
		t.types = map[PropertyKey]PropertyType{}
		t.ordered = map[PropertyKey][]byte{}
		for p, ok := scan.next(); ok; p, ok = scan.next() {
			t.values[p.key] = p.value
		}
	}
	return t.values[key]
}

// typesOf returns all types that a property has. raw is the result of find, and not nil.
func (f fields) typesOf(key PropertyKey, raw []byte) PropertyType {
	if f.table == nil || f.table.types == nil {
		return typesOf(decodeProperty(raw))
	}
	types, known := f.table.types[key]
	if !known {
		types = typesOf(decodeProperty(raw))
		f.table.types[key] = types
	}
	return types
}

// appendOrdered appends a property in the encoding of index entries. raw is the result of find, and not nil.
func (f fields) appendOrdered(dst []byte, key PropertyKey, raw []byte) []byte {
	if f.table == nil || f.table.ordered == nil {
		return value.AppendOrdered(dst, decodeProperty(raw))
	}
	ordered, known := f.table.ordered[key]
	if !known {
		ordered = value.AppendOrdered(nil, decodeProperty(raw))
		f.table.ordered[key] = ordered
	}
	return append(dst, ordered...)
}

// hasAnyLabel reports whether the entity has one of some interned labels.
func (f fields) hasAnyLabel(labels []uint32) bool {
	for _, l := range labels {
		if f.hasLabel(Label(l)) {
			return true
		}
	}
	return false
}

func (f fields) hasLabel(l Label) bool {
	t := f.table
	if t == nil {
		return recordHasLabel(f.record, l)
	}
	if t.labelScans < scansBeforeTable {
		t.labelScans++
		return recordHasLabel(f.record, l)
	}
	if t.labels == nil {
		scan := scanLabels(f.record)
		t.labels = make(map[Label]bool, scan.left)
		for found, ok := scan.next(); ok; found, ok = scan.next() {
			t.labels[found] = true
		}
	}
	return t.labels[l]
}
