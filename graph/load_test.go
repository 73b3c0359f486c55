package graph_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// storeRandomGraph stores a graph with hubs, with stretches of nodes that have no relationships, and with a relationship at its
// first and last node.
func storeRandomGraph(t *testing.T, stored *database, nodes, types int) *model {
	t.Helper()
	random, m := rand.New(rand.NewPCG(uint64(types), 49)), newModel()
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, wide)
	for range nodes {
		m.nodes[mustNode(t, d, nil)] = modelNode{}
	}
	node := func() graph.NodeID {
		ends := [...]int{0, nodes - 1, random.IntN(nodes / 4), nodes - 1 - random.IntN(nodes/4)}
		return graph.NodeID(ends[random.IntN(len(ends))])
	}
	for i := range max(types, nodes) {
		made := modelRelationship{kind: fmt.Sprint("T", i%types), start: node(), end: node()}
		id, err := d.CreateRelationship(made.kind, made.start, made.end, nil)
		if err != nil {
			t.Fatal(err)
		}
		m.relationships[id] = made
	}
	out, err := graph.Apply(graph.Input{Graph: graph.Empty(), Changes: d.Changes()})
	if err != nil {
		t.Fatal(err)
	}
	stored.commit(out)
	return m
}

// TestLoad_SortsEdgesOfManyNodesAndTypes has numbers of types on both sides of each width that a load gives them.
func TestLoad_SortsEdgesOfManyNodesAndTypes(t *testing.T) {
	disk := openDisk(t)
	for _, types := range []int{1, 63, 65, 1<<14 - 1, 1<<14 + 1} {
		stored := disk.database()
		m := storeRandomGraph(t, stored, 5000, types)
		g, err := graph.Load(stored.space())
		if err != nil {
			t.Fatalf("%d types: %v", types, err)
		}
		checkOrder(t, g, m)
	}
}

func TestLoad_NamesTheMissingEndOfARelationship(t *testing.T) {
	const nodes = 2000
	disk := openDisk(t)
	for _, id := range []uint64{0, nodes - 1} {
		stored := disk.database()
		storeRandomGraph(t, stored, nodes, 1)
		batch := disk.store.NewBatch()
		batch.Space(tenant, stored.number).Delete(store.Node, binary.BigEndian.AppendUint64(nil, id))
		disk.index++
		if err := batch.Commit(disk.index, 1); err != nil {
			t.Fatal(err)
		}
		var missing *graph.NotFoundError
		if _, err := graph.Load(stored.space()); !errors.As(err, &missing) || missing.ID != id {
			t.Errorf("without node %d: error %v, want a NotFoundError with its id", id, err)
		}
	}
}
