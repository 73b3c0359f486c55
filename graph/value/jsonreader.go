package value

import (
	"bytes"
	"slices"
	"strings"
)

// JSONReader is FromJSON for many texts whose objects repeat their keys, as the lines of a file do. The maps of such objects share
// their sorted keys. The zero value is ready to use. It is not safe for concurrent use.
type JSONReader struct {
	// keys and values are the entries of the objects that are open.
	keys   []string
	values []Value
	// names and shapes are caches, whose slots are chosen by a hash.
	names  [jsonCacheSlots]string
	shapes [jsonCacheSlots]*jsonShape
}

// jsonShape is the order of an object's keys in a text.
type jsonShape struct {
	written, sorted []string
	// from has the place in written of each sorted key.
	from []int
}

// The bounds of what a reader retains.
const jsonCacheSlots, maxCachedKeyBytes, maxCachedKeys = 128, 64, 64

// Read parses one text.
func (r *JSONReader) Read(text []byte) (Value, error) {
	v, err := (&jsonParser{text: text, reader: r}).whole()
	if err != nil || cap(r.keys) > maxCachedKeys {
		r.keys, r.values = nil, nil
	}
	return v, err
}

// keyHash is quick, and tells most keys of one file apart.
func keyHash[T string | []byte](key T) uint {
	if len(key) == 0 {
		return 0
	}
	return uint(len(key))*131 + uint(key[0])*31 + uint(key[len(key)/2])*7 + uint(key[len(key)-1])
}

// key is str for the key of an object.
func (p *jsonParser) key() (string, error) {
	if p.reader == nil {
		return p.str()
	}
	raw := p.text[p.at+1:]
	raw = raw[:max(0, bytes.IndexByte(raw[:min(len(raw), maxCachedKeyBytes)], '"'))]
	cached := &p.reader.names[keyHash(raw)%jsonCacheSlots]
	if len(raw) > 0 && *cached == string(raw) {
		p.at += len(`""`) + len(raw)
		return *cached, nil
	}
	key, err := p.str()
	if err == nil && key == string(raw) && !strings.Contains(key, `\`) {
		*cached = key
	}
	return key, err
}

// open returns where the entries of a new object begin. r may be nil.
func (r *JSONReader) open() int {
	if r == nil {
		return 0
	}
	return len(r.keys)
}

func (r *JSONReader) add(key string, v Value) {
	r.keys = append(r.keys, key)
	r.values = append(r.values, v)
}

// close returns the map of the innermost object, or nil if that has a duplicate key.
func (r *JSONReader) close(open int) *Map {
	keys, values := r.keys[open:], r.values[open:]
	r.keys = r.keys[:open]
	r.values = r.values[:open]
	if len(keys) == 0 {
		return noEntries
	}
	shape := r.shapeOf(keys)
	if shape == nil {
		return nil
	}
	sorted := make([]Value, len(keys))
	for i, from := range shape.from {
		sorted[i] = values[from]
	}
	clear(values)
	return SortedMap(shape.sorted, sorted)
}

func (r *JSONReader) shapeOf(keys []string) *jsonShape {
	hash, longest := uint(0), 0
	for _, key := range keys {
		hash = hash*33 + keyHash(key)
		longest = max(longest, len(key))
	}
	cached := &r.shapes[hash%jsonCacheSlots]
	if *cached != nil && slices.Equal((*cached).written, keys) {
		return *cached
	}
	shape := &jsonShape{sorted: make([]string, len(keys)), from: make([]int, len(keys))}
	for i := range shape.from {
		shape.from[i] = i
	}
	slices.SortFunc(shape.from, func(a, b int) int { return strings.Compare(keys[a], keys[b]) })
	for i, from := range shape.from {
		shape.sorted[i] = keys[from]
	}
	if hasEqualNeighbours(shape.sorted) {
		return nil
	}
	if len(keys) <= maxCachedKeys && longest <= maxCachedKeyBytes {
		shape.written = slices.Clone(keys)
		*cached = shape
	}
	return shape
}
