package graph

// BytesBeyond estimates the memory that this version takes in addition to another one of its database: its own, by the part
// of its pages that the other does not share. It takes time in proportion to what differs.
func (g *Graph) BytesBeyond(other *Graph) uint64 {
	own := pagesBeyond(&g.nodes, &other.nodes) + pagesBeyond(&g.relationships, &other.relationships) + pagesBeyond(&g.edges, &other.edges)
	if own == 0 {
		return 0
	}
	meta := g.Meta()
	all := max(own, (meta.Nodes+min(meta.Nodes, 2*meta.Relationships)+meta.Relationships)/pageSize)
	return g.MemoryBytes() / all * own
}

// pagesBeyond counts the pages that another spine does not share.
func pagesBeyond[P any](s *spine[P], other *spine[P]) (count uint64) {
	for t, m := range s.top {
		if t < len(other.top) && other.top[t] == m {
			continue
		}
		for i := uint64(t) * fan * fan; i < uint64(t+1)*fan*fan; i++ {
			if p := s.page(i); p != nil && p != other.page(i) {
				count++
			}
		}
	}
	return count
}
