package vector

import (
	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// places maps entities to the numbers of their partitions. It stores runs of near ids, which take a third of the memory of a
// tree with an entry for each, and follows the rules of package btree.
type places struct {
	// runs is sorted by the complement of each run's base, so that the run of an id is the first one from its complement
	// on.
	runs      btree.Tree[uint64, *run]
	size      uint64
	highBytes uint64 // of all runs
}

// at returns the run that would hold an id, or nil.
func (p *places) at(id uint64) (base uint64, r *run) {
	walk := btree.From(&p.runs, ^id)
	key, r, found := btree.Next(&walk)
	base = ^key
	if !found || id-base > maxOffset {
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
	i, found := r.find(id - base)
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
	r = r.clone(token)
	btree.Set(&p.runs, ^base, r, token)
	return r
}

// Set sets the partition of an entity.
func (p *places) Set(id uint64, partition uint32, token uint64) {
	base, r := p.at(id)
	if r == nil || r.len() == maxRun && id-base > r.offset(maxRun-1) {
		if base, r = p.extend(id, token); r == nil {
			base, r = id, &run{token: token}
			p.add(base, r)
		}
	}
	r = p.own(base, r, token)
	i, found := r.find(id - base)
	if found {
		r.partitions[i] = partition
		return
	}
	p.size++
	if r.len() == maxRun {
		const at = maxRun / 2
		first := base + r.offset(at)
		right := &run{token: token}
		right.append(r, at, base-first)
		r.count = at
		p.add(first, right)
		if id >= first {
			r = right
			base = first
			i -= at
		}
	}
	p.highBytes -= r.highBytes()
	r.insert(i, id-base, partition)
	p.highBytes += r.highBytes()
}

// add adds a run that has the token of the write.
func (p *places) add(base uint64, r *run) {
	btree.Set(&p.runs, ^base, r, r.token)
	p.highBytes += r.highBytes()
}

func (p *places) drop(base uint64, r *run, token uint64) {
	btree.Remove(&p.runs, ^base, token)
	p.highBytes -= r.highBytes()
}

// extend lets the run after an id, if it has room and is near enough, begin with that id, so that descending ids fill runs
// too.
func (p *places) extend(id, token uint64) (base uint64, r *run) {
	walk := btree.Below(&p.runs, ^id)
	key, r, found := btree.Previous(&walk)
	base = ^key
	if !found || r.len() == 0 || r.len() == maxRun || base-id > maxOffset-r.offset(r.len()-1) {
		return 0, nil
	}
	extended := &run{token: token}
	extended.append(r, 0, base-id)
	p.drop(base, r, token)
	p.add(id, extended)
	return id, extended
}

// Remove removes an entity.
func (p *places) Remove(id, token uint64) {
	base, r := p.at(id)
	if r == nil {
		return
	}
	i, found := r.find(id - base)
	if !found {
		return
	}
	r = p.own(base, r, token)
	r.shift(i+1, i)
	p.size--
	switch {
	case r.len() == 0:
		p.drop(base, r, token)
	case r.len() < maxRun/4:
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
	walk := btree.Below(&p.runs, ^base)
	if after, right, found := btree.Previous(&walk); found {
		p.join(base, r, ^after, right, token)
	}
}

// join moves the entries of a run into the one before it and reports whether they fit there.
func (p *places) join(before uint64, left *run, base uint64, r *run, token uint64) bool {
	if left.len()+r.len() > maxRun*3/4 || base-before+r.offset(r.len()-1) > maxOffset {
		return false
	}
	left = p.own(before, left, token)
	p.highBytes -= left.highBytes()
	left.append(r, 0, base-before)
	p.highBytes += left.highBytes()
	p.drop(base, r, token)
	return true
}

// Len returns the number of entities.
func (p *places) Len() uint64 { return p.size }

// bytes returns the memory of the places.
func (p *places) bytes() uint64 {
	return btree.Bytes(&p.runs, nil) + btree.Len(&p.runs)*inmemory.HeapSizeFor[run]() + p.highBytes
}
