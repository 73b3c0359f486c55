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
func (v *vectors) move(in searchedIn, id uint64, had, has fields, token uint64) error {
	floats := floatBuffers.Get().(*[]float32)
	defer floatBuffers.Put(floats)
	if i, found := v.find(encodedDimensions(had.find(in.x.keys[0]))); found { // a part ignores an entity that it lacks
		v.parts[i].remove(id, token)
		if v.parts[i].len() == 0 {
			v.parts = slices.Delete(v.parts, i, i+1)
		}
	}
	if !v.read(floats, has.find(in.x.keys[0])) {
		return in.pacer.Step(1)
	}
	v.part(len(*floats)).set(id, *floats, func(other uint64, dst []float32) []float32 {
		if !v.read(&dst, in.property(other)) || len(dst) != len(*floats) {
			return nil
		}
		return dst
	}, token)
	return in.pacer.Step(vectorSteps)
}

// encodedDimensions returns the length of an encoded list or vector, and 0 for other values.
func encodedDimensions(raw []byte) int {
	if value.IsEncodedVector(raw) {
		return decodeProperty(raw).Vector().Len()
	}
	n, _ := readCount(raw, 0x90, 0xdc)
	return n
}

// read decodes a property and reports whether it belongs in the index: other values, other dimensions, and for cosine
// vectors without a direction do not.
func (v *vectors) read(into *[]float32, raw []byte) bool {
	if raw == nil {
		return false
	}
	floats, ok := value.AppendFloats((*into)[:0], raw)
	*into = floats
	return ok && v.compares(floats) && (v.config.Dimensions == 0 || v.config.Dimensions == len(floats))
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
		v.parts = slices.Insert(v.parts, i, vectorPart{index: vector.New(config)})
	}
	return &v.parts[i]
}

func (v *vectors) find(dimensions int) (int, bool) {
	return slices.BinarySearchFunc(v.parts, dimensions, func(p vectorPart, n int) int { return p.dimensions() - n })
}

// same implements searched.
func (v *vectors) same(other searched) bool {
	o := other.(*vectors)
	return slices.EqualFunc(v.parts, o.parts, func(a, b vectorPart) bool { return a.same(&b) })
}

// entries implements searched.
func (v *vectors) entries() (n uint64) {
	for i := range v.parts {
		n += v.parts[i].len()
	}
	return n
}

// memory implements searched.
func (v *vectors) memory() uint64 {
	total := uint64(unsafe.Sizeof(*v))
	for i := range v.parts {
		total += v.parts[i].memory()
	}
	return total
}
