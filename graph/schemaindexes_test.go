package graph

import (
	"errors"
	"fmt"
	"iter"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

func numberedIndex(label, key int) IndexDefinition {
	return IndexDefinition{Name: fmt.Sprint(label, "_", key), LabelsOrTypes: []string{fmt.Sprint("L", label)}, Properties: []string{fmt.Sprint("p", key)}}
}

func draftAfter(g *Graph) *Draft {
	return NewDraft(g, VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, DraftLimits{})
}

func createNumbered(t *testing.T, d *Draft, key int, labels ...string) {
	var properties value.MapBuilder
	properties.Set(fmt.Sprint("p", key), value.Int(int64(d.m.g.meta.NextNode)))
	if _, err := d.CreateNode(labels, properties.Map()); err != nil {
		t.Fatal(err)
	}
}

func TestSchema_AtItsLimitCostsOtherWritesNothing(t *testing.T) {
	g := Empty()
	for label := range 100 {
		d := draftAfter(g)
		for key := range maxIndexes / 100 {
			if _, err := d.CreateIndex(numberedIndex(label, key)); err != nil {
				t.Fatal(err)
			}
		}
		g = d.Graph()
	}
	_, err := draftAfter(g).CreateIndex(numberedIndex(100, 0))
	if limit, ok := errors.AsType[*LimitError](err); !ok || limit.Limit != LimitIndexes {
		t.Errorf("one more index: %v", err)
	}
	if _, err := draftAfter(g).CreateIndex(numberedIndex(0, 0)); !errors.As(err, new(*AlreadyExistsError)) {
		t.Errorf("an existing index, which IF NOT EXISTS accepts: %v", err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	d := draftAfter(g)
	createNumbered(t, d, 7, "L50")
	createNumbered(t, d, 1000, "L50")
	createNumbered(t, d, 7, "Other")
	g = d.Graph()
	if runtime.ReadMemStats(&after); after.TotalAlloc-before.TotalAlloc > 4*maxIndexes {
		t.Errorf("three nodes have allocated %d bytes", after.TotalAlloc-before.TotalAlloc)
	}
	for id, want := range []int{1, 0, 0} {
		if visited := g.schema.onNode(nil, g.nodeRecord(NodeID(id))); len(visited) != want {
			t.Errorf("node %d visits %d indexes, want %d", id, len(visited), want)
		}
	}
}

// TestSchema_StaysConsistentInEveryVersion compares the catalog and the running totals with what a visit of everything finds.
func TestSchema_StaysConsistentInEveryVersion(t *testing.T) {
	random, versions := rand.New(rand.NewPCG(1, 2)), []*Graph{Empty()}
	for range 200 {
		base := versions[max(0, len(versions)-1-random.IntN(8)/6)] // some versions get two successors, which share their lists
		d := draftAfter(base)
		for range 6 {
			switch x := numberedIndex(random.IntN(3), random.IntN(70)); random.IntN(7) { // a name may be taken, or unknown
			case 0, 1:
				_, _ = d.CreateIndex(x)
			case 2:
				_, _ = d.CreateConstraint(ConstraintDefinition{Name: x.Name, Kind: ConstraintKind(random.IntN(2)), LabelOrType: x.LabelsOrTypes[0], Properties: x.Properties})
			case 3:
				_, _ = d.DropIndex(x.Name), d.DropConstraint(x.Name)
			case 4:
				_ = d.DeleteNode(NodeID(random.Uint64N(base.meta.NextNode + 1)))
			default:
				createNumbered(t, d, random.IntN(70), x.LabelsOrTypes[0], fmt.Sprint("L", random.IntN(4)))
			}
		}
		g, err := BuildAll(d.Graph())
		if err != nil {
			t.Fatal(err)
		}
		changed := schemaDifference(base, g)
		for id := range g.meta.NextSchema {
			if differs := (base.Schema().schemaRecord(id) == nil) != (g.Schema().schemaRecord(id) == nil); differs != slices.Contains(changed, id) {
				t.Fatalf("record %d differs: %v, but the difference is %v", id, differs, changed)
			}
		}
		versions = append(versions, g)
	}
	for _, g := range versions {
		checkCatalog(t, g)
	}
}

func checkCatalog(t *testing.T, g *Graph) {
	var tailBytes uint64
	for i, x := range g.schema.indexes {
		if i >= headIndexes {
			tailBytes += x.builtBytes()
		}
		if entries := len(newMutation(g).entryKeys(x)); x.Len() != uint64(entries) || !x.whole() || g.schema.index(x.definition.Name) != i {
			t.Fatalf("index %s at %d is found at %d, with %d of %d entries", x.definition.Name, i, g.schema.index(x.definition.Name), x.Len(), entries)
		}
	}
	c := g.schema.defined()
	checkUses(t, &c.indexUses, g.schema.len(), func(i int) iter.Seq[nameID] { return g.schema.at(i).usedNames })
	checkUses(t, &c.requirementUses, len(c.requirements.items), func(i int) iter.Seq[nameID] { return c.requirements.items[i].usedNames })
	for _, d := range c.constraints.items {
		if found := g.schema.constraint(d.Name); found != d {
			t.Fatalf("constraint %s is found as %v", d.Name, found)
		}
	}
	if tail := g.schema.tail; tail != nil && tail.builtBytes() != tailBytes {
		t.Fatalf("the tail counts %d bytes, and has %d", tail.builtBytes(), tailBytes)
	}
	if digest, bytes := g.RecomputeDigest(); digest != g.meta.Digest || bytes != g.meta.Bytes {
		t.Fatalf("version %v counts %d bytes, and has %d", g.Stamp(), g.meta.Bytes, bytes)
	}
}

func checkUses(t *testing.T, uses *nameUses, count int, names func(position int) iter.Seq[nameID]) {
	want := map[nameID][]int{}
	for i := range count {
		for name := range names(i) {
			want[name] = append(want[name], i)
		}
	}
	for name, positions := range want {
		if got := uses.of(name); !slices.Equal(got, positions) {
			t.Fatalf("name %v is used by %v, want %v", name, got, positions)
		}
	}
	if got := btree.Len(&uses.lists); got != uint64(len(want)) {
		t.Fatalf("%d names are listed, want %d", got, len(want))
	}
}
