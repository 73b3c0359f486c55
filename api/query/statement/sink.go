package statement

import (
	"crypto/sha256"
	"hash"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Sink receives a result as it is computed. Columns is called once, before the rows. A row is encoded in the request's Format,
// and is valid only during the call. An error from a Sink ends the query.
type Sink interface {
	Columns(names []string) error
	Row(encoded []byte) error
}

// EnoughError is returned by a Sink that needs no more rows. A read-only query then ends successfully. A query that writes has
// finished before its first row is delivered, so its sink must accept all rows.
type EnoughError struct {
	// Rows is the number of rows that the sink accepted.
	Rows uint64
}

// Error implements error.
func (*EnoughError) Error() string { return "the client needs no more rows" }

// DirectSink is a Sink whose rows are appended directly to its own buffer: BeginRow returns the buffer, to which one row is
// appended, and EndRow takes it back. A row without EndRow is discarded.
type DirectSink interface {
	Sink
	BeginRow() []byte
	EndRow(buffer []byte) error
}

// bufferedBytes is how many bytes of rows every frontend accepts without blocking on its client.
const bufferedBytes = 4 << 10

// RowSink implements cypher.Sink. It encodes each row for a Sink, in the buffer of a DirectSink or in one that it reuses.
type RowSink struct {
	// Digest, if not nil, records the rows that are passed on.
	Digest *RowDigest

	sink        Sink
	format      answer.Encoder
	direct      DirectSink // sink, if it is a DirectSink
	buffer      []byte
	bytes       int // encoded so far
	columnsSent bool
	started     bool
	from        *graph.Graph // that of the last row
	// charged is the run that is charged for the version once bytes exceeds bufferedBytes; nil for none.
	charged *Run
}

// NewRowSink returns a RowSink that encodes the rows of a run and passes them to sink. The calling goroutine must evaluate the run.
func NewRowSink(sink Sink, run *Run) *RowSink {
	direct, _ := sink.(DirectSink)
	run.delivers = true
	run.Input.Load.Deliver(run.Running)
	return &RowSink{sink: sink, format: run.Encoder(), direct: direct}
}

// ChargeVersionTo counts the version that is being read as memory of run, once the result is so large that a slow client could
// keep that version alive. The version must be immutable, not a draft.
func (r *RowSink) ChargeVersionTo(run *Run) { r.charged = run }

// Started reports whether the query has produced a row.
func (r *RowSink) Started() bool { return r.started }

// AllFrom reports whether the entities in the rows were those of a version, and not of a graph that a procedure has made up.
func (r *RowSink) AllFrom(g *graph.Graph) bool { return r.from == nil || r.from == g }

// Columns implements cypher.Sink. It passes the columns on only once, even if the query restarts before its first row.
func (r *RowSink) Columns(names []string) error {
	if r.columnsSent {
		return nil
	}
	r.columnsSent = true
	return r.sink.Columns(names)
}

// Row implements cypher.Sink.
func (r *RowSink) Row(g *graph.Graph, row []value.Value) error {
	r.started = true
	r.from = g
	buffer := r.buffer[:0]
	if r.direct != nil {
		buffer = r.direct.BeginRow()
	}
	start := len(buffer)
	encoded, err := r.format.AppendRow(buffer, g, row)
	if err != nil {
		return err
	}
	r.bytes += len(encoded) - start
	if r.bytes > bufferedBytes && r.charged != nil {
		r.charged.Running.PinVersion(r.charged.server.preparer.views.Version(r.charged.Input.Principal, r.charged.Place(), g))
		r.charged = nil
	}
	if r.Digest != nil {
		r.Digest.Add(encoded[start:])
	}
	if r.direct != nil {
		err = r.direct.EndRow(encoded)
	} else {
		r.buffer = encoded
		err = r.sink.Row(encoded)
	}
	if err != nil && r.Digest != nil {
		r.Digest.Truncated = true
	}
	return err
}

// RowDigest summarizes the rows that a client has received, so that a second execution can be compared with the first.
type RowDigest struct {
	Rows uint64
	// Truncated is set if the sink stopped the query, so that there may have been more rows.
	Truncated bool

	hash hash.Hash
}

// NewRowDigest returns the digest of no rows.
func NewRowDigest() *RowDigest { return &RowDigest{hash: sha256.New()} }

// Add appends an encoded row.
func (d *RowDigest) Add(row []byte) {
	d.Rows++
	d.hash.Write(row)
}

// Sum returns the SHA-256 hash of the rows so far.
func (d *RowDigest) Sum() []byte { return d.hash.Sum(nil) }

// NoRows is the sink of a statement that returns none.
type NoRows struct{}

// Columns implements Sink.
func (NoRows) Columns([]string) error { return nil }

// Row implements Sink.
func (NoRows) Row([]byte) error { return nil }
