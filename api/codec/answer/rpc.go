package answer

import (
	"github.com/hivellm/nexus/api/codec/tagged"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// The fields of entities, which are those that they have in JSON, sorted.
var (
	nodeFields         = []string{"elementId", "id", "labels", "properties"}
	relationshipFields = []string{"elementId", "endNodeId", "id", "properties", "startNodeId", "type"}
	pathFields         = []string{"nodes", "relationships"}
)

// appendRPCRow appends one row as a tagged list.
func appendRPCRow(dst []byte, g source, row []value.Value) ([]byte, error) {
	w := tagged.Writer{Bytes: dst, Has: g.room.has, Entity: func(v value.Value) value.Value { return value.MapOf(fieldsOf(g, v)) }}
	w.List(row)
	return g.room.result(dst, w.Bytes)
}

// fieldsOf returns a node, relationship or path as a map.
func fieldsOf(g source, v value.Value) *value.Map {
	switch v.Kind() {
	case value.KindNode:
		id := v.NodeID()
		return value.SortedMap(nodeFields, []value.Value{
			value.String(string(g.appendElementID(nil, 'n', uint64(id)))), value.Int(int64(id)),
			ListOf(graph.LabelsInOrder(g.Graph, id), value.String), value.MapOf(g.NodeProperties(id)),
		})
	case value.KindRelationship:
		id := v.RelationshipID()
		start, end := g.endsOf(id)
		return value.SortedMap(relationshipFields, []value.Value{
			value.String(string(g.appendElementID(nil, 'r', uint64(id)))), value.Int(end), value.Int(int64(id)),
			value.MapOf(g.RelationshipProperties(id)), value.Int(start), value.String(g.typeOf(id)),
		})
	}
	return value.SortedMap(pathFields, []value.Value{ListOf(v.Path().Nodes, value.Node), ListOf(v.Path().Relationships, value.Relationship)})
}

// ListOf returns the list of the values of items.
func ListOf[T any](items []T, valueOf func(T) value.Value) value.Value {
	list := make([]value.Value, len(items))
	for i, item := range items {
		list[i] = valueOf(item)
	}
	return value.List(list)
}
