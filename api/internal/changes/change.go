package changes

import (
	"slices"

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
func (r *Renderer) Row(c *Change) []value.Value {
	if r.origin != c.Origin {
		r.origin, r.metadata = c.Origin, r.renderOrigin(c.Origin)
	}
	return []value.Value{value.String(FormatCursor(c.Cursor)), value.Int(int64(c.Write)), value.Int(int64(c.Sequence)), r.metadata, r.renderEvent(&c.Event)}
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

func (r *Renderer) renderEvent(e *graph.Event) value.Value {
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
	event["state"] = object{"before": renderState(e.Entity, e.Before), "after": renderState(e.Entity, e.After)}.value()
	return event.value()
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

func renderState(entity graph.EntityKind, s *graph.EventState) value.Value {
	if s == nil {
		return value.Null
	}
	state := object{"properties": value.MapOf(s.Properties)}
	if entity == graph.NodeEntity {
		state["labels"] = texts(s.Labels)
	}
	return state.value()
}

// texts returns labels in a sorted list. Their ids, and so their order in a version, change with a move.
func texts(labels []string) value.Value {
	list := make([]value.Value, len(labels))
	for i, label := range slices.Sorted(slices.Values(labels)) {
		list[i] = value.String(label)
	}
	return value.List(list)
}
