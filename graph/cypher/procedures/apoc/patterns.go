package apoc

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

// patternFunctions take Java's regular expressions.
func patternFunctions() []*fn.Function {
	text := need("text", fn.Text)
	pattern := need("regex", fn.Text)
	replacement := need("replacement", fn.Text)
	return []*fn.Function{
		define("apoc.text.replace", "the text with all matches replaced. `$1` and `${name}` stand for a group", fn.Text, replaceMatches, text, pattern, replacement),
		define("apoc.text.regreplace", "the same as `apoc.text.replace()`", fn.Text, replaceMatches, text, pattern, replacement),
		define("apoc.text.split", "the parts between matches. A `limit` of 0 leaves out empty ones at the end", fn.List, splitMatches, text, pattern, strictly(or("limit", fn.Integer, value.Int(0)))),
		define("apoc.text.regexGroups", "for each match a list of the match and its groups", fn.List, regexGroups, may("text", fn.Text), may("regex", fn.Text)),
		define("apoc.text.regexGroupsByName", "for each match a map of the `group` that matched, and the `matches` of its named groups", fn.List, regexGroupsByName,
			may("text", fn.Text), may("regex", fn.Text)),
	}
}

// eachMatch calls visit for each match of an expression, with the names of its groups.
func eachMatch(c *fn.Context, text, expression string, visit func(m regex.Match, names []string) error) error {
	finder, err := c.Finder(expression)
	if errors.As(err, new(*regex.SyntaxError)) {
		return invalid("the regular expression %q is invalid: %v", expression, err.Error())
	} else if err != nil {
		return err
	}
	names := finder.GroupNames()
	for i, name := range names {
		if name != "" && slices.Contains(names[:i], name) {
			return invalid("the regular expression has two groups with the name %q", name)
		}
	}
	err = finder.EachWithin(text, c.Charge, func(m regex.Match) error {
		if err := c.Charge(matchBytes * len(m.Groups)); err != nil {
			return err
		}
		return visit(m, names)
	})
	if errors.Is(err, regex.ErrTime) {
		return invalid("%v", err)
	}
	return err
}

// matchBytes is the size of a group of a match.
const matchBytes = 64

func replaceMatches(c *fn.Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	replacement := args[2].Str()
	end := 0
	b := c.NewTextBuilder()
	err := eachMatch(c, text, args[1].Str(), func(m regex.Match, names []string) error {
		b.Add(text[end:m.Start])
		end = m.End
		return substitute(c, b, replacement, m.Groups, names)
	})
	if err != nil {
		return value.Null, err
	}
	b.Add(text[end:])
	return b.Value()
}

// substitute writes a replacement, in which $1 or ${name} stands for a group and a backslash makes the next character literal.
func substitute(c *fn.Context, b *fn.TextBuilder, replacement string, groups []regex.Group, names []string) error {
	for step := 0; ; step++ {
		if err := cmp.Or(b.Err(), c.Poll(step)); err != nil {
			return err
		}
		at := strings.IndexAny(replacement, `$\`)
		if at < 0 {
			b.Add(replacement)
			return b.Err()
		}
		b.Add(replacement[:at])
		rest := replacement[at+1:]
		if replacement[at] == '\\' {
			_, width := utf8.DecodeRuneInString(rest)
			b.Add(rest[:width])
			replacement = rest[width:]
			continue
		}
		if name, after, closed := strings.Cut(rest[:when(strings.HasPrefix(rest, "{"), len(rest), 0)], "}"); closed && len(name) > 1 && slices.Contains(names, name[1:]) {
			b.Add(groups[slices.Index(names, name[1:])].Text)
			replacement = after
			continue
		}
		digits := 1
		group, err := strconv.Atoi(rest[:min(1, len(rest))])
		if err != nil || group >= len(groups) {
			return invalid("the replacement %q names a group that the regular expression does not have", replacement)
		}
		for digits < min(len(rest), maxDigits) { // as many digits as there are groups
			longer, err := strconv.Atoi(rest[:digits+1])
			if err != nil || longer >= len(groups) {
				break
			}
			group, digits = longer, digits+1
		}
		b.Add(groups[group].Text)
		replacement = rest[digits:]
	}
}

func splitMatches(c *fn.Context, args []value.Value) (value.Value, error) {
	text := args[0].Str()
	limit := args[2].Int()
	end := 0
	out := items{context: c}
	err := eachMatch(c, text, args[1].Str(), func(m regex.Match, _ []string) error {
		if m.End == 0 || limit > 0 && int64(len(out.list)) >= limit-1 {
			return nil
		}
		part := text[end:m.Start]
		end = m.End
		return out.add(value.String(part))
	})
	if err == nil {
		err = out.add(value.String(text[end:]))
	}
	for last := len(out.list) - 1; limit == 0 && text != "" && last >= 0 && out.list[last].Str() == ""; last-- {
		out.list = out.list[:last]
	}
	return out.value(), err
}

func regexGroups(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return empty, nil
	}
	out := items{context: c}
	err := eachMatch(c, args[0].Str(), args[1].Str(), func(m regex.Match, _ []string) error {
		groups := make([]value.Value, len(m.Groups))
		for i, g := range m.Groups {
			if g.Found {
				groups[i] = value.String(g.Text)
			}
		}
		return out.add(value.List(groups))
	})
	return out.value(), err
}

func regexGroupsByName(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return empty, nil
	}
	out := items{context: c}
	err := eachMatch(c, args[0].Str(), args[1].Str(), func(m regex.Match, names []string) error {
		matches := entries{context: c}
		for i, g := range m.Groups {
			if g.Found && names[i] != "" {
				if err := matches.set(names[i], value.String(g.Text)); err != nil {
					return err
				}
			}
		}
		if err := c.Charge(3 * mapEntryBytes); err != nil {
			return err
		}
		return out.add(record("group", value.String(m.Groups[0].Text), "matches", matches.value()))
	})
	return out.value(), err
}
