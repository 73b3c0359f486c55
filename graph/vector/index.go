package vector

import (
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// MaxDimensions is the maximum of Config.Dimensions.
const MaxDimensions = 4096

// Config says what an index holds.
type Config struct {
	Dimensions int // 1 to MaxDimensions
	Similarity Similarity
	// Quantized lets a search rely more on the signs of the vectors, which is faster and finds slightly less. What the
	// index keeps and how it scores is the same.
	Quantized bool
}

// Index is one version of an index of vectors, copied by value. Any number of goroutines may search a version.
type Index struct {
	config Config
	root   *root
}

// root is what a version consists of. A write copies it unless it has the write's token.
type root struct {
	token  uint64
	pages  []*page
	places places
	// origin is what rows are relative to, so that what all vectors have in common takes no precision. It is nil, for zero,
	// until the first partition is split.
	origin []float32
	bytes  uint64 // the memory of the partitions
}

// New returns an empty index. It panics if the configuration is outside its bounds.
func New(c Config) Index {
	if c.Dimensions < 1 || c.Dimensions > MaxDimensions || c.Similarity > Euclidean {
		panic("vector: an index has 1 to 4096 dimensions and a known similarity")
	}
	return Index{config: c}
}

// Set adds an entity's vector or replaces it. The caller has checked that it has the dimensions of the index and finite
// components, for Cosine not all zero.
func (x *Index) Set(id uint64, v []float32, token uint64) {
	x.Remove(id, token)
	r := x.own(token)
	size := x.config.size()
	s := borrow(size)
	defer scratches.Put(s)
	m := member{row: s.row}
	lost := x.config.prepare(v, r.origin, s)
	m.code = encode(m.row, s.vector)
	m.error = shortAbove(m.error.float() + float32(lost))
	number := r.nearest(m, s, nil)
	if number < 0 {
		number = r.open(m)
	}
	r.add(number, id, m)
	if r.partition(number).n >= maxMembers {
		if r.origin == nil {
			r.shift(number, m, s)
		}
		r.split(number, size, s)
	}
}

// Remove removes an entity's vector and reports whether there was one.
func (x *Index) Remove(id, token uint64) bool {
	if x.root == nil {
		return false
	}
	number, found := x.root.places.Get(id)
	if !found {
		return false
	}
	r := x.own(token)
	size := x.config.size()
	r.places.Remove(id, token)
	p := r.ownPartition(int(number))
	r.remove(p, p.find(id), size)
	switch {
	case r.places.Len() == 0:
		x.root = nil
	case p.n < minMembers:
		r.dissolve(int(number), size)
	}
	return true
}

// add adds a vector to a partition.
func (r *root) add(number int, id uint64, m member) {
	p := r.ownPartition(number)
	size := len(m.row)
	r.bytes -= memory(p.n, size)
	p.add(id, m, r.centre(number, size))
	r.bytes += memory(p.n, size)
	r.places.Set(id, uint32(number), r.token)
}

// remove removes a member of a partition that the token owns. Its entry among the places stays.
func (r *root) remove(p *partition, i, size int) {
	r.bytes -= memory(p.n, size)
	p.remove(i, size)
	r.bytes += memory(p.n, size)
}

// dissolve moves the members of a small partition to the one with the nearest centre, if that has room.
func (r *root) dissolve(number, size int) {
	s := borrow(size)
	defer scratches.Put(s)
	p := r.partition(number)
	if p.n > 0 {
		target := r.nearest(r.centre(number, size), s, func(other int) bool {
			return other == number || r.partition(other).n+p.n >= maxMembers
		})
		if target < 0 {
			return
		}
		for i := range p.n {
			r.add(target, p.id(i), p.member(i, size))
		}
	}
	r.bytes -= memory(p.n, size) - memory(0, size)
	r.close(number, size)
}

// own returns the root for writing.
func (x *Index) own(token uint64) *root {
	switch {
	case x.root == nil:
		x.root = &root{token: token}
	case x.root.token != token:
		owned := *x.root
		owned.token = token
		owned.pages = slices.Clone(owned.pages)
		x.root = &owned
	}
	return x.root
}

// Config returns the configuration of the index.
func (x *Index) Config() Config { return x.config }

// Len returns the number of vectors.
func (x *Index) Len() uint64 {
	if x.root == nil {
		return 0
	}
	return x.root.places.Len()
}

// MemoryBytes returns the heap memory that this version takes.
func (x *Index) MemoryBytes() uint64 {
	if x.root == nil {
		return 0
	}
	r := x.root
	pages := uint64(len(r.pages)) * pageBytes(x.config.size())
	return inmemory.HeapSizeFor[root]() + r.places.bytes() + r.bytes + pages + inmemory.HeapSize(uint64(4*len(r.origin)))
}

// Same reports whether both are the same version. Two versions with equal contents may be different ones.
func (x *Index) Same(other *Index) bool { return x.root == other.root && x.config == other.config }
