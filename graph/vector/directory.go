package vector

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// pageSize is the number of partitions in a page of the directory.
const pageSize = 32

// page holds some partitions with their centres. A place without a partition is nil.
type page struct {
	token      uint64
	ownsRows   bool // whether token may write to rows and codes
	used       int
	partitions [pageSize]*partition
	centres    *centres
}

// centres has the centres of a page's partitions. It is shared by versions until a partition is split or given up.
type centres struct {
	codes [pageSize]code
	rows  []int8
}

func (p *page) own(token uint64) *page {
	if p.token == token {
		return p
	}
	owned := *p
	owned.token = token
	owned.ownsRows = false
	return &owned
}

func (p *page) centre(i, size int) member {
	return member{p.centres.codes[i], p.centres.rows[i*size:][:size:size]}
}

// setCentre stores the centre of a place.
func (p *page) setCentre(i int, m member) {
	if !p.ownsRows {
		owned := *p.centres
		owned.rows = slices.Clone(owned.rows)
		p.centres = &owned
		p.ownsRows = true
	}
	p.centres.codes[i] = m.code
	copy(p.centre(i, len(m.row)).row, m.row)
}

// ownPage returns the page of a partition for writing.
func (r *root) ownPage(number int) *page {
	p := r.pages[number/pageSize].own(r.token)
	r.pages[number/pageSize] = p
	return p
}

// ownPartition returns a partition for writing.
func (r *root) ownPartition(number int) *partition {
	page := r.ownPage(number)
	p := page.partitions[number%pageSize].own(r.token)
	page.partitions[number%pageSize] = p
	return p
}

func (r *root) partition(number int) *partition {
	return r.pages[number/pageSize].partitions[number%pageSize]
}

func (r *root) centre(number, size int) member {
	return r.pages[number/pageSize].centre(number%pageSize, size)
}

// open adds a new partition with a centre and returns its number.
func (r *root) open(centre member) int {
	r.bytes += memory(0, len(centre.row))
	return r.place(&partition{token: r.token}, centre)
}

// place puts a partition at the first free place and returns its number.
func (r *root) place(moved *partition, centre member) int {
	at := slices.IndexFunc(r.pages, func(p *page) bool { return p.used < pageSize })
	if at < 0 {
		at = len(r.pages)
		rows := make([]int8, pageSize*len(centre.row))
		r.pages = append(r.pages, &page{token: r.token, ownsRows: true, centres: &centres{rows: rows}})
	}
	p := r.ownPage(at * pageSize)
	free := slices.Index(p.partitions[:], nil)
	p.partitions[free] = moved
	p.used++
	p.setCentre(free, centre)
	return at*pageSize + free
}

// close gives up an empty partition.
func (r *root) close(number, size int) {
	r.vacate(number)
	r.bytes -= memory(0, size)
	free := len(r.pages) * pageSize
	for _, p := range r.pages {
		free -= p.used
	}
	if free > 2*pageSize {
		r.relocate(size)
	}
}

// vacate frees the place of a partition, and gives up pages at the end that are empty.
func (r *root) vacate(number int) {
	p := r.ownPage(number)
	p.partitions[number%pageSize] = nil
	p.used--
	for last := len(r.pages) - 1; last > 0 && r.pages[last].used == 0; last-- {
		r.pages = slices.Delete(r.pages, last, last+1)
	}
}

// relocate moves a partition of the last page to a free place, so that the directory shrinks with what it holds.
func (r *root) relocate(size int) {
	last := len(r.pages) - 1
	from := last*pageSize + slices.IndexFunc(r.pages[last].partitions[:], func(p *partition) bool { return p != nil })
	moved := r.partition(from)
	to := r.place(moved, r.centre(from, size))
	for i := range moved.n {
		r.places.Set(moved.id(i), uint32(to), r.token)
	}
	r.vacate(from)
}

// nearest returns the partition whose centre is nearest to a vector, the first of equal ones, without those that refuse
// returns true for, and -1 if there is none.
func (r *root) nearest(m member, s *scratch, refuse func(number int) bool) int {
	widen(s.wide, m.row)
	best, least := -1, math.Inf(1)
	scale := float64(m.scale.float())
	for at, p := range r.pages {
		dots(s.products[:pageSize], s.wide, p.centres.rows)
		for i, product := range s.products[:pageSize] {
			if p.partitions[i] == nil {
				continue
			}
			c := &p.centres.codes[i]
			// The vector's own length is the same for all.
			distance := c.square() - float64(2*scale*float64(c.scale.float())*float64(product))
			if distance < least && (refuse == nil || !refuse(at*pageSize+i)) {
				best = at*pageSize + i
				least = distance
			}
		}
	}
	return best
}

func widen(to []int16, row []int8) {
	for i, n := range row {
		to[i] = int16(n)
	}
}

// pageBytes returns the memory of a page without its partitions.
func pageBytes(size int) uint64 {
	return inmemory.HeapSizeFor[page]() + inmemory.HeapSizeFor[centres]() + inmemory.HeapSize(uint64(pageSize*size))
}
