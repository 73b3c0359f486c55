package value

import (
	"slices"
	"sort"
	"strings"
)

// Map is an immutable map from names to values, sorted by the UTF-8 bytes of the names. The nil Map is empty.
type Map struct {
	keys   []string
	values []Value
	depth  uint16
	spread uint32
}

// NewMap returns a map and takes ownership of both slices, which must have the same length. Of equal keys, the last one
// wins.
func NewMap(keys []string, values []Value) *Map {
	m := SortedMap(keys, values)
	if slices.IsSortedFunc(keys, strings.Compare) && !hasEqualNeighbours(keys) {
		return m
	}
	sort.Stable(byKey{m})
	m.dropEarlier()
	return m
}

// SortedMap is NewMap for keys that are sorted and different. It never changes them, so maps can share them.
func SortedMap(keys []string, values []Value) *Map {
	if len(keys) != len(values) {
		panic("graph/value: a map needs as many keys as values")
	}
	m := &Map{keys: keys, values: values}
	m.depth, m.spread = around(values)
	m.spread = addSpread(m.spread, namesSpread(keys))
	return m
}

// Len returns the number of entries.
func (m *Map) Len() int {
	if m == nil {
		return 0
	}
	return len(m.keys)
}

// At returns the entry at position i in the order of the keys.
func (m *Map) At(i int) (key string, v Value) { return m.keys[i], m.values[i] }

// Lookup returns the value of a key.
func (m *Map) Lookup(key string) (Value, bool) {
	if m == nil {
		return Null, false
	}
	i, ok := slices.BinarySearch(m.keys, key)
	if !ok {
		return Null, false
	}
	return m.values[i], true
}

// dropEarlier keeps the last of each run of equal keys.
func (m *Map) dropEarlier() {
	kept := 0
	for i := range m.keys {
		if i+1 < len(m.keys) && m.keys[i+1] == m.keys[i] {
			continue
		}
		m.keys[kept] = m.keys[i]
		m.values[kept] = m.values[i]
		kept++
	}
	m.keys = m.keys[:kept]
	m.values = m.values[:kept]
}

func hasEqualNeighbours(sorted []string) bool {
	for i := 1; i < len(sorted); i++ {
		if sorted[i] == sorted[i-1] {
			return true
		}
	}
	return false
}

type byKey struct{ *Map }

func (b byKey) Less(i, j int) bool { return b.keys[i] < b.keys[j] }
func (b byKey) Swap(i, j int) {
	b.keys[i], b.keys[j] = b.keys[j], b.keys[i]
	b.values[i], b.values[j] = b.values[j], b.values[i]
}

// fewEntries is the initial capacity of a builder.
const fewEntries = 4

// MapBuilder collects the entries of a map.
type MapBuilder struct {
	keys   []string
	values []Value
}

// Set adds an entry. Of equal keys, the last one wins.
func (b *MapBuilder) Set(key string, v Value) {
	if b.keys == nil {
		b.keys = make([]string, 0, fewEntries)
		b.values = make([]Value, 0, fewEntries)
	}
	b.keys = append(b.keys, key)
	b.values = append(b.values, v)
}

// Len returns the number of entries that were added.
func (b *MapBuilder) Len() int { return len(b.keys) }

// Map returns the map and empties the builder.
func (b *MapBuilder) Map() *Map {
	m := NewMap(b.keys, b.values)
	b.keys, b.values = nil, nil
	return m
}
