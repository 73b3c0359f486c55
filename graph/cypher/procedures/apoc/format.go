package apoc

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// directive is a part of a text that is replaced by an argument, such as %s, %05d, %2$-10s or %,.2f.
var directive = regexp.MustCompile(`^%(\d+\$)?([-#+ 0,(]*)(\d+)?(\.\d+)?([a-zA-Z%])`)

// maxWidth is the maximum width and precision of a directive.
const maxWidth = 1 << 10

// maxDirective is the maximum length of a directive.
const maxDirective = 64

// formatText replaces the directives of a text as Java's String.format does.
func formatText(c *fn.Context, text string, args []value.Value) (string, error) {
	return formatIn(c, text, args, "en")
}

// commaLanguages write numbers as 1.234,5.
var commaLanguages = []string{"da", "de", "el", "es", "id", "it", "nl", "pt", "ro", "tr"}

var swapSeparators = strings.NewReplacer(".", ",", ",", ".")

// localized returns a formatted number as a language writes it.
func localized(number, language string) (string, error) {
	switch {
	case !strings.ContainsAny(number, ".,") || language == "" || strings.HasPrefix(language, "en"):
		return number, nil
	case slices.ContainsFunc(commaLanguages, func(one string) bool { return strings.EqualFold(one, language) }):
		return swapSeparators.Replace(number), nil
	}
	return "", invalid("the language %q is not supported for numbers: use en or one of %s", language, strings.Join(commaLanguages, ", "))
}

// formatIn is formatText with the numbers of a language.
func formatIn(c *fn.Context, text string, args []value.Value, language string) (string, error) {
	b, next := c.NewTextBuilder(), 0
	for {
		if err := cmp.Or(b.Err(), c.Charge(0)); err != nil {
			return "", err
		}
		before, rest, found := strings.Cut(text, "%")
		b.Add(before)
		if !found {
			return b.Text()
		}
		text = text[len(before):]
		part := directive.FindStringSubmatch(text[:min(len(text), maxDirective)])
		if part == nil {
			b.AddRune('%')
			text = rest
			continue
		}
		text = text[len(part[0]):]
		d := shape{flags: part[2], width: part[3], precision: part[4], verb: part[5]}
		switch d.verb {
		case "%":
			b.AddRune('%')
			continue
		case "n":
			b.AddRune('\n')
			continue
		}
		at := next
		if numbered, err := strconv.Atoi(strings.TrimSuffix(part[1], "$")); err == nil {
			at = numbered - 1
		} else {
			next++
		}
		if at < 0 || at >= len(args) {
			return "", invalid("there is no argument for %s", part[0])
		}
		written, err := d.write(c, args[at])
		if err == nil && strings.Contains("dfegEG", d.verb) {
			written, err = localized(written, language)
		}
		if err != nil {
			return "", err
		}
		b.Add(written)
	}
}

// shape is how a directive writes its argument.
type shape struct{ flags, width, precision, verb string }

func (d shape) write(c *fn.Context, v value.Value) (string, error) {
	for _, size := range []string{d.width, strings.TrimPrefix(d.precision, ".")} {
		if n, err := strconv.Atoi(size); size != "" && (err != nil || n > maxWidth) {
			return "", invalid("a directive can be at most %d characters wide, found %s", maxWidth, size)
		}
	}
	flags := strings.Map(func(r rune) rune {
		if r == ',' || r == '(' {
			return -1
		}
		return r
	}, d.flags)
	switch verb := strings.ToLower(d.verb); {
	case verb == "s" || verb == "b":
		if verb == "b" && v.Kind() != value.KindBool {
			v = value.Bool(!v.IsNull())
		}
		written, err := textOf(c, v)
		if err != nil {
			return "", err
		}
		return d.cased(fmt.Sprintf("%"+flags+d.width+d.precision+"s", written)), nil
	case v.IsNull():
		return fmt.Sprintf("%"+d.width+"s", "null"), nil
	case (verb == "d" || verb == "x" || verb == "o" || verb == "c") && v.Kind() == value.KindInt:
		return d.grouped(fmt.Sprintf("%"+flags+d.width+verb, v.Int())), nil
	case (verb == "f" || verb == "e" || verb == "g") && v.Kind() == value.KindFloat:
		x := v.Float()
		if places, _ := strconv.Atoi(cmp.Or(strings.TrimPrefix(d.precision, "."), "6")); verb == "f" && x != 0 { // Java rounds the digits that it shows
			rounded, err := round.Eval(c, []value.Value{v, value.Int(int64(places)), value.String("HALF_UP")})
			if err != nil {
				return "", err
			}
			x = math.Copysign(rounded.Float(), x)
		}
		return d.grouped(fmt.Sprintf("%"+flags+d.width+d.precision+verb, x)), nil
	}
	return "", invalid("%%%s cannot format %s", d.verb, v.Kind())
}

// cased returns a text in upper case if the directive is.
func (d shape) cased(text string) string {
	if strings.ToUpper(d.verb) == d.verb {
		return strings.ToUpper(text)
	}
	return text
}

// grouped separates thousands if the directive says so.
func (d shape) grouped(number string) string {
	number = d.cased(number)
	if !strings.Contains(d.flags, ",") {
		return number
	}
	start := strings.IndexAny(number, "0123456789")
	if start < 0 { // NaN or an infinity
		return number
	}
	end := start + len(number[start:]) - len(strings.TrimLeft(number[start:], "0123456789"))
	return number[:start] + inGroups(number[start:end], 3) + number[end:]
}

// textBytes is the estimated size of a short text.
const textBytes = 32

// textOf returns a value as toString() does, and lists, maps, nodes and relationships as JSON.
func textOf(c *fn.Context, v value.Value) (string, error) {
	switch v.Kind() {
	case value.KindNull:
		return "null", nil
	case value.KindList, value.KindMap, value.KindBytes, value.KindNode, value.KindRelationship, value.KindPath, value.KindVector:
		return jsonOf(c, v)
	}
	written, err := toString.Eval(c, []value.Value{v})
	return written.Str(), err
}

var (
	toString, _ = fn.Lookup("toString")
	round, _    = fn.Lookup("round")
)
