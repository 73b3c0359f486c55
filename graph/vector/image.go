package vector

import (
	"math"
	"slices"
	"sort"
	"unsafe"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// An index in memory keeps traces of removed vectors: unused slots have their rows, and centres and the origin are means that
// include them. The first centre even is the first vector. An image stays on the disk after an erasure, so it must have none.
//
// WriteImage therefore takes from the index only which entities share a partition. It computes the origin, the rows and the centres
// anew from those entities' vectors, one partition at a time. Reading is then a matter of copying.

// originSamples is how many vectors decide the origin of an image.
const originSamples = 63

// WriteImage writes the content of the index. fetch must return the vector of each of its entities.
func (x *Index) WriteImage(w inmemory.ImageWriter, fetch Fetch) {
	size := x.config.size()
	c := recoder{config: x.config, fetch: fetch, s: borrow(size)}
	defer scratches.Put(c.s)
	var pages []*page
	if x.root != nil {
		pages = x.root.pages
		if x.root.origin != nil {
			c.origin = c.median(x.IDs())
		}
	}
	w.Number(uint64(len(c.origin)))
	for _, f := range c.origin {
		writeFloat(w, f)
	}
	for _, page := range pages {
		for _, p := range page.partitions {
			if p != nil && p.n > 0 && !w.Failed() {
				fresh, centre := c.recode(p)
				fresh.write(w, centre)
			}
		}
	}
	w.Number(0)
}

// ReadImage fills an empty index with what WriteImage wrote for one with the same Config.
func (x *Index) ReadImage(from inmemory.ImageReader, token uint64) {
	r := &root{token: token}
	size := x.config.size()
	for range from.Size() {
		r.origin = append(r.origin, readFloat(from))
	}
	centre := member{row: make([]int8, size)}
	for n := from.Size(); n > 0; n = from.Size() {
		p := &partition{token: token, n: n, radius: readFloat(from)}
		centre.code = readCode(from)
		from.Fill(bytesOf(centre.row))
		for left := n; left > 0; left -= slots {
			p.blocks = append(p.blocks, readBlock(from, min(left, slots), size, token))
		}
		number := r.place(p, centre)
		for i := range n {
			r.places.Set(p.id(i), uint32(number), token)
		}
		r.bytes += memory(n, size)
		x.root = r
	}
}

// recoder codes vectors anew.
type recoder struct {
	config Config
	fetch  Fetch
	origin []float32
	s      *scratch
	exact  []float32
	rows   []int8
}

// prepare makes an entity's vector the vector of the working memory.
func (c *recoder) prepare(id uint64) (lost float64) {
	c.exact = c.fetch(id, c.exact[:0])
	return c.config.prepare(c.exact, c.origin, c.s)
}

// median returns the median of each component in a sample. Unlike a mean, it is not drawn away by a few outliers.
func (c *recoder) median(ids []uint64) []float32 {
	n := min(len(ids), originSamples)
	origin := make([]float32, c.config.size())
	components := make([]float32, n*len(origin))
	for sample := range n {
		c.prepare(ids[sample*len(ids)/n])
		for i, f := range c.s.vector {
			components[i*n+sample] = f
		}
	}
	for i := range origin {
		slices.Sort(components[i*n:][:n])
		origin[i] = components[i*n+n/2]
	}
	return origin
}

// recode returns a new partition with the same entities, and its centre.
func (c *recoder) recode(old *partition) (*partition, member) {
	size := c.config.size()
	c.rows = slices.Grow(c.rows[:0], old.n*size)
	members := make([]member, old.n)
	for i := range members {
		m, lost := &members[i], c.prepare(old.id(i))
		m.row = c.rows[i*size : (i+1)*size]
		m.code = encode(m.row, c.s.vector)
		m.error = shortAbove(m.error.float() + float32(lost))
	}
	fresh := &partition{}
	centre := member{row: make([]int8, size)}
	centre.code = encode(centre.row, trimmedMean(members, size))
	for i, m := range members {
		fresh.add(old.id(i), m, centre)
	}
	return fresh, centre
}

// A member is an outlier if it is over three times as far from the median of centreSamples members as a typical one.
const centreSamples, outlierSquares = 15, 3 * 3

// trimmedMean returns the mean of the members without their outliers. A partition keeps its members, so one far vector would otherwise
// draw the centre away from all others, and searches for those would not visit it.
func trimmedMean(members []member, size int) []float32 {
	middle := make([]float32, size)
	column := make([]float32, min(len(members), centreSamples))
	for i := range middle {
		for sample := range column {
			m := &members[sample*len(members)/len(column)]
			column[sample] = float32(m.row[i]) * m.scale.float()
		}
		slices.Sort(column)
		middle[i] = column[len(column)/2]
	}
	squares := make([]float64, len(members))
	for j, m := range members {
		scale := m.scale.float()
		for i, code := range m.row {
			d := float64(float32(code)*scale) - float64(middle[i])
			squares[j] += float64(d * d)
		}
	}
	sorted := slices.Sorted(slices.Values(squares))
	limit := outlierSquares * sorted[len(sorted)/2]
	kept := sort.Search(len(sorted), func(i int) bool { return sorted[i] > limit })
	mean := make([]float32, size)
	for j, m := range members {
		if !(squares[j] > limit) {
			accumulate(mean, m.row, m.scale.float()/float32(kept))
		}
	}
	return mean
}

func (p *partition) write(w inmemory.ImageWriter, centre member) {
	w.Number(uint64(p.n))
	writeFloat(w, p.radius)
	centre.code.write(w)
	w.Bytes(bytesOf(centre.row))
	for i, b := range p.blocks {
		w.Bytes(b.signs)
		for slot := range min(slots, p.n-i*slots) {
			w.Number(b.id(slot))
			b.code(slot).write(w)
			w.Number(uint64(b.factor[slot]))
			writeFloat(w, b.add[slot])
			w.Bytes(bytesOf(b.row(slot, len(centre.row))))
		}
	}
}

func readBlock(r inmemory.ImageReader, members, size int, token uint64) *block {
	b := newBlock(size, token)
	r.Fill(b.signs)
	for slot := range members {
		b.setID(slot, r.Number())
		c := readCode(r)
		b.scale[slot] = c.scale
		b.error[slot] = c.error
		b.norm[slot] = c.norm
		b.factor[slot] = short(r.Number())
		b.add[slot] = readFloat(r)
		r.Fill(bytesOf(b.ownRow(slot, size)))
	}
	return b
}

func (c code) write(w inmemory.ImageWriter) {
	w.Number(uint64(c.norm)<<32 | uint64(c.error)<<16 | uint64(c.scale))
}

func readCode(r inmemory.ImageReader) code {
	n := r.Number()
	return code{scale: short(n), error: short(n >> 16), norm: uint32(n >> 32)}
}

func writeFloat(w inmemory.ImageWriter, f float32) { w.Number(uint64(math.Float32bits(f))) }

func readFloat(r inmemory.ImageReader) float32 { return math.Float32frombits(uint32(r.Number())) }

// bytesOf returns the memory of a row.
func bytesOf(row []int8) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(row))), len(row))
}
