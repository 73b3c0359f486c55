package cypher

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/exec"
)

// The types of error, as openCypher names them.
const (
	SyntaxError      = ast.SyntaxError
	SemanticError    = ast.SemanticError
	TypeError        = ast.TypeError
	ProcedureError   = ast.ProcedureError
	ParameterMissing = "ParameterMissing"
	ArgumentError    = "ArgumentError"
	ArithmeticError  = "ArithmeticError"
	EntityNotFound   = "EntityNotFound"
	// ConstraintValidationFailed has the value that openCypher defines.
	ConstraintValidationFailed = "ConstraintVerificationFailed"
)

// Details that callers branch on.
const (
	// DetailAlreadyExists: an index or constraint already exists.
	DetailAlreadyExists = "AlreadyExists"
	// DetailUnsupported: the message names a feature that is not supported.
	DetailUnsupported = "UnsupportedFeature"
)

// The phases of an error.
const (
	PhaseCompile = ast.PhaseCompile
	PhaseRuntime = ast.PhaseRuntime
)

// Error is a compile-time or runtime error with openCypher's type, phase and detail.
type Error struct {
	Type   string
	Phase  string
	Detail string
	// Message is for people. Hint is empty or one line of advice.
	Message string
	Hint    string
	// Offset is in bytes from 0. Line and Column count from 1 and are 0 if the position is unknown.
	Offset int
	Line   int
	Column int
	// Condition is nil if type and detail say all. It is not stored with the outcome of a write.
	Condition *apierror.Condition `msgpack:"-"`
}

// Error returns type, detail, message and position in one line.
func (e *Error) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s (%s): %s", e.Type, e.Detail, e.Message)
	if e.Line > 0 {
		fmt.Fprintf(&b, " (line %d, column %d)", e.Line, e.Column)
	}
	return b.String()
}

// errorCodes maps openCypher's error types to codes; all others are apierror.QuerySemantic.
var errorCodes = map[string]apierror.Code{
	SyntaxError:                apierror.QuerySyntax,
	TypeError:                  apierror.QueryType,
	ParameterMissing:           apierror.ParameterMissing,
	ConstraintValidationFailed: apierror.ConstraintViolation,
}

// APIError implements apierror.Coded.
func (e *Error) APIError() *apierror.Error {
	code, ok := errorCodes[e.Type]
	if !ok {
		code = apierror.QuerySemantic
	}
	if e.Detail == DetailAlreadyExists {
		code = apierror.AlreadyExists
	}
	out := &apierror.Error{
		Code: code, Detail: e.Message, Hint: e.Hint,
		Cypher: &apierror.CypherError{Type: e.Type, Phase: e.Phase, Detail: e.Detail}, More: apierror.More{Condition: e.Condition},
	}
	if line, column, ok := e.Position(); ok {
		out.Position = &apierror.Position{Line: line, Column: column, Offset: e.Offset}
	}
	return out
}

// Position returns the line and column, from 1 and in characters, or false if the position is unknown.
func (e *Error) Position() (line, column int, ok bool) { return e.Line, e.Column, e.Line > 0 }

// Caret returns the line of text with the error and a caret that points at it.
func (e *Error) Caret(text string) string { return (&ast.Error{Offset: e.Offset}).Caret(text) }

// LimitError is the error of a query that reached a limit: "time", "rows" or "memory", with the limit's value.
type LimitError = exec.LimitError

// convertError converts an error of the inner packages to an *Error.
func convertError(err error) error {
	var inner *ast.Error
	if !errors.As(err, &inner) {
		return err
	}
	detail := inner.Detail
	if detail == "Unsupported" {
		detail = DetailUnsupported
	}
	return &Error{
		Type: inner.Type, Phase: inner.Phase, Detail: detail, Message: inner.Message, Hint: inner.Hint,
		Offset: inner.Offset, Line: inner.Line, Column: inner.Column, Condition: inner.Condition,
	}
}
