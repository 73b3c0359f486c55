package bind

// disconnected reports whether the pattern has parts that share no node. What has a value before the clause counts as one part,
// since it adds no combinations.
func (p *Pattern) disconnected() bool {
	if len(p.Nodes) < 2 {
		return false
	}
	part := make(map[*Node]*Node, len(p.Nodes)) // towards the node that stands for the part
	var bound *Node
	find := func(n *Node) *Node {
		for part[n] != nil {
			n = part[n]
		}
		return n
	}
	join := func(a, b *Node) {
		a, b = find(a), find(b)
		if a != b {
			part[a] = b
		}
	}
	for _, n := range p.Nodes {
		if n.Bound && bound != nil {
			join(n, bound)
		} else if n.Bound {
			bound = n
		}
	}
	for _, r := range p.Relationships {
		join(r.Left, r.Right)
	}
	first := find(p.Nodes[0])
	for _, n := range p.Nodes[1:] {
		if find(n) != first {
			return true
		}
	}
	return false
}
