package fn

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/graph/value"
)

var normalForms = map[string]norm.Form{"NFC": norm.NFC, "NFD": norm.NFD, "NFKC": norm.NFKC, "NFKD": norm.NFKD}

// normalizedPiece is how many bytes are normalized between two looks at the budget.
const normalizedPiece = 4096

func normalizeFunctions() []*Function {
	return []*Function{define("normalize", Text, params(Param{"text", Text}, Param{"normalForm", Text}), normalize, optional(1))}
}

func normalize(c *Context, args []value.Value) (value.Value, error) {
	form := "NFC"
	if len(args) == 2 {
		form = args[1].Str()
	}
	text, err := Normalized(c, args[0].Str(), form)
	return value.String(text), err
}

// Normalized returns a text in the Unicode normal form with a name.
func Normalized(c *Context, text, name string) (string, error) {
	form, known := normalForms[strings.ToUpper(name[:min(len(name), maxModeBytes)])]
	if !known {
		return "", fault(ArgumentError, InvalidArgumentValue, "the normal form must be NFC, NFD, NFKC or NFKD")
	}
	var out []byte
	for text != "" {
		end := min(len(text), normalizedPiece)
		before := len(out)
		for end < len(text) && !utf8.RuneStart(text[end]) {
			end++
		}
		out = form.AppendString(out, text[:end])
		text = text[end:]
		if len(out) > value.MaxTextBytes {
			return "", outOfRange("the normalized string is longer than %d bytes", value.MaxTextBytes)
		}
		if err := c.Charge(2 * max(0, len(out)-before)); err != nil {
			return "", err
		}
	}
	return string(out), nil
}
