package changes

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Change is an event with its place in the stream.
type Change struct {
	graph.Event
	Origin *graph.EventOrigin
	// Cursor is the one after the event. Write is the number of its write's first record, and Sequence its place in that write.
	Cursor          graph.Cursor
	Write, Sequence uint64

	budget Budget
}

// Renderer gives changes the form that Neo4j's db.cdc.query has.
type Renderer struct {
	IDForm fn.IDForm
	// DatabaseName and DatabaseID are as SHOW DATABASES has them.
	DatabaseName, DatabaseID string

	origin   *graph.EventOrigin
	metadata value.Value // of origin

	encodedOrigin   *graph.EventOrigin
	encodedMetadata []byte // the JSON for encodedOrigin
	scratch         []byte
}

// Row returns the columns id, txId, seq, metadata and event.
func (r *Renderer) Row(c *Change) ([]value.Value, error) {
	d := &decoder{Renderer: r, budget: c.budget}
	event := d.event(&c.Event)
	if d.err != nil {
		return nil, d.err
	}
	return []value.Value{value.String(FormatCursor(c.Cursor)), value.Int(int64(c.Write)), value.Int(int64(c.Sequence)), r.metadataOf(c), event.value()}, nil
}

func (r *Renderer) metadataOf(c *Change) value.Value {
	if r.origin != c.Origin {
		r.origin, r.metadata = c.Origin, r.renderOrigin(c.Origin)
	}
	return r.metadata
}

// object is a map that is being made.
type object map[string]value.Value

func (o object) value() value.Value {
	var m value.MapBuilder
	for key, v := range o {
		m.Set(key, v)
	}
	return value.MapOf(m.Map())
}

func (r *Renderer) renderOrigin(o *graph.EventOrigin) value.Value {
	at := func(ms int64) value.Value {
		return value.DateTimeOf(value.DateTime{EpochSeconds: ms / 1000, Nano: int32(ms%1000) * 1e6})
	}
	return object{
		"authenticatedUser": value.String(o.User), "executingUser": value.String(o.User), "captureMode": value.String(o.Mode.String()),
		"connectionType": value.String(o.Connection), "connectionClient": value.Null, "connectionServer": value.Null, "serverId": value.String(o.Server),
		"databaseName": value.String(r.DatabaseName), "databaseId": value.String(r.DatabaseID),
		"txStartTime": at(o.StartMs), "txCommitTime": at(o.CommitMs), "txMetadata": value.MapOf(o.Metadata),
	}.value()
}

// decoder turns an event into values, and charges for them. It keeps its first error, and decodes no further property then.
type decoder struct {
	*Renderer
	budget Budget
	err    error
}

func (d *decoder) event(e *graph.Event) object {
	var event object
	if e.Entity == graph.NodeEntity {
		event = d.node(&e.Subject)
		event["eventType"] = value.String("n")
	} else {
		event = object{
			"eventType": value.String("r"), "elementId": d.elementID(value.KindRelationship, e.Subject.ID), "type": value.String(e.Subject.Names[0]),
			"keys": d.keys(e.Subject.Keys), "start": d.node(&e.Start).value(), "end": d.node(&e.End).value(),
		}
	}
	event["operation"] = value.String(string(e.Operation))
	event["state"] = object{"before": d.state(e.Entity, e.Before), "after": d.state(e.Entity, e.After)}.value()
	return event
}

func (d *decoder) node(n *graph.EventEntity) object {
	keys := object{}
	for label, list := range keysByLabel(n) {
		keys[label] = d.keys(list)
	}
	return object{"elementId": d.elementID(value.KindNode, n.ID), "labels": texts(n.Names), "keys": keys.value()}
}

func keysByLabel(n *graph.EventEntity) map[string][]graph.EventKey {
	byLabel := map[string][]graph.EventKey{}
	for _, key := range n.Keys {
		byLabel[key.Name] = append(byLabel[key.Name], key)
	}
	return byLabel
}

func (d *decoder) keys(keys []graph.EventKey) value.Value {
	list := make([]value.Value, len(keys))
	for i, key := range keys {
		list[i] = d.properties(key.Properties)
	}
	return value.List(list)
}

func (r *Renderer) elementID(kind value.Kind, id uint64) value.Value {
	return value.String(string(r.IDForm.Append(nil, kind, id)))
}

// propertyBytes is the memory of an entry of a map that is being built.
const propertyBytes = 96

func (d *decoder) properties(list []graph.EventProperty) value.Value {
	var properties value.MapBuilder
	for i := 0; i < len(list) && d.err == nil; i++ {
		p := list[i]
		if d.err = d.budget.Charge(propertyBytes + p.DecodedBytes() - len(p.Encoded)); d.err == nil {
			properties.Set(p.Name, p.Value())
		}
	}
	return value.MapOf(properties.Map())
}

func (d *decoder) state(entity graph.EntityKind, s *graph.EventState) value.Value {
	if s == nil {
		return value.Null
	}
	state := object{"properties": d.properties(s.Properties)}
	if entity == graph.NodeEntity {
		state["labels"] = texts(s.Labels)
	}
	return state.value()
}

func texts(names []string) value.Value {
	list := make([]value.Value, len(names))
	for i, name := range names {
		list[i] = value.String(name)
	}
	return value.List(list)
}
