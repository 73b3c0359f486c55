package graph

import "github.com/hivellm/nexus/graph/internal/heapsize"

// RecountMemory computes the memory that Graph tracks incrementally: pages, their content, and sets.
func (g *Graph) RecountMemory() (kept, counted uint64) {
	kept = g.nodes.bytes + g.relationships.bytes + g.edges.bytes + g.setBytes + g.labelSets.pages.bytes + g.typeSets.pages.bytes + g.keyUses.pages.bytes
	counted = recountSpine(&g.nodes, func(p *nodePage) uint64 { return p.records.memory() })
	counted += recountSpine(&g.edges, func(p *edgePage) uint64 {
		total := p.memory() - p.held + edgeList(p.base).memory()
		for _, list := range p.delta {
			total += list.memory()
		}
		for _, h := range p.hubs {
			total += h.memory() - h.leafBytes
			h.eachLeaf(func(_ uint64, leaf edgeList) { total += leaf.memory() })
		}
		return total
	})
	counted += recountSpine(&g.relationships, func(p *relationshipPage) uint64 { return p.memory() })
	counted += recountSpine(&g.keyUses.pages, nil)
	for _, sets := range []*table[idSet]{&g.labelSets, &g.typeSets} {
		counted += recountSpine(&sets.pages, func(p *tablePage[idSet]) (total uint64) {
			for i := range p.items {
				total += recountSpine(&p.items[i].pages, nil)
			}
			return total
		})
	}
	return kept, counted
}

func recountSpine[P any](s *spine[P], held func(*P) uint64) uint64 {
	total := uint64(len(s.top)) * 8
	for _, m := range s.top {
		if m == nil {
			continue
		}
		total += heapsize.For[middle[P]]()
		for _, b := range m.branches {
			if b == nil {
				continue
			}
			total += heapsize.For[branch[P]]()
			for _, p := range b.pages {
				if p == nil {
					continue
				}
				total += heapsize.For[P]()
				if held != nil {
					total += held(p)
				}
			}
		}
	}
	return total
}

// Merged returns the same version with the deltas of the chosen pages merged into their bases.
func (g *Graph) Merged(choose func() bool) *Graph {
	next := *g
	next.token++
	for number, p := g.edges.next(0); p != nil; number, p = g.edges.next(number + 1) {
		if choose() {
			owned := ownEdgePage(&next.edges, NodeID(number<<pageBits), next.token)
			next.edges.bytes -= owned.memory()
			owned.merge()
			next.edges.bytes += owned.memory()
		}
	}
	return &next
}

// EmptyFrom returns an empty graph whose nodes and relationships get ids from first on.
func EmptyFrom(first uint64) *Graph {
	g := Empty()
	g.meta.NextNode, g.meta.NextRelationship = first, first
	return g
}
