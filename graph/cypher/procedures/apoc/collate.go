package apoc

import (
	"bytes"
	"strings"

	"golang.org/x/text/collate"
	"golang.org/x/text/language"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxCollated is how many bytes of a string are compared by the rules of a language. Beyond them, code points decide.
	maxCollated = 1 << 10
	// collationBytes is the estimated memory for computing and keeping the sort key of one byte.
	collationBytes = 64
)

// sortText sorts strings as a dictionary does: by letters first, then by accents, then by case.
func sortText(c *fn.Context, args []value.Value) (value.Value, error) {
	s := settings{m: args[1].Map()}
	tag := language.English
	if locale := strings.TrimSpace(s.text("locale")); locale != "" {
		var err error
		if tag, err = language.Parse(locale[:min(len(locale), maxShown)]); err != nil {
			return value.Null, invalid("the locale %q is not a language tag such as 'de' or 'sv-SE'", locale)
		}
	}
	if s.err != nil {
		return value.Null, s.err
	}
	list := args[0].List()
	collator := collate.New(tag)
	var buffer collate.Buffer
	keyed, err := c.ListOf(len(list), func(i int) (value.Value, error) {
		key := value.Null
		if list[i].Kind() == value.KindString {
			text := list[i].Str()[:min(len(list[i].Str()), maxCollated)]
			if err := c.Charge(collationBytes * len(text)); err != nil {
				return value.Null, err
			}
			buffer.Reset()
			key = value.Bytes(append([]byte{}, collator.KeyFromString(&buffer, text)...))
		}
		return value.List([]value.Value{key, list[i]}), c.Charge(pairBytes)
	})
	if err == nil {
		keyed, err = sortedBy(c, keyed.List(), compareCollated)
	}
	if err != nil {
		return value.Null, err
	}
	return c.ListOf(len(list), func(i int) (value.Value, error) { return keyed.List()[i].List()[1], nil })
}

// compareCollated orders pairs of a sort key and an item. What is no string has no key, and comes last.
func compareCollated(a, b value.Value) int {
	first := a.List()[0]
	second := b.List()[0]
	order := value.Compare(first, second)
	if !first.IsNull() && !second.IsNull() {
		order = bytes.Compare(first.Bytes(), second.Bytes())
	}
	if order == 0 {
		return value.Compare(a.List()[1], b.List()[1])
	}
	return order
}
