package exec

import (
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

// All tenants share the cache of programs. So a program holds compiled regular expressions only in proportion to its text, and
// leaves the others to its runs.
const heldRegexBytes, heldRegexBytesPerByte = 128 << 10, 400

var errNotHeld = errors.New("the program holds no more regular expressions")

// heldPattern compiles a literal pattern for all runs. It returns nil if the pattern is none, is invalid or is too large.
func (c *compiler) heldPattern(e ast.Expr) *regex.Pattern {
	literal, ok := e.(*ast.StringLiteral)
	if !ok {
		return nil
	}
	before := c.regexBytes
	pattern, err := regex.CompileWithin(literal.Value, func(bytes int) error {
		c.regexBytes += bytes
		if c.regexBytes > heldRegexBytes+heldRegexBytesPerByte*min(len(c.query.Text), regex.MaxExpression/8) {
			return errNotHeld
		}
		return nil
	})
	if err != nil {
		return nil
	}
	c.program.regexBytes += c.regexBytes - before
	return pattern
}

// matches compiles =~, which must match the whole string.
func (c *compiler) matches(x *ast.Binary) eval {
	left := c.expr(x.Left)
	right := c.expr(x.Right)
	held := c.heldPattern(x.Right)
	return func(r *run) (value.Value, error) {
		before := r.built
		a, err := left(r)
		if err != nil {
			return value.Null, err
		}
		b, err := right(r)
		if err != nil || a.Kind() != value.KindString || b.Kind() != value.KindString {
			return value.Null, err
		}
		pattern := held
		if pattern == nil {
			if pattern, err = r.fn.Pattern(b.Str()); err != nil {
				return value.Null, regexError(x.Right, err)
			}
		}
		matched, err := pattern.MatchWithin(a.Str(), r.fn.Charge)
		if err != nil {
			return value.Null, regexError(x.Right, err)
		}
		r.built = before
		return value.Bool(matched), nil
	}
}

func regexError(at ast.Node, err error) error {
	switch {
	case errors.As(err, new(*regex.SyntaxError)):
		return ast.WithCondition(fail(at, "ArgumentError", "InvalidArgumentValue", "invalid regular expression: %v", err), apierror.NewCondition(apierror.ConditionInvalidRegex))
	case errors.Is(err, regex.ErrTime):
		return fail(at, "ArgumentError", "InvalidArgumentValue", "%v", err)
	}
	return err
}
