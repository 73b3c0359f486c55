package fn

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

func trimFunctions() []*Function {
	all := params(Param{"text", Text}, Param{"characters", Text})
	return []*Function{
		define("trim", Text, all, trimmer(true, true), optional(1)),
		define("btrim", Text, all, trimmer(true, true), optional(1)),
		define("ltrim", Text, all, trimmer(true, false), optional(1)),
		define("rtrim", Text, all, trimmer(false, true), optional(1)),
	}
}

// trimmer returns the body of a function that removes white space, or the given characters, from one or both ends.
func trimmer(begin, end bool) Body {
	return func(c *Context, args []value.Value) (value.Value, error) {
		text := args[0].Str()
		drop := isJavaSpace
		if len(args) == 2 {
			among, err := c.among(args[1].Str())
			if err != nil {
				return value.Null, err
			}
			drop = among
		}
		for i := 0; begin && text != ""; i++ {
			r, width := utf8.DecodeRuneInString(text)
			if !drop(r) {
				break
			}
			text = text[width:]
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
		}
		for i := 0; end && text != ""; i++ {
			r, width := utf8.DecodeLastRuneInString(text)
			if !drop(r) {
				break
			}
			text = text[:len(text)-width]
			if err := c.Poll(i); err != nil {
				return value.Null, err
			}
		}
		return value.String(text), nil
	}
}

// isJavaSpace is white space for Java: no-break spaces are not, and the separators of ASCII are.
func isJavaSpace(r rune) bool {
	return r >= 0x1c && r <= 0x1f || unicode.IsSpace(r) && !strings.ContainsRune("\u0085\u00a0\u2007\u202f", r)
}

// fewCharacters is up to how many bytes the given characters are searched one by one instead of in a set.
const fewCharacters = 64

// among returns a function that reports whether a character is one of the given ones.
func (c *Context) among(characters string) (func(rune) bool, error) {
	if len(characters) <= fewCharacters {
		return func(r rune) bool { return strings.ContainsRune(characters, r) }, nil
	}
	if err := c.Charge((unicode.MaxRune + 1) / 8); err != nil {
		return nil, err
	}
	set := make([]byte, (unicode.MaxRune+1)/8)
	steps := 0
	for _, r := range characters {
		set[r/8] |= 1 << (r % 8)
		if err := c.Poll(steps); err != nil {
			return nil, err
		}
		steps++
	}
	return func(r rune) bool { return set[r/8]&(1<<(r%8)) != 0 }, nil
}
