package graph

// One operation can change an entry in thousands of indexes, so its size says little about the memory that it takes. A draft
// estimates the entries before it builds them, and checks the estimate against its limits. Its time is measured instead (applytime.go).

const (
	// entryOverheadBytes is the memory of an index entry in addition to its storage size.
	entryOverheadBytes = 48
	// textFactor is how many times its size a text takes in a full-text index, if all its words are new.
	textFactor = 6
	// reserveFromBytes is the size from which the entries of one entity are announced to the draft's Reserver.
	reserveFromBytes = 1 << 20
	// indexWorkFactor is how many times the byte limit of a part its operations may change in index entries and
	// long records.
	indexWorkFactor = 8
	// longRecordBytes is the size from which storing a record again takes longer than the rest of an operation.
	longRecordBytes = 4 << 10
)

// MaxEntityIndexBytes bounds the memory of the index entries that one operation adds.
const MaxEntityIndexBytes = 128 << 20

// LimitIndexBytes is the Limit of a *LimitError about index entries.
const LimitIndexBytes = "bytes of index entries"

// Reserver is asked before a draft allocates much memory at once. Its error ends the operation.
type Reserver interface {
	Reserve(bytes int64) error
}

// indexCost is a draft's account of index entries, in estimated bytes of memory.
type indexCost struct {
	reserver Reserver
	added    uint64
	// changed counts entries that were added or removed, and long records that were rewritten, since the draft or its current part began.
	changed uint64
	// entries is the number of times that an entity has changed in an index.
	entries uint64
	// visited is the number of times that an index has looked at an entity.
	visited int
	// largestBuilt is the size of the largest index that was built for a constraint.
	largestBuilt uint64
}

// rewrite counts a record that an operation replaces, in bytes of entries that take about as long.
func (c *indexCost) rewrite(record []byte) {
	if len(record) >= longRecordBytes {
		c.changed += uint64(len(record) / 2)
	}
}

// entryMemory estimates the memory of an entity's entry, 0 if it has none.
func (x *Index) entryMemory(properties fields, covered bool) uint64 {
	size := x.coveredBytes(properties, covered)
	if size == 0 {
		return 0
	}
	if x.definition.Kind == FulltextIndex {
		size *= textFactor
	}
	return size + entryOverheadBytes
}

// reserveEntries is called before an entity's properties change. covers says whether one of the indexes covers it before and after.
// Only drafts have limits, and only they and views reserve memory: everything in the log must be applied.
func (m *mutation) reserveEntries(indexes []int, had, has fields, covers func(x *Index) (was, is bool)) error {
	if !m.countsEntries() {
		return nil
	}
	m.cost.visited += len(indexes)
	var added, removed uint64
	for _, i := range indexes {
		x := m.g.schema.at(i)
		was, is := covers(x)
		if was != is || is && !m.leavesAlone(x) && !sameProperties(x.keys, had, has) {
			added = added + x.entryMemory(has, is)
			removed = removed + x.entryMemory(had, was)
			m.cost.entries++
		}
	}
	if added >= reserveFromBytes && m.cost.reserver != nil {
		if err := m.cost.reserver.Reserve(int64(added)); err != nil {
			return err
		}
	}
	if added > MaxEntityIndexBytes && m.decides && !m.copies {
		return &LimitError{Limit: LimitIndexBytes, Max: MaxEntityIndexBytes, Found: added}
	}
	m.cost.added += added
	m.cost.changed += added + removed
	return nil
}

func (m *mutation) countsEntries() bool { return m.decides || m.cost.reserver != nil }

func (m *mutation) reserveNodeEntries(had, has fields) error {
	m.cost.rewrite(had.record)
	if !m.countsEntries() || m.g.schema.len() == 0 {
		return nil
	}
	return m.reserveEntries(m.g.schema.onNode(had.record, has.record), had, has, func(x *Index) (was, is bool) { return x.coversNode(had), x.coversNode(has) })
}

// built counts the index of a new constraint. The largest one is left out: it is no larger than the data, and a constraint
// must be possible on a database of any size.
func (c *indexCost) built(bytes uint64) {
	c.added += min(bytes, c.largestBuilt)
	c.largestBuilt = max(bytes, c.largestBuilt)
}

// SetReserver sets who is asked for the memory of index entries; nil for nobody. It returns who was asked before.
func (d *Draft) SetReserver(r Reserver) (before Reserver) {
	before = d.m.cost.reserver
	d.m.cost.reserver = r
	return before
}

// IndexBytes estimates the memory that the draft's writes have added in index entries.
func (d *Draft) IndexBytes() uint64 {
	if d.m.cost.added == 0 {
		return 0
	}
	now := d.m.g.MemoryBytes()
	return min(d.m.cost.added, now-min(now, d.origin.MemoryBytes()))
}

// checkIndexCost refuses another operation if the earlier ones have reached a limit for index entries.
func (d *Draft) checkIndexCost() error {
	cost, limits := &d.m.cost, &d.limits
	if most := uint64(limits.MaxBytes) * indexWorkFactor; limits.BoundIndexWork && cost.changed > most {
		return &LimitError{Limit: LimitIndexBytes, Max: most, Found: cost.changed}
	}
	if most := limits.MaxIndexBytes; most > 0 && cost.added > most {
		cost.added = d.IndexBytes()
		if cost.added > most {
			return &LimitError{Limit: LimitIndexBytes, Max: most, Found: cost.added}
		}
	}
	return nil
}
