package mcp

import (
	"bytes"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// An embedding fills thousands of a model's tokens and tells it nothing, so the nodes and relationships of results lack theirs unless the caller asks.

var fieldEmbeddings = field{name: "embeddings", kind: boolean, description: "Include the embeddings of nodes."}

const (
	// minEmbedding is the length from which a list of numbers counts as an embedding.
	minEmbedding = 64
	// maxShortenedRow is the largest row that is parsed to be shortened.
	maxShortenedRow = 8 * maxAnswerBytes

	embeddingsOmitted = `the properties named in "omitted" are long lists of numbers; to see them, read with embeddings: true`
)

// withoutEmbeddings removes the embeddings from the nodes and relationships of a row in JSON, and names them in each one's member "omitted".
func withoutEmbeddings(row []byte) (shorter []byte, omitted bool) {
	if len(row) > maxShortenedRow || bytes.Count(row, []byte(",")) < minEmbedding || !bytes.Contains(row, []byte(`,"properties":{`)) {
		return row, false
	}
	parsed, err := value.FromJSON(row)
	if err != nil { // it is nested too deeply
		return row, false
	}
	if parsed = omitEmbeddings(parsed, &omitted); !omitted {
		return row, false
	}
	return value.AppendJSON(nil, parsed), true
}

func omitEmbeddings(v value.Value, omitted *bool) value.Value {
	switch v.Kind() {
	case value.KindList:
		items := slices.Clone(v.List())
		for i := range items {
			items[i] = omitEmbeddings(items[i], omitted)
		}
		return value.List(items)
	case value.KindMap:
		if properties := member(v, "properties"); properties.Kind() == value.KindMap && !member(v, "elementId").IsNull() {
			kept, names := splitEmbeddings(properties.Map())
			if len(names) == 0 {
				return v
			}
			*omitted = true
			return withMember(withMember(v, "properties", kept), "omitted", value.List(names))
		}
		var members value.MapBuilder
		for i := range v.Map().Len() {
			name, item := v.Map().At(i)
			members.Set(name, omitEmbeddings(item, omitted))
		}
		return value.MapOf(members.Map())
	}
	return v
}

// splitEmbeddings returns the properties that are no embeddings, and the names of those that are.
func splitEmbeddings(properties *value.Map) (kept value.Value, names []value.Value) {
	isOther := func(v value.Value) bool { return v.Kind() != value.KindFloat && v.Kind() != value.KindInt }
	var others value.MapBuilder
	for i := range properties.Len() {
		name, v := properties.At(i)
		if v.Kind() == value.KindList && len(v.List()) >= minEmbedding && !slices.ContainsFunc(v.List(), isOther) {
			names = append(names, value.String(name))
		} else {
			others.Set(name, v)
		}
	}
	return value.MapOf(others.Map()), names
}
