package changes

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// jsonFactor is how many times the size of its encoding a value may take as JSON, as a list of booleans does.
	jsonFactor = 6
	// partItems is how many items of a list are decoded at once.
	partItems = 4096
	// usualEventBytes is the size up to which the JSON of an event is written into a reused buffer, and how much of it may be uncharged.
	usualEventBytes = 512
)

// JSON returns a change as Row has it, for an answer over HTTP. It decodes one property at a time, and a long list in parts, so that
// an event can be read in little more memory than its JSON takes.
func (r *Renderer) JSON(c *Change) (types.Change, error) {
	w := jsonWriter{Renderer: r, budget: c.budget}
	if r.encodedOrigin != c.Origin {
		w.value(r.metadataOf(c))
		if w.err != nil {
			return types.Change{}, w.err
		}
		r.encodedOrigin = c.Origin
		r.encodedMetadata = w.out
	}
	w.out = r.scratch[:0]
	w.charged = 0
	w.event(&c.Event)
	if len(w.out) <= usualEventBytes {
		r.scratch = w.out
		w.out = slices.Clone(w.out)
	} else {
		r.scratch = nil
	}
	return types.Change{ID: FormatCursor(c.Cursor), TxID: int64(c.Write), Seq: int64(c.Sequence), Metadata: r.encodedMetadata, Event: w.out}, w.err
}

// jsonWriter keeps its first error, and writes no further value then.
type jsonWriter struct {
	*Renderer
	budget  Budget
	out     []byte
	charged int // bytes of out
	err     error
}

func (w *jsonWriter) charge(bytes int) (granted bool) {
	if w.err == nil {
		w.err = w.budget.Charge(bytes)
	}
	return w.err == nil
}

func (w *jsonWriter) write(text string) { w.out = append(w.out, text...) }

// separate writes the comma before each item but the first.
func (w *jsonWriter) separate(item int) {
	if item > 0 {
		w.write(",")
	}
}

// event writes the fields in the order of their names, as a map has them.
func (w *jsonWriter) event(e *graph.Event) {
	if e.Entity == graph.NodeEntity {
		w.beginNode(&e.Subject, `,"eventType":"n"`)
		w.write(`,"operation":"` + string(e.Operation) + `"`)
	} else {
		w.write(`{"elementId":`)
		w.id(value.KindRelationship, e.Subject.ID)
		w.write(`,"end":`)
		w.beginNode(&e.End, "")
		w.write(`},"eventType":"r","keys":`)
		w.keys(e.Subject.Keys)
		w.write(`,"operation":"` + string(e.Operation) + `","start":`)
		w.beginNode(&e.Start, "")
		w.write("}")
	}
	w.write(`,"state":{"after":`)
	w.state(e.Entity, e.After)
	w.write(`,"before":`)
	w.state(e.Entity, e.Before)
	w.write("}")
	if e.Entity == graph.RelationshipEntity {
		w.write(`,"type":`)
		w.value(value.String(e.Subject.Names[0]))
	}
	w.write("}")
}

// beginNode writes a node without the closing brace, with more fields after its id.
func (w *jsonWriter) beginNode(n *graph.EventEntity, more string) {
	w.write(`{"elementId":`)
	w.id(value.KindNode, n.ID)
	w.write(more)
	w.write(`,"keys":{`)
	if len(n.Keys) > 0 {
		byLabel := keysByLabel(n)
		for i, label := range slices.Sorted(maps.Keys(byLabel)) {
			w.name(i, label)
			w.keys(byLabel[label])
		}
	}
	w.write(`},"labels":`)
	w.texts(n.Names)
}

func (w *jsonWriter) id(kind value.Kind, id uint64) {
	w.out = append(w.IDForm.Append(append(w.out, '"'), kind, id), '"')
}

func (w *jsonWriter) texts(names []string) {
	w.write("[")
	for i, name := range names {
		w.separate(i)
		w.value(value.String(name))
	}
	w.write("]")
}

func (w *jsonWriter) name(item int, name string) {
	w.separate(item)
	w.value(value.String(name))
	w.write(":")
}

func (w *jsonWriter) keys(keys []graph.EventKey) {
	w.write("[")
	for i, key := range keys {
		w.separate(i)
		w.properties(key.Properties)
	}
	w.write("]")
}

func (w *jsonWriter) state(entity graph.EntityKind, s *graph.EventState) {
	if s == nil {
		w.write("null")
		return
	}
	w.write("{")
	if entity == graph.NodeEntity {
		w.write(`"labels":`)
		w.texts(s.Labels)
		w.write(",")
	}
	w.write(`"properties":`)
	w.properties(s.Properties)
	w.write("}")
}

func (w *jsonWriter) properties(list []graph.EventProperty) {
	w.write("{")
	for i := 0; i < len(list) && w.err == nil; i++ {
		w.name(i, list[i].Name)
		if list[i].Items() > partItems {
			w.longList(list[i])
		} else {
			w.property(list[i])
		}
	}
	w.write("}")
}

func (w *jsonWriter) property(p graph.EventProperty) {
	if decoded := p.DecodedBytes(); decoded <= usualEventBytes {
		w.value(p.Value())
	} else if w.charge(decoded) {
		w.value(p.Value())
		w.charge(-decoded)
	}
}

// longList joins the JSON of a list's parts.
func (w *jsonWriter) longList(p graph.EventProperty) {
	opener := byte('[')
	for part := range p.Parts(partItems) {
		from := len(w.out)
		w.property(part)
		if w.err != nil {
			return
		}
		w.out[from] = opener
		opener = ','
		w.out = w.out[:len(w.out)-len("]")]
	}
	w.write("]")
}

// value appends the JSON that a query's result has for a value.
func (w *jsonWriter) value(v value.Value) {
	from := len(w.out)
	most := from + jsonFactor*value.EncodedLen(v)
	large := most-w.charged > usualEventBytes
	if w.err != nil || large && !w.charge(most-w.charged) {
		return
	}
	if kind := v.Kind(); kind != value.KindList && kind != value.KindMap {
		w.out = value.AppendJSON(w.out, v)
	} else if w.out, w.err = answer.JSON.AppendRow(w.out, graph.Empty(), []value.Value{v}); w.err == nil {
		w.out = slices.Delete(w.out[:len(w.out)-len("]")], from, from+len("["))
	}
	if large {
		w.charged = len(w.out)
		w.charge(w.charged - most)
	}
}
