package graph

import (
	"encoding/binary"
	"math"
	"math/bits"
	"sort"
	"unsafe"
)

// layout says which id each slot of a page has. A dense page has a slot for every id of one block. A sparse page lists its ids,
// which are of several blocks.
type layout struct {
	first uint64 // the id of slot 0
	// offsets is empty in a dense page. Otherwise it is a width, narrowOffset or wideOffset, and then for each slot the distance of
	// its id from first: ascending, little endian.
	offsets string
}

const narrowOffset, wideOffset = 2, 6

// noSlot is above all slots.
const noSlot = math.MaxUint64

// layoutOf returns the layout for some ascending ids.
func layoutOf(ids []uint64, blockBits uint8) layout {
	first := ids[0]
	last := ids[len(ids)-1]
	if first>>blockBits == last>>blockBits {
		return layout{first: first >> blockBits << blockBits}
	}
	width := narrowOffset
	if last-first > math.MaxUint16 {
		width = wideOffset
	}
	offsets := append(make([]byte, 0, 1+len(ids)*width), byte(width))
	for _, id := range ids {
		offsets = binary.LittleEndian.AppendUint16(offsets, uint16(id-first))
		if width == wideOffset {
			offsets = binary.LittleEndian.AppendUint32(offsets, uint32((id-first)>>16))
		}
	}
	return layout{first, unsafe.String(&offsets[0], len(offsets))}
}

func (l *layout) dense() bool { return l.offsets == "" }

// slots returns the number of slots.
func (l *layout) slots(blockBits uint8) uint64 {
	switch {
	case l.dense():
		return 1 << blockBits
	case l.offsets[0] == narrowOffset:
		return uint64(len(l.offsets) / narrowOffset)
	}
	return uint64(len(l.offsets) / wideOffset)
}

// last returns the id of the last slot.
func (l *layout) last(blockBits uint8) uint64 { return l.id(l.slots(blockBits) - 1) }

// id returns the id of a slot.
func (l *layout) id(slot uint64) uint64 {
	if l.offsets != "" {
		slot = l.offset(slot)
	}
	return l.first + slot
}

func (l *layout) offset(slot uint64) uint64 {
	if l.offsets[0] == narrowOffset {
		return l.word(slot)
	}
	return l.word(3*slot) | l.word(3*slot+1)<<16 | l.word(3*slot+2)<<32
}

// word returns two bytes of the offsets.
func (l *layout) word(i uint64) uint64 {
	return uint64(uint16(l.offsets[2*i+1]) | uint16(l.offsets[2*i+2])<<8)
}

// slot returns the slot of an id, or a number of at least the size of a block if it has none.
func (l *layout) slot(id uint64) uint64 {
	id -= l.first
	if l.offsets != "" {
		return l.search(id)
	}
	return id
}

// search returns the slot with an offset, or noSlot.
func (l *layout) search(offset uint64) (slot uint64) {
	if l.offsets[0] == wideOffset {
		slot = uint64(sort.Search(len(l.offsets)/wideOffset-1, func(i int) bool { return l.offset(uint64(i)) >= offset }))
		if l.offset(slot) != offset {
			return noSlot
		}
		return slot
	}
	for n := uint64(len(l.offsets) / narrowOffset); n > 1; n -= n / 2 { // with no branch that could be mispredicted
		slot += n / 2 &^ uint64(int64(offset-l.word(slot+n/2))>>63)
	}
	if l.word(slot) != offset {
		return noSlot
	}
	return slot
}

// appendMarked appends the ids of the slots that are marked in a word, whose lowest bit stands for the slot from.
func (l *layout) appendMarked(ids []uint64, from, marks uint64) []uint64 {
	for ; marks != 0 && !l.dense() && l.offsets[0] == narrowOffset; marks &= marks - 1 { // without a call for each
		ids = append(ids, l.first+l.word(from+uint64(bits.TrailingZeros64(marks))))
	}
	for ; marks != 0; marks &= marks - 1 {
		ids = append(ids, l.id(from+uint64(bits.TrailingZeros64(marks))))
	}
	return ids
}

// eachMoved visits the marked slots whose ids another layout has too, with their slots there.
func (l *layout) eachMoved(marks uint32, to *layout, visit func(from, to uint64)) {
	for ; marks != 0; marks &= marks - 1 {
		from := uint64(bits.TrailingZeros32(marks))
		if slot := to.slot(l.id(from)); slot < pageSize {
			visit(from, slot)
		}
	}
}
