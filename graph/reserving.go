package graph

import "github.com/hivellm/nexus/graph/value"

// Reserving reads a version for work that accounts for its memory. A list of small numbers takes 24 times its encoding once it is
// decoded, so Reserving replaces every method that decodes properties with one that asks first.
type Reserving struct {
	*Graph
	// Reserve gets the most memory that the properties will take, unless that is little. If it refuses, they seem to be missing.
	Reserve func(bytes int) bool
}

func (g Reserving) decode(raw []byte, floats bool) value.Value {
	if len(raw) > smallPropertiesBytes && !g.Reserve(listBytes(raw)+len(raw)) {
		return value.Null
	}
	return decodeFound(raw, floats)
}

func (g Reserving) mayDecodeAll(entity EntityKind, id uint64) bool {
	bytes := DecodedBytes(g.Graph, entity, id)
	return bytes == 0 || g.Reserve(bytes)
}

// NodeProperty is that of the version, within the reservation.
func (g Reserving) NodeProperty(id NodeID, key PropertyKey) value.Value {
	if g.reads != nil {
		g.reads.nodeProperty(g.Graph, id, key)
	}
	return g.decode(g.findProperty(NodeEntity, uint64(id), key))
}

// RelationshipProperty is that of the version, within the reservation.
func (g Reserving) RelationshipProperty(id RelationshipID, key PropertyKey) value.Value {
	if g.reads != nil {
		g.reads.relationshipProperty(g.Graph, id, key)
	}
	return g.decode(g.findProperty(RelationshipEntity, uint64(id), key))
}

// PropertyNamed is that of the version, within the reservation.
func (g Reserving) PropertyNamed(entity EntityKind, id uint64, name string) value.Value {
	return g.decode(findNamed(g.Graph, entity, id, name))
}

// NodeProperties is that of the version, within the reservation.
func (g Reserving) NodeProperties(id NodeID) *value.Map {
	if !g.mayDecodeAll(NodeEntity, uint64(id)) {
		return nil
	}
	return g.Graph.NodeProperties(id)
}

// RelationshipProperties is that of the version, within the reservation.
func (g Reserving) RelationshipProperties(id RelationshipID) *value.Map {
	if !g.mayDecodeAll(RelationshipEntity, uint64(id)) {
		return nil
	}
	return g.Graph.RelationshipProperties(id)
}

// VisitNodeProperties is that of the version, within the reservation.
func (g Reserving) VisitNodeProperties(id NodeID, fn func(PropertyKey, value.Value) bool) {
	if g.mayDecodeAll(NodeEntity, uint64(id)) {
		g.Graph.VisitNodeProperties(id, fn)
	}
}

// VisitRelationshipProperties is that of the version, within the reservation.
func (g Reserving) VisitRelationshipProperties(id RelationshipID, fn func(PropertyKey, value.Value) bool) {
	if g.mayDecodeAll(RelationshipEntity, uint64(id)) {
		g.Graph.VisitRelationshipProperties(id, fn)
	}
}
