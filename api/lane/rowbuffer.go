package lane

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// RowBuffer is a cypher.Sink that buffers a write's encoded result rows. They may be sent only after the graph version
// on which they were computed has been applied (R9).
type RowBuffer struct {
	encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error)
	limit  uint64

	columns []string
	buffer  []byte
	ends    []int
}

// NewRowBuffer returns a buffer for at most limit bytes of rows. A limit of 0 means no limit.
func NewRowBuffer(encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error), limit uint64) *RowBuffer {
	return &RowBuffer{encode: encode, limit: limit}
}

// Columns implements cypher.Sink.
func (b *RowBuffer) Columns(names []string) error {
	b.columns = names
	return nil
}

// Row implements cypher.Sink. It encodes the row immediately, so that no reference to the draft is retained.
func (b *RowBuffer) Row(g *graph.Graph, row []value.Value) error {
	buffer, err := b.encode(b.buffer, g, row)
	if err != nil {
		return err
	}
	b.buffer = buffer
	b.ends = append(b.ends, len(buffer))
	if b.limit > 0 && uint64(len(buffer)) > b.limit {
		return &cypher.LimitError{Limit: "memory", Value: b.limit}
	}
	return nil
}

// Result returns the columns and rows buffered so far.
func (b *RowBuffer) Result() Result { return Result{Columns: b.columns, Rows: b.rows()} }

// rows slices the buffer into rows without copying.
func (b *RowBuffer) rows() [][]byte {
	rows := make([][]byte, len(b.ends))
	start := 0
	for i, end := range b.ends {
		rows[i] = b.buffer[start:end:end]
		start = end
	}
	return rows
}
