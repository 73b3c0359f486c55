package graph_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// afterDeletions returns a version whose first node, and every other one, was deleted. Those had a marked word, and
// a vector that depends on secret.
func afterDeletions(t *testing.T, secret float64) *replicas {
	r, random := newReplicas(openDisk(t)), rand.New(rand.NewPCG(1, 1))
	d := r.draft(t)
	for key, kind := range []graph.IndexKind{graph.VectorIndex, graph.FulltextIndex} {
		if _, err := d.CreateIndex(graph.IndexDefinition{Name: fmt.Sprint(key), Kind: kind, LabelsOrTypes: []string{"A"}, Properties: []string{fmt.Sprint(key)}}); err != nil {
			t.Fatal(err)
		}
	}
	const nodes = 300
	for i := range nodes {
		vector := value.List([]value.Value{value.Float(random.Float64() + secret*float64(1-i%2)), value.Float(1)})
		text := value.String(fmt.Sprintf("common w%03d%s", i, []string{"secret", "kept"}[i%2]))
		if _, err := d.CreateNode([]string{"A"}, asMap(map[string]value.Value{"0": vector, "1": text})); err != nil {
			t.Fatal(err)
		}
	}
	r.apply(t, d)
	d = r.draft(t)
	for id := graph.NodeID(0); id < nodes; id += 2 {
		if err := d.DeleteNode(id); err != nil {
			t.Fatal(err)
		}
	}
	r.apply(t, d)
	return r
}

func TestImage_HasSearchIndexesWithoutDeletedValues(t *testing.T) {
	r := afterDeletions(t, 1)
	image := imageOf(t, r.version)
	if bytes.Contains(image, []byte("secret")) || bytes.Count(image, []byte("w001kept")) != 2 {
		t.Error("the image has a deleted word, or lacks one in a record or the index")
	}
	if !bytes.Equal(image, imageOf(t, afterDeletions(t, -5).version)) {
		t.Error("the image depends on deleted vectors")
	}
	if loaded := r.fromImage(t); loaded.Schema().Unbuilt(graph.NeedAll) || !bytes.Equal(imageOf(t, loaded), image) {
		t.Error("the loaded indexes differ")
	}
	for n := 0; n < len(image); n += 37 {
		if _, err := graph.LoadImage(bytes.NewReader(image[:n]), r.resident.space(), math.MaxUint64); !errors.Is(err, graph.ErrImage) {
			t.Fatalf("%d of %d bytes: %v", n, len(image), err)
		}
	}
}
