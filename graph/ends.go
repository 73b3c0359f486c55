package graph

import (
	"slices"
	"sync"
)

// walkWidth is how many paths a walk extends together. Their nodes are loaded side by side, so that the waits for memory overlap.
const walkWidth = 128

// Walk asks where the paths of a chain of hops end.
type Walk struct {
	Hops []Reach // 1 to MaxCountedHops, of one version
	// Taken are relationships that no path may take. None takes a relationship twice.
	Taken []RelationshipID
	// Pause is called after at most walkWidth relationships, with their number.
	Pause func(visited int) error
	// Yield gets the ends of some paths, once for each path and in no certain order. It must not keep them.
	Yield func(ends []NodeID) error
}

// walker is the memory of a Walk.
type walker struct {
	Walk
	visited int
	// waiting has, for each number of hops, the paths that have come so far. ends are those that are complete.
	waiting [MaxCountedHops][walkWidth]path
	ends    [walkWidth]NodeID
	counts  [MaxCountedHops + 1]int
	loaded  uint64 // keeps the compiler from dropping what load reads
}

// path is the beginning of a path.
type path struct {
	end  NodeID
	over [MaxCountedHops - 1]RelationshipID
}

var walkers = sync.Pool{New: func() any { return new(walker) }}

// From walks from a node. An error of Pause or Yield ends it.
func (w Walk) From(start NodeID) error {
	k := walkers.Get().(*walker)
	defer func() {
		k.Walk = Walk{}
		walkers.Put(k)
	}()
	k.Walk = w
	k.visited = 0
	k.counts = [len(k.counts)]int{1}
	k.waiting[0][0].end = start
	for hops := range len(w.Hops) + 1 {
		if err := k.drain(hops); err != nil {
			return err
		}
	}
	return w.Pause(k.visited)
}

// drain extends or yields the paths of so many hops that wait.
func (k *walker) drain(hops int) error {
	count := k.counts[hops]
	k.counts[hops] = 0
	switch {
	case count == 0:
		return nil
	case hops == len(k.Hops):
		return k.Yield(k.ends[:count])
	}
	paths := k.waiting[hops][:count]
	k.load(paths)
	for i := range paths {
		if err := k.extend(&paths[i], hops); err != nil {
			return err
		}
	}
	return nil
}

// load brings the relationships at the ends of paths into the processor's cache. No read of a loop waits for another.
func (k *walker) load(paths []path) {
	var found [walkWidth]edgeList
	for i := range paths {
		found[i] = k.Hops[0].graph.adjacencyOf(paths[i].end).list
	}
	for _, list := range found[:len(paths)] {
		if len(list) > 0 {
			k.loaded += uint64(list[0]) + uint64(list[len(list)-1])
		}
	}
}

// extend takes the next hop from a path of so many.
func (k *walker) extend(p *path, hops int) error {
	hop := &k.Hops[hops]
	next := hops + 1
	e := hop.graph.Expand(p.end, hop.direction, hop.types)
	for e.Next() {
		k.visited++
		if k.visited == walkWidth {
			k.visited = 0
			if err := k.Pause(walkWidth); err != nil {
				return err
			}
		}
		over := e.Relationship()
		to := e.Other()
		if slices.Contains(p.over[:hops], over) || slices.Contains(k.Taken, over) || !hop.ends.all() && !hop.ends.has(to) {
			continue
		}
		if next == len(k.Hops) {
			k.ends[k.counts[next]] = to
		} else {
			longer := &k.waiting[next][k.counts[next]]
			longer.end = to
			longer.over = p.over
			longer.over[hops] = over
		}
		k.counts[next]++
		if k.counts[next] == walkWidth {
			if err := k.drain(next); err != nil {
				return err
			}
		}
	}
	return nil
}
