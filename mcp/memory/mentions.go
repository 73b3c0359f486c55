package memory

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/fulltext"
)

// mentions finds names in texts. It does not judge what a name means there: Jordan may be a person or a country, and only the
// caller knows. So it must rather find too much than too little.
type mentions struct {
	step  func() bool // counts a comparison, and reports whether to go on
	names textSet     // as they are, and as searchable returns them
	// joined are the names without their spaces.
	joined textSet
	// roots are the beginnings of the names' words, which inflection mostly leaves alone.
	roots textSet
}

const (
	// A root lacks up to maxEnding letters of its word, and keeps at least minNameRoot.
	maxEnding, minNameRoot = 2, 3
	// minJoined is the length in bytes from which a name may be divided otherwise and have an ending too.
	minJoined = 4
)

func (m *mentions) add(name string) {
	for _, spelling := range append(without(searchable(name), ""), name) {
		m.names.add(spelling)
	}
	// Without its symbols, C++ must not be found in every word with a c.
	for _, plain := range without(union(searchable(name), searchable(separator.ReplaceAllString(name, " "))), "") {
		m.joined.add(strings.ReplaceAll(plain, " ", ""))
		for word := range strings.FieldsSeq(plain) {
			if letters := []rune(word); len(word) >= minNameRoot && !affixes[word] {
				m.roots.add(" " + string(first(letters, max(minNameRoot, len(letters)-maxEnding))))
			}
		}
	}
}

// separator matches what may divide the words of a name besides punctuation: a symbol, or an escaped character in a value that is stored as JSON.
var separator = regexp.MustCompile(`\pS|\\[bfnrt]|\\u(00[01]|202)[0-9a-f]`)

// in reports whether a text contains one of the names, also within a longer word.
func (m *mentions) in(text string) bool {
	whole, _ := m.find(text)
	return whole
}

// find is in, and also reports whether a word of the text at least begins like a word of one of the names. Folding the text takes
// nearly all the time of a deletion, so both answers come from one call.
func (m *mentions) find(text string) (whole, partly bool) {
	if m.names.isEmpty() {
		return false, false
	}
	plain := searchable(text)
	partly = m.anyIn(&m.roots, each(plain, func(plain string) string { return " " + plain }))
	if strings.ContainsFunc(text, func(r rune) bool { return r == '\\' || unicode.IsSymbol(r) }) {
		plain = append(plain, searchable(separator.ReplaceAllString(text, " "))...)
	}
	return slices.ContainsFunc(plain, m.dividedIn) || m.anyIn(&m.names, append(plain, text)), partly
}

// dividedIn reports whether a folded text has a name with other spaces: IBM in "i b m". A short name must fill whole words or lie within one, unless its script has no spaces.
func (m *mentions) dividedIn(plain string) bool {
	squeezed := strings.ReplaceAll(plain, " ", "")
	return m.joined.anyIn(squeezed, m.step, func(name string) bool {
		if initial, _ := utf8.DecodeRuneInString(name); unicode.Is(unicode.Lo, initial) {
			return true
		}
		words := strings.Fields(spaceAroundUncased(plain))
		at := 0
		for i, word := range words {
			if strings.HasPrefix(squeezed[at:], name) && (len(name) >= minJoined || endsWord(words[i:], len(name))) {
				return true
			}
			at += len(word)
		}
		return utf8.RuneCountInString(name) > 1 && strings.Contains(plain, name)
	})
}

// spaceAroundUncased makes a word of each letter that has no case, since the scripts without spaces have such letters.
func spaceAroundUncased(text string) string {
	return uncased.ReplaceAllString(text, " $0 ")
}

var uncased = regexp.MustCompile(`[\p{Lo}\p{Lm}]\p{M}*`)

// endsWord reports whether the first words have together exactly a length.
func endsWord(words []string, length int) bool {
	for ; length > 0; words = words[1:] {
		length -= len(words[0])
	}
	return length == 0
}

// excerptBytes is the step of the windows in which excerpt looks for a name.
const excerptBytes = 60

// excerpt returns a part of a text that has one of the names; "" if it finds none.
func (m *mentions) excerpt(text string) string {
	for at := 0; at < len(text); at += excerptBytes {
		if window := strings.ToValidUTF8(text[at:min(at+3*excerptBytes, len(text))], ""); m.in(window) {
			return strings.ReplaceAll(window, "\x00", " ")
		}
	}
	return ""
}

func (m *mentions) anyIn(parts *textSet, texts []string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return parts.anyIn(text, m.step, func(string) bool { return true }) })
}

// searchable returns a text as folded does, and if it has umlauts, also with those spelled out.
func searchable(text string) []string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return []string{folded(text)}
	}
	text = caseless(text)
	return each(slices.Compact([]string{text, spellUmlauts.Replace(text)}), folded)
}

// tatweel stretches an Arabic word, and nukta is a dot of Devanagari that writers often leave out.
const tatweel, nukta = 0x640, 0x93c

// folded returns a text without letter case, accents, vowel points and invisible characters, and with one space for each run of
// spaces and punctuation.
func folded(text string) string {
	plain := strings.Map(func(r rune) rune {
		switch {
		case unicode.IsPunct(r), strings.ContainsRune("`ʼʻʿʾ", r):
			return ' '
		case r >= 0x590 && r <= 0x6ff && unicode.IsMark(r), r == tatweel, r == nukta, unicode.In(r, unicode.Cf, unicode.Variation_Selector):
			return -1
		case r == 'ی': // Persian has its own forms of two Arabic letters
			return 'ي'
		case r == 'ħ':
			return 'h'
		case r == 'ک':
			return 'ك'
		}
		return r
	}, norm.NFD.String(fulltext.Fold(text)))
	plain = strings.ReplaceAll(plain, "\x00", " \x00 ") // it ends a word, and no name reaches across it
	return strings.Join(strings.Fields(norm.NFC.String(plain)), " ")
}
