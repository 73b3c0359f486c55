package answer

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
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
	Bolt6     Format = 4 // 6.0: vectors. Nodes below command.LevelSearch do not know it
	RPC       Format = 5 // tagged MessagePack. Nodes below command.LevelOperations do not know it

	// Those of Neo4j's HTTP interfaces have no feature level: a node that does not know one refuses the query before it runs.
	QueryPlain Format = 6 // the Query API's plain JSON
	QueryTyped Format = 7 // the Query API's JSON with types. The seven numbers that follow are those of Contents.Format
)

// Known reports whether this node can write the format.
func (f Format) Known() bool { return f <= allContents.Format() }

// AppendRow appends one row. Entities are read in g, the version the row was computed on. The error is a
// [*cypher.LimitError].
func (f Format) AppendRow(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error) {
	switch f {
	case JSON:
		return AppendRow(dst, g, row)
	case RPC:
		return appendRPCRow(dst, g, row)
	case QueryPlain, QueryTyped:
		return appendQueryRow(dst, g, row, f == QueryTyped)
	}
	if f > QueryTyped {
		return Contents(f-QueryTyped).appendRow(dst, g, row)
	}
	return f.appendBoltRow(dst, g, row)
}
