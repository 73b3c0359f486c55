package graph_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/scripts/test/size"
)

// TestEdges_KeepTheirOrderInEveryLayout grows lists into hubs and shrinks them again, in batches of every size and with ids that
// cross a width. Whenever pages were merged or loaded, a node's relationships come by direction, type and id, and no older version
// changes.
func TestEdges_KeepTheirOrderInEveryLayout(t *testing.T) {
	disk := openDisk(t)
	for _, first := range []uint64{0, 1<<16 - 50, 1<<32 - 50} {
		t.Run(fmt.Sprint(first), func(t *testing.T) {
			random := rand.New(rand.NewPCG(first, 49))
			p := &program{choose: random.IntN, model: newModel()}
			r := newReplicas(disk)
			r.version = graph.EmptyFrom(first)
			const nodes, rounds = 100, 12
			node := func() graph.NodeID {
				return graph.NodeID(first + uint64(random.IntN(1+random.IntN(1+random.IntN(nodes)))))
			}
			versions := map[*graph.Graph]*model{}
			for round := range size.Long(rounds, 4*rounds) {
				r.rearrange(t, p.choose)
				d := r.draft(t)
				for len(p.model.nodes) < nodes {
					if err := p.createNode(d); err != nil {
						t.Fatal(err)
					}
				}
				ids := sortedKeys(p.model.relationships)
				random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
				deletions := [...]int{0, 1, 9, 10}[round%rounds/(rounds/4)]
				for range [...]int{1, 2, 15, 200, 700, 1200}[round%6] {
					if random.IntN(10) < deletions && len(ids) > 0 {
						if err := d.DeleteRelationship(ids[0]); err != nil {
							t.Fatal(err)
						}
						delete(p.model.relationships, ids[0])
						ids = ids[1:]
						continue
					}
					made := modelRelationship{kind: p.word(typeWords), start: node(), end: node()}
					id, err := d.CreateRelationship(made.kind, made.start, made.end, nil)
					if err != nil {
						t.Fatal(err)
					}
					p.model.relationships[id] = made
				}
				r.apply(t, d)
				if kept, counted := r.version.RecountMemory(); kept != counted {
					t.Fatalf("round %d: %d bytes of memory are kept, %d counted", round, kept, counted)
				}
				versions[r.version] = p.model.clone()
			}
			for g, m := range versions {
				checkOrder(t, g, m)
			}
			r.check(t, p.model)
		})
	}
}

func checkOrder(t *testing.T, g *graph.Graph, m *model) {
	t.Helper()
	type end struct {
		incoming     int
		typ          graph.Type
		relationship graph.RelationshipID
		other        graph.NodeID
	}
	ends := map[graph.NodeID][]end{}
	for id, r := range m.relationships {
		typ, _ := g.Type(r.kind)
		if ends[r.start] = append(ends[r.start], end{0, typ, id, r.end}); r.start != r.end {
			ends[r.end] = append(ends[r.end], end{1, typ, id, r.start})
		}
	}
	for node := range m.nodes {
		want := ends[node]
		slices.SortFunc(want, func(a, b end) int {
			return cmp.Or(a.incoming-b.incoming, cmp.Compare(a.typ, b.typ), cmp.Compare(a.relationship, b.relationship))
		})
		var got []end
		for e := g.Expand(node, graph.Both, nil); e.Next(); {
			got = append(got, end{map[bool]int{false: 1}[e.Outgoing()], e.Type(), e.Relationship(), e.Other()})
		}
		if !slices.Equal(got, want) || g.Degree(node, graph.Both, nil) != uint64(len(want)) {
			t.Fatalf("node %d has the degree %d and\n%v\nwant\n%v", node, g.Degree(node, graph.Both, nil), got, want)
		}
	}
}
