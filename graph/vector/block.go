package vector

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

const (
	slots  = 32 // vectors in a block
	group  = 4  // vectors whose rows are stored and copied together
	groups = slots / group
)

// block holds up to 32 vectors of a partition: their rows of 8-bit components, and the signs of their differences from the
// partition's centre with what is needed to estimate distances from them.
type block struct {
	token uint64
	signs []byte
	rows  [groups][]int8
	// What scan needs comes before low, the first field that only some slots are asked for.
	add    [slots]float32
	factor [slots]short
	low    [slots]uint32  // the lower halves of the ids
	high   *[slots]uint32 // the upper halves; nil if all are 0
	owned  [groups]bool   // the groups of rows that token may write to
	scale  [slots]short
	error  [slots]short
	norm   [slots]uint32
}

// newBlock returns an empty block for rows of a size.
func newBlock(size int, token uint64) *block {
	return &block{token: token, signs: make([]byte, size/8*slots)}
}

// own returns the block itself, or a copy that token may write to. Rows are copied once they are written to.
func (b *block) own(token uint64) *block {
	if b.token == token {
		return b
	}
	owned := *b
	owned.token = token
	owned.owned = [groups]bool{}
	owned.signs = slices.Clone(b.signs)
	if b.high != nil {
		high := *b.high
		owned.high = &high
	}
	return &owned
}

func (b *block) id(slot int) uint64 {
	id := uint64(b.low[slot])
	if b.high != nil {
		id |= uint64(b.high[slot]) << 32
	}
	return id
}

func (b *block) setID(slot int, id uint64) {
	if id>>32 != 0 && b.high == nil {
		b.high = new([slots]uint32)
	}
	b.low[slot] = uint32(id)
	if b.high != nil {
		b.high[slot] = uint32(id >> 32)
	}
}

// find returns the slot of an entity among the first n, or -1.
func (b *block) find(id uint64, n int) int {
	for slot, low := range b.low[:n] {
		if low == uint32(id) && b.id(slot) == id {
			return slot
		}
	}
	return -1
}

// row returns the row of a slot.
func (b *block) row(slot, size int) []int8 {
	return b.rows[slot/group][slot%group*size:][:size:size]
}

func (b *block) code(slot int) code { return code{b.scale[slot], b.error[slot], b.norm[slot]} }

// ownRow returns the row of a slot for writing.
func (b *block) ownRow(slot, size int) []int8 {
	g := slot / group
	if !b.owned[g] {
		rows := make([]int8, group*size)
		copy(rows, b.rows[g])
		b.rows[g] = rows
		b.owned[g] = true
	}
	return b.row(slot, size)
}

// set stores a vector in a slot and returns how it lies to the centre.
func (b *block) set(slot int, id uint64, m, centre member) residue {
	size := len(m.row)
	b.setID(slot, id)
	copy(b.ownRow(slot, size), m.row)
	b.scale[slot] = m.scale
	b.error[slot] = m.error
	b.norm[slot] = m.norm
	var space [MaxDimensions / 8]byte
	signs := space[:size/8]
	r := residueOf(signs, m.row, m.scale.float(), centre.row, centre.scale.float())
	b.setSigns(slot, signs)
	b.setEstimate(slot, r)
	return r
}

// drop gives up a group of rows.
func (b *block) drop(g int) { b.rows[g], b.owned[g] = nil, false }

// setEstimate stores what scanTerms multiplies and adds, as in RaBitQ (Gao and Long, SIGMOD 2024). For a query q the squared
// distance is |q-c|² + |r|² - 2<r, q-c>, and <r, q-c> is about |r|²/sum(|r|) times the inner product of q-c and the signs of
// r.
func (b *block) setEstimate(slot int, r residue) {
	factor := short(0)
	if r.absolute > 0 {
		factor = shortNear(2 * r.square / r.absolute)
	}
	b.factor[slot] = factor
	b.add[slot] = r.square + float32(factor.float()*r.centre)
}

// setSigns stores the signs of a slot, given as bits.
func (b *block) setSigns(slot int, signs []byte) {
	at := slot % (slots / 2)
	shift := slot / (slots / 2) * 4
	keep := byte(0xf0) >> shift
	for i, eight := range signs {
		line := b.signs[i*slots:][:slots]
		line[at] = line[at]&keep | eight&15<<shift
		line[at+slots/2] = line[at+slots/2]&keep | eight>>4<<shift
	}
}

// move copies a slot of another block, which belongs to the same partition.
func (b *block) move(slot int, from *block, source, size int) {
	b.setID(slot, from.id(source))
	copy(b.ownRow(slot, size), from.row(source, size))
	b.scale[slot] = from.scale[source]
	b.error[slot] = from.error[source]
	b.norm[slot] = from.norm[source]
	b.add[slot] = from.add[source]
	b.factor[slot] = from.factor[source]
	at := source % (slots / 2)
	shift := source / (slots / 2) * 4
	var signs [MaxDimensions / 8]byte
	for i := range size / 8 {
		line := from.signs[i*slots:][:slots]
		signs[i] = line[at]>>shift&15 | line[at+slots/2]>>shift<<4
	}
	b.setSigns(slot, signs[:size/8])
}

// radius returns an upper bound of a member's distance from the centre.
func (r residue) radius(e short) float32 {
	return float32(math.Sqrt(float64(r.square))*(1+summedShare)) + e.float()
}

// blockBytes returns the memory of a block without its rows, groupBytes that of a group of rows.
func blockBytes(size int) uint64 {
	return inmemory.HeapSizeFor[block]() + inmemory.HeapSize(uint64(size/8*slots))
}

func groupBytes(size int) uint64 { return inmemory.HeapSize(uint64(group * size)) }
