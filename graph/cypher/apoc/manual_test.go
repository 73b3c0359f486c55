package apoc

import (
	"os"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// manual is the page that documents the library. Its tables are made from those of the package.
const manual = "../../../docs/APOC.md"

// TestManual_HasTheTables compares the tables on the page with those of the package, or writes them with -rewrite.
func TestManual_HasTheTables(t *testing.T) {
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	want := string(page)
	for title, rows := range map[string]string{"Functions": functionRows(), "Procedures": procedureRows(), "Refused": refusedRows()} {
		before, after, found := strings.Cut(want, "\n## "+title+"\n")
		begin := strings.Index(after, "|---|---|\n")
		if !found || begin < 0 {
			t.Fatalf("%s has no table under %q", manual, title)
		}
		begin += len("|---|---|\n")
		end := begin
		for strings.HasPrefix(after[end:], "|") {
			end += strings.Index(after[end:], "\n") + 1
		}
		want = before + "\n## " + title + "\n" + after[:begin] + rows + after[end:]
	}
	if *rewrite {
		if err := os.WriteFile(manual, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	for i, line := range strings.Split(want, "\n") {
		if lines := strings.Split(string(page), "\n"); i >= len(lines) || lines[i] != line {
			t.Fatalf("%s, line %d: want\n%s\nRun go test ./graph/cypher/apoc -run Manual -rewrite", manual, i+1, line)
		}
	}
}

// tableRow formats a row of the page. It escapes bars, because Markdown ends a cell at a bar even inside a code span.
func tableRow(code, description string) string {
	escape := strings.NewReplacer("|", `\|`)
	return "| `" + escape.Replace(code) + "` | " + escape.Replace(description) + " |\n"
}

func functionRows() string {
	var b strings.Builder
	for _, f := range Functions() {
		names := make([]string, len(f.Params))
		for i, p := range f.Params {
			names[i] = p.Name
			if i >= f.MinArgs {
				names[i] = "[" + p.Name + "]"
			}
		}
		b.WriteString(tableRow(f.Name+"("+strings.Join(names, ", ")+") :: "+f.Result.String(), f.Description))
	}
	return b.String()
}

func procedureRows() string {
	var b strings.Builder
	for _, p := range Procedures() {
		b.WriteString(tableRow(shortSignature(p), p.Description))
	}
	return b.String()
}

func shortSignature(p *fn.Procedure) string {
	names := make([]string, len(p.Params))
	for i, param := range p.Params {
		names[i] = param.Name
		if i >= len(p.Params)-p.Optional {
			names[i] = "[" + param.Name + "]"
		}
	}
	return p.Name + "(" + strings.Join(names, ", ") + ") :: (" + strings.Join(p.Columns, ", ") + ")"
}

func refusedRows() string {
	var b strings.Builder
	for _, r := range refused {
		b.WriteString(tableRow(r.prefix, r.instead))
	}
	return b.String()
}
