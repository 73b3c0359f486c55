package graph_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// follow applies a draft's changes like a follower that does not build indexes.
func follow(t testing.TB, on *graph.Graph, d *graph.Draft) *graph.Graph {
	t.Helper()
	out, err := graph.Apply(graph.Input{Graph: on, Meta: on.Meta(), Changes: d.Changes()})
	if err != nil {
		t.Fatal(err)
	}
	return out.Graph
}

func draftOn(g *graph.Graph) *graph.Draft {
	stamp := g.Stamp()
	stamp.Sequence++
	return graph.NewDraft(g, stamp, graph.DraftLimits{})
}

// people creates n nodes with label P and property x = their number.
func people(t testing.TB, n int) *graph.Graph {
	t.Helper()
	d := newDraft(t)
	for i := range n {
		mustNode(t, d, []string{"P"}, "x", i)
	}
	return d.Graph()
}

func noPause() error { return nil }

// TestIndex_IsBuiltBesideWrites creates an index over data, writes while it is being built, and checks that it is
// complete afterwards.
func TestIndex_IsBuiltBesideWrites(t *testing.T) {
	base := people(t, 1000)
	d := draftOn(base)
	made, err := d.CreateIndex(graph.IndexDefinition{Name: "i", LabelsOrTypes: []string{"P"}, Properties: []string{"x"}})
	if err != nil || made.State != graph.IndexBuilding {
		t.Fatalf("created %+v, %v; want state IndexBuilding", made, err)
	}
	version := follow(t, base, d)
	if _, found := version.Schema().Index("i"); found || !version.Schema().Unbuilt(graph.NeedAll) || version.Schema().Unbuilt(graph.NeedConstraints) {
		t.Fatal("an index over existing data was usable at once")
	}
	build, begun, pauses := graph.NewBuild(version), version, 0
	err = build.Run(func() error {
		pauses++
		d := draftOn(version)
		mustNode(t, d, []string{"P"}, "x", -pauses)
		if _, err := d.SetNodeProperty(graph.NodeID(pauses), "x", value.String("moved")); err != nil {
			t.Fatal(err)
		}
		if err := d.DeleteNode(graph.NodeID(500 + pauses)); err != nil {
			t.Fatal(err)
		}
		version = follow(t, version, d)
		if state := version.Schema().Indexes()[0]; state.State.String() != "POPULATING" || state.Percent <= 0 || state.Percent > 100 {
			t.Errorf("state while it is being built: %+v, want POPULATING", state)
		}
		return nil
	})
	if err != nil || pauses < 3 {
		t.Fatalf("%d pauses, error %v; want at least 3 pauses", pauses, err)
	}
	if apart := build.Apart(version, 1000); apart < 2 || apart > 8 {
		t.Errorf("the versions differ in %d pages, want 2 to 8", apart)
	}
	if err := build.CatchUp(version, nil); err != nil {
		t.Fatal(err)
	}
	installed, err := build.Install()
	if err != nil {
		t.Fatal(err)
	}
	x, found := installed.Schema().Index("i")
	if !found || x.Len() != version.Meta().Nodes || installed.Meta() != version.Meta() {
		t.Fatalf("found %v, %d entries for %d nodes", found, x.Len(), version.Meta().Nodes)
	}
	if got := nodeIDs(x.Seek([]value.Value{value.String("moved")})); len(got) != pauses {
		t.Errorf("nodes that were changed meanwhile: %v, want %d", got, pauses)
	}
	if _, found := begun.Schema().Index("i"); found {
		t.Error("an older version got the index")
	}
	if state := installed.Schema().Indexes()[0]; state.State != graph.IndexOnline || state.Percent != 100 {
		t.Errorf("state after the build: %+v, want IndexOnline and 100", state)
	}
	next := draftOn(installed)
	if err := next.DropIndex("i"); err != nil {
		t.Fatal(err)
	}
	if dropped := follow(t, version, next); dropped.Meta() != next.Graph().Meta() {
		t.Errorf("meta on a node without the built index: %+v, want %+v", dropped.Meta(), next.Graph().Meta())
	}
}

// TestIndex_WithoutDataIsComplete: an index without data needs no build.
func TestIndex_WithoutDataIsComplete(t *testing.T) {
	base := people(t, 3)
	d := draftOn(base)
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "q", LabelsOrTypes: []string{"Q"}, Properties: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	if _, found := follow(t, base, d).Schema().Index("q"); !found {
		t.Error("an index without data is not complete at once")
	}
}

// TestIndex_DroppedWhileBuilt: the build continues without the dropped index.
func TestIndex_DroppedWhileBuilt(t *testing.T) {
	base := people(t, 100)
	d := draftOn(base)
	for _, name := range []string{"a", "b"} {
		if _, err := d.CreateIndex(graph.IndexDefinition{Name: name, LabelsOrTypes: []string{"P"}, Properties: []string{"x", name}}); err != nil {
			t.Fatal(err)
		}
	}
	version := d.Graph()
	build := graph.NewBuild(version)
	if err := build.Run(noPause); err != nil {
		t.Fatal(err)
	}
	drop := draftOn(version)
	if err := drop.DropIndex("a"); err != nil {
		t.Fatal(err)
	}
	if err := build.CatchUp(drop.Graph(), nil); err != nil {
		t.Fatal(err)
	}
	installed, err := build.Install()
	if _, found := installed.Schema().Index("b"); err != nil || !found || len(installed.Schema().Indexes()) != 1 {
		t.Errorf("found b %v of %v: %v", found, installed.Schema().Indexes(), err)
	}
}

// TestIndex_IsCarriedOver: a write queue made a version without the index, and gets it from the version with the node's build.
func TestIndex_IsCarriedOver(t *testing.T) {
	base := people(t, 100)
	d := draftOn(base)
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "i", LabelsOrTypes: []string{"P"}, Properties: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	version := d.Graph()
	writeQueue := draftOn(version)
	mustNode(t, writeQueue, []string{"P"}, "x", 7)
	installed, err := graph.BuildAll(version)
	if err != nil {
		t.Fatal(err)
	}
	carried := graph.CarryIndexes(installed, writeQueue.Graph(), nil)
	x, found := carried.Schema().Index("i")
	if !found || x.Len() != 101 || len(nodeIDs(x.Seek([]value.Value{value.Int(7)}))) != 2 {
		t.Fatalf("found %v, %d entries; want 101, two of them with value 7", found, x.Len())
	}
	if _, found := writeQueue.Graph().Schema().Index("i"); found {
		t.Error("the lane's original version was changed")
	}
	if graph.CarryIndexes(base, base, nil) != base {
		t.Error("a version without missing indexes was copied")
	}

	reader := graph.NewDraft(installed, graph.VersionID{Term: 1, Sequence: 99}, graph.DraftLimits{})
	set := reader.Track()
	tracked, _ := reader.Graph().Schema().Index("i")
	nodeIDs(tracked.Seek([]value.Value{value.Int(8)}))
	if differenceBy(set.Difference, installed, writeQueue.Graph()) != "" {
		t.Error("an unchanged span counts as changed because the index is incomplete in the later version")
	}
	nodeIDs(tracked.Seek([]value.Value{value.Int(7)}))
	if differenceBy(set.Difference, installed, writeQueue.Graph()) == "" {
		t.Error("a changed span counts as unchanged")
	}
}

// TestConstraint_NeedsItsIndex: a follower applies the log without checking uniqueness. A draft on it fails
// until the index is complete.
func TestConstraint_NeedsItsIndex(t *testing.T) {
	base := people(t, 100)
	d := draftOn(base)
	if _, err := d.CreateConstraint(graph.ConstraintDefinition{Name: "c", LabelOrType: "P", Properties: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	if d.Graph().Schema().Unbuilt(graph.NeedAll) {
		t.Fatal("the leader's version lacks the constraint's index")
	}
	follower := follow(t, base, d)
	if !follower.Schema().Unbuilt(graph.NeedConstraints) || follower.Meta() != d.Graph().Meta() {
		t.Fatalf("the follower has %+v, want %+v with an incomplete index", follower.Meta(), d.Graph().Meta())
	}
	write := draftOn(d.Graph())
	mustNode(t, write, []string{"P"}, "x", 1000)
	follower = follow(t, follower, write)
	if _, err := draftOn(follower).CreateNode([]string{"P"}, properties("x", 1001)); !errors.Is(err, graph.ErrBuilding) {
		t.Errorf("a write without the index: error %v, want ErrBuilding", err)
	}
	mustNode(t, draftOn(follower), []string{"Q"}, "x", 1)
	whole, err := graph.BuildAll(follower)
	if err != nil {
		t.Fatal(err)
	}
	var violation *graph.UniqueViolation
	if _, err := draftOn(whole).CreateNode([]string{"P"}, properties("x", 1000)); !errors.As(err, &violation) {
		t.Errorf("a write with the index: error %v, want a UniqueViolation", err)
	}
}

// TestIndex_StopsOnErrorOfPause: an error of pause ends counting and building, and leaves nothing behind.
func TestIndex_StopsOnErrorOfPause(t *testing.T) {
	enough := errors.New("enough")
	base := people(t, 1000)
	d := draftOn(base)
	d.OnLongWork(func() error { return enough })
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "i", LabelsOrTypes: []string{"P"}, Properties: []string{"x"}}); !errors.Is(err, enough) {
		t.Errorf("create an index: error %v, want that of pause", err)
	}
	if _, err := d.CreateConstraint(graph.ConstraintDefinition{Name: "c", LabelOrType: "P", Properties: []string{"x"}}); !errors.Is(err, enough) {
		t.Errorf("create a constraint: error %v, want that of pause", err)
	}
	if g := d.Graph(); !d.Empty() || len(g.Schema().Indexes()) != 0 || g.Meta().Bytes != base.Meta().Bytes {
		t.Error("something was left behind")
	}
	d.OnLongWork(nil)
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "i", LabelsOrTypes: []string{"P"}, Properties: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	if err := graph.NewBuild(d.Graph()).Run(func() error { return enough }); !errors.Is(err, enough) {
		t.Errorf("build: error %v, want that of pause", err)
	}
}

// TestIndex_WrongSizeIsDetected: the build detects that the size of an index in the log is wrong.
func TestIndex_WrongSizeIsDetected(t *testing.T) {
	base := people(t, 100)
	d := draftOn(base)
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "i", LabelsOrTypes: []string{"P"}, Properties: []string{"x"}}); err != nil {
		t.Fatal(err)
	}
	changes := d.Changes()
	changes.Ops = slices.Clone(changes.Ops)
	changes.Ops[len(changes.Ops)-1]++ // its last item is the size
	out, err := graph.Apply(graph.Input{Graph: base, Meta: base.Meta(), Changes: changes})
	if err != nil {
		t.Fatal(err)
	}
	var mismatch *graph.MismatchError
	if _, err := graph.BuildAll(out.Graph); !errors.As(err, &mismatch) {
		t.Errorf("build an index with a wrong size: error %v, want a MismatchError", err)
	}
}

// TestOps_RetiredCodes: codes that are no longer used are refused.
func TestOps_RetiredCodes(t *testing.T) {
	for code := byte(9); code <= 12; code++ {
		ops := []byte{1, code, 0, 0, 0, 0, 0x90}
		if err := graph.CheckChanges(graph.Changes{Strings: []string{"a"}, Ops: ops, Count: 1}); !errors.Is(err, graph.ErrMalformed) {
			t.Errorf("code %d: error %v, want ErrMalformed", code, err)
		}
	}
}

// The second build runs within a pause of the first, which has the buffers.
func TestBuild_FillsTheSameFulltextIndexWithoutBuffers(t *testing.T) {
	d := foldingDraft(t, 0)
	for i := range 3000 {
		mustNode(t, d, []string{"D"}, "t", fmt.Sprint("red shoes ", i%97, " size ", i%13))
	}
	stored := openDisk(t).database()
	everyWay(t, stored, graph.Empty(), d)
	var buffers graph.BuildBuffers
	var found []string

	search := func(pause func() error) {
		loaded, err := graph.Load(stored.space())
		if err != nil {
			t.Fatal(err)
		}
		build := graph.NewBuild(loaded)
		build.ShareBuffers(&buffers)
		if err := build.Run(pause); err != nil {
			t.Fatal(err)
		}
		built, err := build.Install()
		if err != nil {
			t.Fatal(err)
		}
		s, err := built.Search("f", graph.FulltextIndex)
		if err != nil {
			t.Fatal(err)
		}
		hits, err := s.Words(graph.Words{Query: `"shoes 7" 12`})
		if err != nil || len(hits) < 200 {
			t.Fatalf("got %d hits and the error %v", len(hits), err)
		}
		found = append(found, fmt.Sprint(hits))
	}
	search(func() error {
		if len(found) == 0 {
			search(func() error { return nil })
		}
		return nil
	})
	if len(found) != 2 || found[0] != found[1] {
		t.Errorf("%d builds ran, or their hits differ", len(found))
	}
}
