package vector

import "math"

// A vector belongs to the nearest centre, so the members of a partition lie beyond the plane halfway between its centre and the
// one that is nearest to the target. A search passes over a partition if too little of the ball that holds its best is beyond
// that border. In d dimensions nearly all of a ball lies within a few times 1/√d of its radius from a plane through its middle.

// borderDeviations is that multiple.
const borderDeviations = 2.7

// home is the centre that is nearest to the target.
type home struct {
	code
	wide     []int16
	distance float64 // squared
}

func (s *search) homeAt(at reach) home {
	centre := s.root.centre(at.partition(), s.size)
	widen(s.s.home, centre.row)
	return home{centre.code, s.s.home, at.distance()}
}

// outside reports whether the target is further from a partition's centre than all members. Only then does its border count:
// a member may have stayed behind when a nearer centre came, and a search for that very vector must not pass over it.
func (s *search) outside(p *partition, at reach) bool {
	return math.Sqrt(at.distance())-s.target.error > float64(p.radius)
}

// border returns the distance between the target and the border to another partition.
func (s *search) border(h *home, at reach) float64 {
	other := s.root.centre(at.partition(), s.size)
	dots(s.s.products[:1], h.wide, other.row)
	apart := h.square() + other.square() - float64(2*float64(h.scale.float())*float64(other.scale.float())*float64(s.s.products[0]))
	if apart <= 0 {
		return 0
	}
	return (at.distance() - h.distance) / (2 * math.Sqrt(apart))
}

// horizon returns the distance beyond which a border rules out a partition. The dimensions that count are those in which the data
// spreads here: in d of them, the points of a ball lie at d/(d+1) of its radius on average.
func (n *nearest) horizon() float64 {
	if !n.bounds.full() || math.IsInf(n.furthest, 1) {
		return math.Inf(1)
	}
	sum := 0.0
	for _, bound := range n.bounds.items {
		sum += bound
	}
	mean := sum / float64(len(n.bounds.items))
	dimensions := min(mean/max(n.furthest-mean, tiny), float64(n.config.Dimensions))
	return n.furthest * min(1, borderDeviations/math.Sqrt(dimensions))
}
