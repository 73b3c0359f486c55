package mcp

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/embedding"
)

// embed has the call's embedder, if it names one, compute those of some embeddings that are missing.
func (w *work) embed(a arguments, each func(visit func(text string, embedding *value.Value))) error {
	if !a.has("embedder") {
		return nil
	}
	service, err := w.embedder(a.text("embedder"))
	if err != nil {
		return err
	}
	var texts []string
	var places []*value.Value
	each(func(text string, place *value.Value) {
		if place.IsNull() {
			texts, places = append(texts, text), append(places, place)
		}
	})
	if len(texts) > maxList {
		return refusal.New(refusal.BadRequest, "the call needs %d embeddings, but at most %d are allowed: split it", len(texts), maxList)
	}
	if err := w.grow(int64(len(texts)) * 4 * maxVector); err != nil {
		return err
	}
	// The service costs its operator, so the call is admitted and charged first.
	if err := (database{w, a}).View(func(*graph.Graph, func(int64) error) error { return nil }); err != nil {
		return err
	}
	computed, err := service.Embed(w.context, texts)
	for i := 0; err == nil && i < len(computed); i++ {
		*places[i], err = vectorOf(computed[i])
	}
	if err != nil {
		return refusal.New(refusal.NotReady, "The embedder %s failed: %s", service.Name, err)
	}
	return nil
}

func (d *Door) embedder(name string) (embedding.Service, error) {
	var names []string
	for _, s := range d.embedders {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return embedding.Service{}, refusal.New(refusal.BadRequest, "There is no embedder %q; the operator allows %q. Without one, words are compared", clip(name), names)
}

// queryEmbedding returns the embedding of a call's query, nil for none.
func (w *work) queryEmbedding(a arguments) ([]float32, error) {
	var r reader
	v := r.embedding(a)
	if r.err == nil {
		r.err = w.embed(a, func(visit func(string, *value.Value)) { visit(a.text("query"), &v) })
	}
	if r.err != nil || v.IsNull() {
		return nil, r.err
	}
	return v.Vector().AppendFloat32(nil), nil
}

func vectorOf(numbers []float32) (value.Value, error) {
	v, err := value.VectorOfFloats(numbers)
	if err != nil || !slices.ContainsFunc(numbers, func(x float32) bool { return x != 0 }) {
		return value.Null, fmt.Errorf("an embedding must have 1 to %d finite numbers that are not all 0", maxVector)
	}
	return value.VectorOf(v), nil
}
