package graph_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

func imageOf(t reporter, g *graph.Graph) []byte {
	t.Helper()
	var image bytes.Buffer
	if err := g.WriteImage(&image); err != nil {
		t.Fatal(err)
	}
	return image.Bytes()
}

// storedVersion applies a draft of the empty graph to a new database, and loads it.
func storedVersion(t *testing.T, d *graph.Draft) (*graph.Graph, graph.Reader) {
	t.Helper()
	out, err := graph.Apply(graph.Input{Graph: graph.Empty(), Changes: d.Changes()})
	if err != nil {
		t.Fatal(err)
	}
	stored := openDisk(t).database()
	stored.commit(out)
	g, err := graph.Load(stored.space())
	if err != nil {
		t.Fatal(err)
	}
	return g, stored.space()
}

// TestImage_ChangesOnlyWithItsFormat: a node must not take the image of an earlier build for one of its own.
func TestImage_ChangesOnlyWithItsFormat(t *testing.T) {
	g, _ := storedVersion(t, goldenDraft(t))
	got := strings.ReplaceAll(hex.EncodeToString(imageOf(t, g)), strings.Repeat("0", 32), "_") + "\n"
	if want, err := os.ReadFile("testdata/image.golden"); err != nil || got != string(want) {
		t.Fatalf("the image differs from testdata/image.golden (%v); raise imageFormat, then store\n%s", err, got)
	}
}

func TestLoadImage_RefusesWhatIsNotItsVersion(t *testing.T) {
	g, records := storedVersion(t, goldenDraft(t))
	other, _ := storedVersion(t, constraintsDraft(t))
	image := imageOf(t, g)
	wrong := [][]byte{imageOf(t, other), append(bytes.Clone(image), 0)}
	for n := range image {
		wrong = append(wrong, image[:n])
	}
	for _, one := range wrong {
		if _, err := graph.LoadImage(bytes.NewReader(one), records, math.MaxUint64); !errors.Is(err, graph.ErrImage) {
			t.Fatalf("%d bytes in place of %d: got %v, want ErrImage", len(one), len(image), err)
		}
	}
}

func TestLoadImage_KeepsLargeRecordsAndItsLimit(t *testing.T) {
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{MaxBytes: 64 << 20})
	if _, err := d.CreateIndex(graph.IndexDefinition{Name: "by_text", LabelsOrTypes: []string{"A"}, Properties: []string{"text"}}); err != nil {
		t.Fatal(err)
	}
	for i := range 70 {
		text := strings.Repeat("\x00é", 1<<(i%17))
		id := mustNode(t, d, []string{"A"}, "text", text)
		if _, err := d.CreateRelationship("R", id, 0, properties("text", text)); err != nil {
			t.Fatal(err)
		}
	}
	g, records := storedVersion(t, d)
	image := imageOf(t, g)
	loaded, err := graph.LoadImage(bytes.NewReader(image), records, math.MaxUint64)
	if err != nil || graphText(loaded) != graphText(g) || !bytes.Equal(imageOf(t, loaded), image) {
		t.Fatalf("the loaded version differs (%v)", err)
	}
	var tooLarge *graph.TooLargeError
	if _, err := graph.LoadImage(bytes.NewReader(image), records, g.MemoryBytes()/4); !errors.As(err, &tooLarge) {
		t.Fatalf("within a quarter of its memory: got %v", err)
	}
}

func TestLoadImage_GivesUpAJournalThatRewritesALargeEntity(t *testing.T) {
	for _, c := range []struct {
		key   string
		edits int
		want  error
	}{{"views", 10, nil}, {"views", 1000, graph.ErrSlowReplay}, {"title", 10, graph.ErrSlowReplay}} {
		stored, g := openDisk(t).database(), graph.Empty()
		write := func(change func(*graph.Draft) error) graph.Changes {
			d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{})
			failed := change(d)
			out, err := graph.Apply(graph.Input{Graph: g, Meta: g.Meta(), Changes: d.Changes()})
			if failed != nil || err != nil {
				t.Fatal(failed, err)
			}
			stored.commit(out)
			g = out.Graph
			return d.Changes()
		}
		write(func(d *graph.Draft) error {
			_, err := d.CreateIndex(graph.IndexDefinition{Name: "words", Kind: graph.FulltextIndex, LabelsOrTypes: []string{"Doc"}, Properties: []string{"title", "body"}})
			return err
		})
		write(func(d *graph.Draft) error {
			_, err := d.CreateNode([]string{"Doc"}, properties("body", strings.Repeat("word ", 30_000)))
			return err
		})
		image := imageOf(t, g)
		journal := []graph.Changes{write(func(d *graph.Draft) (err error) {
			for i := 0; i < c.edits && err == nil; i++ {
				_, err = d.SetNodeProperty(0, c.key, value.String(fmt.Sprint(i)))
			}
			return err
		})}
		_, err := graph.LoadImageWith(bytes.NewReader(image), slices.Values(journal), stored.space(), graph.ImageLimit{Bytes: 1 << 30, WithSearches: 1 << 30})
		if !errors.Is(err, c.want) {
			t.Errorf("%d edits of %s: got %v, want %v", c.edits, c.key, err, c.want)
		}
	}
}
