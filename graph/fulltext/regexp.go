package fulltext

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strings"

	"github.com/hivellm/nexus/graph/internal/regexcost"
)

// maxRegexpSize bounds a regular expression with its counted repetitions written out.
const maxRegexpSize = 50_000

// regexpPattern returns the pattern of a regular expression. Go's expressions run in linear time; what Lucene writes
// otherwise is translated or refused.
func (p *parser) regexpPattern(t token) (pattern, error) {
	t.text = p.analyzer.form(t.text) // as Lucene does, even to the letters of escapes
	text, err := translateRegexp(t)
	if err != nil {
		return pattern{}, err
	}
	if err := regexcost.ReserveParse(text, p.charge); err != nil {
		return pattern{}, regexpError(t, err)
	}
	free, err := regexcost.Compile("(?s:"+text+")", maxRegexpSize, p.charge)
	if err != nil {
		return pattern{}, regexpError(t, err)
	}
	prefix, _ := free.LiteralPrefix()
	whole, err := regexcost.Compile("^"+free.String()+"$", 2*maxRegexpSize, p.charge)
	if err != nil {
		return pattern{}, regexpError(t, err)
	}
	return pattern{prefix, func(word []byte, m *meter) (bool, bool) {
		if !hasPrefix(word, prefix) {
			return false, false
		}
		if whole.Quick(len(word)) {
			return m.spend(len(word)*whole.Size) && whole.Match(word), true
		}
		matches, _ := whole.Matches(string(word), func(bytes int) error { m.take(bytes); return m.err })
		return matches, true
	}}, nil
}

// regexpError gives a mistake in a regular expression its position.
func regexpError(t token, err error) error {
	var wrong *syntax.Error
	switch {
	case errors.As(err, &wrong):
		return fail(t, "the regular expression is wrong: %s: `%.100s`", wrong.Code, wrong.Expr)
	case errors.Is(err, regexcost.ErrTooComplex):
		return fail(t, "the regular expression is %v", err)
	}
	return err
}

// translateRegexp writes a regular expression of Lucene in Go's syntax.
func translateRegexp(t token) (string, error) {
	var out strings.Builder
	escaped := false
	inClass := false
	quoted := false
	for i, r := range []rune(t.text) {
		switch {
		case quoted && r != '"':
			out.WriteString(regexp.QuoteMeta(string(r)))
		case escaped:
			escaped = false
			if strings.ContainsRune("dDsSwW", r) {
				out.WriteString(`\` + string(r))
			} else {
				out.WriteString(regexp.QuoteMeta(string(r)))
			}
		case r == '\\':
			escaped = true
		case r == '[' || r == ']':
			inClass = r == '['
			out.WriteRune(r)
		case inClass:
			out.WriteRune(r)
		case r == '"':
			quoted = !quoted
		case r == '^' || r == '$':
			out.WriteString(`\` + string(r))
		case strings.ContainsRune("~&<>@#", r):
			return "", &QueryError{t.at + i + 2, "the operator " + string(r) + ` of regular expressions is not supported; write \` + string(r) + " for the character"}
		default:
			out.WriteRune(r)
		}
	}
	return out.String(), nil
}
