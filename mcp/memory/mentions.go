package memory

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/fulltext"
)

// mentions finds names in texts. It does not judge what a name means there: Jordan may be a person or a country, and only the
// caller knows. So it must rather find too much than too little.
type mentions struct {
	step  func() bool // counts a comparison, and reports whether to go on
	names []string    // as searchable returns them
	// roots are the beginnings of the names' words, which inflection mostly leaves alone.
	roots []string
}

const (
	// A root lacks up to maxEnding letters of its word, and keeps at least minNameRoot.
	maxEnding, minNameRoot = 2, 3
	// minJoined is the length in bytes from which a name is also looked for without its spaces.
	minJoined = 6
)

func (m *mentions) add(name string) {
	for _, plain := range searchable(name) {
		m.names = append(m.names, cmp.Or(plain, name))
		if joined := strings.ReplaceAll(plain, " ", ""); joined != plain && len(joined) >= minJoined {
			m.names = append(m.names, joined)
		}
		for word := range strings.FieldsSeq(plain) {
			if letters := []rune(word); len(word) >= minNameRoot && !affixes[word] {
				m.roots = append(m.roots, " "+string(first(letters, max(minNameRoot, len(letters)-maxEnding))))
			}
		}
	}
}

// in reports whether a text contains one of the names, also within a longer word.
func (m *mentions) in(text string) bool {
	return len(m.names) > 0 && m.anyIn(m.names, append(searchable(text), text))
}

// partlyIn reports whether a word of a text begins like a word of one of the names.
func (m *mentions) partlyIn(text string) bool {
	return len(m.roots) > 0 && m.anyIn(m.roots, each(searchable(text), func(plain string) string { return " " + plain }))
}

func (m *mentions) anyIn(parts, texts []string) bool {
	for _, text := range texts {
		if slices.ContainsFunc(parts, func(part string) bool { return m.step() && strings.Contains(text, part) }) {
			return true
		}
	}
	return false
}

// searchable returns a text as folded does, and if it has umlauts, also with those spelled out.
func searchable(text string) []string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return []string{folded(text)}
	}
	text = caseless(text)
	return slices.Compact([]string{folded(text), folded(spellUmlauts.Replace(text))})
}

// folded returns a text without letter case, accents, vowel points and invisible characters, and with one space for each run of
// spaces and punctuation.
func folded(text string) string {
	plain := strings.Map(func(r rune) rune {
		switch {
		case r != '#' && unicode.IsPunct(r): // C# is not C
			return ' '
		case r >= 0x590 && r <= 0x6ff && unicode.IsMark(r), unicode.In(r, unicode.Cf, unicode.Variation_Selector):
			return -1
		}
		return r
	}, fulltext.Fold(text))
	return strings.Join(strings.Fields(plain), " ")
}
