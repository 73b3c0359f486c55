package cypher

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/scripts/test/generated"
)

// referenceSections runs a query whose rows are lists of a heading and the cells of a row, and returns a table for each heading.
func referenceSections(t *testing.T, query string, columns ...string) string {
	_, answer, err := ask(t, graph.Empty(), query)
	if err != nil {
		t.Fatal(err)
	}
	var links []string
	var heading, sections string
	for _, line := range strings.Split(answer, "\n")[1:] {
		var row []string
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			t.Fatal(err)
		}
		if row[len(row)-1] == "" {
			t.Errorf("%s has no description", row[1])
		}
		if row[0] != heading {
			heading = row[0]
			links = append(links, "["+heading+"](#"+strings.NewReplacer(".", "", " ", "-").Replace(strings.ToLower(heading))+")")
			sections += "\n## " + heading + "\n" + generated.Table(columns...)
		}
		row[1] = "`" + row[1] + "`"
		sections += generated.Row(row[1:]...)
	}
	return "\n**Contents:** " + strings.Join(links, " ·\n") + "\n" + sections
}

func TestReferencePage_Functions(t *testing.T) {
	generated.Page(t, "../../docs/reference/functions.md", `# Functions

[CYPHER.md](../CYPHER.md#functions), [APOC.md](../APOC.md) and [ALGORITHMS.md](../ALGORITHMS.md) have examples, and the differences from Neo4j.
`+referenceSections(t, `SHOW FUNCTIONS YIELD name, category, signature, description
		RETURN [CASE split(name, '.')[0] WHEN 'apoc' THEN apoc.text.join(split(name, '.')[..-1], '.') WHEN 'gds' THEN 'gds' ELSE category END,
			signature, description] AS row ORDER BY row`, "function", "returns"))
}

func TestReferencePage_Procedures(t *testing.T) {
	generated.Page(t, "../../docs/reference/procedures.md", `# Procedures

A signature has the arguments, and then the columns that can be yielded. [CYPHER.md](../CYPHER.md#procedures), [SEARCH.md](../SEARCH.md), [APOC.md](../APOC.md) and
[ALGORITHMS.md](../ALGORITHMS.md) have examples, the options, and the differences from Neo4j.
`+referenceSections(t, `SHOW PROCEDURES YIELD name, signature, mode, description
		RETURN [apoc.text.join(split(name, '.')[..-1][..2], '.'), signature, mode, description] AS row ORDER BY row`, "procedure", "mode", "description"))
}
