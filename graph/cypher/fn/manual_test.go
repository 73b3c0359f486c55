package fn

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// manual is the page that documents the functions.
const manual = "../../../docs/CYPHER.md"

// TestManual_HasEveryFunction compares the names on the page with those of the tables, in both directions.
func TestManual_HasEveryFunction(t *testing.T) {
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Functions\n")
	_, section, found := strings.Cut(section, "\n|")
	section, _, _ = strings.Cut(section, "\n\n")
	if !found {
		t.Fatalf("%s has no section with functions", manual)
	}
	documented := map[string]bool{}
	for _, row := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(section, -1) {
		if documented[row[1]] {
			t.Errorf("%s lists %s() twice", manual, row[1])
		}
		documented[row[1]] = true
	}
	all := Functions()
	for _, a := range Aggregates() {
		all = append(all, &Function{Name: a.Name})
	}
	for _, f := range all {
		if !documented[f.Name] {
			t.Errorf("%s does not list %s()", manual, f.Name)
		}
		delete(documented, f.Name)
	}
	for name := range documented {
		t.Errorf("%s lists %s(), which does not exist", manual, name)
	}
}
