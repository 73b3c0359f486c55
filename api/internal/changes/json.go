package changes

import (
	"slices"

	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// jsonFactor is how many times the size of its encoding a value may take as JSON, as a list of booleans does.
const jsonFactor = 6

// JSON returns a change as Row has it, for an answer over HTTP. It decodes one property at a time, so that every event can be read
// in little more memory than its JSON takes.
func (r *Renderer) JSON(c *Change) (types.Change, error) {
	metadata := jsonWriter{budget: c.budget}
	metadata.value(r.metadataOf(c))
	w := jsonWriter{budget: c.budget, err: metadata.err}
	event := r.renderEvent(&c.Event)
	typeName, typed := event["type"] // the only field that sorts after the state
	delete(event, "type")
	if w.value(event.value()); w.err != nil {
		return types.Change{}, w.err
	}
	w.out = append(w.out[:len(w.out)-len("}")], `,"state":{"after":`...)
	w.state(c.Entity, c.After)
	w.out = append(w.out, `,"before":`...)
	w.state(c.Entity, c.Before)
	if w.out = append(w.out, '}'); typed {
		w.out = append(w.out, `,"type":`...)
		w.value(typeName)
	}
	w.out = append(w.out, '}')
	return types.Change{ID: FormatCursor(c.Cursor), TxID: int64(c.Write), Seq: int64(c.Sequence), Metadata: metadata.out, Event: w.out}, w.err
}

// jsonWriter keeps its first error, and writes no further value then.
type jsonWriter struct {
	budget Budget
	out    []byte
	err    error
}

func (w *jsonWriter) charge(bytes int) (granted bool) {
	if w.err == nil {
		w.err = w.budget.Charge(bytes)
	}
	return w.err == nil
}

func (w *jsonWriter) state(entity graph.EntityKind, s *graph.EventState) {
	if s == nil {
		w.out = append(w.out, "null"...)
		return
	}
	w.out = append(w.out, '{')
	if entity == graph.NodeEntity {
		w.out = append(w.out, `"labels":`...)
		w.value(texts(s.Labels))
		w.out = append(w.out, ',')
	}
	w.out = append(w.out, `"properties":{`...)
	for i, p := range s.Properties {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		w.value(value.String(p.Name))
		w.out = append(w.out, ':')
		decoded := p.DecodedBytes()
		if !w.charge(decoded) {
			return
		}
		w.value(p.Value())
		w.charge(-decoded)
	}
	w.out = append(w.out, "}}"...)
}

// value appends the JSON that a query's result has for a value.
func (w *jsonWriter) value(v value.Value) {
	most, from := jsonFactor*value.EncodedLen(v), len(w.out)
	if !w.charge(most) {
		return
	}
	if w.out, w.err = answer.JSON.AppendRow(w.out, graph.Empty(), []value.Value{v}); w.err == nil {
		w.out = slices.Delete(w.out[:len(w.out)-len("]")], from, from+len("["))
		w.charge(len(w.out) - from - most)
	}
}
