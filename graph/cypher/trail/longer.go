package trail

import (
	"cmp"
	"container/heap"
	"slices"
)

// branch is the set of walks that begin with a prefix and go on with any move but some.
type branch struct {
	prefix, except []Move
	// walk is a shortest one, nil until it was searched. Until then length is a lower bound.
	walk   []Move
	length int
}

func (b *branch) bytes() int64 { return markBytes + moveBytes*int64(len(b.except)+len(b.walk)) }

// deviate offers the remaining paths of a route, by Yen's method: it takes the shortest walk of all branches, and splits
// the rest of its branch by where they leave that walk. A search avoids the relationships of its prefix, so a branch from
// which no path reaches the end is given up at once.
func (p *partition) deviate(r *Route) error {
	memory := account{graph: p.Route.graph}
	defer memory.close()
	queue := &branches{{}}
	search := func(b *branch) ([]*branch, error) { return p.search(r, b) }
	for queue.Len() > 0 {
		b := heap.Pop(queue).(*branch)
		if !p.wants(b.length) {
			return nil
		}
		step := p.split
		if b.walk == nil {
			step = search
		}
		next, err := step(b)
		if err != nil {
			return err
		}
		bytes := int64(0)
		for _, one := range next {
			heap.Push(queue, one)
			bytes += one.bytes()
		}
		if b.walk == nil && b.length > 0 { // a walk stays, as the prefix of others
			bytes -= b.bytes()
		}
		if err := memory.spend(bytes); err != nil {
			return err
		}
	}
	return nil
}

// search returns a branch with its shortest walk, or nothing.
func (p *partition) search(r *Route, b *branch) (found []*branch, err error) {
	_, err = r.connect(b, p.From, p.to, taken{}, func(rest []Move) error {
		walk := slices.Concat(b.prefix, rest)
		found = append(found, &branch{b.prefix, b.except, walk, lengthOf(walk)})
		return errEnough
	})
	return found, unlessEnough(err)
}

// split offers the walk of a branch if it is a path, and returns branches for all other paths.
func (p *partition) split(b *branch) (rest []*branch, err error) {
	used := p.Route.newTaken(p.From)
	except := slices.Clip(b.except)
	for i, m := range b.walk {
		if i >= len(b.prefix) {
			rest = append(rest, &branch{prefix: b.walk[:i], except: append(except, m), length: b.length})
			except = nil
		}
		if used.blocks(m) {
			return rest, nil
		}
		used.add(m)
	}
	if b.length > p.offered {
		err = p.offer(b.walk)
	}
	return append(rest, &branch{prefix: b.walk, length: b.length + 1}), err
}

// branches is a heap with the shortest first, and among those the ones that need no search.
type branches []*branch

// Len implements heap.Interface.
func (q branches) Len() int { return len(q) }

// Less implements heap.Interface.
func (q branches) Less(i, j int) bool {
	return cmp.Or(q[i].length-q[j].length, len(q[j].walk)-len(q[i].walk), len(q[j].prefix)-len(q[i].prefix)) < 0
}

// Swap implements heap.Interface.
func (q branches) Swap(i, j int) { q[i], q[j] = q[j], q[i] }

// Push implements heap.Interface.
func (q *branches) Push(b any) { *q = append(*q, b.(*branch)) }

// Pop implements heap.Interface.
func (q *branches) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
