package graph

import "sync/atomic"

// entitiesPerPause and bytesPerPause bound the entities that are visited between two calls of pause.
const entitiesPerPause, bytesPerPause = 256, 1 << 20

// progress is how far the build of an index has come. All versions of a database share it.
type progress struct {
	done, total atomic.Uint64 // only for display
	failed      atomic.Bool
	// reserves says that a search index was just created, and counts with an estimate of its memory. It is set before it is shared.
	reserves bool
	// requested says that a statement on this node has created the index. It is set before it is shared.
	requested bool
	// resume is set while a search index is behind, until a build has ended.
	resume atomic.Pointer[lastComplete]
}

func newProgress(total uint64) *progress {
	p := &progress{}
	p.total.Store(total)
	return p
}

// state returns the state of an index on this node.
func (x *Index) state() (IndexState, float64) {
	if x.whole() {
		return IndexOnline, 100
	}
	if x.failed() {
		return IndexFailed, 0
	}
	done := x.progress.done.Load()
	total := x.progress.total.Load()
	return IndexBuilding, 100 * float64(min(done, total)) / float64(max(1, total))
}

// coveredCount returns the number of entities with the labels or types of an index. Those with several labels count for
// each.
func (g Schema) coveredCount(x *Index) uint64 {
	sets := g.covered(x.definition.Entity)
	n := uint64(0)
	for _, name := range x.names {
		n += setCount(sets, uint64(name))
	}
	return n
}

// covered returns the sets of the entities with each label or type.
func (g Schema) covered(entity EntityKind) *table[idSet] {
	if entity == RelationshipEntity {
		return &g.typeSets
	}
	return &g.labelSets
}

// eachCovered calls fn for all entities in memory with a label or type, given by its interned id, and their properties.
func (m *mutation) eachCovered(entity EntityKind, name uint32, fn func(id uint64, properties fields) error) error {
	c := setCursor{set: itemAt(m.g.Schema().covered(entity), uint64(name))}
	n := uint64(0)
	size := 0
	for id, ok := c.next(); ok; id, ok = c.next() {
		properties := fieldsOf(m.g, entity, id)
		n++
		size += max(len(properties.record), len(properties.properties))
		if m.pause != nil && (n >= entitiesPerPause || size >= bytesPerPause) {
			if m.progress != nil {
				m.progress.done.Add(n)
			}
			if err := m.pause(); err != nil {
				return err
			}
			n, size = 0, 0
		}
		if err := fn(id, properties); err != nil {
			return err
		}
	}
	return nil
}

// propertiesOf returns the properties of an existing entity.
func (g *Graph) propertiesOf(entity EntityKind, id uint64) []byte {
	if entity == RelationshipEntity {
		return g.relationshipProperties(RelationshipID(id))
	}
	return nodeProperties(g.nodeRecord(NodeID(id)))
}

// fieldsOf returns the fields of an existing entity.
func fieldsOf(g *Graph, entity EntityKind, id uint64) fields {
	if entity == RelationshipEntity {
		return propertyFields(g.relationshipProperties(RelationshipID(id)))
	}
	return nodeFields(g.nodeRecord(NodeID(id)))
}

// eachIn calls fn once for each entity in memory that an index covers, and its properties.
func (m *mutation) eachIn(x *Index, fn func(id uint64, properties fields) error) error {
	for i, name := range x.names {
		earlier := x.names[:i]
		err := m.eachCovered(x.definition.Entity, name, func(id uint64, properties fields) error {
			if properties.hasAnyLabel(earlier) { // a relationship has none
				return nil
			}
			return fn(id, properties)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// fill adds every covered entity to a new index, using token. If the index belongs to a constraint that the data
// violates, the error names the first pair.
func (m *mutation) fill(x *Index, token uint64) error {
	if t, ok := x.searched.(*texts); ok && t.unknown == nil {
		return m.fillTexts(x, t.index.Build(token, m.pause))
	}
	if x.searched != nil {
		return m.fillByMoves(x, token)
	}
	return m.eachIn(x, func(id uint64, properties fields) error {
		values, size, ok := x.appendEntry(m.values[:0], properties)
		m.values = values
		if !ok {
			return nil
		}
		if x.constraint != "" {
			if err := m.checkEntry(x, id, properties); err != nil {
				return err
			}
		}
		x.bytes += size
		x.add(m.values, id, token)
		return nil
	})
}

// fillByMoves fills a vector or full-text index one entity at a time, as writes do.
func (m *mutation) fillByMoves(x *Index, token uint64) error {
	return m.eachIn(x, func(id uint64, properties fields) error {
		x.bytes += x.entryBytes(properties)
		return x.searched.move(searchedIn{m.g, x, &m.search.pacer}, id, fields{}, properties, token)
	})
}
