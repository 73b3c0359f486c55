package apoc

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func textFunctions() []*fn.Function {
	text := need("text", fn.Text)
	index := need("index", fn.Integer)
	from := or("from", fn.Integer, value.Int(0))
	to := or("to", fn.Integer, value.Int(-1))
	return []*fn.Function{
		define("apoc.text.join", "the texts with the delimiter between them; `null` as the word", fn.Text, joinTexts, need("texts", fn.List), need("delimiter", fn.Text)),
		define("apoc.text.repeat", "the text, this many times", fn.Text, repeatText, text, need("count", fn.Integer)),
		define("apoc.text.lpad", "the text with the first character of `delim` in front, up to this length", fn.Text, pad(true), text, need("count", fn.Integer), or("delim", fn.Text, value.String(" "))),
		define("apoc.text.rpad", "the text with the first character of `delim` after it, up to this length", fn.Text, pad(false), text, need("count", fn.Integer), or("delim", fn.Text, value.String(" "))),
		define("apoc.text.format", "the text with `%s`, `%d`, `%.2f` and so on replaced by the parameters", fn.Text, format,
			text, may("params", fn.List), or("language", fn.Text, value.String("en"))),
		define("apoc.text.indexOf", "the position of the first occurrence between two positions, or -1", fn.Integer, indexOfText, text, may("lookup", fn.Text), from, to),
		define("apoc.text.indexesOf", "the positions of all occurrences", fn.List, indexesOfText, text, may("lookup", fn.Text), from, to),
		define("apoc.text.charAt", "the code point of a character", fn.Integer, charAt, text, index),
		define("apoc.text.code", "the character of a code point", fn.Text, character, need("codepoint", fn.Integer)),
		volatile(define("apoc.text.random", "a random text. `valid` lists characters and ranges, such as `'A-Z0-9_'`", fn.Text, randomText,
			need("length", fn.Integer), or("valid", fn.Text, value.String("A-Za-z0-9")))),
		define("apoc.text.byteCount", "the length of the text in a `charset` of `apoc.util.compress()`", fn.Integer, byteCount, text, or("charset", fn.Text, value.String("UTF-8"))),
	}
}

func joinTexts(c *fn.Context, args []value.Value) (value.Value, error) {
	parts := make([]string, 0, 2*min(len(args[0].List()), 1<<10))
	size := 0
	for i, v := range args[0].List() {
		part, err := textOf(c, v)
		if err != nil {
			return value.Null, err
		}
		if i > 0 {
			parts = append(parts, args[1].Str())
			size += len(args[1].Str())
		}
		parts = append(parts, part)
		size += len(part)
		if err := errors.Join(value.CheckText(size), c.Charge(len(part)+len(args[1].Str())+2*textBytes)); err != nil {
			return value.Null, err
		}
	}
	return value.String(value.JoinText(parts)), nil
}

// repeated returns a text repeated up to a length in characters.
func repeated(c *fn.Context, text string, length int) (string, error) {
	width := utf8.RuneCountInString(text)
	if width == 0 || length <= 0 {
		return "", nil
	}
	size := (length/width + 1) * len(text)
	if err := errors.Join(value.CheckText(size), c.Charge(2*size)); err != nil {
		return "", err
	}
	whole := strings.Repeat(text, length/width)
	end := 0
	for range length % width {
		_, size := utf8.DecodeRuneInString(text[end:])
		end += size
	}
	return whole + text[:end], nil
}

func repeatText(c *fn.Context, args []value.Value) (value.Value, error) {
	count := args[1].Int()
	if count <= 0 || args[0].Str() == "" {
		return value.String(""), nil
	}
	if count > maxItems {
		return value.Null, invalid("a text cannot be repeated more than %d times", maxItems)
	}
	text, err := repeated(c, args[0].Str(), int(count)*utf8.RuneCountInString(args[0].Str()))
	return value.String(text), err
}

// pad returns the body of a function that makes a text longer, at its start or end.
func pad(start bool) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if args[1].Int() > maxItems {
			return value.Null, invalid("a text cannot be padded to more than %d characters", maxItems)
		}
		text := args[0].Str()
		_, width := utf8.DecodeRuneInString(args[2].Str())
		padding, err := repeated(c, args[2].Str()[:width], int(max(args[1].Int(), 0))-utf8.RuneCountInString(text))
		if start {
			return value.String(padding + text), err
		}
		return value.String(text + padding), err
	}
}

func format(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[1].IsNull() {
		return args[0], nil
	}
	text, err := formatIn(c, args[0].Str(), args[1].List(), args[2].Str())
	return value.String(text), err
}

// eachIndex calls visit with the position of each occurrence of a text that begins between two positions, until it returns false.
// With whole, it must also end there.
func eachIndex(c *fn.Context, args []value.Value, whole bool, visit func(at int64) bool) error {
	if args[1].IsNull() {
		return nil
	}
	text := args[0].Str()
	lookup := args[1].Str()
	from := max(args[2].Int(), 0)
	to := args[3].Int()
	if to < 0 {
		to = int64(len(text))
	}
	length, at := int64(1), int64(0)
	if whole {
		length = int64(utf8.RuneCountInString(lookup))
	}
	for step := 0; text != ""; step++ {
		if err := c.Poll(step); err != nil {
			return err
		}
		found := strings.Index(text, lookup)
		if found < 0 {
			return nil
		}
		at += int64(utf8.RuneCountInString(text[:found]))
		if at+length > to || at >= from && !visit(at) {
			return nil
		}
		_, width := utf8.DecodeRuneInString(text[found:])
		text = text[found+width:]
		at++
	}
	return nil
}

func indexOfText(c *fn.Context, args []value.Value) (value.Value, error) {
	first := int64(-1)
	err := eachIndex(c, args, true, func(at int64) bool {
		first = at
		return false
	})
	return value.Int(first), err
}

func indexesOfText(c *fn.Context, args []value.Value) (value.Value, error) {
	out := items{context: c}
	stopped := error(nil)
	err := eachIndex(c, args, false, func(at int64) bool {
		stopped = out.add(value.Int(at))
		return stopped == nil
	})
	return out.value(), errors.Join(err, stopped)
}

func charAt(_ *fn.Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	at := args[1].Int()
	if at < 0 || at >= int64(len(text)) {
		return value.Null, nil
	}
	for _, r := range text {
		if at == 0 {
			return value.Int(int64(r)), nil
		}
		at--
	}
	return value.Null, nil
}

func character(_ *fn.Context, args []value.Value) (value.Value, error) {
	code := args[0].Int()
	if code < 0 || code > utf8.MaxRune || !utf8.ValidRune(rune(code)) {
		return value.Null, nil
	}
	return value.String(string(rune(code))), nil
}

func randomText(c *fn.Context, args []value.Value) (value.Value, error) {
	valid := []rune(args[1].Str()[:min(len(args[1].Str()), maxPattern)])
	length := args[0].Int()
	var ranges [][2]rune
	for i := 0; i < len(valid); i++ {
		last := valid[i]
		if i+2 < len(valid) && valid[i+1] == '-' && valid[i+2] >= valid[i] {
			last = valid[i+2]
		}
		ranges = append(ranges, [2]rune{valid[i], last})
		if last != valid[i] {
			i += 2
		}
	}
	if len(ranges) == 0 || length <= 0 {
		return value.String(""), nil
	}
	if length > maxItems {
		return value.Null, invalid("a random text can have at most %d characters", maxItems)
	}
	count := 0
	ends := make([]int, len(ranges))
	for i, r := range ranges {
		count += int(r[1]-r[0]) + 1
		ends[i] = count
	}
	b := c.NewTextBuilder()
	for i := range int(length) {
		at, err := random(c, count)
		if err == nil {
			err = cmp.Or(b.Err(), c.Poll(i))
		}
		if err != nil {
			return value.Null, err
		}
		within, _ := slices.BinarySearch(ends, at+1)
		b.AddRune(ranges[within][1] - rune(ends[within]-at-1))
	}
	return b.Value()
}
