package show

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// manual is the page that documents the commands.
const manual = "../../../docs/reference/show.md"

// TestManual_HasTheColumnsOfEveryListing compares the columns on the page with those of the listings.
func TestManual_HasTheColumnsOfEveryListing(t *testing.T) {
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	section := strings.Replace(string(page), "ROLE member PRIVILEGES AS COMMANDS", "ROLE PRIVILEGES", 1)
	documented := map[string]bool{}
	for _, row := range regexp.MustCompile("(?m)^\\| `SHOW ([A-Z ]+)` \\| (.+?) \\| (.*?) ?\\|$").FindAllStringSubmatch(section, -1) {
		l, ok := Lookup(row[1], false)
		if !ok {
			t.Errorf("%s documents SHOW %s, which does not exist", manual, row[1])
			continue
		}
		documented[l.Name] = true
		var brief, more []string
		for i, name := range l.Columns {
			if slices.Contains(l.Brief, i) {
				brief = append(brief, "`"+name+"`")
			} else {
				more = append(more, "`"+name+"`")
			}
		}
		if want := strings.Join(brief, ", "); row[2] != want {
			t.Errorf("%s documents the columns %s of SHOW %s, want %s", manual, row[2], l.Name, want)
		}
		if want := strings.Join(more, ", "); row[3] != want && !strings.Contains(row[3], "Neo4j 5") {
			t.Errorf("%s documents the further columns %s of SHOW %s, want %s", manual, row[3], l.Name, want)
		}
	}
	for name := range listings {
		last := name[strings.LastIndex(name, " ")+1:]
		if !documented[last] && !documented[name] {
			t.Errorf("%s does not document SHOW %s", manual, last)
		}
	}
}

// TestFunctions_HaveAText compares the texts with the functions, in both directions.
func TestFunctions_HaveAText(t *testing.T) {
	unused := map[string]bool{}
	for name := range aboutFunctions {
		unused[name] = true
	}
	for _, f := range allFunctions() {
		if f.text == "" {
			t.Errorf("functiontexts.go has no text for %s()", f.name)
		}
		delete(unused, f.name)
	}
	for name := range unused {
		t.Errorf("functiontexts.go has a text for %s(), which does not exist", name)
	}
}
