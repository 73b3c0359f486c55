package graph_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// TestCopy_IsEqual copies random graphs in small pieces and replays each piece as a leader would.
func TestCopy_IsEqual(t *testing.T) {
	for seed := range uint64(60) {
		source := randomGraph(t, seed)
		limits := graph.DraftLimits{MaxOperations: 4 + int(seed%9)}
		target := graph.Empty()
		c := graph.NewCopy(source, limits, nil)
		for piece := uint64(1); ; piece++ {
			changes, err := c.Next()
			if err != nil {
				t.Fatalf("seed %d, piece %d: %v", seed, piece, err)
			}
			if changes.Count == 0 {
				break
			}
			draft := graph.NewDraft(target, graph.VersionID{Term: 3, Sequence: piece}, limits)
			if err := draft.Replay(changes); err != nil {
				t.Fatalf("seed %d, piece %d: %v", seed, piece, err)
			}
			target = draft.Graph()
			if target.Meta().Digest != c.Made().Digest {
				t.Fatalf("seed %d, piece %d: the target's digest is %s, the copy expects %s", seed, piece, target.Meta().Digest, c.Made().Digest)
			}
		}
		wantCopied(t, seed, source.Meta(), target.Meta())
	}
}

// TestCopy_KeepsTheOrderOfLabels frees the unused names after each piece, as a write queue does.
func TestCopy_KeepsTheOrderOfLabels(t *testing.T) {
	for seed := range uint64(100) {
		random, names := rand.New(rand.NewPCG(seed, 7)), strings.Fields("A B C D E F")
		some := func(count int) []string {
			random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
			return names[:count]
		}
		draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		first, err := draft.CreateNode(some(len(names)), nil)
		for range 12 {
			_, failed := draft.CreateNode(some(random.IntN(4)), value.NewMap([]string{"k"}, []value.Value{value.Int(1)}))
			err = errors.Join(err, failed)
		}
		err = errors.Join(err, draft.DeleteNode(first))
		_, failed := draft.CreateConstraint(graph.ConstraintDefinition{Name: "c", Kind: graph.Exists, LabelOrType: some(1)[0], Properties: []string{"k"}})
		if err = errors.Join(err, failed); err != nil {
			t.Fatal(err)
		}
		source, target := draft.Graph(), graph.Empty()
		c := graph.NewCopy(source, graph.DraftLimits{MaxOperations: 3 + int(seed%9)}, nil)
		for piece := uint64(1); ; piece++ {
			changes, err := c.Next()
			if err == nil && changes.Count == 0 {
				break
			}
			draft := graph.NewDraft(target, graph.VersionID{Term: 3, Sequence: piece}, graph.DraftLimits{})
			if err := errors.Join(err, draft.ReplayCopy(changes), draft.Check(), draft.FreeUnusedNames()); err != nil {
				t.Fatalf("seed %d, piece %d: %v", seed, piece, err)
			}
			target = draft.Graph()
		}
		wantCopied(t, seed, source.Meta(), target.Meta())
		for id := range graph.NodeID(12) {
			if got, want := graph.LabelsInOrder(target, id+1), graph.LabelsInOrder(source, id+1); !slices.Equal(got, want) {
				t.Fatalf("seed %d: node %d has %v, want %v", seed, id+1, got, want)
			}
		}
	}
}

func wantCopied(t *testing.T, seed uint64, source, target graph.Meta) {
	t.Helper()
	if target.Digest != source.Digest || target.Nodes != source.Nodes || target.Relationships != source.Relationships {
		t.Fatalf("seed %d: copied %+v, have %+v", seed, source, target)
	}
	if target.NextNode != source.NextNode || target.NextRelationship != source.NextRelationship || target.NextSchema != source.NextSchema {
		t.Fatalf("seed %d: next ids of the copy differ: copied %+v, have %+v", seed, source, target)
	}
}

func randomGraph(t *testing.T, seed uint64) *graph.Graph {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 41))
	p := &program{choose: random.IntN, model: newModel(), schema: true}
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for range 20 + random.IntN(200) {
		if err := p.step(draft); err != nil {
			t.Fatal(err)
		}
	}
	if seed%5 == 0 {
		deleteAll(t, draft, seed%10 == 0)
	}
	return draft.Graph()
}

func deleteAll(t *testing.T, draft *graph.Draft, nodesToo bool) {
	t.Helper()
	g := draft.Graph()
	relationships := g.Relationships()
	for id, ok := relationships.Next(); ok; id, ok = relationships.Next() {
		if err := draft.DeleteRelationship(id); err != nil {
			t.Fatal(err)
		}
	}
	nodes := g.Nodes()
	for id, ok := nodes.Next(); ok && nodesToo; id, ok = nodes.Next() {
		if err := draft.DeleteNode(id); err != nil {
			t.Fatal(err)
		}
	}
}

// TestCopy_FarIDs copies ids with larger gaps than one new entity may leave.
func TestCopy_FarIDs(t *testing.T) {
	const step = 1 << 24
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for i := range uint64(6) {
		draft.UseIDs((i+1)*step, (i+1)*step)
		node, err := draft.CreateNode([]string{"A"}, asMap(map[string]value.Value{"i": value.Int(int64(i))}))
		if err != nil {
			t.Fatal(err)
		}
		relationship, err := draft.CreateRelationship("R", node, node, nil)
		if err != nil {
			t.Fatal(err)
		}
		if i%3 == 2 {
			continue
		}
		if err := errors.Join(draft.DeleteRelationship(relationship), draft.DeleteNode(node)); err != nil {
			t.Fatal(err)
		}
	}
	source := draft.Graph()
	c := graph.NewCopy(source, graph.DraftLimits{MaxOperations: 2}, nil)
	for {
		changes, err := c.Next()
		if err != nil {
			t.Fatal(err)
		}
		if changes.Count == 0 {
			break
		}
	}
	wantCopied(t, 0, source.Meta(), c.Made())
}

// TestCopy_TooLarge copies a node that fits into no piece.
func TestCopy_TooLarge(t *testing.T) {
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	if _, err := draft.CreateNode(nil, asMap(map[string]value.Value{"b": value.Bytes(make([]byte, 3000))})); err != nil {
		t.Fatal(err)
	}
	_, err := graph.NewCopy(draft.Graph(), graph.DraftLimits{MaxBytes: 1000}, nil).Next()
	if _, ok := errors.AsType[*graph.LimitError](err); !ok {
		t.Fatalf("copy a node that fits into no piece: error %v, want a LimitError", err)
	}
}
