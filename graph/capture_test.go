package graph_test

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/graph/value"
)

// capturing is a database whose stream has a fixed first hash.
type capturing struct {
	t      *testing.T
	stored *database
	g      *graph.Graph
}

func newCapturing(t *testing.T, mode graph.CaptureMode) *capturing {
	c := &capturing{t, openDisk(t).database(), graph.Empty()}
	changes, _ := graph.EmptyEventCopy(graph.Capture{Mode: mode, End: graph.Cursor{Number: 5, Hash: 77}})
	c.write(func(d *graph.Draft) error { return errors.Join(graph.SetCaptureMode(d, mode), d.ReplayCopy(changes)) })
	return c
}

// write returns the bytes of the write's events.
func (c *capturing) write(change func(*graph.Draft) error) uint64 {
	before := c.g.Meta()
	d := graph.NewDraft(c.g, graph.VersionID{Term: 1, Sequence: before.Stamp.Sequence + 1}, graph.DraftLimits{})
	err := errors.Join(change(d), graph.CaptureChanges(d, func() (graph.EventOrigin, uint64) {
		return graph.EventOrigin{StartMs: 1000, CommitMs: 2000, User: "key", Server: "n1", Connection: "bolt", Metadata: properties("app", "shop")}, 1 << 20
	}))
	if err != nil {
		c.t.Fatal(err)
	}
	out, err := graph.Apply(graph.Input{Graph: c.g, Meta: before, Changes: d.Changes()})
	if err != nil {
		c.t.Fatal(err)
	}
	c.stored.commit(out)
	c.g = out.Graph
	return c.g.Meta().Capture.Bytes - before.Capture.Bytes
}

func TestGolden_Events(t *testing.T) {
	c := newCapturing(t, graph.CaptureFull)
	c.write(func(d *graph.Draft) error {
		_, constraint := d.CreateConstraint(graph.ConstraintDefinition{Name: "key", Kind: graph.Key, LabelOrType: "P", Properties: []string{"x"}})
		_, err := d.CreateRelationship("T", mustNode(t, d, []string{"P"}, "x", 1), mustNode(t, d, nil), properties("since", 1835))
		return errors.Join(constraint, err)
	})
	c.write(func(d *graph.Draft) error {
		_, err := d.SetNodeProperty(0, "x", value.Int(2))
		return errors.Join(err, d.DeleteRelationship(0))
	})
	var text strings.Builder
	for _, kind := range []store.Kind{store.Event, store.Meta} {
		err := c.stored.space().Scan(kind, nil, func(suffix, record []byte) error {
			fmt.Fprintf(&text, "%c %x = %x\n", kind, suffix, record)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile("testdata/events.golden"); text.String() != string(want) {
		t.Errorf("the records are\n%snot\n%s%v", &text, want, err)
	}
	if loaded, err := graph.Load(c.stored.space()); err != nil || loaded.Meta() != c.g.Meta() {
		t.Errorf("the records do not load: %v", err)
	}
}

func TestCapture_ADifferenceHasNoUnchangedEmbedding(t *testing.T) {
	embedding := make([]value.Value, 1536)
	for i := range embedding {
		embedding[i] = value.Float(float64(i) / 7)
	}
	c := newCapturing(t, graph.CaptureDiff)
	created := c.write(func(d *graph.Draft) error {
		_, err := d.CreateNode([]string{"Doc"}, value.NewMap([]string{"embedding", "views"}, []value.Value{value.List(embedding), value.Int(0)}))
		return err
	})
	counted := c.write(func(d *graph.Draft) error {
		_, err := d.SetNodeProperty(0, "views", value.Int(1))
		return err
	})
	if t.Logf("the creation has %d bytes, the update %d", created, counted); created < 1536*8 || counted == 0 || counted > 100 {
		t.Error("want the embedding in the creation alone")
	}
}

func TestScanEvents_BeginsAtAnyRecordOfABundle(t *testing.T) {
	c := newCapturing(t, graph.CaptureFull)
	for _, nodes := range []int{1, 700, 2, 300} {
		c.write(func(d *graph.Draft) error {
			for i := range nodes {
				mustNode(t, d, []string{"Order"}, "number", i)
			}
			return nil
		})
	}
	end, bundles := c.g.Meta().Capture.End, 0
	if err := c.stored.space().Scan(store.Event, nil, func(_, _ []byte) error { bundles++; return nil }); err != nil || bundles <= 4 {
		t.Fatalf("%d bundles, want several for the largest write: %v", bundles, err)
	}
	for from := uint64(5); from < end.Number; from++ {
		at := graph.Cursor{Number: from}
		err := graph.ScanEvents(c.stored.space(), from, func(e graph.StoredEvent) error {
			if e.At.Number != at.Number || at.Number > from && e.At != at {
				return fmt.Errorf("got a record at %v, want %v", e.At, at)
			}
			at = e.At.After(e.Record)
			return nil
		})
		if err != nil || at != end {
			t.Fatalf("the scan from %d ends at %v, want %v: %v", from, at, end, err)
		}
	}
	for number, want := range map[uint64]bool{4: false, 5: true, 400: true, end.Number - 1: true, end.Number: false} {
		if _, found, err := graph.ReadEventHead(c.stored.space(), number); found != want || err != nil {
			t.Errorf("record %d: found is %t: %v", number, found, err)
		}
	}
}
