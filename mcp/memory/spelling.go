package memory

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/fulltext"
)

// Only an exact name means an entity. The comparisons of this file find, rank and suggest, and decide nothing.

var (
	// affixes are titles and legal forms. Two names that differ only in them are suggested for each other.
	affixes = setOf("the dr prof mr mrs ms miss sir inc corp corporation ltd limited llc plc gmbh ag")

	spellUmlauts = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "ø", "oe", "å", "aa")
	dropUmlauts  = strings.NewReplacer("ae", "a", "oe", "o", "ue", "u", "aa", "a")
)

// caseless returns a text without the differences of letter case and Unicode form.
func caseless(text string) string {
	return norm.NFKC.String(cases.Fold().String(norm.NFKC.String(text)))
}

// sameSpelling reports whether two texts are equal but for letter case, Unicode form, and umlauts that one of them spells out.
func sameSpelling(a, b string) bool {
	x, y := caseless(a), caseless(b)
	return x == y || spellUmlauts.Replace(x) == y || x == spellUmlauts.Replace(y)
}

// coreWords returns the folded words of a name without its affixes, unless it has no others.
func coreWords(name string) []string {
	words := first(wordsOf(name), maxNameWords)
	if core := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return affixes[word] }); len(core) > 0 {
		return core
	}
	return words
}

// looseKey is equal for the spellings of a name, and for a few other names.
func looseKey(name string) string { return dropUmlauts.Replace(strings.Join(coreWords(name), " ")) }

// mayAnswerTo reports whether a name differs from one of the entity's at most in letter case, accents, signs and affixes.
func (e *entity) mayAnswerTo(name string) bool {
	key := looseKey(name)
	return key != "" && slices.Contains(each(e.names(), looseKey), key)
}

// token is a word of a text; in a script without spaces, a character.
type token struct {
	written string
	// key is equal for the spellings of the word, and for those with other accents.
	key string
}

func tokensOf(text string) (tokens []token) {
	for word := range fulltext.Split(norm.NFKC.String(text)) {
		tokens = append(tokens, token{word, dropUmlauts.Replace(fulltext.Fold(word))})
	}
	return tokens
}

func capitalised(word string) bool { return strings.IndexFunc(word, unicode.IsUpper) == 0 }
