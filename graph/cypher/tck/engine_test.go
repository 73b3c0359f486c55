package tck

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// engine opens sessions. The tests of the runner replace the real one with faulty ones.
type engine interface {
	open(start *graph.Graph) session
}

// session runs statements one after another on one graph.
type session interface {
	// run runs a statement. If it fails, the graph does not change.
	run(text string, parameters map[string]value.Value, procedures fn.Procedures) outcome
	// graph returns the version after the last statement.
	graph() *graph.Graph
}

// outcome is the result of a statement: columns and rows, or a failure.
type outcome struct {
	columns []string
	rows    [][]cell
	failure *failure
}

// failure is an error with openCypher's type, phase and detail.
type failure struct {
	typ, phase, detail, message string
	crashed                     bool
}

func (f *failure) String() string {
	return fmt.Sprintf("%s at %s: %s (%s)", f.typ, f.phase, f.detail, f.message)
}

// unsupported reports whether the engine named an unsupported feature.
func (f *failure) unsupported() bool {
	return f.detail == "UnsupportedFeature" || f.detail == "Unsupported"
}

// statementTimeout is the time limit of a statement.
const statementTimeout = 10 * time.Second

// realEngine is the query engine on a graph in memory, through its public interface.
type realEngine struct{}

func (realEngine) open(start *graph.Graph) session {
	return &realSession{current: start, prepare: preparePublic}
}

// statement is a prepared query. If it writes, it runs on a draft.
type statement struct {
	writes bool
	run    func(ctx context.Context, g *graph.Graph, d *graph.Draft, o cypher.Options, sink cypher.Sink) error
}

type realSession struct {
	current *graph.Graph
	prepare func(text string, procedures fn.Procedures) (statement, error)
}

func preparePublic(text string, procedures fn.Procedures) (statement, error) {
	q, err := cypher.PrepareWith(text, procedures)
	if err != nil {
		return statement{}, err
	}
	run := func(ctx context.Context, g *graph.Graph, d *graph.Draft, o cypher.Options, sink cypher.Sink) error {
		if d != nil {
			_, err := cypher.Write(ctx, q, d, o, sink)
			return err
		}
		_, err := cypher.Read(ctx, q, g, o, sink)
		return err
	}
	return statement{writes: q.Writes(), run: run}, nil
}

func (s *realSession) graph() *graph.Graph { return s.current }

func (s *realSession) run(
	text string, parameters map[string]value.Value, procedures fn.Procedures,
) (result outcome) {
	defer func() {
		if r := recover(); r != nil {
			result = outcome{failure: &failure{typ: "PANIC", message: fmt.Sprint(r, "\n", string(debug.Stack())), crashed: true}}
		}
	}()
	prepared, err := s.prepare(text, procedures)
	if err != nil {
		return outcome{failure: failureOf(err)}
	}
	ctx, cancel := context.WithTimeout(context.Background(), statementTimeout)
	defer cancel()
	options := cypher.Options{
		Parameters: named(parameters), Procedures: procedures, Clock: kitClock(), Random: randomFrom(uint64(len(text))),
	}
	rows := &recorder{}
	if !prepared.writes {
		return rows.outcome(prepared.run(ctx, s.current, nil, options, rows))
	}
	stamp := graph.VersionID{Term: 1, Sequence: s.current.Stamp().Sequence + 1}
	draft := graph.NewDraft(s.current, stamp, graph.DraftLimits{})
	if err = prepared.run(ctx, s.current, draft, options, rows); err == nil {
		err = s.advance(draft)
	}
	return rows.outcome(err)
}

func randomFrom(seed uint64) func() uint64 {
	return func() uint64 { seed = seed*6364136223846793005 + 1442695040888963407; return seed }
}

// advance continues with the version that every member of a cluster would have: the base with the changes applied. It
// must equal the draft, and its digest must equal the recomputed one.
func (s *realSession) advance(draft *graph.Draft) error {
	drafted := draft.Graph()
	applied, err := graph.Apply(graph.Input{Meta: s.current.Meta(), Graph: s.current, Changes: draft.Changes()})
	if err != nil {
		return fmt.Errorf("applying the draft: %w", err)
	}
	if applied.Meta != drafted.Meta() {
		return fmt.Errorf("the draft has %+v, but its applied changes give %+v", drafted.Meta(), applied.Meta)
	}
	digest, bytes := applied.Graph.RecomputeDigest()
	if meta := applied.Meta; digest != meta.Digest || bytes != meta.Bytes {
		return fmt.Errorf("recomputed: digest %x and %d bytes, stored: %x and %d", digest, bytes, meta.Digest, meta.Bytes)
	}
	s.current, err = graph.BuildAll(applied.Graph)
	return err
}

// kitClock stands still, as the TCK only needs a clock that is consistent with itself.
func kitClock() fn.Clock {
	now := value.Instant{EpochSeconds: 1_700_000_000, Nano: 123_456_789}
	return fn.Clock{Transaction: now, Statement: now}
}

func failureOf(err error) *failure {
	if outer, ok := errors.AsType[*cypher.Error](err); ok {
		return &failure{typ: outer.Type, phase: outer.Phase, detail: outer.Detail, message: outer.Message}
	}
	if inner, ok := errors.AsType[*ast.Error](err); ok {
		return &failure{typ: inner.Type, phase: inner.Phase, detail: inner.Detail, message: inner.Message}
	}
	return &failure{typ: fmt.Sprintf("%T", err), message: err.Error()}
}

// recorder is a sink that converts rows to cells while their graph is available.
type recorder struct {
	columns []string
	rows    [][]cell
}

func (r *recorder) Columns(names []string) error {
	r.columns = append([]string(nil), names...)
	return nil
}

func (r *recorder) Row(g *graph.Graph, row []value.Value) error {
	cells := make([]cell, len(row))
	for i, v := range row {
		cells[i] = cellOf(g, v)
	}
	r.rows = append(r.rows, cells)
	return nil
}

func (r *recorder) outcome(err error) outcome {
	if err != nil {
		return outcome{failure: failureOf(err)}
	}
	return outcome{columns: r.columns, rows: r.rows}
}

// named returns parameters from a map of values.
func named(values map[string]value.Value) *value.Map {
	names := slices.Sorted(maps.Keys(values))
	list := make([]value.Value, len(names))
	for i, name := range names {
		list[i] = values[name]
	}
	return value.NewMap(names, list)
}
