package packstream

import (
	"bytes"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// The maps in a list, such as the rows of a batch, mostly have the same keys in the same order. They share them, so that keys are
// neither copied nor sorted again.

const (
	// minRows is the length from which a list is read as rows, and maxRowKeys the most keys that they share.
	minRows, maxRowKeys = 4, 4096
	// maxRowDepth bounds how many rows are allocated ahead of their values at a time.
	maxRowDepth = 4
)

// rowKeys are the keys of the first map in a list.
type rowKeys struct {
	encoded [][]byte // in the order of the message
	names   []string // likewise
	sorted  []string // nil until they can be shared
	places  []int    // of each name in sorted
}

// share completes the keys, unless one is repeated.
func (k *rowKeys) share(first *value.Map) {
	if first.Len() != len(k.names) {
		return
	}
	k.sorted = slices.Sorted(slices.Values(k.names))
	for _, name := range k.names {
		place, _ := slices.BinarySearch(k.sorted, name)
		k.places = append(k.places, place)
	}
}

// sharedEntries reads the entries of a map for as long as they have the shared keys, and returns their count.
func (r *Reader) sharedEntries(k *rowKeys, values []value.Value, depth int) (read int, err error) {
	for ; read < len(values) && err == nil && bytes.HasPrefix(r.bytes, k.encoded[read]); read++ {
		r.bytes = r.bytes[len(k.encoded[read]):]
		values[k.places[read]], err = r.value(depth + 1)
	}
	if err != nil {
		return 0, err
	}
	return read, r.count(read)
}

func (r *Reader) mapOf(n, depth int) (value.Value, error) {
	var entries value.MapBuilder
	var k *rowKeys
	if depth < maxRowDepth && n > 0 && n <= maxRowKeys {
		k = r.rows[depth]
	}
	if k != nil && len(k.sorted) == n {
		values := make([]value.Value, n)
		read, err := r.sharedEntries(k, values, depth)
		if err != nil || read == n {
			return value.MapOf(value.SortedMap(k.sorted, values)), err
		}
		for i := range read {
			entries.Set(k.names[i], values[k.places[i]])
		}
	}
	first := k != nil && k.names == nil
	for entries.Len() < n {
		from := r.bytes
		key, err := r.value(depth + 1)
		if err != nil {
			return value.Null, err
		}
		if key.Kind() != value.KindString {
			return value.Null, malformed("%s as the key of a map", key.Kind())
		}
		if first {
			k.encoded = append(k.encoded, from[:len(from)-len(r.bytes)])
			k.names = append(k.names, key.Str())
		}
		item, err := r.value(depth + 1)
		if err != nil {
			return value.Null, err
		}
		entries.Set(key.Str(), item)
	}
	m := entries.Map()
	if first {
		k.share(m)
	}
	return value.MapOf(m), nil
}
