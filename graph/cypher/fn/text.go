package fn

import (
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"github.com/hivellm/nexus/graph/value"
)

func stringFunctions() []*Function {
	text := params(Param{"text", Text})
	lower := define("toLower", Text, text, mapText(lowerCase))
	upper := define("toUpper", Text, text, mapText(upperCase))
	characters := define("char_length", Integer, text, size)
	piece := params(Param{"text", Text}, Param{"length", Integer})
	return []*Function{
		lower, alias(lower, "lower"), upper, alias(upper, "upper"),
		characters, alias(characters, "character_length"),
		define("left", Text, piece, left),
		define("right", Text, piece, right),
		define("substring", Text, params(Param{"text", Text}, Param{"start", Integer}, Param{"length", Integer}),
			substring, optional(1)),
		define("replace", Text, params(Param{"text", Text}, Param{"search", Text}, Param{"replacement", Text},
			Param{"limit", Integer}), replace, optional(1)),
		define("split", List, params(Param{"text", Text}, Param{"delimiter", Text | List}), split),
	}
}

// upperCase and lowerCase apply the full Unicode mappings: ß becomes SS, and a sigma at the end of a word has a form of
// its own.
func upperCase(text string) string {
	if plainASCII(text) {
		return strings.ToUpper(text)
	}
	return cases.Upper(language.Und).String(text)
}

func lowerCase(text string) string {
	if plainASCII(text) {
		return strings.ToLower(text)
	}
	return cases.Lower(language.Und).String(text)
}

func plainASCII(text string) bool {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// mapText returns the body of a function that maps a text character by character. It maps a long text in parts.
func mapText(f func(string) string) Body {
	return func(c *Context, args []value.Value) (value.Value, error) {
		text := args[0].Str()
		if len(text) <= partBytes {
			return value.String(f(text)), c.Charge(len(text))
		}
		var parts []string
		size := 0
		for text != "" {
			end := partEnd(text)
			part := f(text[:end])
			parts = append(parts, part)
			text = text[end:]
			size += len(part)
			if err := errors.Join(value.CheckText(size), c.Charge(2*len(part))); err != nil { // it is copied once more
				return value.Null, err
			}
		}
		return value.String(value.JoinText(parts)), nil
	}
}

// partBytes is how much of a long text is processed between two checks of the budget.
const partBytes = 64 << 10

// partEnd returns the end of the first part of a text. It is after a space, as the mapping of a letter may depend on
// its neighbours, or inside a word that is longer than a part.
func partEnd(text string) int {
	if len(text) <= partBytes {
		return len(text)
	}
	if space := strings.LastIndexByte(text[:partBytes], ' '); space >= 0 {
		return space + 1
	}
	end := partBytes
	for end > partBytes-utf8.UTFMax && !utf8.RuneStart(text[end]) {
		end--
	}
	return end
}

func notNegative(function, parameter string, v value.Value) (int, error) {
	n := v.Int()
	if n < 0 {
		return 0, outOfRange("the %s of %s() cannot be negative, found %d", parameter, function, n)
	}
	return int(min(n, 1<<31)), nil
}

// byteIndex returns the offset of character n of text, or len(text) if there are fewer.
func byteIndex(text string, n int) int {
	if n >= len(text) {
		return len(text)
	}
	i := 0
	for ; n > 0 && i < len(text); n-- {
		_, width := utf8.DecodeRuneInString(text[i:])
		i += width
	}
	return i
}

func left(_ *Context, args []value.Value) (value.Value, error) {
	n, err := notNegative("left", "length", args[1])
	if err != nil {
		return value.Null, err
	}
	text := args[0].Str()
	return value.String(text[:byteIndex(text, n)]), nil
}

func right(_ *Context, args []value.Value) (value.Value, error) {
	n, err := notNegative("right", "length", args[1])
	if err != nil {
		return value.Null, err
	}
	text := args[0].Str()
	skip := max(utf8.RuneCountInString(text)-n, 0)
	return value.String(text[byteIndex(text, skip):]), nil
}

func substring(_ *Context, args []value.Value) (value.Value, error) {
	start, err := notNegative("substring", "start", args[1])
	if err != nil {
		return value.Null, err
	}
	text := args[0].Str()
	text = text[byteIndex(text, start):]
	if len(args) == 3 {
		n, err := notNegative("substring", "length", args[2])
		if err != nil {
			return value.Null, err
		}
		text = text[:byteIndex(text, n)]
	}
	return value.String(text), nil
}

func replace(c *Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	search := args[1].Str()
	replacement := args[2].Str()
	limit := -1
	if len(args) == 4 {
		n, err := notNegative("replace", "limit", args[3])
		if err != nil {
			return value.Null, err
		}
		limit = n
	}
	found := strings.Count(text, search) // "" occurs before each character and at the end
	if limit >= 0 {
		found = min(found, limit)
	}
	size := len(text) + found*(len(replacement)-len(search))
	if err := errors.Join(value.CheckText(size), c.Charge(size)); err != nil {
		return value.Null, err
	}
	return value.String(strings.Replace(text, search, replacement, limit)), nil
}

func split(c *Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	if args[1].Kind() == value.KindString {
		return c.splitAt(text, args[1].Str())
	}
	items := args[1].List()
	if err := c.Charge(len(items) * textBytes); err != nil {
		return value.Null, err
	}
	delimiters := make([]string, 0, len(items))
	for i, d := range items {
		if d.IsNull() {
			return value.Null, nil
		}
		if d.Kind() != value.KindString {
			return value.Null, fault(TypeError, InvalidArgumentValue,
				"split() expects STRING delimiters, found %s", d.Kind())
		}
		if d.Str() != "" {
			delimiters = append(delimiters, d.Str())
		}
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	return c.splitAny(text, delimiters)
}

// splitAt splits at one delimiter; an empty one separates all characters.
func (c *Context) splitAt(text, delimiter string) (value.Value, error) {
	count := strings.Count(text, delimiter) + 1
	if delimiter == "" {
		count = max(1, count-2)
	}
	if err := c.Charge(count * valueBytes); err != nil {
		return value.Null, err
	}
	parts := make([]value.Value, count)
	for i := range parts[:count-1] {
		end := strings.Index(text, delimiter)
		if delimiter == "" {
			_, end = utf8.DecodeRuneInString(text)
		}
		parts[i] = value.String(text[:end])
		text = text[end+len(delimiter):]
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
	}
	parts[count-1] = value.String(text)
	return value.List(parts), nil
}

// splitAny splits at each delimiter. If several match at the same position, the first one in the list counts.
func (c *Context) splitAny(text string, delimiters []string) (value.Value, error) {
	var parts []value.Value
	start, steps := 0, 0
	for i := 0; i < len(text); {
		width := 0
		for _, d := range delimiters {
			steps++
			if err := c.Poll(steps); err != nil {
				return value.Null, err
			}
			if strings.HasPrefix(text[i:], d) {
				width = len(d)
				break
			}
		}
		if width == 0 {
			i++
			continue
		}
		if err := c.Charge(grownBytes); err != nil {
			return value.Null, err
		}
		parts = value.Append(parts, value.String(text[start:i]))
		i += width
		start = i
	}
	return value.List(value.Append(parts, value.String(text[start:]))), nil
}
