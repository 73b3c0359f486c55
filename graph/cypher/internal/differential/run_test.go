package differential

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	_ "github.com/hivellm/nexus/graph/cypher/internal/plantest"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// setting returns the number in an environment variable, or a default.
func setting(t *testing.T, name string, otherwise int) int {
	if os.Getenv(name) == "" {
		return otherwise
	}
	n, err := strconv.Atoi(os.Getenv(name))
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return n
}

// firstSeed returns the seed of a test's first graph.
func firstSeed(t *testing.T) int { return int(seed.Value(t)) }

// table is rows of values in JSON.
type table [][]string

func (*table) Columns([]string) error { return nil }

func (t *table) Row(_ *graph.Graph, row []value.Value) error {
	cells := make([]string, len(row))
	for i, v := range row {
		cells[i] = string(value.AppendJSON(nil, v))
	}
	*t = append(*t, cells)
	return nil
}

// lines returns the rows as a sorted list.
func (t table) lines() []string {
	list := make([]string, len(t))
	for i, row := range t {
		list[i] = strings.Join(row, " | ")
	}
	slices.Sort(list)
	return list
}

// outcome is what a run gave.
type outcome struct {
	rows, checksum table
	err            error
	// tooLarge is true if it reached a limit.
	tooLarge bool
	hits     uint64
	basis    plan.Basis

	notifications []cypher.Notification
}

// differences says how two results of a query differ, or returns "".
func (q query) differences(got, want outcome) string {
	if a, b := got.rows.lines(), want.rows.lines(); !slices.Equal(a, b) {
		return fmt.Sprintf("%d rows %q, want %d rows %q", len(a), a[:min(len(a), 12)], len(b), b[:min(len(b), 12)])
	}
	for i, row := range got.rows {
		if slices.ContainsFunc(q.sorted, func(column int) bool { return row[column] != want.rows[i][column] }) {
			return fmt.Sprintf("another order: row %d is %q, want %q", i, row, want.rows[i])
		}
	}
	if a, b := got.checksum.lines(), want.checksum.lines(); !slices.Equal(a, b) {
		return fmt.Sprintf("another graph afterwards: %q, want %q", a, b)
	}
	return ""
}

// budget is a Pacer that ends a run after some checkpoints, which are up to 1 024 steps apart.
type budget int

func (b *budget) Pace(uint64, int64) error {
	if *b--; *b < 0 {
		return errors.New("the query is too large for a comparison")
	}
	return nil
}

func (*budget) Over() {}

func valueOf(x any) value.Value {
	switch x := x.(type) {
	case nil:
		return value.Null
	case int:
		return value.Int(int64(x))
	case string:
		return value.String(x)
	case []any:
		var items []value.Value
		for _, item := range x {
			items = append(items, valueOf(item))
		}
		return value.List(items)
	}
	var entries value.MapBuilder
	for key, entry := range x.(map[string]any) {
		entries.Set(key, valueOf(entry))
	}
	return value.MapOf(entries.Map())
}

var parameterValues = valueOf(parameters).Map()

// database runs queries on one graph, and keeps none of their writes.
type database struct {
	t        *testing.T
	graph    *graph.Graph
	checksum *cypher.Query
	// The last results of prepare and planner.
	prepared *cypher.Query
	planned  string
	planFor  func(plan.Basis) *plan.Plan
}

func load(t *testing.T, statements []string) *database {
	d := &database{t: t, graph: graph.Empty()}
	d.checksum = d.prepare(checksum)
	for _, text := range statements {
		draft := d.draft()
		_, err := cypher.Write(context.Background(), d.prepare(text), draft, cypher.Options{}, &table{})
		if err == nil {
			d.graph, err = graph.BuildAll(draft.Graph())
		}
		if err != nil {
			t.Fatalf("%.200s: %v", text, err)
		}
	}
	return d
}

func (d *database) draft() *graph.Draft {
	return graph.NewDraft(d.graph, graph.VersionID{Term: 1, Sequence: d.graph.Stamp().Sequence + 1}, graph.DraftLimits{})
}

func (d *database) prepare(text string) *cypher.Query {
	if d.prepared != nil && d.prepared.Text() == text {
		return d.prepared
	}
	q, err := cypher.Prepare(text)
	if err != nil {
		d.t.Fatalf("%s\nis refused: %v", text, err)
	}
	d.prepared = q
	return q
}

func (d *database) run(text string, basis plan.Basis, most budget) (o outcome) {
	q, ctx := d.prepare(text), context.Background()
	options := cypher.Options{Parameters: parameterValues, Basis: &basis, Planned: func(used *plan.Basis) { o.basis = *used }, Pacer: &most, WarnOfUnknownNames: true}
	var summary cypher.Summary
	if !q.Writes() {
		summary, o.err = cypher.Read(ctx, q, d.graph, options, &o.rows)
	} else {
		draft := d.draft()
		if summary, o.err = cypher.Write(ctx, q, draft, options, &o.rows); o.err == nil && summary.Plan == nil {
			_, o.err = cypher.Read(ctx, d.checksum, draft.Graph(), cypher.Options{}, &o.checksum)
		}
	}
	_, failed := errors.AsType[*cypher.Error](o.err)
	o.tooLarge, o.hits, o.notifications = o.err != nil && !failed, hitsOf(summary.Plan), summary.Notifications
	return o
}

func hitsOf(operator *plan.Node) (hits uint64) {
	if operator == nil {
		return 0
	}
	for _, child := range operator.Children {
		hits += hitsOf(child)
	}
	return hits + operator.Hits
}
