package fn

import (
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// stringNamespace returns the functions string.…, apart from string.regexReplace, which is in package library.
func stringNamespace() []*Function {
	return []*Function{
		define("string.indexOf", Integer, params(Param{"text", Text}, Param{"search", Text}), indexOfText),
		define("string.join", Text, params(Param{"list", List}, Param{"delimiter", Text}), joinTexts),
	}
}

func indexOfText(c *Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	at := strings.Index(text, args[1].Str())
	if at > 0 {
		at = utf8.RuneCountInString(text[:at])
	}
	return value.Int(int64(at)), c.Worked(args[0])
}

// joinTexts leaves out the items that are null.
func joinTexts(c *Context, args []value.Value) (value.Value, error) {
	b := c.NewTextBuilder()
	delimiter := ""
	for i := 0; i < args[0].Len() && b.Err() == nil; i++ {
		if err := c.Poll(i); err != nil {
			return value.Null, err
		}
		switch item := args[0].Item(i); item.Kind() {
		case value.KindNull:
		case value.KindString:
			b.Add(delimiter)
			b.Add(item.Str())
			delimiter = args[1].Str()
		default:
			return value.Null, fault(TypeError, InvalidArgumentValue, "string.join() expects STRING items, found %s: convert them with toStringList()", item.Kind())
		}
	}
	return b.Value()
}
