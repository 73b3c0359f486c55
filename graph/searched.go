package graph

import (
	"bytes"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// searched is what a vector or full-text index holds of one version.
type searched interface {
	// move replaces an entity's old properties with its new ones; empty where the index does not cover the entity. After an error
	// of the pacer, the content must be dropped.
	move(in searchedIn, id uint64, had, has fields, token uint64) error
	// clone returns a copy for the writes of another token.
	clone() searched
	// same may be false for equal contents, but is true only for the same.
	same(other searched) bool
	// writeImage writes the content, and readImage fills an empty index with it.
	writeImage(w *imageWriter, in searchedIn)
	readImage(in *imageReader)
	entries() uint64
	memory() uint64
}

// searchedIn is an index with the version whose entities it is being updated for.
type searchedIn struct {
	g     *Graph
	x     *Index
	pacer *fulltext.Pacer // may be nil
}

// property returns the first indexed property of an entity, nil if it has none or does not exist.
func (in searchedIn) property(id uint64) []byte {
	if in.x.definition.Entity == NodeEntity && !in.g.HasNode(NodeID(id)) {
		return nil
	}
	raw, _ := in.g.findProperty(in.x.definition.Entity, id, in.x.keys[0])
	return raw
}

// newSearched returns an empty index of the definition's kind, nil for a range index. The settings were checked by the
// draft.
func newSearched(d *IndexDefinition) searched {
	switch d.Kind {
	case VectorIndex:
		return newVectors(d.Settings)
	case FulltextIndex:
		if d.enables(settingPartitioned) {
			return &partitions{empty: newFulltext(d, d.Properties[:len(d.Properties)-1])}
		}
		return newFulltext(d, d.Properties)
	}
	return nil
}

// moveSearched is move for a vector or full-text index.
func (m *mutation) moveSearched(x *Index, own func() *Index, token, id uint64, had fields, wasCovered bool, has fields, covered bool) error {
	if !wasCovered {
		had = fields{}
	}
	if !covered {
		has = fields{}
	}
	if sameProperties(x.keys, had, has) {
		return nil
	}
	owned := own()
	added := owned.searchedBytes(has)
	removed := owned.searchedBytes(had)
	owned.bytes += added - removed
	if x.definition.Kind == FulltextIndex {
		m.replay.done += analysisFactor * (added + removed)
	}
	return owned.searched.move(searchedIn{m.g, x, &m.search.pacer}, id, had, has, token)
}

func sameProperties(keys []PropertyKey, had, has fields) bool {
	for _, k := range keys {
		if !bytes.Equal(had.find(k), has.find(k)) {
			return false
		}
	}
	return true
}

// searchedBytes returns what an entity counts in the storage size of a vector or full-text index. It depends only on the
// properties, never on how a release finds words or neighbours, because all nodes must agree about it.
func (x *Index) searchedBytes(properties fields) uint64 {
	size := uint64(0)
	for _, k := range x.keys {
		size += uint64(len(properties.find(k)))
	}
	if size == 0 {
		return 0
	}
	return indexEntryBytes + size
}

// settingOf returns one of an index's settings, or null.
func settingOf(settings *value.Map, name string) value.Value {
	v, _ := settings.Lookup(name)
	return v
}

// wordOf returns a setting that is a string, or "".
func wordOf(settings *value.Map, name string) string {
	if v := settingOf(settings, name); v.Kind() == value.KindString {
		return v.Str()
	}
	return ""
}
