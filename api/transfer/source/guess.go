package source

import (
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

// guessNodes takes the label of a plain table from its file's name, and for its key the column id or, for orders, orderID.
func (t *table) guessNodes() {
	if !t.plain || t.from != nil || t.relationshipType != "" && t.labels == nil {
		return
	}
	named := strings.Join(t.words(), "")
	if t.labels == nil && named != "" {
		t.labels, t.plan.Guessed = []string{named}, true
	}
	if from, _ := t.edgeList(); t.given.one("id") == "" && t.labels != nil && from == nil {
		t.key = t.column(t.labels[0]+"id", named+"id", "id")
	}
}

// edgeList returns the columns of a table that lists edges, or nil.
func (t *table) edgeList() (from, to *column) {
	from, to = t.column("source", "sourceid", "src", "from", "fromid", "startid"), t.column("target", "targetid", "dst", "to", "toid", "endid")
	if from == nil || to == nil || t.given.one("label") != "" {
		return nil, nil
	}
	return from, to
}

// guessRelationships looks for columns that are named like the keys of other tables. They become links; or the ends of
// relationships, in a table that has two of them and no key of its own.
func (t *table) guessRelationships(tables []*table) error {
	if !t.plain {
		return nil
	}
	keyed := slices.DeleteFunc(slices.Clone(tables), func(o *table) bool { return o == t || o.key == nil || o.labels == nil })
	if t.from == nil && t.to == nil && !slices.Contains(t.given["link"], none) {
		given := len(t.links)
		t.guessLinks(keyed)
		from, to := t.edgeList()
		switch {
		case given > 0 || t.key != nil || t.given.one("label") != "":
		case len(t.links) == 2:
			t.from, t.to = t.columns[t.links[0].at], t.columns[t.links[1].at]
			if t.from.target, t.to.target = t.links[0].target, t.links[1].target; strings.HasPrefix(strings.Join(t.words(), ""), t.to.target) {
				t.from, t.to = t.to, t.from
			}
			t.links = nil
		case from != nil && len(keyed) == 1:
			t.from, t.to, t.links, t.plan.Guessed = from, to, nil, true
			from.target, to.target = keyed[0].labels[0], keyed[0].labels[0]
		}
	}
	if t.from != nil && t.relationshipType == "" {
		t.guessType()
	}
	return nil
}

func (t *table) guessLinks(keyed []*table) {
	for _, other := range keyed {
		label := other.labels[0]
		c := t.column(label + "id")
		if c == nil && sheet.Fold(other.key.name) != "id" {
			c = t.column(other.key.name)
		}
		if c != nil && c != t.key && c.property != "" && !slices.ContainsFunc(t.links, func(l *column) bool { return l.at == c.at }) {
			t.link(c, "HAS_"+strings.ToUpper(label), label)
			t.plan.Guessed = true
		}
	}
}

func (t *table) guessType() {
	t.plan.Guessed = true
	if t.typeColumn = t.column("type"); t.typeColumn != nil {
		t.typeColumn.property = ""
		t.note("the column %s has the types of the relationships; --type gives all one type", t.typeColumn.name)
		return
	}
	t.relationshipType = strings.ToUpper(strings.Join(t.stem(), "_"))
}

// stem returns the words of the file's name, without a number at its end.
func (t *table) stem() []string {
	stem, _, _ := strings.Cut(filepath.Base(t.Name), ".")
	return strings.FieldsFunc(strings.TrimRight(t.text(stem), "0123456789-_ ()"), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// words returns the stem with capitals, and in the singular.
func (t *table) words() []string {
	words := t.stem()
	for i, word := range words {
		if word == strings.ToUpper(word) {
			word = strings.ToLower(word)
		}
		first, size := utf8.DecodeRuneInString(word)
		if words[i] = string(unicode.ToUpper(first)) + word[size:]; i == len(words)-1 {
			words[i] = singular(words[i])
		}
	}
	return words
}

// plurals has endings of English nouns and their singular; the first that fits counts.
var plurals = [][2]string{
	{"People", "Person"}, {"Children", "Child"}, {"ovies", "ovie"}, {"Series", "Series"}, {"pecies", "pecies"}, {"News", "News"}, {"ies", "y"},
	{"sses", "ss"}, {"xes", "x"}, {"ches", "ch"}, {"shes", "sh"}, {"ss", "ss"}, {"us", "us"}, {"is", "is"}, {"s", ""},
}

func singular(noun string) string {
	for _, ending := range plurals {
		if stem, found := strings.CutSuffix(noun, ending[0]); found {
			return stem + ending[1]
		}
	}
	return noun
}
