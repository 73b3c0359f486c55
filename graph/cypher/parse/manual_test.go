package parse

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// manual is the page that documents the clauses.
const manual = "../../../docs/CYPHER.md"

// manualSection is a part of the page, from its heading to the next one.
func manualSection(t *testing.T, heading string) string {
	t.Helper()
	page, err := os.ReadFile(manual)
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(page), "\n## "+heading+"\n")
	if !found {
		t.Fatalf("%s has no section %q", manual, heading)
	}
	section, _, _ = strings.Cut(section, "\n#")
	return section
}

// TestManual_HasEveryClause compares the clauses on the page with the keywords that start one, in both directions.
func TestManual_HasEveryClause(t *testing.T) {
	documented := map[string]bool{}
	_, list, _ := strings.Cut(manualSection(t, "Clauses"), "\n- ")
	list, _, _ = strings.Cut(list, "\n\n")
	for _, row := range regexp.MustCompile("`([A-Z]+)").FindAllStringSubmatch(list, -1) {
		documented[row[1]] = true
	}
	for k, word := range keywordWords {
		_, refused := refusals[word]
		if clause := startsClause(keyword(k)) && !refused; clause && !documented[word] {
			t.Errorf("%s does not document the clause %s", manual, word)
		} else if !clause && documented[word] {
			t.Errorf("%s documents %s, which does not start a clause", manual, word)
		}
		delete(documented, word)
	}
	for word := range documented {
		t.Errorf("%s documents %s, which is not a keyword", manual, word)
	}
}

// TestManual_HasEveryRefusal checks that the reference lists every word that is refused by name.
func TestManual_HasEveryRefusal(t *testing.T) {
	const unsupported = "../../../docs/reference/unsupported.md"
	page, err := os.ReadFile(unsupported)
	if err != nil {
		t.Fatal(err)
	}
	for word := range refusals {
		if !regexp.MustCompile(`\b` + word + `\b`).Match(page) {
			t.Errorf("%s does not say what to write instead of %s", unsupported, word)
		}
	}
}
