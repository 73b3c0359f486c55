package scenario

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	_ "github.com/hivellm/nexus/graph/cypher/internal/plantest" // all queries run under a plan's limits
	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
	"github.com/hivellm/nexus/graph/value"
)

// database is a graph with its projections.
type database struct {
	*testing.T
	g           *graph.Graph
	projections fntest.Projections
	options     cypher.Options
}

func newDatabase(t *testing.T, statements ...string) *database {
	t.Helper()
	d := &database{T: t, g: graph.Empty(), projections: fntest.Projections{}}
	for _, text := range statements {
		d.must(text)
	}
	return d
}

func (d *database) fork(t *testing.T) *database {
	return &database{t, d.g, maps.Clone(d.projections), d.options}
}

type table struct {
	columns []string
	rows    [][]value.Value
}

func (t *table) Columns(names []string) error {
	t.columns = names
	return nil
}

func (t *table) Row(_ *graph.Graph, row []value.Value) error {
	t.rows = append(t.rows, append([]value.Value(nil), row...))
	return nil
}

// String has the values as JSON, and a semicolon between rows.
func (t *table) String() string {
	var lines []string
	for _, row := range t.rows {
		var cells []string
		for _, v := range row {
			cells = append(cells, strings.ReplaceAll(string(value.AppendJSON(nil, v)), `"`, ""))
		}
		lines = append(lines, strings.Join(cells, " "))
	}
	return strings.Join(lines, "; ")
}

func (d *database) run(text string) (*table, error) {
	q, err := cypher.Prepare(text)
	if err != nil {
		return nil, err
	}
	result, options := &table{}, d.options
	if options.Projections = d.projections; !q.Writes() {
		_, err := cypher.Read(d.Context(), q, d.g, options, result)
		return result, err
	}
	draft := graph.NewDraft(d.g, graph.VersionID{Term: 1, Sequence: d.g.Stamp().Sequence + 1}, graph.DraftLimits{})
	if _, err = cypher.Write(d.Context(), q, draft, options, result); err == nil {
		d.g, err = graph.BuildAll(draft.Graph())
	}
	return result, err
}

func (d *database) must(text string) *table {
	d.Helper()
	result, err := d.run(text)
	if err != nil {
		d.Fatalf("%s\n%v", text, err)
	}
	d.checkTypes(text, result)
	return result
}

// checkTypes compares the columns that a query returns under the names of a procedure's with their declared types.
func (d *database) checkTypes(text string, result *table) {
	d.Helper()
	for _, p := range gds.Procedures() {
		if !strings.HasPrefix(text, "CALL "+p.Name+"(") || strings.Contains(text, " AS ") {
			continue
		}
		for at, name := range result.columns {
			declared := slices.Index(p.Columns, name)
			for _, row := range result.rows {
				if v := row[at]; declared >= 0 && !v.IsNull() && !p.Yields[declared].Has(v.Kind()) {
					d.Errorf("%s: the column %s has a %s, but is declared as %s", text, name, v.Kind(), p.Yields[declared])
				}
			}
		}
	}
}
