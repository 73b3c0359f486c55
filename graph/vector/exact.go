package vector

// all finds every vector that may be among the k nearest.
func (s *search) all() error {
	near := s.nearest(s.k, 1)
	defer func() { s.dropBeyond(near.furthest) }()
	for i := 0; len(s.order.items) > 0; i++ {
		if err := s.pause(i); err != nil {
			return err
		}
		at := s.order.take()
		p := s.root.partition(at.partition())
		if near.beyond(p, at.distance()) {
			continue
		}
		if err := near.compareAll(p, at.distance()); err != nil {
			return err
		}
	}
	return nil
}

// pauseInterval is the number of partitions between two calls of Charge.
const pauseInterval = 8

func (s *search) pause(partitions int) error {
	if partitions%pauseInterval != pauseInterval-1 {
		return nil
	}
	return s.charge(0)
}
