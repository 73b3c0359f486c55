package memory

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/fulltext"
)

// Bounds of a search for a name.
const (
	maxNameWords  = 8
	maxWordBytes  = 64 // longer words are not searched for with typing errors
	maxCandidates = 20
	maxSimilar    = 3
	// maxAliased is the most entities that are looked at whose aliases have the words of a name.
	maxAliased = 5000
)

func setOf(words string) map[string]bool { return setFrom(strings.Fields(words)) }

func wordsOf(text string) []string { return slices.Collect(fulltext.Split(fulltext.Fold(text))) }

// aliasQuery finds the entities that may have a name as an alias. It is "" for a name without words, and for the scripts that the index divides otherwise.
func aliasQuery(name string) string {
	isUnspaced := func(r rune) bool { return unicode.In(r, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar) }
	if words := first(wordsOf(name), maxCandidates); len(words) > 0 && !strings.ContainsFunc(name, isUnspaced) {
		return `aliases:"` + strings.Join(each(words, fulltext.Stem), " ") + `"`
	}
	return ""
}

// answersTo reports whether a name is exactly the entity's name or one of its aliases.
func (e *entity) answersTo(name string) bool {
	return e.name == name || slices.Contains(e.aliases, name)
}

// otherName returns the name under which something was said of the entity, or "" if that is its own.
func (e *entity) otherName(name string) string {
	if name == e.name {
		return ""
	}
	return name
}

// called returns the entities with exactly this name, or else those with exactly this alias.
func (v *view) called(name string) []*entity {
	found := v.named(name)
	if len(found) > 0 {
		return found
	}
	candidates := v.nodes(labelEntity)
	if query := aliasQuery(name); query != "" {
		if ids := v.find(query, maxAliased); len(ids) < maxAliased {
			candidates = slices.Values(ids)
		}
	}
	for id := range candidates {
		if e := v.entity(id); e != nil && e.answersTo(name) {
			found = append(found, e)
		}
	}
	return found
}

// only returns the one entity that a name means.
func (v *view) only(name string) (*entity, error) {
	switch found := v.called(name); {
	case len(found) == 0:
		return nil, apierror.New(apierror.NotFound, "There is no entity %s", v.missing(name))
	case len(found) > 1 && found[0].name != name:
		return nil, ambiguous(name, found)
	default:
		return found[0], nil
	}
}

func ambiguous(name string, found []*entity) error {
	if found[0].name == name {
		return apierror.New(apierror.BadRequest, "%d entities have the name %q. If they are the same, call merge_entities with it as into and in names. "+
			"Otherwise rename one with Cypher. Nothing was changed", len(found), shorten(name, maxLine))
	}
	return apierror.New(apierror.BadRequest, "%q can mean %q: use one of these names, or for another entity a name of its own. Nothing was changed", shorten(name, maxLine), namesOf(found))
}

func namesOf(list []*entity) []string {
	return each(list, func(e *entity) string { return shorten(e.name, maxLine) })
}

// Missing is something that was asked for and does not exist.
type Missing struct {
	Name    string   `json:"name"`
	Similar []string `json:"similar,omitempty"`
}

// String implements fmt.Stringer.
func (m Missing) String() string {
	if len(m.Similar) == 0 {
		return fmt.Sprintf("%q", m.Name)
	}
	return fmt.Sprintf("%q (similar: %s)", m.Name, strings.Join(m.Similar, "; "))
}

func (v *view) missing(name string) Missing {
	return Missing{shorten(name, maxLine), namesOf(v.similar(name))}
}

// typos returns how many typing errors a word may have and still be recognised.
func typos(word string) int {
	switch {
	case len(word) < 4 || len(word) > maxWordBytes || strings.ContainsFunc(word, unicode.IsDigit):
		return 0
	case len(word) < 8:
		return 1
	}
	return 2
}

// similar returns entities with another name that may mean the same.
func (v *view) similar(name string) (found []*entity) {
	words := coreWords(name)
	if len(words) == 0 {
		return nil
	}
	respelled := slices.Concat(strings.Fields(looseKey(name)), coreWords(spellUmlauts.Replace(caseless(name))))
	query := fulltext.Stem(strings.Join(words, "")) + " " + strings.Join(each(respelled, fulltext.Stem), " ")
	for _, word := range words {
		stem := fulltext.Stem(word)
		query += " " + stem
		if len(stem) > 2 && v.frequency(stem, nameFields) == 0 && typos(word+"x") > 0 {
			query += fmt.Sprintf("~%d %s*", max(1, typos(word)), stem)
		}
	}
	resembles := func(own string) bool {
		return v.step() && (resemble(words, wordsOf(own)) || looseKey(own) == looseKey(name))
	}
	for _, id := range v.find("name:("+query+") aliases:("+query+")", maxCandidates) {
		e := v.entity(id)
		if e != nil && e.name != name && slices.ContainsFunc(e.names(), resembles) {
			found = append(found, e)
		}
	}
	return first(found, maxSimilar)
}

// nameFields is how many of wordFields hold names.
const nameFields = 2

// frequency returns how often a stem occurs in the first fields of the index.
func (v *view) frequency(stem string, fields int) (count uint64) {
	if index := v.words(); index != nil {
		for field := range fields {
			count += index.Count(field, stem)
		}
	}
	return count
}

// resemble reports whether each word of the shorter name is in the longer one: whole, shortened or mistyped.
func resemble(a, b []string) bool {
	if len(a) > len(b) {
		a, b = b, a
	}
	if len(a) == 1 && a[0] == strings.Join(b, "") {
		return true
	}
	for _, x := range slices.Backward(a) { // names differ most at their ends
		if !slices.ContainsFunc(b, func(y string) bool { return alike(x, y) }) {
			return false
		}
	}
	return len(a) > 0
}

func alike(x, y string) bool {
	if len(x) > len(y) {
		x, y = y, x
	}
	edits := typos(y)
	return x == y || edits > 0 && (strings.HasPrefix(y, x) || (x[0] == y[0] || len(x) > 4) && fulltext.Within(x, y, edits))
}
