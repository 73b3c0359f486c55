package export

import (
	"strconv"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// jsonLines writes as apoc.export.json does, and adds the types that JSON lacks.
type jsonLines struct {
	graph *graph.Graph
	begun bool
}

func beginJSONLines(w *walk) (encoder, []byte, error) { return &jsonLines{graph: w.graph}, nil, nil }

var typeWords = [...]string{record.Node: "node", record.Relationship: "relationship", record.Schema: "schema"}

func (j *jsonLines) item(dst []byte, it *item) []byte {
	dst = appendHead(dst, it)
	switch it.kind {
	case record.Schema:
		dst = value.AppendJSONString(append(dst, `,"statement":`...), it.names[0])
	case record.Node:
		dst = appendValues(answer.AppendTexts(append(dst, `,"labels":`...), it.names), "properties", it.properties)
	default:
		dst = appendValues(value.AppendJSONString(append(dst, `,"label":`...), it.names[0]), "properties", it.properties)
		dst = j.appendEnd(append(dst, `,"start":`...), it.start)
		dst = j.appendEnd(append(dst, `,"end":`...), it.end)
	}
	if !j.begun {
		dst = append(dst, record.JSONFirst...)
		j.begun = true
	}
	return append(dst, "}\n"...)
}

func (j *jsonLines) end(dst []byte) []byte {
	if !j.begun {
		return dst
	}
	return append(dst[:len(dst)-len("}\n")], record.JSONLast+"}\n"...)
}

func (j *jsonLines) appendEnd(dst []byte, id uint64) []byte {
	dst = strconv.AppendUint(append(dst, `{"id":"`...), id, 10)
	return append(answer.AppendTexts(append(dst, `","labels":`...), graph.LabelsInOrder(j.graph, graph.NodeID(id))), '}')
}

// appendHead opens an object with an item's type and id.
func appendHead(dst []byte, it *item) []byte {
	dst = append(append(dst, `{"type":"`...), typeWords[it.kind]...)
	return append(strconv.AppendUint(append(dst, `","id":"`...), it.id, 10), '"')
}

// appendValues appends a field with a map, and the field "types" if that needs one.
func appendValues(dst []byte, field string, values *value.Map) []byte {
	dst = append(value.AppendJSONString(append(dst, ','), field), ':')
	dst = value.AppendJSON(dst, value.MapOf(values))
	var tags value.MapBuilder
	for i := range values.Len() {
		key, v := values.At(i)
		if tag := record.Tag(v); !tag.IsNull() {
			tags.Set(key, tag)
		}
	}
	if tags.Len() == 0 {
		return dst
	}
	return value.AppendJSON(append(dst, `,"types":`...), value.MapOf(tags.Map()))
}
