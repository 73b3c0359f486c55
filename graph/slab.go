package graph

import "slices"

// The allocator rounds a large record up by as much as a fifth: one with a list of 768 floats from 6.8 to 8 KiB. A full page
// therefore moves such records into one piece of memory, its slab.

const (
	// maxSlabbed is the length of the longest record in a slab, which bounds what one write may copy.
	maxSlabbed = 32 << 10
	// minSlabSaving is the least that a new slab must save, since it is itself rounded up by as much.
	minSlabSaving = 8 << 10
	// A slab is made when a page becomes full and wastes 1/fullWaste of what its records take, and made again when changes
	// have raised that to 1/changedWaste.
	fullWaste, changedWaste = 8, 3
)

// tidy moves the large records into a new slab if the memory wasted is more than their length divided by share.
func (p *packed) tidy(share int) {
	used := 0
	held := int(p.slabBytes)
	for _, l := range p.large {
		if len(l.data) <= maxSlabbed {
			used, held = used+len(l.data), held+l.ownBytes()
		}
	}
	if used > 0 && !worthSlab(used, held, share) {
		return
	}
	slab := slices.Grow([]byte(nil), used)
	for i, l := range p.large {
		if len(l.data) <= maxSlabbed {
			slab = append(slab, l.data...)
			p.large[i].inSlab = true
			p.large[i].data = slices.Clip(slab[len(slab)-len(l.data):])
		}
	}
	p.slabBytes = uint32(cap(slab))
}

// worthSlab reports whether records of used bytes waste enough of the held ones for a new slab.
func worthSlab(used, held, share int) bool { return held-used > max(used/share, minSlabSaving) }

// ownBytes returns the memory of a record outside the slab.
func (l *largeRecord) ownBytes() int {
	if l.inSlab {
		return 0
	}
	return cap(l.data)
}
