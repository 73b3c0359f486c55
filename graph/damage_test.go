package graph_test

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// TestLoad_EveryChangeIsInTheStore writes a hundred property changes to the store. Recounting and loading must give the
// same as the version in memory.
func TestLoad_EveryChangeIsInTheStore(t *testing.T) {
	stored := openDisk(t).database()
	version := graph.Empty()
	step := func(sequence uint64, write func(d *graph.Draft)) {
		d := graph.NewDraft(version, graph.VersionID{Sequence: sequence}, graph.DraftLimits{})
		write(d)
		out, err := graph.Apply(graph.Input{Graph: version, Meta: version.Meta(), Changes: d.Changes()})
		if err != nil {
			t.Fatal(err)
		}
		stored.commit(out)
		version = out.Graph
	}
	for i := range uint64(10) {
		step(i+1, func(d *graph.Draft) {
			for range 10 {
				mustNode(t, d, []string{"P"}, "a", 1)
			}
		})
	}
	step(11, func(d *graph.Draft) {
		for id := range graph.NodeID(100) {
			if _, err := d.SetNodeProperty(id, "a", value.Int(2)); err != nil {
				t.Fatal(err)
			}
		}
	})
	recount, err := graph.RecountStore(stored.space())
	if err != nil {
		t.Fatal(err)
	}
	if recount.Digest != version.Meta().Digest {
		t.Errorf("the records have digest %s, the version in memory %s", recount.Digest, version.Meta().Digest)
	}
	if _, err := graph.Load(stored.space()); err != nil {
		t.Errorf("load: %v", err)
	}
}

// TestLoad_FindsDamage loads records that do not match their meta record, or each other.
func TestLoad_FindsDamage(t *testing.T) {
	d := openDisk(t)
	write := func(damage func(space graph.Writer)) error {
		stored := d.database()
		draft := goldenDraft(t)
		out, err := graph.Apply(graph.Input{Graph: graph.Empty(), Changes: draft.Changes()})
		if err != nil {
			t.Fatal(err)
		}
		stored.commit(out)
		batch := d.store.NewBatch()
		damage(batch.Space(tenant, stored.number))
		d.index++
		if err := batch.Commit(d.index, 1); err != nil {
			t.Fatal(err)
		}
		_, err = graph.Load(stored.space())
		return err
	}
	id := []byte{0, 0, 0, 0, 0, 0, 0, 1}
	if err := write(func(graph.Writer) {}); err != nil {
		t.Fatal(err)
	}
	var mismatch *graph.MismatchError
	if err := write(func(w graph.Writer) { w.Delete('r', id) }); !errors.As(err, &mismatch) {
		t.Errorf("without a relationship: error %v, want a MismatchError", err)
	}
	if err := write(func(w graph.Writer) { w.Set('n', id, []byte{1, 0x92, 0x90, 0x80}) }); !errors.As(err, &mismatch) || mismatch.What != "digest" {
		t.Errorf("with a changed record: error %v, want a MismatchError of the digest", err)
	}
	var missing *graph.NotFoundError
	if err := write(func(w graph.Writer) { w.Delete('n', id) }); !errors.As(err, &missing) {
		t.Errorf("without a node: error %v, want a NotFoundError", err)
	}
	for _, record := range [][]byte{{}, {2, 0x92, 0x90, 0x80}, {1, 0x92, 0x91, 99, 0x80}, {1, 0x92, 0x90, 0x81, 0, 0xc1}, {1, 0x92, 0x90, 0x80, 0}} {
		if err := write(func(w graph.Writer) { w.Set('n', id, record) }); !errors.Is(err, graph.ErrMalformed) {
			t.Errorf("record %x: error %v, want ErrMalformed", record, err)
		}
	}
	if err := write(func(w graph.Writer) { w.Delete('i', []byte{0, 0, 0, 0, 0}) }); !errors.Is(err, graph.ErrMalformed) {
		t.Errorf("without a name: error %v, want ErrMalformed", err)
	}
	if err := write(func(w graph.Writer) { w.Set('m', nil, []byte{1}) }); !errors.Is(err, graph.ErrMalformed) {
		t.Errorf("with an incomplete meta record: error %v, want ErrMalformed", err)
	}
}
