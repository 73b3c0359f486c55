package fn

import (
	"github.com/hivellm/nexus/graph/cypher/regex"
)

// maxKeptRegexBytes bounds the compiled regular expressions that are kept for the next call, besides the last one.
const maxKeptRegexBytes = 1 << 20

// regexCache keeps the last compiled expressions, since each row often has the same.
type regexCache[T any] struct {
	kept  map[string]*T
	bytes int
}

func (k *regexCache[T]) get(c *Context, expression string, compile func(string, func(int) error) (*T, error)) (*T, error) {
	if known := k.kept[expression]; known != nil {
		return known, nil
	}
	size := grownBytes
	made, err := compile(expression, func(bytes int) error {
		size += bytes
		return c.Charge(bytes)
	})
	if err != nil {
		return nil, err
	}
	if k.kept == nil || k.bytes > maxKeptRegexBytes {
		k.kept = map[string]*T{}
		k.bytes = 0
	}
	k.kept[expression] = made
	k.bytes += size
	return made, nil
}

// Finder compiles a regular expression to search for, within the budget. A mistake in it is a *regex.SyntaxError.
func (c *Context) Finder(expression string) (*regex.Finder, error) {
	return c.finders.get(c, expression, regex.CompileFinderWithin)
}

// Pattern is Finder for an expression that must match a whole string.
func (c *Context) Pattern(expression string) (*regex.Pattern, error) {
	return c.patterns.get(c, expression, regex.CompileWithin)
}
