package library

import (
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

// borrowing holds the functions of Cypher itself whose code is in package apoc.
var borrowing = []*fn.Function{
	fn.New(fn.Function{
		Name: "format", MinArgs: 1, MaxArgs: 2, Result: fn.Text,
		Params: []fn.Param{{Name: "value", Types: fn.Temporal | fn.Duration}, {Name: "pattern", Types: fn.Text}},
	}, apoc.Format),
	fn.New(fn.Function{
		Name: "string.regexReplace", MinArgs: 3, MaxArgs: 3, Result: fn.Text,
		Params: []fn.Param{{Name: "text", Types: fn.Text}, {Name: "regex", Types: fn.Text}, {Name: "replacement", Types: fn.Text}},
	}, regexReplace),
}

var replaceMatches, _ = apoc.Lookup("apoc.text.replace")

// regexReplace reports an invalid expression as =~ does. The context keeps the compiled one.
func regexReplace(c *fn.Context, args []value.Value) (value.Value, error) {
	if _, err := c.Finder(args[1].Str()); errors.As(err, new(*regex.SyntaxError)) {
		return value.Null, &fn.Error{
			Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: "invalid regular expression: " + err.Error(), Condition: apierror.ConditionInvalidRegex,
		}
	} else if err != nil {
		return value.Null, err
	}
	return replaceMatches.Eval(c, args)
}
