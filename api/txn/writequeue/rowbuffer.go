package writequeue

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
	// reserve raises the memory that is charged for the buffer, which now is reserved.
	reserve  func(bytes int64) error
	reserved int

	columns []string
	buffer  []byte
	ends    []int
	largest int // the size of a row, which the client's connection copies
}

const (
	// unchargedRowBytes is how much memory the rows of a write take before they are charged.
	unchargedRowBytes = 64 << 10
	// bytesPerRow is the memory of a row besides its encoding: its end, and its slice in the result.
	bytesPerRow = 32
)

// NewRowBuffer returns a buffer for at most limit bytes of rows. A limit of 0 means no limit. reserve is Job.ReserveRows.
func NewRowBuffer(encode func(dst []byte, g *graph.Graph, row []value.Value) ([]byte, error), limit uint64, reserve func(bytes int64) error) *RowBuffer {
	return &RowBuffer{encode: encode, limit: limit, reserve: reserve, reserved: unchargedRowBytes}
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
	b.buffer, b.largest = buffer, max(b.largest, len(buffer)-len(b.buffer))
	b.ends = append(b.ends, len(buffer))
	if b.limit > 0 && uint64(len(buffer)) > b.limit {
		return &cypher.LimitError{Limit: "memory", Value: b.limit}
	}
	if size := cap(buffer) + b.largest + bytesPerRow*cap(b.ends); size > b.reserved && b.reserve != nil {
		b.reserved = size
		return b.reserve(int64(size))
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
