package vector

import (
	"slices"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/heapsize"
)

// places maps entities to the numbers of their partitions. It stores runs of near ids, which take a third of the memory of a
// tree with an entry for each, and follows the rules of package btree.
type places struct {
	// runs is sorted by the complement of each run's base, so that the run of an id is the first one from its complement
	// on.
	runs btree.Tree[uint64, *run]
	size uint64
}

// maxRun is the number of entries in a run; a run then fills an allocation.
const maxRun = 124

// run holds entries with ids from base to base+maxOffset, sorted. Where fewer than one of a thousand ids has a vector, runs
// stay short.
type run struct {
	token      uint64
	n          int
	offsets    [maxRun]uint16
	partitions [maxRun]uint32
}

const maxOffset = 1<<16 - 1

// at returns the run that would hold an id, or nil.
func (p *places) at(id uint64) (base uint64, r *run) {
	walk := p.runs.From(^id)
	key, r, found := walk.Next()
	if base = ^key; !found || id-base > maxOffset {
		return 0, nil
	}
	return base, r
}

// Get returns the partition of an entity.
func (p *places) Get(id uint64) (partition uint32, found bool) {
	base, r := p.at(id)
	if r == nil {
		return 0, false
	}
	i, found := slices.BinarySearch(r.offsets[:r.n], uint16(id-base))
	if !found {
		return 0, false
	}
	return r.partitions[i], true
}

// own returns a run for writing.
func (p *places) own(base uint64, r *run, token uint64) *run {
	if r.token == token {
		return r
	}
	owned := *r
	owned.token = token
	btree.Set(&p.runs, ^base, &owned, token)
	return &owned
}

// Set sets the partition of an entity.
func (p *places) Set(id uint64, partition uint32, token uint64) {
	base, r := p.at(id)
	if r == nil {
		if base, r = p.extend(id, token); r == nil {
			base, r = id, &run{token: token}
			btree.Set(&p.runs, ^base, r, token)
		}
	}
	r = p.own(base, r, token)
	i, found := slices.BinarySearch(r.offsets[:r.n], uint16(id-base))
	if found {
		r.partitions[i] = partition
		return
	}
	p.size++
	if r.n == maxRun {
		at := maxRun / 2
		if i == maxRun {
			at = maxRun
		}
		right := &run{token: token}
		first := id
		if at < maxRun {
			first = base + uint64(r.offsets[at])
		}
		r.split(at, right)
		btree.Set(&p.runs, ^first, right, token)
		if i >= at && id >= first {
			r, base = right, first
			i, _ = slices.BinarySearch(r.offsets[:r.n], uint16(id-base))
		}
	}
	r.insert(i, uint16(id-base), partition)
}

// extend lets the run after an id, if it has room and is near enough, begin with that id, so that descending ids fill runs
// too.
func (p *places) extend(id, token uint64) (base uint64, r *run) {
	walk := p.runs.Below(^id)
	key, r, found := walk.Previous()
	base = ^key
	if !found || r.n == 0 || r.n == maxRun || base-id > maxOffset-uint64(r.offsets[r.n-1]) {
		return 0, nil
	}
	owned := *r
	owned.token = token
	for i := range owned.offsets[:r.n] {
		owned.offsets[i] += uint16(base - id)
	}
	btree.Remove(&p.runs, ^base, token)
	btree.Set(&p.runs, ^id, &owned, token)
	return id, &owned
}

// split moves the entries from a position on to a new run, whose base is the id of the first of them.
func (r *run) split(at int, right *run) {
	right.n = copy(right.offsets[:], r.offsets[at:r.n])
	copy(right.partitions[:], r.partitions[at:r.n])
	for i := right.n - 1; i >= 0; i-- {
		right.offsets[i] -= right.offsets[0]
	}
	r.n = at
}

func (r *run) insert(i int, offset uint16, partition uint32) {
	copy(r.offsets[i+1:r.n+1], r.offsets[i:r.n])
	copy(r.partitions[i+1:r.n+1], r.partitions[i:r.n])
	r.offsets[i], r.partitions[i] = offset, partition
	r.n++
}

// Remove removes an entity.
func (p *places) Remove(id, token uint64) {
	base, r := p.at(id)
	if r == nil {
		return
	}
	i, found := slices.BinarySearch(r.offsets[:r.n], uint16(id-base))
	if !found {
		return
	}
	r = p.own(base, r, token)
	copy(r.offsets[i:], r.offsets[i+1:r.n])
	copy(r.partitions[i:], r.partitions[i+1:r.n])
	r.n--
	p.size--
	switch {
	case r.n == 0:
		btree.Remove(&p.runs, ^base, token)
	case r.n < maxRun/4:
		p.merge(base, r, token)
	}
}

// merge brings a run with few entries together with the one before or after it.
func (p *places) merge(base uint64, r *run, token uint64) {
	if base > 0 {
		if before, left := p.at(base - 1); left != nil && p.join(before, left, base, r, token) {
			return
		}
	}
	walk := p.runs.Below(^base)
	if after, right, found := walk.Previous(); found {
		p.join(base, r, ^after, right, token)
	}
}

// join moves the entries of a run into the one before it and reports whether they fit there.
func (p *places) join(before uint64, left *run, base uint64, r *run, token uint64) bool {
	if left.n+r.n > maxRun*3/4 || base-before+uint64(r.offsets[r.n-1]) > maxOffset {
		return false
	}
	left = p.own(before, left, token)
	for i, offset := range r.offsets[:r.n] {
		left.insert(left.n, uint16(base-before)+offset, r.partitions[i])
	}
	btree.Remove(&p.runs, ^base, token)
	return true
}

// Len returns the number of entities.
func (p *places) Len() uint64 { return p.size }

// bytes returns the memory of the places.
func (p *places) bytes() uint64 {
	return p.runs.Bytes(nil) + p.runs.Len()*heapsize.For[run]()
}
