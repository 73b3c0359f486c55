package fn

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/graph/value"
)

// The types of runtime error, as openCypher names them.
const (
	TypeError       = "TypeError"
	ArgumentError   = "ArgumentError"
	ArithmeticError = "ArithmeticError"
	EntityNotFound  = "EntityNotFound"
)

// The details of runtime errors, as openCypher names them.
const (
	InvalidArgumentValue = "InvalidArgumentValue"
	InvalidArgumentType  = "InvalidArgumentType"
	NumberOutOfRange     = "NumberOutOfRange"
	IntegerOverflow      = "IntegerOverflow"
	DeletedEntityAccess  = "DeletedEntityAccess"
)

// Error is a runtime error of a function. The executor adds its position in the query.
type Error struct {
	// Type is openCypher's type, such as "TypeError"; Detail its detail, such as "InvalidArgumentValue".
	Type, Detail string
	// Message is for people.
	Message string
	// Condition is the name of an apierror.Condition without arguments, or "".
	Condition string
}

// Error returns type, detail and message in one line.
func (e *Error) Error() string { return e.Type + " (" + e.Detail + "): " + e.Message }

func fault(typ, detail, format string, args ...any) error {
	return &Error{Type: typ, Detail: detail, Message: fmt.Sprintf(format, args...)}
}

func outOfRange(format string, args ...any) error {
	return fault(ArgumentError, NumberOutOfRange, format, args...)
}

func overflow(name string) error {
	return fault(ArithmeticError, IntegerOverflow, "the result of %s() does not fit in a 64-bit integer", name)
}

// wrongType is the error for an argument of a type that the function does not accept.
func wrongType(f *Function, p Param, v value.Value) error {
	typ, detail := TypeError, InvalidArgumentValue
	if f.TypesAtRuntime {
		typ, detail = ArgumentError, InvalidArgumentType
	}
	return fault(typ, detail, "%s() expects %s for %s, found %s", f.Name, p.Types, p.Name, v.Kind())
}

// arithmetic converts an error of value's arithmetic into an *Error.
func arithmetic(name string, err error) error {
	if errors.Is(err, value.ErrIntegerOverflow) {
		return overflow(name)
	}
	return fault(ArgumentError, InvalidArgumentValue, "%s(): %v", name, err)
}
