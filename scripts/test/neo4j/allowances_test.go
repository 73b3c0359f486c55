package neo4j

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestAllowances_NameRowsOfTheManual(t *testing.T) {
	var manual []string
	for _, name := range []string{"CYPHER.md", "reference/differences.md"} {
		page, err := os.ReadFile("../../../docs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		manual = append(manual, strings.Split(string(page), "\n")...)
	}
	for _, a := range allowances {
		if !slices.ContainsFunc(manual, func(line string) bool {
			return strings.HasPrefix(line, "| "+a.row+" | ") && strings.Contains(line, a.write)
		}) {
			t.Errorf("the manual has no row %q, or it does not say %q", a.row, a.write)
		}
	}
}

func TestAllowances_AcceptNoArbitraryAnswer(t *testing.T) {
	answer := func(v Value) Answer {
		return Answer{Columns: []string{"x"}, Rows: []Value{"[" + v + "]"}, Changes: []Value{v}}
	}
	parameters := Value(`{"texts":["a"]}`)
	for _, query := range []string{"RETURN f($a[0]) AS x", callPattern + "CALL f(a, r) YIELD x RETURN x"} {
		for _, how := range []Difference{AcceptedWrite, OtherGraph, OtherRows} {
			o := outcome{&Case{Query: query, Arguments: []string{"1"}, Parameters: &parameters}, how, answer(`["wrong"]`), answer(`["right"]`)}
			for _, a := range allowances {
				if a.covers(o) {
					t.Errorf("%s: the allowance %q accepts any answer of %s", how, a.row, a.kinds)
				}
			}
		}
	}
}

func TestJudge_EachDifferenceNeedsItsAllowance(t *testing.T) {
	erased, fails := []Value{`["-",1]`}, Answer{Error: "Neo.ClientError.Procedure.ProcedureCallFailed"}
	counted := map[string]int{"labels_removed": 1}
	for _, test := range []struct {
		name       string
		got, neo4j Answer
		want       Difference
	}{
		{"only the counters are listed", Answer{Counters: counted, Changes: erased}, Answer{Changes: erased}, ""},
		{"they do not hide the graph", Answer{Counters: counted, Changes: erased}, Answer{}, OtherGraph},
		{"a call that Neo4j refuses changes nothing", Answer{}, fails, Accepted},
		{"it changes the graph", Answer{Changes: erased}, fails, AcceptedWrite},
		{"both fail, but one has written", Answer{Error: fails.Error, Changes: erased}, fails, OtherGraph},
	} {
		c := &Case{Kind: "apoc.create.setLabels", Query: "CALL apoc.create.setLabels(a, null)", Neo4j: []Answer{test.neo4j}}
		if got, _ := judge(c, []Answer{test.got}); got != test.want {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}
