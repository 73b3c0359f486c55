package graph

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// The store rewrites a whole record for any change to it, so a counter beside an embedding would cost as much as the embedding.
// A large value therefore has a key of its own, and the split record says where in the whole record it belongs
// (docs/specs/records.md#large-values). Only this file and largevaluesread.go know that: memory, digest and size have whole records.
//
// Invariants: a stored record is either whole, or lacks all its large values. A value is stored exactly if a split record names it.
//
// An example: {embedding: 14 KB, views: 1} was stored whole by an earlier release. Setting views to 2 writes the embedding and a
// record of 12 bytes. Setting it to 3 writes only the record. Removing the embedding deletes that key, and writes a whole record.

const (
	// splitFormat is the first byte of a split record.
	splitFormat = 2
	// maxUnsplitBytes is the size of the largest encoded value that stays in its record.
	maxUnsplitBytes = 4 << 10
)

// largeValue is a property that is stored apart. It ends this many bytes before the end of the whole record.
type largeValue struct {
	property
	beforeEnd int
}

// appendLargeValues appends the large values among encoded properties, in their order.
func appendLargeValues(dst []largeValue, properties []byte) []largeValue {
	for s := scanProperties(properties); len(s.rest) > maxUnsplitBytes; {
		if p, _ := s.next(); len(p.value) > maxUnsplitBytes {
			dst = append(dst, largeValue{p, len(s.rest)})
		}
	}
	return dst
}

// largeValues appends the large values of an entity. In memory, its directory saves measuring them.
func (e *entities) largeValues(dst []largeValue, entity EntityKind, id uint64, properties []byte) []largeValue {
	if len(properties) <= maxUnsplitBytes {
		return dst
	}
	l := e.large(entity, id, len(properties))
	if l == nil {
		return appendLargeValues(dst, properties)
	}
	for i := range int(l.properties) {
		if p, _ := l.at(i); len(p.value) > maxUnsplitBytes {
			dst = append(dst, largeValue{p, len(l.record()) - l.end(i)})
		}
	}
	return dst
}

// appendSplitRecord appends a record without its large values.
func appendSplitRecord(dst, whole []byte, values []largeValue) []byte {
	dst = appendArray(append(dst, splitFormat), 2*len(values))
	from := 0
	for _, v := range values {
		end := len(whole) - v.beforeEnd
		dst = appendUint(appendUint(dst, uint64(v.key)), uint64(end-len(v.value)-from))
		from = end
	}
	from = 0
	for _, v := range values {
		end := len(whole) - v.beforeEnd
		dst = append(dst, whole[from:end-len(v.value)]...)
		from = end
	}
	return append(dst, whole[from:]...)
}

func isSplit(record []byte) bool { return len(record) > 0 && record[0] == splitFormat }

// storeKinds returns the kind of an entity's record, and the kind of its large values.
func storeKinds(entity EntityKind) (record, values recordkey.Kind) {
	if entity == NodeEntity {
		return recordkey.Node, recordkey.NodeValue
	}
	return recordkey.Relationship, recordkey.RelationshipValue
}

// valueSuffixBytes is the length of a large value's key suffix: the entity's id, then the property key.
const valueSuffixBytes = 8 + 4

func appendValueSuffix(dst []byte, id uint64, key PropertyKey) []byte {
	return binary.BigEndian.AppendUint32(recordkey.AppendID(dst, id), uint32(key))
}

// WriteSplitTo is WriteTo, but stores large values apart and writes only those that have changed. stored must have the records
// of the version that was changed. Once it has been used for a database, WriteTo must not be.
func (o *Output) WriteSplitTo(w Writer, stored Reader) error {
	return o.write(&recordWriter{Writer: w, out: o, stored: stored})
}

// recordWriter writes the records of an Output that have an id.
type recordWriter struct {
	Writer
	out    *Output
	stored Reader // nil if records stay whole

	suffix   [valueSuffixBytes]byte
	had, has []largeValue
	split    []byte
}

// put writes a record, or deletes it if it is empty.
func (w *recordWriter) put(kind recordkey.Kind, id uint64, record []byte) {
	if suffix := recordkey.AppendID(w.suffix[:0], id); len(record) == 0 {
		w.Delete(kind, suffix)
	} else {
		w.Set(kind, suffix, record)
	}
}

// putEntity is put for the whole record of a node or relationship, which ends with properties.
func (w *recordWriter) putEntity(entity EntityKind, id uint64, record, properties []byte) {
	kind, _ := storeKinds(entity)
	if w.stored != nil {
		w.had = w.out.formerValues(w.had[:0], entity, id)
		w.has = w.out.made.largeValues(w.has[:0], entity, id, properties)
	}
	if len(w.has) > 0 {
		w.split = appendSplitRecord(w.split[:0], record, w.has)
		record = w.split
	}
	if len(w.had)+len(w.has) > 0 {
		w.putValues(entity, id)
	}
	w.put(kind, id, record)
}

// putValues brings an entity's stored values from had to has.
func (w *recordWriter) putValues(entity EntityKind, id uint64) {
	recordKind, valueKind := storeKinds(entity)
	apart, same := false, false
	if len(w.had) > 0 && len(w.has) > 0 {
		// If the old record is unreadable, writing all values gives the same result.
		old, _, err := w.stored.Read(recordKind, recordkey.AppendID(w.suffix[:0], id))
		apart = err == nil && isSplit(old)
		same = w.out.keepsLargeValues(entity, id, w.had, w.has)
	}
	if apart && same {
		return
	}
	byKey := func(a, b largeValue) int { return cmp.Compare(a.key, b.key) }
	slices.SortFunc(w.had, byKey)
	slices.SortFunc(w.has, byKey)
	for _, v := range w.had {
		if _, stays := slices.BinarySearchFunc(w.has, v, byKey); !stays {
			w.Delete(valueKind, appendValueSuffix(w.suffix[:0], id, v.key))
		}
	}
	for _, v := range w.has {
		i, existed := slices.BinarySearchFunc(w.had, v, byKey)
		if !apart || !existed || !bytes.Equal(w.had[i].value, v.value) {
			w.Set(valueKind, appendValueSuffix(w.suffix[:0], id, v.key), v.value)
		}
	}
}

// keepsLargeValues reports whether the hashes in memory show that an entity's large values have not changed. It has some, and had some.
func (o *Output) keepsLargeValues(entity EntityKind, id uint64, had, has []largeValue) bool {
	base := entities{g: o.base}
	return base.g != nil && slices.EqualFunc(had, has, func(a, b largeValue) bool { return a.key == b.key }) &&
		sameLargeValues(base.large(entity, id, maxUnsplitBytes), o.made.large(entity, id, maxUnsplitBytes))
}

// formerValues appends the large values that an entity had before the changes.
func (o *Output) formerValues(dst []largeValue, entity EntityKind, id uint64) []largeValue {
	if o.base == nil {
		return appendLargeValues(dst, o.made.cold.largeProperties[entity][id])
	}
	page, slot := o.base.recordsOf(entity, id)
	if page == nil || len(page.at(slot)) <= maxUnsplitBytes {
		return dst
	}
	return (&entities{g: o.base}).largeValues(dst, entity, id, o.base.propertiesOf(entity, id))
}
