package regex

import (
	"errors"
	"fmt"
	"regexp/syntax"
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
	back   *backtracker       // nil if linear is set
}

// Compile is CompileWithin without a budget.
func Compile(expression string) (*Pattern, error) { return CompileWithin(expression, free) }

func free(int) error { return nil }

// CompileWithin compiles an expression. charge is told of memory before it is taken. Errors are *SyntaxError, or come from
// charge.
func CompileWithin(expression string, charge func(bytes int) error) (*Pattern, error) {
	translated, java, err := prepare(expression, charge)
	if err != nil {
		return nil, err
	}
	if !java {
		if linear, err := compileLinear(`^(?:`+expression+`)$`, charge); linear != nil || err != nil {
			return &Pattern{linear: linear}, err
		}
	}
	back, err := compileBacktracker(`\A(?:`+translated+`)\z`, charge)
	return &Pattern{back: back}, err
}

// prepare charges for parsing an expression, and translates it.
func prepare(expression string, charge func(int) error) (translated string, java bool, err error) {
	if len(expression) > MaxExpression {
		return "", false, &SyntaxError{fmt.Errorf("longer than %d bytes", MaxExpression)}
	}
	if err := regexcost.ReserveParse(expression, charge); err != nil {
		return "", false, invalidIfComplex(err)
	}
	if translated, java, err = translate(expression); err != nil {
		return "", false, &SyntaxError{err}
	}
	return translated, java, nil
}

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
	if p.back != nil {
		return p.back.matches(text, charge)
	}
	return p.linear.Matches(text, charge)
}
