package apoc

import (
	"os"
	"strings"
	"testing"
)

// manual is the page that lists what is refused. It ends with a table that is made from the one in this package.
const manual = "../../../../docs/reference/apoc-refused.md"

// TestManual_HasTheRefusals compares the table on the page with the one in this package, or writes it with -rewrite.
func TestManual_HasTheRefusals(t *testing.T) {
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	const rule = "|---|---|\n"
	before, _, found := strings.Cut(string(page), rule)
	if !found {
		t.Fatalf("%s has no table", manual)
	}
	want := before + rule + refusedRows()
	if *rewrite {
		if err := os.WriteFile(manual, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	for i, line := range strings.Split(want, "\n") {
		if lines := strings.Split(string(page), "\n"); i >= len(lines) || lines[i] != line {
			t.Fatalf("%s, line %d: want\n%s\nRun go test ./graph/cypher/procedures/apoc -run Manual -rewrite", manual, i+1, line)
		}
	}
}

// refusedRows returns a row for each piece of advice, with the prefixes that get it.
func refusedRows() (rows string) {
	prefixes := map[string][]string{}
	for _, r := range refused {
		prefixes[r.instead] = append(prefixes[r.instead], r.prefix)
	}
	for _, r := range refused {
		if all := prefixes[r.instead]; all[0] == r.prefix {
			rows += "| " + codeSpans(all) + " | " + r.instead + " |\n"
		}
	}
	return rows
}

func codeSpans(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }
