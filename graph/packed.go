package graph

import "slices"

// pageSize is the number of entities in a page.
const (
	pageBits = 5
	pageSize = 1 << pageBits
	pageMask = pageSize - 1
)

const (
	maxInline   = 1024   // longer records are stored outside the arena
	lengthLarge = 0xffff // marks the slot of such a record
	maxArena    = 0xffff // nearly twice the most that is in use
	// An arena is trimmed when more than minWaste bytes and 1/arenaWaste of it are unused.
	minWaste, arenaWaste = 32, 5
)

// packed holds the records of a page in one arena. Bytes are only appended, never overwritten, so returned slices do
// not change.
type packed struct {
	start     [pageSize]uint16
	length    [pageSize]uint16
	garbage   uint16
	shared    bool   // the spare capacity of the arena belongs to another page
	slabBytes uint32 // memory of the slab that large records share, if any
	arena     []byte
	large     []largeRecord
}

// at returns the record of a slot, empty if there is none.
func (p *packed) at(slot uint64) []byte {
	n := p.length[slot&pageMask]
	if n == 0 || slot >= pageSize {
		return nil
	}
	if n == lengthLarge {
		return p.largeAt(slot).record()
	}
	from := uint32(p.start[slot&pageMask])
	return p.arena[from : from+uint32(n) : from+uint32(n)]
}

func (p *packed) isLarge(slot uint64) bool { return slot < pageSize && p.length[slot] == lengthLarge }

// largeAt returns the record of a slot for which isLarge holds.
func (p *packed) largeAt(slot uint64) *largeRecord {
	if slot < uint64(len(p.large)) && uint64(p.large[slot].slot) == slot { // as in a page of embeddings
		return &p.large[slot]
	}
	for i := 0; ; i++ {
		if uint64(p.large[i].slot) == slot {
			return &p.large[i]
		}
	}
}

// set copies a record into a slot.
func (p *packed) set(slot uint64, record []byte) {
	if len(record) > maxInline {
		l := newLargeRecord(slot, record)
		if p.isLarge(slot) {
			l.inherit(p.largeAt(slot))
		}
		p.remove(slot)
		p.large = append(p.large, l)
		p.length[slot] = lengthLarge
		return
	}
	p.remove(slot)
	if len(record) == 0 {
		return
	}
	switch size := len(p.arena) + len(record); {
	case p.shared: // most writes change one record of a page
		p.compact(len(record))
	case size > min(cap(p.arena), maxArena):
		p.compact(size - int(p.garbage))
	}
	p.start[slot] = uint16(len(p.arena))
	p.length[slot] = uint16(len(record))
	p.arena = append(p.arena, record...)
}

// recordPlace is a slot of some page. The zero value stands for no record.
type recordPlace struct {
	page *packed
	slot uint64
}

// setAll gives an empty page the records of other pages.
func (p *packed) setAll(records *[pageSize]recordPlace) {
	size := 0
	for _, from := range records {
		if from.page != nil && !from.page.isLarge(from.slot) {
			size += len(from.page.at(from.slot))
		}
	}
	p.arena = make([]byte, 0, size)
	for slot, from := range records {
		switch {
		case from.page == nil:
		case from.page.isLarge(from.slot):
			l := *from.page.largeAt(from.slot)
			l.slot = uint8(slot)
			if l.inSlab { // any other has memory of its own, which pages can share
				l.data = slices.Clone(l.data)
				l.inSlab = false
			}
			p.large = append(p.large, l)
			p.length[slot] = lengthLarge
		default:
			p.set(uint64(slot), from.page.at(from.slot))
		}
	}
	p.tidy(fullWaste)
}

// remove empties a slot.
func (p *packed) remove(slot uint64) {
	switch n := p.length[slot]; n {
	case 0:
		return
	case lengthLarge:
		p.large = slices.DeleteFunc(p.large, func(l largeRecord) bool { return uint64(l.slot) == slot })
		if !slices.ContainsFunc(p.large, func(l largeRecord) bool { return l.inSlab }) {
			p.slabBytes = 0
		}
	default:
		p.garbage += n
	}
	p.length[slot] = 0
}

// compact copies the records to a new arena with room for more bytes.
func (p *packed) compact(room int) {
	old := p.arena
	garbage := int(p.garbage)
	p.arena = make([]byte, 0, len(old)-garbage+room)
	p.garbage = 0
	p.shared = false
	if garbage == 0 {
		p.arena = append(p.arena, old...)
		return
	}
	from, to := 0, 0 // records that lie side by side are copied together
	for slot, n := range &p.length {
		if n == 0 || n == lengthLarge {
			continue
		}
		if start := int(p.start[slot]); start != to {
			p.arena = append(p.arena, old[from:to]...)
			from = start
			to = start
		}
		p.start[slot] = uint16(len(p.arena) + to - from)
		to += int(n)
	}
	p.arena = append(p.arena, old[from:to]...)
}

// seal removes unused capacity from a page that has just become full.
func (p *packed) seal() {
	if cap(p.arena) > len(p.arena)+len(p.arena)/8 || p.garbage > 0 {
		p.compact(0)
	}
	p.tidy(fullWaste)
}

// trim frees garbage and unused capacity, if that is worth a copy.
func (p *packed) trim() {
	if waste := cap(p.arena) - len(p.arena) + int(p.garbage); waste > max(minWaste, cap(p.arena)/arenaWaste) {
		p.compact(0)
	}
	if p.slabBytes > 0 {
		p.tidy(changedWaste)
	}
}

// share prepares a copied struct for a new owner.
func (p *packed) share() { p.shared, p.large = true, slices.Clone(p.large) }
