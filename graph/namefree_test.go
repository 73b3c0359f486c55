package graph_test

import (
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/size"
)

// freeNames checks that only the schema keeps a name that no entity uses.
func freeNames(t reporter, d *graph.Draft) {
	t.Helper()
	sure(0, d.FreeUnusedNames())
	var pinned []string
	for _, x := range d.Graph().Schema().Indexes() {
		pinned = slices.Concat(pinned, x.LabelsOrTypes, x.Properties)
	}
	for _, c := range d.Graph().Schema().Constraints() {
		pinned = append(append(pinned, c.LabelOrType), c.Properties...)
	}
	labels, types, keys := d.Graph().Names()
	for _, names := range []iter.Seq2[string, bool]{labels, types, keys} {
		for name, used := range names {
			if !used && !slices.Contains(pinned, name) {
				t.Fatalf("the name %q stays", name)
			}
		}
	}
}

func TestFreeUnusedNames_KeepsItsFormat(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, wide)
	sure(0, d.DeleteNode(sure(d.CreateNode([]string{"L"}, properties("k", 1)))))
	before := d.Changes()
	freeNames(t, d)
	if got := fmt.Sprintf("%x", d.Changes().Ops[len(before.Ops):]); got != "120000120201" || d.Graph().Meta().Bytes != 0 {
		t.Errorf("the operations are %s, and leave %d bytes", got, d.Graph().Meta().Bytes)
	}
	replayed := graph.NewDraft(made(t, 0, nil, nil), graph.VersionID{Sequence: 2}, wide)
	if sure(0, replayed.Replay(d.Changes())); replayed.Operations() != before.Count {
		t.Errorf("a replay frees what another version did not use")
	}
}

func TestApply_RefusesToFreeANameInUse(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{}, wide)
	sure(d.CreateNode([]string{"OfANode"}, nil))
	sure(d.CreateIndex(graph.IndexDefinition{Name: "x", LabelsOrTypes: []string{"OfAnIndex"}, Properties: []string{"k"}}))
	sure(d.CreateConstraint(graph.ConstraintDefinition{Name: "c", Kind: graph.Exists, LabelOrType: "OfAConstraint", Properties: []string{"k"}}))
	for _, label := range []string{"OfANode", "OfAnIndex", "OfAConstraint", "Unknown"} {
		changes := graph.Changes{Stamp: graph.VersionID{Sequence: 1}, Strings: []string{label}, Ops: []byte{1, 0x12, 0, 0}, Count: 1}
		if _, err := graph.Apply(graph.Input{Graph: d.Graph(), Meta: d.Graph().Meta(), Changes: changes}); err == nil {
			t.Errorf("%s was freed", label)
		}
	}
}

// renamed gives two nodes and a relationship between them random names, mostly with the ids and so the records that they had.
func renamed(t *testing.T, r *replicas, random *rand.Rand) *graph.Graph {
	d, word := r.draft(t), func(words []string) string { return words[random.IntN(3)] }
	for d.Graph().Meta().Nodes < 2 {
		sure(d.CreateNode(nil, nil))
	}
	id, links := graph.NodeID(random.IntN(2)), d.Graph().Relationships()
	link, linked := links.Next()
	sure(d.RemoveLabels(id, labelWords))
	for _, key := range keyWords {
		if sure(d.SetNodeProperty(id, key, value.Null)); linked {
			sure(d.SetRelationshipProperty(link, key, value.Null))
		}
	}
	if linked && random.IntN(2) == 0 {
		linked = sure(false, d.DeleteRelationship(link))
	}
	if freeNames(t, d); !linked {
		link = sure(d.CreateRelationship(word(typeWords), id, 1-id, nil))
	}
	sure(d.AddLabels(id, []string{word(labelWords)}))
	sure(d.SetNodeProperty(id, word(keyWords), value.String("text 1")))
	sure(d.SetRelationshipProperty(link, word(keyWords), value.Int(1)))
	r.apply(t, d)
	r.rearrange(t, random.IntN)
	return r.version
}

func TestReadSet_SeesThroughReusedIDsOfNames(t *testing.T) {
	disk, rebased := openDisk(t), 0
	for seed := range size.Long[uint64](50, 150) {
		random, r := rand.New(rand.NewPCG(seed, 0)), newReplicas(disk)
		versions, l := []*graph.Graph{renamed(t, r, random), renamed(t, r, random), renamed(t, r, random), renamed(t, r, random)}, looks{random}
		for range 100 {
			d := graph.NewDraft(versions[0], versions[0].Stamp(), wide)
			set, reads := d.Track(), []look{}
			for i, later := range versions[1:] {
				id := graph.NodeID(random.IntN(2))
				one := []look{l.ofNode(id), l.ofRelationship(graph.RelationshipID(id)), l.expansion(id), l.between(id, 1-id), l.members(), l.search()}[random.IntN(6)]
				one.at(d.Graph())
				if set.Seal(); differenceBy(set.Difference, versions[i], later) != "" {
					break
				}
				reads = append(reads, one)
				for _, read := range reads {
					if read.at(versions[i]) != read.at(later) {
						t.Fatalf("seed %d: %s has changed unnoticed", seed, read.words)
					}
				}
				d, rebased = sure(d.Rebase(later, nil, nil)), rebased+1
			}
		}
	}
	if rebased < size.Long(3_300, 10_000) {
		t.Errorf("only %d comparisons found no difference", rebased)
	}
}

func TestReadSet_TreatsARecentNameAsKnown(t *testing.T) {
	d := graph.NewDraft(made(t, 2, nil, nil), graph.VersionID{Sequence: 2}, wide)
	sure(d.SetNodeProperty(0, "owner", value.Int(1)))
	sure(d.SetNodeProperty(0, "owner", value.Null))
	freeNames(t, d)
	base := d.Graph()
	reader := graph.NewDraft(base, base.Stamp(), wide)
	set := reader.Track()
	if key, known := reader.Graph().PropertyKey("owner"); known {
		reader.Graph().NodeProperty(0, key)
	}
	for id := range graph.NodeID(2) {
		other := graph.NewDraft(base, graph.VersionID{Sequence: 3}, wide)
		sure(other.SetNodeProperty(id, "owner", value.Int(2)))
		if about := differenceBy(set.Difference, base, other.Graph()); (about != "") != (id == 0) {
			t.Errorf("a write to node %d: %q", id, about)
		}
	}
}
