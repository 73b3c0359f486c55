package graph

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// maxSharedKeyBytes is the most that the keys of one leaf take in one piece of memory, until one of them is removed.
const maxSharedKeyBytes = 4 << 10

// keyBuilder makes the entries of a range index from their keys in ascending order.
type keyBuilder struct {
	btree.Builder[string, struct{}]
}

// addLeaf adds up to a leaf of keys, which lie one after another in a buffer.
func (b *keyBuilder) addLeaf(keys []byte, lengths []int) {
	if len(keys) > maxSharedKeyBytes {
		for _, n := range lengths {
			b.Add(string(keys[:n]), struct{}{})
			keys = keys[n:]
		}
		return
	}
	shared := string(keys)
	for _, n := range lengths {
		b.Add(shared[:n], struct{}{})
		shared = shared[n:]
	}
}

// eachLeaf passes keys on in the groups that addLeaf takes. The slices are valid during the call.
func eachLeaf(next func() (string, bool), leaf func(keys []byte, lengths []int)) {
	var keys []byte
	var lengths []int
	for more := true; more; keys, lengths = keys[:0], lengths[:0] {
		for len(lengths) < btree.LeafEntries {
			var key string
			if key, more = next(); !more {
				break
			}
			keys = append(keys, key...)
			lengths = append(lengths, len(key))
		}
		if len(lengths) > 0 {
			leaf(keys, lengths)
		}
	}
}

// buildEntries completes a range index of a version that is being loaded, by sorting. It changes nothing but x.
func (g loader) buildEntries(x *Index) error {
	m := newMutation(g.Graph)
	keys := m.entryKeys(x)
	slices.Sort(keys)
	var doubled []uint64
	b, at := keyBuilder{}, 0
	b.Token = g.token
	eachLeaf(func() (string, bool) {
		at++
		if at > len(keys) {
			return "", false
		}
		if key := keys[at-1]; at == 1 || entryValues(key) != entryValues(keys[at-2]) {
			x.distinct++
		} else if x.constraint != "" {
			doubled = append(doubled, entryID(key))
		}
		return keys[at-1], true
	}, b.addLeaf)
	x.entries = b.Tree()
	x.progress = nil
	for _, id := range doubled { // NaN may occur many times
		if err := m.checkEntry(x, id, fieldsOf(g.Graph, x.definition.Entity, id)); err != nil {
			return err
		}
	}
	return nil
}

// entryKeys returns the keys of the entities that an index covers.
func (m *mutation) entryKeys(x *Index) []string {
	const chunkBytes = 64 << 10
	keys := make([]string, 0, min(m.g.Schema().coveredCount(x), x.bytes/indexEntryBytes))
	var chunk strings.Builder
	_ = m.eachIn(x, func(id uint64, properties fields) error { // nothing returns an error
		var ok bool
		if m.values, _, ok = x.appendEntry(m.values[:0], properties); ok {
			m.values = binary.BigEndian.AppendUint64(m.values, id)
			if chunk.Cap()-chunk.Len() < len(m.values) {
				chunk = strings.Builder{}
				chunk.Grow(max(min(chunkBytes, int(x.bytes)), len(m.values)))
			}
			chunk.Write(m.values)
			keys = append(keys, chunk.String()[chunk.Len()-len(m.values):])
		}
		return nil
	})
	return keys
}
