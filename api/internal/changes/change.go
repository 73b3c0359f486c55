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
}

// Row returns the columns id, txId, seq, metadata and event.
func (r *Renderer) Row(c *Change) ([]value.Value, error) {
	before, err := c.renderState(c.Before)
	if err != nil {
		return nil, err
	}
	after, err := c.renderState(c.After)
	if err != nil {
		return nil, err
	}
	event := r.renderEvent(&c.Event)
	event["state"] = object{"before": before, "after": after}.value()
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

// renderEvent returns all fields of an event but its states.
func (r *Renderer) renderEvent(e *graph.Event) object {
	var event object
	if e.Entity == graph.NodeEntity {
		event = r.renderNode(&e.Subject)
		event["eventType"] = value.String("n")
	} else {
		keys := make([]value.Value, len(e.Subject.Keys))
		for i, key := range e.Subject.Keys {
			keys[i] = value.MapOf(key.Values)
		}
		event = object{
			"eventType": value.String("r"), "elementId": r.elementID(value.KindRelationship, e.Subject.ID), "type": value.String(e.Subject.Names[0]),
			"keys": value.List(keys), "start": r.renderNode(&e.Start).value(), "end": r.renderNode(&e.End).value(),
		}
	}
	event["operation"] = value.String(string(e.Operation))
	return event
}

func (r *Renderer) renderNode(n *graph.EventEntity) object {
	byLabel := map[string][]value.Value{}
	for _, key := range n.Keys {
		byLabel[key.Name] = append(byLabel[key.Name], value.MapOf(key.Values))
	}
	keys := object{}
	for label, list := range byLabel {
		keys[label] = value.List(list)
	}
	return object{"elementId": r.elementID(value.KindNode, n.ID), "labels": texts(n.Names), "keys": keys.value()}
}

func (r *Renderer) elementID(kind value.Kind, id uint64) value.Value {
	return value.String(string(r.IDForm.Append(nil, kind, id)))
}

// propertyBytes is the memory of an entry of a map that is being built.
const propertyBytes = 96

func (c *Change) renderState(s *graph.EventState) (value.Value, error) {
	if s == nil {
		return value.Null, nil
	}
	var properties value.MapBuilder
	for _, p := range s.Properties {
		if err := c.budget.Charge(propertyBytes + p.DecodedBytes() - len(p.Encoded)); err != nil {
			return value.Null, err
		}
		properties.Set(p.Name, p.Value())
	}
	state := object{"properties": value.MapOf(properties.Map())}
	if c.Entity == graph.NodeEntity {
		state["labels"] = texts(s.Labels)
	}
	return state.value(), nil
}

func texts(names []string) value.Value {
	list := make([]value.Value, len(names))
	for i, name := range names {
		list[i] = value.String(name)
	}
	return value.List(list)
}
