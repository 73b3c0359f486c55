package vector

import (
	"cmp"
	"slices"
)

// strayShare is the part of a new partition, as its reciprocal, that is checked for strays.
const strayShare = 4

// rehome moves the strays of a new partition: members to which another centre has become nearer than their own. A split sees
// only its own two centres, and a search would come to such a member late or never. Those farthest from the centre are checked.
func (r *root) rehome(number, size int, s *scratch) {
	p := r.partition(number)
	far := make([]lean, p.n)
	p.distances(r.centre(number, size), size, s, func(i int, distance float64) { far[i] = lean{-distance, i} })
	slices.SortFunc(far, compareLeans)
	far = far[:len(far)/strayShare]
	// From the last to the first, since a removal moves the last member.
	slices.SortFunc(far, func(a, b lean) int { return cmp.Compare(b.at, a.at) })
	for _, l := range far {
		m := p.member(l.at, size)
		if home := r.nearest(m, s, nil); home != number && r.partition(home).n+1 < maxMembers {
			r.add(home, p.id(l.at), m)
			r.remove(p, l.at, size)
		}
	}
}
