package answer

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Format is the form of a row. The frontend that a request came through chooses it, and the node that computes a row writes it:
// nodes in between pass on the bytes. The numbers are sent between nodes.
type Format uint8

// The formats. Bolt's depend on the version that the client speaks.
const (
	JSON      Format = 0
	Bolt5     Format = 1 // 5.0 to 5.8
	Bolt4     Format = 2 // 4.4 with the patch "utc"
	Bolt4Zone Format = 3 // 4.4: zoned times in local seconds
	Bolt6     Format = 4 // 6.0: vectors
	RPC       Format = 5 // tagged MessagePack

	// Those of Neo4j's HTTP interfaces.
	QueryPlain Format = 6 // the Query API's plain JSON
	QueryTyped Format = 7 // the Query API's JSON with types. The seven numbers that follow are those of Contents.Format
)

// Known reports whether this node can write the format.
func (f Format) Known() bool { return f <= allContents.Format() }

// AppendRow is Encoder.AppendRow with short element ids, and without an Account.
func (f Format) AppendRow(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error) {
	return (&Encoder{Format: f}).AppendRow(dst, g, row)
}

// Encoder encodes rows.
type Encoder struct {
	Format Format
	IDForm fn.IDForm
	room   room
}

// NewEncoder returns an encoder that accounts for its memory and time. Only one goroutine may use it.
func NewEncoder(format Format, ids fn.IDForm, account Account) Encoder {
	return Encoder{Format: format, IDForm: ids, room: room{account: account}}
}

// IDForm returns the form of element ids that a tenant's setting chooses.
func IDForm(setting tenancy.Cypher) fn.IDForm {
	if setting == tenancy.CypherNeo4j {
		return fn.Neo4jIDs
	}
	return fn.ShortIDs
}

// AppendRow appends one row. Entities are read in g, the version the row was computed on. The error is a
// [*cypher.LimitError], or that of the Account.
func (e *Encoder) AppendRow(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error) {
	e.room.begin(dst)
	from := source{g, e.IDForm, &e.room}
	switch f := e.Format; {
	case f == JSON:
		return appendJSONRow(dst, from, row)
	case f == RPC:
		return appendRPCRow(dst, from, row)
	case f == QueryPlain || f == QueryTyped:
		return appendQueryRow(dst, from, row, f == QueryTyped)
	case f > QueryTyped:
		return Contents(f-QueryTyped).appendRow(dst, from, row)
	}
	return e.Format.appendBoltRow(dst, from, row)
}

// source is the version from which a row's nodes and relationships are read.
type source struct {
	*graph.Graph
	ids  fn.IDForm
	room *room
}

// NodeProperties is that of the version, within the reservation.
func (g source) NodeProperties(id value.NodeID) *value.Map {
	if !g.room.mayDecode(g.Graph, graph.NodeEntity, uint64(id)) {
		return nil
	}
	return g.Graph.NodeProperties(id)
}

// RelationshipProperties is that of the version, within the reservation.
func (g source) RelationshipProperties(id value.RelationshipID) *value.Map {
	if !g.room.mayDecode(g.Graph, graph.RelationshipEntity, uint64(id)) {
		return nil
	}
	return g.Graph.RelationshipProperties(id)
}

// appendElementID appends that of a node ('n') or a relationship ('r').
func (g source) appendElementID(dst []byte, kind byte, id uint64) []byte {
	if kind == 'n' {
		return g.ids.Append(dst, value.KindNode, id)
	}
	return g.ids.Append(dst, value.KindRelationship, id)
}

// noEnd stands for the ends of a deleted relationship, as in Neo4j. It is the id of no node.
const noEnd = -1

// endsOf returns the ids of a relationship's nodes, or noEnd if it does not exist any more.
func (g source) endsOf(id value.RelationshipID) (start, end int64) {
	if r, exists := g.Relationship(id); exists {
		return int64(r.Start), int64(r.End)
	}
	return noEnd, noEnd
}

// typeOf returns the type of a relationship, which is empty if that does not exist any more.
func (g source) typeOf(id value.RelationshipID) string {
	if r, exists := g.Relationship(id); exists {
		return g.TypeName(r.Type)
	}
	return ""
}
