package mcp

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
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
		if place.IsNull() && strings.TrimSpace(text) != "" {
			texts = append(texts, text)
			places = append(places, place)
		}
	})
	if len(texts) > maxList {
		return apierror.New(apierror.BadRequest, "the call needs %d embeddings, but at most %d are allowed: split it", len(texts), maxList)
	}
	if err := w.Load.Grow(int64(len(texts)) * 4 * maxVector); err != nil {
		return w.service.Explain(err)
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
		return embedderRefusal(service.Name, err)
	}
	return nil
}

// embedderRefusal explains a failed request to an embedder. Only what can pass by itself is told as worth a retry.
func embedderRefusal(name string, err error) *apierror.Error {
	refused := apierror.New(apierror.NotReady, "The embedder %s failed: %s", name, err)
	switch status, answered := errors.AsType[*embedding.StatusError](err); {
	case answered && status.Temporary():
		refused.RetryAfterSeconds = int(math.Ceil(status.RetryAfter.Seconds()))
	case answered && status.RejectsInput():
		refused.Code = apierror.BadRequest
		refused.Hint = "shorten the texts, or call without embedder; if all texts fail, the operator must check its model"
	case !errors.Is(err, embedding.ErrUnreachable):
		refused.Code = apierror.Internal
		refused.Hint = "the operator must correct its settings; call without embedder meanwhile"
	}
	return refused
}

func (d *Handler) embedder(name string) (embedding.Service, error) {
	var names []string
	for _, s := range d.embedders {
		if s.Name == name {
			return s, nil
		}
		names = append(names, s.Name)
	}
	return embedding.Service{}, apierror.New(apierror.BadRequest, "There is no embedder %q; the operator allows %q. Without one, words are compared", clip(name), names)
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
