package apoc

import (
	"encoding/base64"
	"fmt"
	"math"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func encodingFunctions() []*fn.Function {
	text := need("text", fn.Text)
	return []*fn.Function{
		define("apoc.text.base64Encode", "the text in base64", fn.Text, encode(base64.StdEncoding.EncodeToString), text),
		define("apoc.text.base64Decode", "the text that was encoded in base64", fn.Text, decode(unpadded(base64.RawStdEncoding)), text),
		define("apoc.text.base64UrlEncode", "the text in the base64 of URLs", fn.Text, encode(base64.URLEncoding.EncodeToString), text),
		define("apoc.text.base64UrlDecode", "the text that was encoded in the base64 of URLs", fn.Text, decode(unpadded(base64.RawURLEncoding)), text),
		define("apoc.text.urlencode", "the text as a part of a URL", fn.Text, encode(func(b []byte) string { return asJavaEncodes.Replace(url.QueryEscape(string(b))) }), text),
		define("apoc.text.urldecode", "the text that was a part of a URL", fn.Text, decode(func(s string) ([]byte, error) {
			plain, err := url.QueryUnescape(s)
			return []byte(plain), err
		}), text),
		define("apoc.text.hexValue", "the number in 4, 8 or 16 hexadecimal digits", fn.Text, func(_ *fn.Context, args []value.Value) (value.Value, error) {
			switch n := args[0].Int(); {
			case n > math.MaxUint32 || n < math.MinInt32:
				return value.String(fmt.Sprintf("%016X", uint64(n))), nil
			case n > math.MaxUint16 || n < 0:
				return value.String(fmt.Sprintf("%08X", uint32(n))), nil
			default:
				return value.String(fmt.Sprintf("%04X", n)), nil
			}
		}, need("value", fn.Integer)),
	}
}

var asJavaEncodes = strings.NewReplacer("~", "%7E", "%2A", "*")

// unpadded returns a decoder for which the padding is optional.
func unpadded(e *base64.Encoding) func(string) ([]byte, error) {
	return func(text string) ([]byte, error) { return e.DecodeString(strings.TrimRight(text, "=\r\n")) }
}

// encode returns the body of a function that writes a text in another form.
func encode(form func([]byte) string) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if err := c.Charge(4 * len(args[0].Str())); err != nil {
			return value.Null, err
		}
		text := form([]byte(args[0].Str()))
		return value.String(text), value.CheckText(len(text))
	}
}

// decode returns the body of a function that reads what encode wrote.
func decode(form func(string) ([]byte, error)) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if err := c.Charge(4 * len(args[0].Str())); err != nil {
			return value.Null, err
		}
		plain, err := form(args[0].Str())
		if err != nil {
			return value.Null, invalid("the text cannot be decoded: %v", err.Error())
		}
		if !utf8.Valid(plain) {
			return value.Null, invalid("what was encoded is not a text in UTF-8")
		}
		return value.String(string(plain)), nil
	}
}
