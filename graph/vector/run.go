package vector

import (
	"math"
	"slices"
	"sort"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

const (
	// maxRun is the number of entries in a run; a run then fills an allocation.
	maxRun    = 123
	maxOffset = math.MaxUint32
)

// run holds the places of ids from a base to base+maxOffset, sorted by their offsets from it.
type run struct {
	token      uint64
	high       *[maxRun]uint16 // the upper halves of the offsets; nil while all are 0
	count      uint16
	low        [maxRun]uint16
	partitions [maxRun]uint32
}

func (r *run) len() int { return int(r.count) }

// clone returns a copy that token may write to.
func (r *run) clone(token uint64) *run {
	owned := *r
	owned.token = token
	if r.high != nil {
		high := *r.high
		owned.high = &high
	}
	return &owned
}

func (r *run) offset(i int) uint64 {
	if r.high == nil {
		return uint64(r.low[i])
	}
	return uint64(r.high[i])<<16 | uint64(r.low[i])
}

// find returns the position of the first entry with at least an offset, and whether it has that offset.
func (r *run) find(offset uint64) (int, bool) {
	if r.high == nil && offset <= math.MaxUint16 {
		return slices.BinarySearch(r.low[:r.count], uint16(offset))
	}
	i := sort.Search(r.len(), func(i int) bool { return r.offset(i) >= offset })
	return i, i < r.len() && r.offset(i) == offset
}

func (r *run) insert(i int, offset uint64, partition uint32) {
	if offset > math.MaxUint16 && r.high == nil {
		r.high = new([maxRun]uint16)
	}
	r.shift(i, i+1)
	r.low[i] = uint16(offset)
	r.partitions[i] = partition
	if r.high != nil {
		r.high[i] = uint16(offset >> 16)
	}
}

// shift moves the entries from a position on to another one.
func (r *run) shift(from, to int) {
	if from < r.len() {
		copy(r.low[to:], r.low[from:r.count])
		copy(r.partitions[to:], r.partitions[from:r.count])
		if r.high != nil {
			copy(r.high[to:], r.high[from:r.count])
		}
	}
	r.count = uint16(r.len() + to - from)
}

// append adds the entries of another run from a position on. apart is the other's base less this one's, modulo 2^64.
func (r *run) append(other *run, from int, apart uint64) {
	for i := from; i < other.len(); i++ {
		r.insert(r.len(), other.offset(i)+apart, other.partitions[i])
	}
}

// highBytes returns the memory of the upper halves.
func (r *run) highBytes() uint64 {
	if r.high == nil {
		return 0
	}
	return inmemory.HeapSizeFor[[maxRun]uint16]()
}
