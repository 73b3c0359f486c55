//go:build linux && !race

package cypher_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/liveheap"
	"github.com/hivellm/nexus/scripts/test/size"
)

// firstRow measures the heap when all calls of a query are open, and ends the query.
type firstRow struct{ heapBytes int64 }

var errMeasured = errors.New("measured")

func (*firstRow) Columns([]string) error { return nil }

func (f *firstRow) Row(*graph.Graph, []value.Value) error {
	f.heapBytes = liveheap.Bytes()
	return errMeasured
}

// What a procedure keeps while it yields can grow with the database instead of its arguments. Here calls are nested in a database
// with many names and indexes.
func TestAmplifyingCatalogs_AreCharged(t *testing.T) {
	const depth, limitBytes = 150, 8 << 20
	statements := []string{"UNWIND range(1, 6000) AS i CREATE (n:$('L' + i))-[:$('T' + i)]->(n) SET n['k' + i] = i"}
	for i := range 150 {
		statements = append(statements, fmt.Sprintf("CREATE INDEX FOR (n:L%d) ON (n.a, n.b, n.c)", i), fmt.Sprintf("CREATE CONSTRAINT FOR ()-[r:T%d]-() REQUIRE r.a IS UNIQUE", i))
	}
	g := write(t, graph.Empty(), nil, statements...)
	calls := []string{"SHOW INDEXES YIELD name AS out#", "SHOW CONSTRAINTS YIELD name AS out#"}
	for _, name := range slices.Sorted(maps.Keys(cypher.Builtins)) {
		p := cypher.Builtins[name]
		if p.Writes || p.Server || p.Projections || len(p.Columns) == 0 || !size.IsLong() && !strings.HasPrefix(name, "db.") && !strings.HasPrefix(name, "apoc.schema.") {
			continue
		}
		arguments := make([]string, len(p.Params)-p.Optional)
		for i := range arguments {
			arguments[i] = plainArgument(p.Params[i].Types)
		}
		if strings.HasPrefix(name, "apoc.export.") {
			arguments = append(slices.Repeat([]string{"[]"}, len(p.Params)-2), "null", "{stream: true, batchSize: 1}")
		}
		calls = append(calls, fmt.Sprintf("CALL %s(%s) YIELD `%s` AS out#", name, strings.Join(arguments, ", "), p.Columns[0]))
	}
	limited := 0
	for _, call := range calls {
		text := "CYPHER 25 "
		for i := range depth {
			text += strings.Replace(call, "#", fmt.Sprint(i), 1) + " "
		}
		q, err := cypher.Prepare(text + "RETURN 1")
		if err != nil { // it cannot be combined with other clauses
			continue
		}
		sink, before := &firstRow{}, liveheap.Bytes()
		_, err = cypher.Read(t.Context(), q, g, cypher.Options{Limits: cypher.Limits{MaxMemoryBytes: limitBytes}}, sink)
		if errors.As(err, new(*cypher.LimitError)) {
			limited++
		} else if kept := sink.heapBytes - before; kept > 3*limitBytes/2 {
			t.Errorf("%d × %s keep %d MiB, with a limit of %d", depth, call, kept>>20, limitBytes>>20)
		}
	}
	if limited < 5 {
		t.Errorf("only %d of %d calls have reached the limit", limited, len(calls))
	}
}

func plainArgument(types fn.Types) string {
	switch {
	case types.Has(value.KindString):
		return "''"
	case types.Has(value.KindMap):
		return "{}"
	case types.Has(value.KindList):
		return "[]"
	}
	return "null"
}
