package cypher

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
	"github.com/hivellm/nexus/graph/value"
)

// outcomeIn returns the rows, counters and error of a query on an empty graph.
func outcomeIn(t *testing.T, d Dialect, text string) string {
	q, err := PrepareIn(d, text)
	if err != nil {
		return err.Error()
	}
	now := value.Instant{EpochSeconds: 1, Nano: int32(time.Millisecond + 1)}
	var answer answerLines
	draft := graph.NewDraft(graph.Empty(), graph.Stamp{Term: 1, Sequence: 1}, graph.DraftLimits{})
	result, err := Write(t.Context(), q, draft, Options{Clock: fn.Clock{Transaction: now, Statement: now}}, &answer)
	return fmt.Sprint(answer, result.Stats, err)
}

func TestDialect_EachExampleShowsItsRule(t *testing.T) {
	all := dialect.Nexus
	for _, row := range dialect.Table {
		if without := outcomeIn(t, dialect.Nexus, row.Example); without == outcomeIn(t, row.Rule, row.Example) || all.Has(row.Rule) {
			t.Errorf("%s gives %s with and without its rule, or that has two rows", row.Example, without)
		}
		all |= row.Rule
	}
	if all != dialect.Neo4j {
		t.Errorf("the rules %b have no row", dialect.Neo4j&^all)
	}
}

func TestDialect_TheManualHasTheTable(t *testing.T) {
	const header = "| example | `nexus` | `neo4j` |\n|---|---|---|\n"
	page := readManual(t, manual)
	before, rest, found := strings.Cut(page, header)
	if !found {
		t.Fatalf("%s lacks the table", manual)
	}
	_, after, _ := strings.Cut(rest, "\n\n")
	want := before + header
	for _, row := range dialect.Table {
		want += "| `" + row.Example + "` | " + row.Nexus + " | " + row.Neo4j + " |\n"
	}
	switch want += "\n" + after; {
	case flag.Lookup("rewrite").Value.String() == "true":
		if err := os.WriteFile(manual, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	case page != want:
		t.Errorf("%s has another table. Run go test ./graph/cypher -run Dialect -rewrite", manual)
	}
}
