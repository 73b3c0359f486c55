package query

import (
	"errors"
	"sync"

	"github.com/hivellm/nexus/api/answer"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Sink receives an answer as it is computed. Columns is called once, before the rows. A row has the request's
// Format, and is valid during the call only. An error of a Sink ends the query.
type Sink interface {
	Columns(names []string) error
	Row(encoded []byte) error
}

// EnoughError is returned by a Sink that needs no more rows. A query that only reads ends there, successfully. A query that
// writes has done its work before the first row, so its sink must accept them all.
type EnoughError struct {
	// Rows is the number of rows that the sink accepted.
	Rows uint64
}

// Error implements error.
func (*EnoughError) Error() string { return "enough rows" }

// DirectSink is a Sink whose rows are appended directly to its own buffer: BeginRow returns the buffer, to which one row is
// appended, and EndRow takes it back. A row without EndRow is discarded.
type DirectSink interface {
	Sink
	BeginRow() []byte
	EndRow(buffer []byte) error
}

// rowSink encodes rows as they arrive, directly into the sink's buffer or into one that it reuses.
type rowSink struct {
	sink   Sink
	format answer.Format
	direct DirectSink // the same sink, if it is a DirectSink
	buffer []byte
	seen   *seenRows          // records what is passed on; may be nil
	named  bool               // the columns were passed on
	keeps  func(*graph.Graph) // is told the version once the client may hold the query up; may be nil
	bytes  int
	begun  bool // a row was
}

// bufferedBytes is how many bytes of rows every door takes without waiting for its client.
const bufferedBytes = 4 << 10

// keeper returns a function that counts a version as a run's memory.
func (e *Engine) keeper(r *run) func(*graph.Graph) {
	return func(g *graph.Graph) { r.running.Keep(fsm.Kept{Machine: e.machine, Place: r.place(), Graph: g}) }
}

func newRowSink(sink Sink, format answer.Format) *rowSink {
	direct, _ := sink.(DirectSink)
	return &rowSink{sink: sink, format: format, direct: direct}
}

// Columns passes the columns on once, even if the query begins again before its first row.
func (r *rowSink) Columns(names []string) error {
	if r.named {
		return nil
	}
	r.named = true
	return r.sink.Columns(names)
}

func (r *rowSink) Row(g *graph.Graph, row []value.Value) error {
	r.begun = true
	buffer := r.buffer[:0]
	if r.direct != nil {
		buffer = r.direct.BeginRow()
	}
	start := len(buffer)
	encoded, err := r.format.AppendRow(buffer, g, row)
	if err != nil {
		return err
	}
	if r.bytes += len(encoded) - start; r.bytes > bufferedBytes && r.keeps != nil {
		r.keeps(g)
		r.keeps = nil
	}
	if r.seen != nil {
		r.seen.add(encoded[start:])
	}
	if r.direct != nil {
		err = r.direct.EndRow(encoded)
	} else {
		r.buffer = encoded
		err = r.sink.Row(encoded)
	}
	if err != nil && r.seen != nil {
		r.seen.cut = true
	}
	return err
}

// discard is the sink for an answer without rows.
type discard struct{}

func (discard) Columns([]string) error { return nil }

func (discard) Row([]byte) error { return errors.New("unexpected row") }

// startSink records whether an answer has started, and blocks it once it was abandoned.
type startSink struct {
	Sink

	mu        sync.Mutex // guards both below; at most one is ever true
	started   bool
	abandoned bool
}

// errAbandoned ends an abandoned answer.
var errAbandoned = errors.New("the answer was abandoned")

// Columns implements Sink.
func (s *startSink) Columns(names []string) error {
	s.mu.Lock()
	s.started = !s.abandoned
	s.mu.Unlock()
	if !s.hasStarted() {
		return errAbandoned
	}
	return s.Sink.Columns(names)
}

// hasStarted reports whether anything was sent.
func (s *startSink) hasStarted() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.started
}

// abandon blocks the answer, unless it has started. It reports whether the answer is blocked.
func (s *startSink) abandon() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.abandoned = !s.started
	return s.abandoned
}
