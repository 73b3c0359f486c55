package memory

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/fulltext"
)

// Names are compared in two ways. sameName decides what is merged or erased. looseKey and the index of words also ignore accents
// and titles, and only find, rank and suggest.

var (
	titles     = setOf("the dr prof mr mrs ms miss sir")
	legalForms = setOf("inc corp corporation ltd limited llc plc gmbh ag")

	spellUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "ø", "oe", "å", "aa")
	dropUmlauts  = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u", "aa", "a")
	// afterFolding removes the dot that İ leaves behind, and the difference between apostrophes.
	afterFolding = strings.NewReplacer("i\u0307", "i", "’", "'")
)

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}

// caseless returns a text without the differences of letter case and Unicode form.
func caseless(text string) string {
	if isASCII(text) {
		return strings.ToLower(text)
	}
	return afterFolding.Replace(norm.NFKC.String(cases.Fold().String(norm.NFKC.String(text))))
}

// sameSpelling reports whether two texts are equal but for letter case, Unicode form, and umlauts that one of them spells out.
func sameSpelling(a, b string) bool {
	x, y := caseless(a), caseless(b)
	return x == y || spellUmlauts.Replace(x) == y || x == spellUmlauts.Replace(y) ||
		strings.ToLowerSpecial(unicode.TurkishCase, a) == strings.ToLowerSpecial(unicode.TurkishCase, b)
}

// spaced returns a name without the differences between separators. Other signs count: C is not C++.
func spaced(name string) string {
	name = strings.TrimSpace(norm.NFKC.String(name))
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("_-.,‐・·", r) }
	inner := strings.TrimLeftFunc(name, separates)
	key := name[:len(name)-len(inner)] + strings.Join(strings.FieldsFunc(inner, separates), " ") // .NET is not net
	if strings.HasSuffix(inner, "-") {
		key += "-"
	}
	return key
}

// cutLegalForm splits a name into its spaced rest and its legal form, which is in lower case or "".
func cutLegalForm(name string) (rest, form string) {
	name = spaced(name)
	at := strings.LastIndexByte(name, ' ')
	if form = strings.ToLower(name[at+1:]); at <= 0 || !legalForms[form] {
		return name, ""
	}
	switch form {
	case "corporation":
		form = "corp"
	case "limited":
		form = "ltd"
	}
	return name[:at], form
}

// sameName reports whether two names are spellings of one. Acme is Acme Inc, but Lee is not Mr Lee.
func sameName(a, b string) bool {
	a, formA := cutLegalForm(a)
	b, formB := cutLegalForm(b)
	return (formA == formB || formA == "" || formB == "") && sameSpelling(a, b)
}

// core returns a name without letter case, accents, title and legal form.
func core(name string) string {
	name, _ = cutLegalForm(name)
	name = fulltext.Fold(name)
	if title, rest, found := strings.Cut(name, " "); found && titles[title] {
		return rest
	}
	return name
}

// looseKey is equal for the spellings of a name, and for a few other names.
func looseKey(name string) string { return dropUmlauts.Replace(core(name)) }

// legalFormsOf returns the legal forms with which the entity has a name.
func (e *entity) legalFormsOf(name string) (forms []string) {
	for _, own := range e.names() {
		if rest, form := cutLegalForm(own); form != "" && sameSpelling(rest, name) {
			forms = append(forms, form)
		}
	}
	return forms
}

// answersTo reports whether a name is one of the entity's. Acme, once known to be Acme Inc, is not Acme GmbH.
func (e *entity) answersTo(name string) bool {
	if rest, form := cutLegalForm(name); form != "" {
		if known := e.legalFormsOf(rest); len(known) > 0 {
			return slices.Contains(known, form)
		}
	}
	return slices.ContainsFunc(e.names(), func(own string) bool { return sameName(own, name) })
}

// mayAnswerTo is answersTo without regard to accents and titles.
func (e *entity) mayAnswerTo(name string) bool {
	return slices.Contains(each(e.names(), looseKey), looseKey(name))
}

// otherName returns the name under which something was said of the entity, or "" if that is its own.
func (e *entity) otherName(name string) string {
	if name == e.name {
		return ""
	}
	return name
}
