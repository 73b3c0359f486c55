package client

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
)

// Entity is a [Node] or a [Relationship].
type Entity interface{ properties() map[string]any }

// Node is a node of the graph. Its ID is unique among the nodes of its database and is never reused.
type Node struct {
	ID         int64
	ElementID  string
	Labels     []string
	Properties map[string]any
}

// Relationship is a relationship of the graph. Relationships are numbered separately from nodes.
type Relationship struct {
	ID                     int64
	ElementID              string
	Type                   string
	StartNodeID, EndNodeID int64
	Properties             map[string]any
}

func (n Node) properties() map[string]any         { return n.Properties }
func (r Relationship) properties() map[string]any { return r.Properties }

// Path is a walk through the graph: Relationships[i] connects Nodes[i] and Nodes[i+1], in either direction.
type Path struct {
	Nodes         []Node
	Relationships []Relationship
}

// Point is a spatial value. For geographic points X is the longitude and Y the latitude. As a parameter it becomes a map
// for point($p).
type Point struct {
	SRID    int
	X, Y, Z float64 // Z is used only if the SRID has three dimensions
}

// dimensions maps each SRID to its number of coordinates: Cartesian and WGS 84, in 2D and 3D.
var dimensions = map[int64]int{7203: 2, 9157: 3, 4326: 2, 4979: 3}

func decodeValue(encoded json.RawMessage) (value any, err error) {
	if n, ok := parseInteger(encoded); ok { // a common case that needs no decoder
		return n, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(encoded))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return nil, err
	}
	return fromJSON(value)
}

func parseInteger(encoded []byte) (int64, bool) {
	if len(encoded) == 0 || encoded[0] != '-' && (encoded[0] < '0' || encoded[0] > '9') {
		return 0, false
	}
	n, err := strconv.ParseInt(string(encoded), 10, 64)
	return n, err == nil
}

// fromJSON converts a decoded JSON value in place. The server writes every float with a point or an exponent.
func fromJSON(value any) (_ any, err error) {
	switch value := value.(type) {
	case json.Number:
		if strings.ContainsAny(string(value), ".eE") {
			return value.Float64()
		}
		return value.Int64()
	case []any:
		for i := range value {
			if value[i], err = fromJSON(value[i]); err != nil {
				return nil, err
			}
		}
	case map[string]any:
		for key := range value {
			if value[key], err = fromJSON(value[key]); err != nil {
				return nil, err
			}
		}
		return fromObject(value), nil
	}
	return value, nil
}

// fromObject recognizes graph values and points. JSON has no type tags, so they are told from maps by having exactly the
// fields and types of docs/HTTP.md ("Values").
func fromObject(object map[string]any) any {
	if node, ok := nodeOf(object); ok {
		return node
	}
	if relationship, ok := relationshipOf(object); ok {
		return relationship
	}
	if path, ok := pathOf(object); ok {
		return path
	}
	if point, ok := pointOf(object); ok {
		return point
	}
	return object
}

// field stores a field of an object in target, and reports whether it exists and has that type.
func field[T any](object map[string]any, key string, target *T) (ok bool) {
	*target, ok = object[key].(T)
	return ok
}

// listField is like field for a list whose elements all have one type.
func listField[T any](object map[string]any, key string, target *[]T) bool {
	list, ok := object[key].([]any)
	*target = make([]T, len(list))
	for i := 0; ok && i < len(list); i++ {
		(*target)[i], ok = list[i].(T)
	}
	return ok
}

// propertiesField is like field for properties, which may happen to have the shape of a point.
func propertiesField(object map[string]any, target *map[string]any) bool {
	*target = fieldsOf(object["properties"])
	return *target != nil
}

func nodeOf(o map[string]any) (n Node, ok bool) {
	ok = len(o) == 4 && field(o, "id", &n.ID) && field(o, "elementId", &n.ElementID) &&
		listField(o, "labels", &n.Labels) && propertiesField(o, &n.Properties)
	return n, ok
}

func relationshipOf(o map[string]any) (r Relationship, ok bool) {
	ok = len(o) == 6 && field(o, "id", &r.ID) && field(o, "elementId", &r.ElementID) && field(o, "type", &r.Type) &&
		field(o, "startNodeId", &r.StartNodeID) && field(o, "endNodeId", &r.EndNodeID) && propertiesField(o, &r.Properties)
	return r, ok
}

func pathOf(o map[string]any) (p Path, ok bool) {
	ok = len(o) == 2 && listField(o, "nodes", &p.Nodes) && listField(o, "relationships", &p.Relationships)
	return p, ok && len(p.Nodes) == len(p.Relationships)+1
}

func pointOf(o map[string]any) (p Point, ok bool) {
	var srid int64
	ok = field(o, "srid", &srid) && len(o) == 1+dimensions[srid] && field(o, "x", &p.X) && field(o, "y", &p.Y) &&
		(len(o) == 3 || field(o, "z", &p.Z))
	p.SRID = int(srid)
	return p, ok
}

// fieldsOf returns a map, the properties of an entity, or the map that a path or a point was recognized in. It returns nil
// for any other value.
func fieldsOf(value any) map[string]any {
	switch value := value.(type) {
	case map[string]any:
		return value
	case Entity:
		return value.properties()
	case Path:
		return map[string]any{"nodes": anyList(value.Nodes), "relationships": anyList(value.Relationships)}
	case Point:
		fields := map[string]any{"srid": int64(value.SRID), "x": value.X, "y": value.Y}
		if dimensions[int64(value.SRID)] == 3 {
			fields["z"] = value.Z
		}
		return fields
	}
	return nil
}

func anyList[T any](list []T) []any {
	converted := make([]any, len(list))
	for i, item := range list {
		converted[i] = item
	}
	return converted
}
