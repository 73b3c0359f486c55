package vector

import (
	"math"
	"slices"
)

// tiny is a distance at which scores do not differ from that of an equal vector.
const tiny = 1e-7

// nearest collects the vectors that may be among the best by the bounds of their distances.
type nearest struct {
	*search
	// bounds has the least upper bounds of distances so far, and furthest is the worst of them, infinite until there are
	// enough.
	bounds   top[float64]
	furthest float64
	share    float64 // the share of a rounding error that is taken for possible
	changes  int     // how often the least bounds have changed
}

func (s *search) nearest(most int, share float64) nearest {
	n := nearest{search: s, furthest: math.Inf(1), share: share}
	n.bounds = top[float64]{items: s.s.bounds[:0], most: most}
	return n
}

// consider adds a vector to the candidates unless it is too far away. product is that of its row and the target.
func (n *nearest) consider(b *block, slot int, product int32) error {
	c := b.code(slot)
	square := n.target.distance(&c, product)
	slack := n.target.error + float64(c.error.float()) + tiny
	if reach := n.furthest + slack; square > reach*reach {
		return nil
	}
	distance := math.Sqrt(square)
	// The square of the error adds to the square of the distance; of their product a share does.
	slack = float64(slack * min(1, n.share+slack/max(distance, tiny)))
	if distance-slack > n.furthest {
		return nil
	}
	id := b.id(slot)
	if n.Keep != nil && !n.Keep(id) {
		return nil
	}
	if bound := distance + slack; bound < n.furthest {
		n.changes++
		n.bounds.add(bound)
		if n.bounds.full() {
			n.furthest = n.bounds.items[0]
		}
	}
	return n.find(candidate{id, max(0, distance-slack)}, n.furthest)
}

// beyond reports whether all vectors of a partition are too far away. distance is the squared distance of its centre.
func (n *nearest) beyond(p *partition, distance float64) bool {
	return float64(math.Sqrt(distance)*(1-summedShare))-float64(p.radius)-n.target.error-tiny > n.furthest
}

// compareAll considers all vectors of a partition.
func (n *nearest) compareAll(p *partition, _ float64) error {
	for _, b := range p.blocks {
		prefetchBlock(b)
		prefetchCodes(b)
	}
	ahead := group * max(1, aheadBytes/(group*n.size)) // in vectors
	for i := 0; i < p.n; i += group {
		if later := i + ahead; later < p.n {
			rows := p.blocks[later/slots].rows[later%slots/group]
			prefetchAll(rows[:min(len(rows), aheadBytes)])
		}
		b := p.blocks[i/slots]
		slot := i % slots
		dots(n.s.products[:group], n.target.wide, b.rows[slot/group])
		for j, product := range n.s.products[:min(group, p.n-i)] {
			if err := n.consider(b, slot+j, product); err != nil {
				return err
			}
		}
	}
	return nil
}

// minRoom is the number of candidates that a search has room for at first.
const minRoom = 128

// find adds a candidate. When there is no room, it first drops those beyond the furthest distance.
func (s *search) find(c candidate, furthest float64) error {
	if len(s.found) == cap(s.found) {
		s.dropBeyond(furthest)
		if kept := s.found; len(kept) >= cap(kept)/2 {
			room := 2 * cap(kept)
			if err := s.charge(room * candidateBytes); err != nil {
				return err
			}
			s.found = append(make([]candidate, 0, room), kept...)
		}
	}
	s.found = append(s.found, c)
	return nil
}

// dropBeyond removes the candidates that later ones have ruled out.
func (s *search) dropBeyond(furthest float64) {
	s.found = slices.DeleteFunc(s.found, func(c candidate) bool { return c.least > furthest })
}
