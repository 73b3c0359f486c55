package cypher

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// manual is the page that documents the language, and the others document APOC's functions, searches and algorithms.
const (
	manual       = "../../docs/CYPHER.md"
	apocManual   = "../../docs/APOC.md"
	searchManual = "../../docs/SEARCH.md"
	gdsManual    = "../../docs/ALGORITHMS.md"
)

// reference is the directory of the exhaustive tables.
const reference = "../../docs/reference/"

// manualGraph is the sample graph of "nexus dev", on which the page's examples run.
const manualGraph = `CREATE
  (ada:Person {name: "Ada", joined: 2019}), (grace:Person {name: "Grace", joined: 2020}), (alan:Person {name: "Alan", joined: 2021}),
  (edsger:Person {name: "Edsger", joined: 2021}), (barbara:Person {name: "Barbara", joined: 2023}),
  (storage:Team {name: "storage"}), (edge:Team {name: "edge"}),
  (graphs:Service {name: "graphs", tier: 1}), (billing:Service {name: "billing", tier: 1}), (search:Service {name: "search", tier: 2}),
  (ada)-[:MEMBER_OF {lead: true}]->(storage), (grace)-[:MEMBER_OF]->(storage), (alan)-[:MEMBER_OF]->(edge),
  (edsger)-[:MEMBER_OF {lead: true}]->(edge), (barbara)-[:MEMBER_OF]->(edge),
  (ada)-[:KNOWS {since: 2019}]->(grace), (grace)-[:KNOWS {since: 2020}]->(alan), (alan)-[:KNOWS {since: 2021}]->(edsger),
  (edsger)-[:KNOWS {since: 2023}]->(barbara), (barbara)-[:KNOWS {since: 2023}]->(ada),
  (storage)-[:OWNS]->(graphs), (storage)-[:OWNS]->(search), (edge)-[:OWNS]->(billing),
  (billing)-[:DEPENDS_ON]->(graphs), (search)-[:DEPENDS_ON]->(graphs)`

func readManual(t *testing.T, name string) string {
	t.Helper()
	page, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

// TestDescriptions_StandAlone looks for references to a neighbouring row or to a page. Listings are sorted and filtered, so a
// description must name what it refers to.
func TestDescriptions_StandAlone(t *testing.T) {
	named := regexp.MustCompile("the same as (`|gds\\.)")
	dangling := regexp.MustCompile("^(the same|its|their|those|such|that)\\b|the same (way|`)|these are$|\\]\\(#")
	for _, listing := range []string{"FUNCTIONS", "PROCEDURES"} {
		_, answer, err := ask(t, graph.Empty(), "SHOW "+listing+" YIELD name, description")
		if err != nil || !strings.Contains(answer, "\napoc.") || !strings.Contains(answer, "\ngds.") {
			t.Fatalf("SHOW %s lacks APOC or GDS (%v)", listing, err)
		}
		for row := range strings.SplitSeq(answer, "\n") {
			if name, description, _ := strings.Cut(row, " "); dangling.MatchString(named.ReplaceAllString(description, "")) {
				t.Errorf("%s does not name what it refers to: %s", name, description)
			}
		}
	}
}

// TestManual_ExamplesRun runs each example on the sample graph. A text block after an example is the result of its last
// query.
func TestManual_ExamplesRun(t *testing.T) {
	var pages string
	for _, name := range []string{manual, apocManual, searchManual, gdsManual, "testdata/examples.md"} {
		pages += readManual(t, name)
	}
	examples := regexp.MustCompile("(?s)```cypher\n(.*?)```\n(?:\n```text\n(.*?)```\n)?").FindAllStringSubmatch(pages, -1)
	if len(examples) == 0 {
		t.Fatalf("%s has no examples", manual)
	}
	for _, example := range examples {
		g, _, err := ask(t, graph.Empty(), manualGraph)
		if err != nil {
			t.Fatal(err)
		}
		var queries parse.Statements
		var answer string
		options := Options{Projections: fntest.Projections{}}
		for _, query := range append(queries.Add(example[1]), queries.Open()) {
			if strings.TrimSpace(query) == "" {
				continue
			}
			if g, answer, err = askWith(t, g, query, options); err != nil {
				t.Errorf("%s\n%v", query, err)
				break
			}
		}
		if want := spaced(example[2]); err == nil && want != "" && answer != want {
			t.Errorf("%s\nreturns\n%s\nwant\n%s", example[1], answer, want)
		}
	}
}

// beforeExpression makes a query of an example that is an expression.
const beforeExpression = "MATCH path = (p:Person {name: 'Ada'})-[r:KNOWS]->(q) RETURN "

// TestManual_TablesHaveExamples runs testdata/examples.list, which must call each function and procedure in the
// reference, except those of APOC and GDS.
// The file has statements that prepare the graph, an empty line, and an example on each line. A result, or "refused:" and a reason, follows "→".
func TestManual_TablesHaveExamples(t *testing.T) {
	g := graph.Empty()
	indexes, examples, _ := strings.Cut(readManual(t, "testdata/examples.list"), "\n\n")
	for _, text := range append([]string{manualGraph}, strings.Split(indexes, ";")...) {
		var err error
		if g, _, err = ask(t, g, text); err != nil {
			t.Fatal(err)
		}
	}
	for _, page := range []string{"functions.md", "procedures.md"} {
		names := regexp.MustCompile("(?m)^\\| `([\\w.]+)\\(").FindAllStringSubmatch(readManual(t, reference+page), -1)
		if len(names) == 0 {
			t.Fatalf("%s has no signatures", page)
		}
		for _, name := range names {
			if strings.HasPrefix(name[1], "apoc.") || strings.HasPrefix(name[1], "gds.") {
				continue
			}
			if !regexp.MustCompile(`[^\w.]` + regexp.QuoteMeta(name[1]+"(")).MatchString(examples) {
				t.Errorf("%s() has no example in testdata/examples.list", name[1])
			}
		}
	}
	for line := range strings.Lines(examples) {
		text, want, _ := strings.Cut(strings.TrimSpace(line), " → ")
		checkExample(t, g, text, want)
	}
}

func checkExample(t *testing.T, g *graph.Graph, text, want string) {
	query := text
	if _, err := parse.Parse(text); err != nil {
		query = beforeExpression + text
	}
	_, answer, err := ask(t, g, query)
	if reason, refused := strings.CutPrefix(want, "refused: "); refused {
		if err == nil || !strings.Contains(err.Error(), reason) {
			t.Errorf("`%s` gives %v, want %s", text, err, want)
		}
	} else if got := strings.Join(strings.Split(answer, "\n")[1:], "; "); err != nil || want != "" && got != want {
		t.Errorf("`%s` → `%s`, want `%s` (%v)", text, got, want, err)
	}
}

// TestManual_RefusesWhatItSays checks that the queries in the first column of unsupported.md are refused: by name in
// the first table, with a plain syntax error in the second.
func TestManual_RefusesWhatItSays(t *testing.T) {
	named, plain, found := strings.Cut(readManual(t, reference+"unsupported.md"), "| not recognized |")
	if !found {
		t.Fatal("unsupported.md has no second table")
	}
	g, _, err := ask(t, graph.Empty(), manualGraph)
	if err != nil {
		t.Fatal(err)
	}
	for table, byName := range map[string]bool{named: true, plain: false} {
		for _, row := range regexp.MustCompile("(?m)^\\| (`.+?`) \\| ").FindAllStringSubmatch(table, -1) {
			for text := range strings.SplitSeq(strings.Trim(row[1], "`"), "`, `") {
				text = strings.ReplaceAll(text, `\|`, "|")
				_, _, err := ask(t, g, text)
				var refused *Error
				if !errors.As(err, &refused) || (refused.Detail == DetailUnsupported) != byName {
					t.Errorf("%s: got the error %v, want one that refuses it by name: %t", text, err, byName)
				}
			}
		}
	}
}

// ask runs a query and returns the new version of the graph and the result as lines.
func ask(t *testing.T, g *graph.Graph, text string) (*graph.Graph, string, error) {
	t.Helper()
	return askWith(t, g, text, Options{})
}

func askWith(t *testing.T, g *graph.Graph, text string, options Options) (*graph.Graph, string, error) {
	t.Helper()
	q, err := Prepare(text)
	if err != nil {
		return g, "", err
	}
	var answer answerLines
	if q.InTransactions() {
		commits := &Commits{Graph: g}
		_, err := Transact(t.Context(), q, g, options, commits, &answer)
		return commits.Graph, spaced(strings.Join(answer, "\n")), err
	}
	stamp := g.Stamp()
	stamp.Term, stamp.Sequence = 1, stamp.Sequence+1
	d := graph.NewDraft(g, stamp, graph.DraftLimits{})
	if _, err := Write(t.Context(), q, d, options, &answer); err != nil {
		return g, "", err
	}
	written, err := graph.BuildAll(d.Graph())
	return written, spaced(strings.Join(answer, "\n")), err
}

// spaced returns a text with single spaces and without empty lines at its end.
func spaced(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	for i, line := range lines {
		lines[i] = strings.Join(strings.Fields(line), " ")
	}
	return strings.Join(lines, "\n")
}

// answerLines collects a result as one line for the columns and one for each row.
type answerLines []string

// Columns implements Sink.
func (l *answerLines) Columns(names []string) error {
	*l = append(*l, strings.Join(names, " "))
	return nil
}

// Row implements Sink.
func (l *answerLines) Row(_ *graph.Graph, row []value.Value) error {
	cells := make([]string, len(row))
	for i, v := range row {
		cells[i] = strings.Trim(string(value.AppendJSON(nil, v)), `"`)
	}
	*l = append(*l, strings.Join(cells, " "))
	return nil
}
