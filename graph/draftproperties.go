package graph

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// PropertyWrite sets a property, or removes it if Value is null.
type PropertyWrite struct {
	Key   string
	Value value.Value
}

// TrySetProperties does several writes to a node or relationship, in their order, with one operation. count is the number of writes
// that have set a value or removed one.
//
// If the entity, a value, a constraint or a limit does not allow that, done is false and nothing was written. The caller then sets
// the properties one by one, which also tells it the write that fails. The only error is that of handing out a part.
func (d *Draft) TrySetProperties(entity EntityKind, id uint64, writes []PropertyWrite) (count int, done bool, err error) {
	if !d.m.g.hasEntity(entity, id) {
		return 0, false, nil
	}
	strings := len(d.table.strings)
	o := d.begin(opSetNodeProperties+byte(entity), id)
	count, ok := d.encodeChanged(d.m.g.propertiesOf(entity, id), writes)
	if !ok {
		d.table.truncate(strings)
		return 0, false, nil
	}
	d.Lock(entity, id)
	if len(o.properties) > 0 {
		if _, err := d.run(o, strings); err != nil && d.HandOutFailed() {
			return 0, false, err
		} else if err != nil {
			return 0, false, nil
		}
	}
	if r := d.m.g.reads; r != nil {
		of := [...]*entityReads{NodeEntity: &r.nodes, RelationshipEntity: &r.relationships}[entity]
		for i := range writes {
			r.setProperty(of, int(entity), id, writes[i].Key)
		}
	}
	return count, true, nil
}

// encodeChanged adds to the scratch operation the last write of each key, if it changes the given properties. ok is false if a value
// cannot be stored, or all of them would not fit into a record.
func (d *Draft) encodeChanged(had []byte, writes []PropertyWrite) (count int, ok bool) {
	s := scanProperties(had)
	for order := d.orderByKey(writes); len(order) > 0; {
		key := writes[order[0]].Key
		from := len(d.values)
		_, before := s.seek(d.m.g, key)
		if before == nil {
			before = []byte{encodedNull}
		}
		for exists := before[0] != encodedNull; len(order) > 0 && writes[order[0]].Key == key; order = order[1:] {
			v := writes[order[0]].Value
			err := error(nil)
			if d.values, err = storable(d.values[:from], key, v); err != nil || len(d.values) > MaxRecordBytes {
				return 0, false
			}
			if exists || !v.IsNull() {
				count++
			}
			exists = !v.IsNull()
		}
		if bytes.Equal(d.values[from:], before) {
			d.values = d.values[:from]
			continue
		}
		d.offsets = append(d.offsets, len(d.values))
		d.op.properties = append(d.op.properties, opProperty{key: d.table.ref(key)})
	}
	d.attachValues()
	return count, true
}

// orderByKey returns the positions of writes, sorted by key and then by position. The rows of a batch mostly have the same keys, so
// it starts from its last result.
func (d *Draft) orderByKey(writes []PropertyWrite) []int32 {
	if len(d.order) != len(writes) {
		d.order = slices.Grow(d.order[:0], len(writes))
		for i := range writes {
			d.order = append(d.order, int32(i))
		}
	}
	byKey := func(a, b int32) int { return cmp.Or(strings.Compare(writes[a].Key, writes[b].Key), int(a-b)) }
	if !slices.IsSortedFunc(d.order, byKey) {
		slices.SortFunc(d.order, byKey)
	}
	return d.order
}

// AppendUniqueKeys appends the keys of the uniqueness constraints that cover an entity. That is not recorded as a read.
func (d *Draft) AppendUniqueKeys(keys []string, entity EntityKind, id uint64) []string {
	g := d.m.g
	add := func(name uint32) {
		for _, i := range g.schema.over(entity, name) {
			if x := g.schema.at(i); x.IsUnique() {
				keys = append(keys, x.definition.Properties...)
			}
		}
	}
	switch {
	case len(g.schema.defined().constraints.items) == 0:
	case entity == NodeEntity:
		labels := scanLabels(g.nodeRecord(NodeID(id)))
		for l, ok := labels.next(); ok; l, ok = labels.next() {
			add(uint32(l))
		}
	default:
		if r, exists := g.relationshipAt(RelationshipID(id)); exists {
			add(uint32(r.Type))
		}
	}
	return keys
}
