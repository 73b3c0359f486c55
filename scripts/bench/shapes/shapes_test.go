package shapes

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

func must[T any](v T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func mapOf(t testing.TB, set parameters) *value.Map {
	if set == nil {
		return nil
	}
	return must(value.FromJSON(must(json.Marshal(set))(t)))(t).Map()
}

// inMemory builds a dataset as a graph of this process.
func inMemory(t testing.TB, d *dataset) *graph.Graph {
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{MaxOperations: 1 << 30, MaxBytes: 1 << 40})
	first, nodes := map[*table]int{}, 0
	for _, table := range d.tables {
		first[table] = nodes
		for row := range table.rows {
			var properties value.MapBuilder
			for _, c := range table.columns {
				if v := c.value(row); c.isText() {
					properties.Set(c.key, value.String(v.(string)))
				} else {
					properties.Set(c.key, value.Int(v.(int64)))
				}
			}
			if table.from == nil {
				nodes++
				must(draft.CreateNode([]string{table.name}, properties.Map()))(t)
			} else {
				from, to := first[table.from]+table.ends[row][0], first[table.to]+table.ends[row][1]
				must(draft.CreateRelationship(table.name, graph.NodeID(from), graph.NodeID(to), properties.Map()))(t)
			}
		}
	}
	g := draft.Graph()
	for i, statement := range d.schema() {
		draft = graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: uint64(2 + i)}, graph.DraftLimits{})
		must(cypher.Write(t.Context(), must(cypher.Prepare(statement))(t), draft, cypher.Options{}, &sink{}))(t)
		g = must(graph.BuildAll(draft.Graph()))(t)
	}
	return g
}

// sink keeps rows as text, and ends a query after some checkpoints.
type sink struct {
	rows []string
	left int
}

var errTooLong = errors.New("the query has taken too many steps")

func (*sink) Columns([]string) error { return nil }

func (s *sink) Row(_ *graph.Graph, row []value.Value) error {
	s.rows = append(s.rows, string(value.AppendJSON(nil, value.List(row))))
	return nil
}

func (s *sink) Pace(uint64, int64) error {
	if s.left--; s.left < 0 {
		return errTooLong
	}
	return nil
}

func (*sink) Over() {}

// eachRead visits the shapes that only read, with their graphs.
func eachRead(t testing.TB, scale float64, visit func(s shape, g func() *graph.Graph)) {
	graphs := map[string]*graph.Graph{}
	for _, s := range shapes {
		if !s.writes {
			visit(s, func() *graph.Graph {
				if graphs[s.graph] == nil {
					graphs = map[string]*graph.Graph{s.graph: inMemory(t, generate(s.graph, scale))}
				}
				return graphs[s.graph]
			})
		}
	}
}

// TestShapes_AnswerAsInWrittenOrder runs each shape under a plan's memory limit, and compares it with the plan without rewrites
// unless that is a cliff.
func TestShapes_AnswerAsInWrittenOrder(t *testing.T) {
	compared := 0
	eachRead(t, 0.01, func(s shape, g func() *graph.Graph) {
		run := func(rules plan.Rules, checkpoints int) ([]string, error) {
			out := &sink{left: checkpoints}
			options := cypher.Options{Basis: &cypher.PlanBasis{Rules: rules}, Pacer: out, Limits: cypher.Limits{MaxMemoryBytes: 64 << 20}}
			options.Parameters = mapOf(t, s.parameters(0)[0])
			_, err := cypher.Read(t.Context(), must(cypher.Prepare(s.textFor(nexusName)))(t), g(), options, out)
			return out.rows, err
		}
		got := must(run(plan.AllRules, 1<<20))(t)
		if want, err := run(plan.WrittenOrderRules, 500); !errors.Is(err, errTooLong) {
			if compared++; err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v (error %v)", s.name, got, want, err)
			}
		}
	})
	if compared < 20 {
		t.Errorf("only %d shapes were compared", compared)
	}
}

// BenchmarkShapes runs the reads without a server, for profiles.
func BenchmarkShapes(b *testing.B) {
	eachRead(b, 1, func(s shape, g func() *graph.Graph) {
		b.Run(s.name, func(b *testing.B) {
			query, on, sets := must(cypher.Prepare(s.textFor(nexusName)))(b), g(), s.parameters(0)
			if testing.Verbose() {
				fmt.Print(query.Plan(on))
			}
			var given []*value.Map
			for _, set := range sets {
				given = append(given, mapOf(b, set))
			}
			for i := 0; b.Loop(); i++ {
				must(cypher.Read(b.Context(), query, on, cypher.Options{Parameters: given[i%len(given)]}, &sink{}))(b)
			}
		})
	})
}
