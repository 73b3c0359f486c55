package graph

import "github.com/hivellm/nexus/graph/internal/inmemory"

// RecountMemory computes the memory that Graph tracks incrementally: pages, their content, and sets.
func (g *Graph) RecountMemory() (kept, counted uint64) {
	kept = g.nodes.bytes + g.relationships.bytes + g.edges.bytes + g.setBytes + g.labelSets.pages.bytes + g.typeSets.pages.bytes + g.keyUses.pages.bytes
	counted = recountSpine(&g.nodes, pageBytes[nodePage])
	counted += recountSpine(&g.edges, func(p *edgePage) uint64 {
		total := pageBytes(p) - p.held + edgeList(p.base).memory()
		for _, list := range p.delta {
			total += list.memory()
		}
		for _, h := range p.hubs {
			total += h.memory() - h.leafBytes
			h.eachLeaf(func(_ uint64, leaf edgeList) { total += leaf.memory() })
		}
		return total
	})
	counted += recountSpine(&g.relationships, pageBytes[relationshipPage])
	counted += recountSpine(&g.keyUses.pages, func(*tablePage[uint64]) uint64 { return inmemory.HeapSizeFor[tablePage[uint64]]() })
	for _, sets := range []*table[idSet]{&g.labelSets, &g.typeSets} {
		counted += recountSpine(&sets.pages, func(p *tablePage[idSet]) (total uint64) {
			for i := range p.items {
				total += recountSpine(&p.items[i].pages, pageBytes[bitPage])
			}
			return total + inmemory.HeapSizeFor[tablePage[idSet]]()
		})
	}
	return kept, counted
}

func recountSpine[P any](s *spine[P], bytes func(*P) uint64) uint64 {
	total := recountBranch(s.root)
	for p, after := pageFrom(s, 0); p != nil; p, after = pageFrom(s, after) {
		total += bytes(p)
	}
	return total
}

func recountBranch(b *branch) uint64 {
	if b == nil {
		return 0
	}
	if b.dirty != 0 {
		panic("a frozen version has a dirty branch")
	}
	total := inmemory.HeapSizeFor[branch]()
	for i := range uint64(fan) {
		total += recountBranch(b.child(i))
	}
	return total
}

// Merged returns the same version with the deltas of the chosen pages merged into their bases.
func (g *Graph) Merged(choose func() bool) *Graph {
	next := *g
	next.token++
	for p, after := pageFrom(&g.edges, 0); p != nil; p, after = pageFrom(&g.edges, after) {
		if choose() {
			owned, _, _ := ownPage(&next.edges, p.first, next.token)
			next.edges.bytes -= owned.memory()
			owned.merge()
			next.edges.bytes += owned.memory()
		}
	}
	next.compactor().compact()
	return &next
}

// EmptyFrom returns an empty graph whose nodes and relationships get ids from first on.
func EmptyFrom(first uint64) *Graph {
	g := Empty()
	g.meta.NextNode, g.meta.NextRelationship = first, first
	return g
}

func (d *Draft) CanAdopt(f *Frozen) bool { return d.canAdopt(f) }

// CreateIndexOfVersion creates a full-text index with a version of the analysers that stored data may have.
func (d *Draft) CreateIndexOfVersion(version int64, x IndexDefinition) (IndexDefinition, error) {
	x.analyzerVersion = version
	return d.copyIndex(x)
}

// AnalyzerVersion returns the version of a full-text index's analyser.
func (d *IndexDefinition) AnalyzerVersion() int64 { return d.analyzerVersion }

// CheckChanges checks that changes can be decoded completely and have the number of operations that they declare.
func CheckChanges(c Changes) error {
	r, err := readOps(c)
	if err != nil {
		return err
	}
	n := 0
	for {
		o, err := r.next()
		if err != nil {
			return err
		}
		if o == nil {
			break
		}
		n++
	}
	if n != c.Count {
		return malformed("%d operations instead of %d", n, c.Count)
	}
	return nil
}
