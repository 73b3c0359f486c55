package graph

import (
	"slices"
	"sync"
	"unsafe"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/graph/vector"
)

// vectors is the content of a vector index. Without a fixed number of dimensions it has one part for each that occurs.
type vectors struct {
	config vector.Config
	parts  []vectorPart // sorted by dimensions
}

type vectorPart struct {
	dimensions int
	index      vector.Index
}

func newVectors(settings *value.Map) *vectors {
	v := &vectors{config: vector.Config{Quantized: settingOf(settings, settingQuantized) == value.Bool(true)}}
	if n := settingOf(settings, settingDimensions); n.Kind() == value.KindInt {
		v.config.Dimensions = int(n.Int())
	}
	if wordOf(settings, settingSimilarity) == vector.Euclidean.String() {
		v.config.Similarity = vector.Euclidean
	}
	return v
}

// clone implements searched.
func (v *vectors) clone() searched { return &vectors{config: v.config, parts: slices.Clone(v.parts)} }

// floatBuffers are for move. An index is cloned for each write, so it cannot keep one.
var floatBuffers = sync.Pool{New: func() any { return new([]float32) }}

// move implements searched.
func (v *vectors) move(id uint64, keys []PropertyKey, had, has []byte, token uint64) {
	floats := floatBuffers.Get().(*[]float32)
	defer floatBuffers.Put(floats)
	if left := v.read(floats, findProperty(had, keys[0])); left != nil {
		left.index.Remove(id, token)
	}
	if part := v.read(floats, findProperty(has, keys[0])); part != nil {
		part.index.Set(id, *floats, token)
	}
}

// read decodes a property and returns the part that has its vector, or nil if there is none: other values, other
// dimensions, and for cosine vectors without a direction are not in the index.
func (v *vectors) read(into *[]float32, raw []byte) *vectorPart {
	if raw == nil {
		return nil
	}
	floats, ok := value.AppendFloats((*into)[:0], raw)
	*into = floats
	if !ok || !v.compares(floats) || v.config.Dimensions != 0 && v.config.Dimensions != len(floats) {
		return nil
	}
	return v.part(len(floats))
}

// compares reports whether a vector can be compared with others: cosine needs a direction.
func (v *vectors) compares(floats []float32) bool {
	return len(floats) > 0 && len(floats) <= vector.MaxDimensions &&
		(v.config.Similarity != vector.Cosine || slices.ContainsFunc(floats, func(f float32) bool { return f != 0 }))
}

// part returns the part for a number of dimensions, which it creates if necessary.
func (v *vectors) part(dimensions int) *vectorPart {
	i, found := v.find(dimensions)
	if !found {
		config := v.config
		config.Dimensions = dimensions
		v.parts = slices.Insert(v.parts, i, vectorPart{dimensions, vector.New(config)})
	}
	return &v.parts[i]
}

func (v *vectors) find(dimensions int) (int, bool) {
	return slices.BinarySearchFunc(v.parts, dimensions, func(p vectorPart, n int) int { return p.dimensions - n })
}

// same implements searched.
func (v *vectors) same(other searched) bool {
	o := other.(*vectors)
	return slices.EqualFunc(v.parts, o.parts, func(a, b vectorPart) bool {
		return a.dimensions == b.dimensions && a.index.Same(&b.index)
	})
}

// entries implements searched.
func (v *vectors) entries() (n uint64) {
	for i := range v.parts {
		n += v.parts[i].index.Len()
	}
	return n
}

// memory implements searched.
func (v *vectors) memory() uint64 {
	total := uint64(unsafe.Sizeof(*v))
	for i := range v.parts {
		total += v.parts[i].index.MemoryBytes()
	}
	return total
}
