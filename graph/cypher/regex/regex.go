package regex

import (
	"errors"
	"fmt"
	"regexp/syntax"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/internal/regexcost"
)

// MatchTime is the time limit of a match that needs backtracking.
const MatchTime = 500 * time.Millisecond

// MaxExpression is the maximum length of an expression in bytes. It is limited because compiling cannot be interrupted.
const MaxExpression = 128 << 10

// maxSize bounds an expression with its counted repetitions written out, for the same reason.
const maxSize = 2 * MaxExpression

// ErrTime is the error of a match that reached MatchTime, or the most that it may remember for backtracking.
var ErrTime = errors.New("the regular expression took too long to match")

// SyntaxError says that an expression is invalid, or too large.
type SyntaxError struct{ Err error }

// Error implements error.
func (e *SyntaxError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *SyntaxError) Unwrap() error { return e.Err }

// Pattern is a compiled expression. It is safe for concurrent use.
type Pattern struct {
	linear *regexcost.Program // nil if the expression needs backtracking
	back   *backtracker       // nil if linear serves all texts
}

// isOneLine reports whether translation.oneLine serves a text.
func isOneLine(text string) bool { return text != "" && !strings.ContainsAny(text, lineEnds) }

// Compile is CompileWithin without a budget.
func Compile(expression string) (*Pattern, error) { return CompileWithin(expression, free) }

func free(int) error { return nil }

// CompileWithin compiles an expression. charge is told of memory before it is taken. Errors are *SyntaxError, or come from
// charge.
func CompileWithin(expression string, charge func(bytes int) error) (*Pattern, error) {
	t, err := prepare(expression, true, charge)
	if err != nil {
		return nil, err
	}
	p := &Pattern{}
	if !t.backtracks {
		p.linear, err = compileLinear(`^(?:`+t.oneLine+`)$`, charge)
	}
	if err == nil && (p.linear == nil || t.oneLine != t.exact) {
		p.back, err = compileBacktracker(`\A(?:`+t.exact+`)\z`, charge)
	}
	return p, err
}

// prepare translates an expression, and charges for that and for parsing the translation.
func prepare(expression string, whole bool, charge func(int) error) (t translation, err error) {
	if len(expression) > MaxExpression {
		return t, &SyntaxError{fmt.Errorf("longer than %d bytes", MaxExpression)}
	}
	if err := charge(translationBytes * len(expression)); err != nil {
		return t, err
	}
	if t, err = translate(expression, flags{}, whole); err != nil {
		return t, &SyntaxError{err}
	}
	return t, invalidIfComplex(regexcost.ReserveParse(t.oneLine, charge))
}

// translationBytes is the memory of translating one byte.
const translationBytes = 64

// compileLinear returns nil without an error if Go's engine cannot read the expression.
func compileLinear(expression string, charge func(int) error) (*regexcost.Program, error) {
	program, err := regexcost.Compile(expression, maxSize, charge)
	if errors.As(err, new(*syntax.Error)) {
		return nil, nil
	}
	return program, invalidIfComplex(err)
}

func invalidIfComplex(err error) error {
	if errors.Is(err, regexcost.ErrTooComplex) {
		return &SyntaxError{err}
	}
	return err
}

// Match is MatchWithin for a caller that counts no memory.
func (p *Pattern) Match(text string, check func() error) (bool, error) {
	return p.MatchWithin(text, func(int) error { return check() })
}

// MatchWithin reports whether the whole text matches. charge is told of memory before it is taken, and is called with 0
// during a long match; its error ends the match.
func (p *Pattern) MatchWithin(text string, charge func(bytes int) error) (matched bool, err error) {
	if p.back != nil && (p.linear == nil || !isOneLine(text)) {
		return p.back.matches(text, charge)
	}
	return p.linear.Matches(text, charge)
}
