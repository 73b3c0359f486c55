package memory

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/fulltext"
)

// token is a word of a text; in a script without spaces, a character.
type token struct {
	written string
	// key is equal for the spellings of the word, and for those with other accents.
	key string
	// before and after are the signs between it and its neighbours.
	before, after string
}

func tokensOf(text string) (tokens []token) {
	rest := norm.NFKC.String(text)
	for word := range fulltext.Split(rest) {
		t := token{written: word, key: dropUmlauts.Replace(fulltext.Fold(word))}
		t.before, rest, _ = strings.Cut(rest, word)
		if t.after = rest; len(tokens) > 0 {
			tokens[len(tokens)-1].after = t.before
		}
		tokens = append(tokens, t)
	}
	return tokens
}

func capitalised(word string) bool { return strings.IndexFunc(word, unicode.IsUpper) == 0 }

func (t token) initial() rune {
	r, _ := utf8.DecodeRuneInString(t.written)
	return r
}

// unspaced reports whether the token is of a script that puts no spaces between words.
func (t token) unspaced() bool {
	return t.initial() == 'ー' || unicode.In(t.initial(), unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai)
}

// uncased reports whether the token is of a script without capitals.
func (t token) uncased() bool { return unicode.Is(unicode.Lo, t.initial()) }

// compounds are joined to a name by a hyphen and are no part of it, like the participles in -ed.
var compounds = setOf("anti built era ex like made non post pre pro style written")

// continues reports whether the neighbour of a name's first or last token may belong to the same word or name. gap is what lies
// between the two, and single says that the name has no other token.
func continues(edge, neighbour token, gap string, single bool) bool {
	if edge.unspaced() && neighbour.unspaced() {
		particle := unicode.Is(unicode.Hiragana, neighbour.initial()) && !unicode.Is(unicode.Hiragana, edge.initial())
		return gap == "" && (single || !particle) || gap == "・" || gap == "·" || gap == " " && single
	}
	switch gap {
	case "-", "‐": // Anne-Marie, Min-jun
		return single || capitalised(neighbour.written) || !compounds[neighbour.key] && !strings.HasSuffix(neighbour.key, "ed")
	case "–": // Garcia–Lopez
		return capitalised(neighbour.written)
	case "'", "’": // O'Brien, but not ADA'S
		return capitalised(neighbour.written) && neighbour.key != "s"
	}
	return false
}

// maxEnding is the most letters that inflection is taken to add to the root of a name.
const maxEnding = 7

// root returns what the inflected forms of a name's word begin with: Павел becomes Павла, and Pekka Pekan.
func (t token) root() string {
	letters, least := []rune(t.key), 3
	if t.uncased() {
		return t.key
	}
	if len(letters) == 3 && strings.ContainsRune("aая", letters[2]) {
		least = 2
	}
	return string(first(letters, max(least, len(letters)-2)))
}
