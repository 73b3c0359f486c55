package mcp

import (
	"bytes"
	"regexp"
	"slices"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/memory"
)

// An embedding fills thousands of a model's tokens and tells it nothing, so the nodes and relationships of results lack theirs unless the caller asks.

var fieldEmbeddings = field{name: "embeddings", kind: boolean, description: "Include the embeddings of nodes."}

const (
	// maxShortenedRow is the largest row that is parsed to be shortened.
	maxShortenedRow = 8 * maxAnswerBytes

	embeddingsOmitted = `the properties named in "omitted" are long lists of numbers; to see them, read with embeddings: true`
)

// embeddingName matches the members that are left out of a map such as n{.*}. Any other list in a map may be what the query has asked for.
var embeddingName = regexp.MustCompile(`(?i)embed|vector`)

// withoutEmbeddings removes the embeddings from the nodes, relationships and maps of a row in JSON, and names them in each one's member "omitted".
func withoutEmbeddings(row []byte) (shorter []byte, omitted bool) {
	if len(row) > maxShortenedRow || bytes.Count(row, []byte(",")) < memory.MinEmbedding || !bytes.Contains(row, []byte("{")) {
		return row, false
	}
	parsed, err := value.FromJSON(row)
	if err != nil { // it is nested too deeply
		return row, false
	}
	parsed = omitEmbeddings(parsed, &omitted)
	if !omitted {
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
		properties := member(v, "properties")
		isEntity := properties.Kind() == value.KindMap && !member(v, "elementId").IsNull()
		if !isEntity {
			properties = v
		}
		var kept value.MapBuilder
		var names []value.Value
		for i := range properties.Map().Len() {
			if name, item := properties.Map().At(i); memory.IsEmbedding(item) && (isEntity || embeddingName.MatchString(name) && member(v, "omitted").IsNull()) {
				names = append(names, value.String(name))
			} else {
				kept.Set(name, omitEmbeddings(item, omitted))
			}
		}
		if isEntity {
			v = withMember(v, "properties", value.MapOf(kept.Map()))
		} else {
			v = value.MapOf(kept.Map())
		}
		if names != nil {
			*omitted, v = true, withMember(v, "omitted", value.List(names))
		}
	}
	return v
}
