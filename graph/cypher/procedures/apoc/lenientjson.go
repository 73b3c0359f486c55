package apoc

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// strictJSON rewrites what APOC's reader takes beyond JSON: keys without quotes, single quotes, comments, and a backslash before
// any character. Everything else stays as it is, for the parser to judge.
func strictJSON(c *fn.Context, text string) (string, error) {
	b := c.NewTextBuilder()
	for step := 0; text != ""; step++ {
		if err := cmp.Or(b.Err(), c.Poll(step)); err != nil {
			return "", err
		}
		switch word := len(text) - len(strings.TrimLeftFunc(text, inBareKey)); {
		case text[0] == '"' || text[0] == '\'':
			text = requote(b, text)
		case strings.HasPrefix(text, "//"):
			_, text, _ = strings.Cut(text, "\n")
			b.Add(" ")
		case strings.HasPrefix(text, "/*"):
			_, rest, closed := strings.Cut(text[2:], "*/")
			if !closed {
				return "", invalid("a comment in the JSON text has no end")
			}
			text = rest
			b.Add(" ")
		case word > 0 && strings.HasPrefix(strings.TrimLeft(text[word:], " \t\r\n"), ":"):
			b.Add(`"`)
			b.Add(text[:word])
			b.Add(`"`)
			text = text[word:]
		default:
			b.Add(text[:max(word, 1)])
			text = text[max(word, 1):]
		}
	}
	return b.Text()
}

func inBareKey(r rune) bool { return inWord(r) || strings.ContainsRune("_$@#*+-", r) }

// requote writes the string at the start of a text in double quotes, and returns the rest.
func requote(b *fn.TextBuilder, text string) string {
	quote := rune(text[0])
	b.Add(`"`)
	for text = text[1:]; text != "" && b.Err() == nil; {
		r, size := utf8.DecodeRuneInString(text)
		text = text[size:]
		switch {
		case r == quote:
			b.Add(`"`)
			return text
		case r == '"':
			b.Add(`\`)
		case r == '\\' && text != "":
			r, size = utf8.DecodeRuneInString(text)
			text = text[size:]
			if strings.ContainsRune(`"\/bfnrtu`, r) {
				b.Add(`\`)
			}
		}
		b.AddRune(r)
	}
	return text
}
