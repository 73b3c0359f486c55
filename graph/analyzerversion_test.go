package graph_test

import (
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// foldingDraft returns a draft with a full-text index in which only the legacy analyser finds "the".
func foldingDraft(t *testing.T, version int64) *graph.Draft {
	t.Helper()
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	x, err := d.CreateIndexOfVersion(version, graph.IndexDefinition{
		Name: "f", Kind: graph.FulltextIndex, LabelsOrTypes: []string{"D"}, Properties: []string{"t"},
		Settings: value.NewMap([]string{"fulltext.analyzer"}, []value.Value{value.String("standard-folding")}),
	})
	if err != nil || x.Settings.Len() != 2 {
		t.Fatalf("got %d settings and the error %v, want Neo4j's two", x.Settings.Len(), err)
	}
	mustNode(t, d, []string{"D"}, "t", "the end")
	return d
}

// copyOf copies a graph as an import does.
func copyOf(t *testing.T, source *graph.Graph) (*graph.Graph, error) {
	t.Helper()
	changes, err := graph.NewCopy(source, graph.DraftLimits{}, nil).Next()
	if err != nil {
		t.Fatal(err)
	}
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 2, Sequence: 1}, graph.DraftLimits{})
	err = d.Replay(changes)
	return d.Graph(), err
}

func TestFulltextIndex_KeepsItsAnalyzerVersion(t *testing.T) {
	for wantHits, version := range []int64{3, 0} {
		d := foldingDraft(t, version)
		stored := openDisk(t).database()
		applied := everyWay(t, stored, graph.Empty(), d)
		loaded, err := graph.Load(stored.space())
		if err != nil {
			t.Fatal(err)
		}
		copied, err := copyOf(t, loaded)
		if err != nil || copied.Meta().Digest != loaded.Meta().Digest {
			t.Fatalf("the copy differs; error %v", err)
		}
		for how, g := range map[string]*graph.Graph{"drafted": d.Graph(), "applied": applied, "loaded": loaded, "copied": copied} {
			built, err := graph.BuildAll(g)
			if err != nil {
				t.Fatal(err)
			}
			s, err := built.Search("f", graph.FulltextIndex)
			if err != nil {
				t.Fatal(err)
			}
			if hits, err := s.Words(graph.Words{Query: "the"}); err != nil || len(hits) != wantHits || s.Definition().Settings.Len() != 2 {
				t.Errorf("%s: got %d hits, %d settings and the error %v, want %d hits", how, len(hits), s.Definition().Settings.Len(), err, wantHits)
			}
		}
	}
}

func TestFulltextIndex_HasTheDutchStemsOfItsVersion(t *testing.T) {
	for wantHits, version := range []int64{3, 4} {
		d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
		if _, err := d.CreateIndexOfVersion(version, graph.IndexDefinition{
			Name: "f", Kind: graph.FulltextIndex, LabelsOrTypes: []string{"D"}, Properties: []string{"t"},
			Settings: value.NewMap([]string{"fulltext.analyzer"}, []value.Value{value.String("dutch")}),
		}); err != nil {
			t.Fatal(err)
		}
		mustNode(t, d, []string{"D"}, "t", "De kinderen fietsen naar huizen")
		copied, err := copyOf(t, everyWay(t, openDisk(t).database(), graph.Empty(), d))
		if err == nil {
			copied, err = graph.BuildAll(copied)
		}
		if err != nil {
			t.Fatal(err)
		}
		s, err := copied.Search("f", graph.FulltextIndex)
		if err != nil {
			t.Fatal(err)
		}
		for query, want := range map[string]int{"fiets": wantHits, "Kind": wantHits, "huize": 1} {
			if hits, err := s.Words(graph.Words{Query: query}); err != nil || len(hits) != want {
				t.Errorf("%s: got %d hits and the error %v, want %d", query, len(hits), err, want)
			}
		}
	}
}

func TestFulltextIndex_GetsTheNewestVersionThatChangesItsAnalyzer(t *testing.T) {
	for analyzer, want := range map[string]int64{"english": 3, "dutch": 4, "russian": 5} {
		definition := graph.IndexDefinition{
			Kind: graph.FulltextIndex, LabelsOrTypes: []string{"D"}, Properties: []string{"t"},
			Settings: value.NewMap([]string{"fulltext.analyzer"}, []value.Value{value.String(analyzer)}),
		}
		if x, err := graph.CreateFormerIndex(newDraft(t), definition); err != nil || x.AnalyzerVersion() > 4 {
			t.Errorf("%s for the previous release: got version %d and the error %v", analyzer, x.AnalyzerVersion(), err)
		}
		x, err := newDraft(t).CreateIndex(definition)
		if err != nil || x.AnalyzerVersion() != want {
			t.Errorf("%s: got version %d and the error %v, want version %d", analyzer, x.AnalyzerVersion(), err, want)
		}
	}
}
