package apoc

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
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
	for title, rows := range map[string]string{"Functions and procedures": nameRows(), "Refused": refusedRows()} {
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

// nameRows returns a row for each namespace, with its functions and then its procedures.
func nameRows() (rows string) {
	members := map[string][]string{}
	add := func(name string) {
		end := len("apoc.") + strings.Index(name[len("apoc."):], ".") + 1
		members[name[:end]] = append(members[name[:end]], name[end:])
	}
	for _, f := range Functions() {
		add(f.Name + "()")
	}
	for _, p := range Procedures() {
		add(p.Name)
	}
	for _, namespace := range slices.Sorted(maps.Keys(members)) {
		rows += "| `" + namespace + "` | " + codeSpans(members[namespace]) + " |\n"
	}
	return rows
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
