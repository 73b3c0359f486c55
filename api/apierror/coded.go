package apierror

import (
	"context"
	"errors"
	"fmt"
)

// Coded is an error with data that says what clients see of it.
type Coded interface {
	error
	// APIError returns a new Error.
	APIError() *Error
}

// sentinel is an error without data whose code holds whatever wraps it.
type sentinel struct {
	error
	code      Code
	condition *Condition
}

// Sentinel returns an error to compare with errors.Is. Clients see its code and its own text, whatever wraps it.
func Sentinel(code Code, format string, args ...any) error {
	return ConditionSentinel(code, nil, format, args...)
}

// ConditionSentinel is Sentinel for an error with a condition.
func ConditionSentinel(code Code, condition *Condition, format string, args ...any) error {
	return &sentinel{fmt.Errorf(format, args...), code, condition}
}

// decisiveSentinel returns the outermost sentinel in an error, or nil. An unknown outcome must never be reported as anything else, so it
// takes precedence.
func decisiveSentinel(err error) (decisive *sentinel) {
	visit(err, func(err error) bool {
		if s, ok := err.(*sentinel); ok && (decisive == nil || s.code == UnknownOutcome) {
			decisive = s
		}
		return decisive == nil || decisive.code != UnknownOutcome
	})
	return decisive
}

// defined is an error without data that has a function for what clients see.
type defined struct {
	error
	explain func(own, whole error) *Error
}

// Unwrap returns the error that has the text.
func (d *defined) Unwrap() error { return d.error }

// Define returns an error to compare with errors.Is, with the text of own. explain gets own, and the whole error that wraps it. Unlike
// a Sentinel, it gives way to a Coded error that wraps it.
func Define(own error, explain func(own, whole error) *Error) error { return &defined{own, explain} }

// Overload defines an error that says that a resource of the node, such as its memory, is used up for the moment.
func Overload(resource, format string, args ...any) error {
	return Define(fmt.Errorf(format, args...), func(own, _ error) *Error { return New(Overloaded, "%s: %s", resource, own.Error()) })
}

// Of returns what clients see of the outermost Coded or defined error in err, or of the end of a context. It returns nil for others.
func Of(err error) (found *Error) {
	visit(err, func(one error) bool {
		switch one := one.(type) {
		case Coded:
			found = one.APIError()
		case *defined:
			found = one.explain(one.error, err)
		}
		return found == nil
	})
	switch {
	case found != nil:
		return found
	case errors.Is(err, context.DeadlineExceeded):
		return TimedOut()
	case errors.Is(err, context.Canceled):
		return New(QueryLimitExceeded, "The query was cancelled")
	}
	return nil
}

// visit calls a function with an error and those that it wraps, in the order of errors.Is, until that returns false.
func visit(err error, next func(error) bool) bool {
	if err == nil {
		return true
	}
	if !next(err) {
		return false
	}
	switch err := err.(type) {
	case interface{ Unwrap() error }:
		return visit(err.Unwrap(), next)
	case interface{ Unwrap() []error }:
		for _, wrapped := range err.Unwrap() {
			if !visit(wrapped, next) {
				return false
			}
		}
	}
	return true
}
