package apoc

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// letterFunctions change letters and the way words are joined.
func letterFunctions() []*fn.Function {
	text := need("text", fn.Text)
	return []*fn.Function{
		define("apoc.text.capitalize", "the text with its first letter in upper case", fn.Text, eachRune(first(unicode.ToUpper)), text),
		define("apoc.text.decapitalize", "the text with its first letter in lower case", fn.Text, eachRune(first(unicode.ToLower)), text),
		define("apoc.text.capitalizeAll", "the text with the first letter of each word in upper case", fn.Text, eachRune(initials(unicode.ToUpper)), text),
		define("apoc.text.decapitalizeAll", "the text with the first letter of each word in lower case", fn.Text, eachRune(initials(unicode.ToLower)), text),
		define("apoc.text.swapCase", "the text with upper and lower case exchanged", fn.Text, eachRune(func(r, _ rune) rune {
			if unicode.IsUpper(r) {
				return unicode.ToLower(r)
			}
			return unicode.ToUpper(r)
		}), text),
		define("apoc.text.camelCase", "the words joined as `camelCase`", fn.Text, joinWords("", lowerWord, titleWord), text),
		define("apoc.text.upperCamelCase", "the words joined as `CamelCase`", fn.Text, joinWords("", titleWord, titleWord), text),
		define("apoc.text.snakeCase", "the words joined as `snake-case`", fn.Text, snakeCase, text),
		define("apoc.text.toUpperCase", "the words joined as `UPPER_CASE`", fn.Text, joinWords("_", strings.ToUpper, strings.ToUpper), text),
		define("apoc.text.slug", "the text with a delimiter for all that is between its words", fn.Text, slug, text, or("delim", fn.Text, value.String("-"))),
		define("apoc.text.clean", "only the letters and digits of the text, of any script, in lower case and without accents", fn.Text, cleanText, text),
		define("apoc.text.compareCleaned", "whether both texts are equal after `apoc.text.clean()`", fn.Boolean, compareCleaned, may("text1", fn.Text), may("text2", fn.Text)),
	}
}

// eachRune returns the body of a function that maps each character; before is the one in front of it, or 0.
func eachRune(change func(r, before rune) rune) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		return mapRunes(c, args[0].Str(), func(b *fn.TextBuilder, r, before rune) { b.AddRune(change(r, before)) })
	}
}

// mapRunes writes something for each character of a text.
func mapRunes(c *fn.Context, text string, write func(b *fn.TextBuilder, r, before rune)) (value.Value, error) {
	b := c.NewTextBuilder()
	before, step := rune(0), 0
	for _, r := range text {
		write(b, r, before)
		if err := cmp.Or(b.Err(), c.Poll(step)); err != nil {
			return value.Null, err
		}
		before = r
		step++
	}
	return b.Value()
}

// first changes only the first character, and initials the first one of each word.
func first(change func(rune) rune) func(r, before rune) rune {
	return func(r, before rune) rune {
		if before == 0 {
			return change(r)
		}
		return r
	}
}

func initials(change func(rune) rune) func(r, before rune) rune {
	return func(r, before rune) rune {
		if before == 0 || unicode.IsSpace(before) {
			return change(r)
		}
		return r
	}
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func lowerWord(word string) string { return strings.ToLower(word) }

func titleWord(word string) string {
	lower := []rune(strings.ToLower(word))
	lower[0] = unicode.ToUpper(lower[0])
	return string(lower)
}

// eachWord calls visit for each run of letters and digits. With inner, each upper-case letter begins a new word.
func eachWord(c *fn.Context, text string, inner bool, visit func(word string) error) error {
	start, step := -1, 0
	for i, r := range text {
		if err := c.Poll(step); err != nil {
			return err
		}
		step++
		begins := start < 0 || inner && unicode.IsUpper(r)
		if start >= 0 && (!inWord(r) || begins) {
			if err := visit(text[start:i]); err != nil {
				return err
			}
			start = -1
		}
		if inWord(r) && begins {
			start = i
		}
	}
	if start < 0 {
		return nil
	}
	return visit(text[start:])
}

// joinWords returns the body of a function that changes words and joins them.
func joinWords(delimiter string, changeFirst, changeRest func(word string) string) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		return joined(c, args[0].Str(), delimiter, delimiter != "", func(word string, at int) string {
			if at == 0 {
				return changeFirst(word)
			}
			return changeRest(word)
		})
	}
}

// snakeCase keeps the words of a text such as FOO_BAR whole. In any other text each capital begins a word.
func snakeCase(c *fn.Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	mixed := false
	step := 0
	for _, r := range text {
		mixed = !unicode.IsUpper(r) && r != '_' && (r < '0' || r > '9')
		if mixed {
			break
		}
		if err := c.Poll(step); err != nil {
			return value.Null, err
		}
		step++
	}
	return joined(c, text, "-", mixed, func(word string, _ int) string { return lowerWord(word) })
}

func joined(c *fn.Context, text, delimiter string, inner bool, change func(word string, at int) string) (value.Value, error) {
	b := c.NewTextBuilder()
	at := 0
	err := eachWord(c, text, inner, func(word string) error {
		if at > 0 {
			b.Add(delimiter)
		}
		if err := c.Charge(runeBytes * len(word)); err != nil { // for changing it
			return err
		}
		b.Add(change(word, at))
		at++
		return b.Err()
	})
	if err != nil {
		return value.Null, err
	}
	return b.Value()
}

// slug replaces each run of other characters than letters, digits and underscores.
func slug(c *fn.Context, args []value.Value) (value.Value, error) {
	kept := func(r rune) bool { return unicode.IsLetter(r) || r >= '0' && r <= '9' || r == '_' }
	replaced := false
	return mapRunes(c, strings.TrimSpace(args[0].Str()), func(b *fn.TextBuilder, r, _ rune) {
		switch {
		case kept(r):
			b.AddRune(r)
		case !replaced:
			b.Add(args[1].Str())
		}
		replaced = !kept(r)
	})
}

// spelled holds letters that are written as others where accents are left out.
var spelled = map[rune]string{'ä': "ae", 'ö': "oe", 'ü': "ue", 'Ä': "ae", 'Ö': "oe", 'Ü': "ue", 'ß': "ss"}

func cleanText(c *fn.Context, args []value.Value) (value.Value, error) {
	var decomposed norm.Iter
	var buf [utf8.UTFMax]byte
	return mapRunes(c, args[0].Str(), func(b *fn.TextBuilder, r, _ rune) {
		if plain, ok := spelled[r]; ok {
			b.Add(plain)
			return
		}
		if r < utf8.RuneSelf {
			if inWord(r) {
				b.AddRune(unicode.ToLower(r))
			}
			return
		}
		decomposed.Init(norm.NFD, utf8.AppendRune(buf[:0], r))
		for !decomposed.Done() {
			for parts := decomposed.Next(); len(parts) > 0; {
				part, size := utf8.DecodeRune(parts)
				parts = parts[size:]
				if unicode.IsLetter(part) || unicode.IsNumber(part) {
					b.AddRune(unicode.ToLower(part))
				}
			}
		}
	})
}

func compareCleaned(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return value.Bool(false), nil
	}
	first, err := cleanText(c, args[:1])
	if err != nil {
		return value.Null, err
	}
	second, err := cleanText(c, args[1:])
	if err != nil {
		return value.Null, err
	}
	return value.Bool(first.Str() == second.Str()), nil
}
