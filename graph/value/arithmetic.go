package value

import (
	"errors"
	"fmt"
	"math"
	"strconv"
	"unsafe"
)

// Errors of arithmetic.
var (
	// ErrIntegerOverflow says that a result does not fit into 64 bits.
	ErrIntegerOverflow = errors.New("integer overflow")
	// ErrDivisionByZero says that an integer was divided by zero.
	ErrDivisionByZero = errors.New("division by zero")
)

// OperandError says that an operator is not defined for the kinds of its operands. For a sign, A is KindNull and B its
// operand; operators with two operands accept null, so A is never KindNull for them.
type OperandError struct {
	Operator string
	A, B     Kind
}

// Error implements error.
func (e *OperandError) Error() string {
	if e.A == KindNull {
		return fmt.Sprintf("cannot evaluate %s%s", e.Operator, e.B)
	}
	return fmt.Sprintf("cannot evaluate %s %s %s", e.A, e.Operator, e.B)
}

// Add is +, for numbers; strings, also with numbers; lists, also with a single item; temporal values and durations. If
// either operand is null, so is the result.
func Add(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.kind == KindInt && b.kind == KindInt:
		x := int64(a.number)
		y := int64(b.number)
		sum := x + y
		if (sum > x) != (y > 0) && y != 0 {
			return Null, ErrIntegerOverflow
		}
		return Int(sum), nil
	case a.isNumber() && b.isNumber():
		return Float(a.float() + b.float()), nil
	case a.kind == KindList || b.kind == KindList:
		joined := addLists(a, b)
		return joined, CheckShape(joined)
	case a.kind == KindString && b.kind == KindString:
		return addTexts(a.Str(), b.Str())
	case a.kind == KindString && b.joinsText(), b.kind == KindString && a.joinsText():
		return addTexts(plainText(a), plainText(b))
	}
	return addTemporal(a, b)
}

func addTexts(a, b string) (Value, error) {
	if err := CheckText(len(a) + len(b)); err != nil {
		return Null, err
	}
	return String(concat(a, b)), nil
}

// joinsText reports whether + can append the value to a string: a number, a boolean, a temporal value, a duration or a point.
func (v Value) joinsText() bool {
	return v.isNumber() || v.kind == KindBool || v.kind == KindPoint || v.kind >= KindDate && v.kind <= KindDuration
}

func plainText(v Value) string {
	switch v.kind {
	case KindString:
		return v.Str()
	case KindInt:
		return strconv.FormatInt(int64(v.number), 10)
	case KindFloat:
		return FormatFloat(v.Float())
	case KindBool:
		return strconv.FormatBool(v.Bool())
	case KindPoint:
		return v.Point().Cypher()
	}
	return FormatTemporal(v)
}

func addLists(a, b Value) Value {
	first := itemsOf(&a)
	second := itemsOf(&b)
	items := make([]Value, len(first)+len(second))
	moveAll(items, first)
	moveAll(items[len(first):], second)
	return List(items)
}

// itemsOf returns a list's items, or the value itself as the only item.
func itemsOf(v *Value) []Value {
	if v.kind == KindList {
		return v.List()
	}
	return unsafe.Slice(v, 1)
}

// Sub is -, for numbers, temporal values and durations.
func Sub(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.kind == KindInt && b.kind == KindInt:
		x := int64(a.number)
		y := int64(b.number)
		difference := x - y
		if (difference < x) != (y > 0) && y != 0 {
			return Null, ErrIntegerOverflow
		}
		return Int(difference), nil
	case a.isNumber() && b.isNumber():
		return Float(a.float() - b.float()), nil
	}
	return subTemporal(a, b)
}

// Mul is *, for numbers, and for a duration and a number.
func Mul(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.kind == KindInt && b.kind == KindInt:
		return mulInts(int64(a.number), int64(b.number))
	case a.isNumber() && b.isNumber():
		return Float(a.float() * b.float()), nil
	case a.kind == KindDuration && b.isNumber():
		return scaleDuration(a.Duration(), b, false)
	case b.kind == KindDuration && a.isNumber():
		return scaleDuration(b.Duration(), a, false)
	}
	return Null, &OperandError{"*", a.kind, b.kind}
}

func mulInts(x, y int64) (Value, error) {
	if x == 0 || y == 0 {
		return Int(0), nil
	}
	product := x * y
	if product/y != x || x == -1 && y == math.MinInt64 || y == -1 && x == math.MinInt64 {
		return Null, ErrIntegerOverflow
	}
	return Int(product), nil
}

// Div is /. Integers are truncated towards zero, other numbers give floats, and a duration can be divided by a number.
func Div(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.kind == KindInt && b.kind == KindInt:
		x := int64(a.number)
		y := int64(b.number)
		switch {
		case y == 0:
			return Null, ErrDivisionByZero
		case x == math.MinInt64 && y == -1:
			return Null, ErrIntegerOverflow
		}
		return Int(x / y), nil
	case a.isNumber() && b.isNumber():
		return Float(a.float() / b.float()), nil
	case a.kind == KindDuration && b.isNumber():
		return scaleDuration(a.Duration(), b, true)
	}
	return Null, &OperandError{"/", a.kind, b.kind}
}

// Mod is %. The remainder has the sign of the dividend.
func Mod(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.kind == KindInt && b.kind == KindInt:
		x := int64(a.number)
		y := int64(b.number)
		switch {
		case y == 0:
			return Null, ErrDivisionByZero
		case y == -1:
			return Int(0), nil
		}
		return Int(x % y), nil
	case a.isNumber() && b.isNumber():
		return Float(math.Mod(a.float(), b.float())), nil
	}
	return Null, &OperandError{"%", a.kind, b.kind}
}

// Pow is ^. The result is always a float.
func Pow(a, b Value) (Value, error) {
	switch {
	case a.kind == KindNull || b.kind == KindNull:
		return Null, nil
	case a.isNumber() && b.isNumber():
		return Float(math.Pow(a.float(), b.float())), nil
	}
	return Null, &OperandError{"^", a.kind, b.kind}
}

// Neg is the negative sign.
func Neg(a Value) (Value, error) {
	switch a.kind {
	case KindNull:
		return Null, nil
	case KindInt:
		if int64(a.number) == math.MinInt64 {
			return Null, ErrIntegerOverflow
		}
		return Int(-int64(a.number)), nil
	case KindFloat:
		return Float(-a.Float()), nil
	case KindDuration:
		return scaleDuration(a.Duration(), Int(-1), false)
	}
	return Null, &OperandError{"-", KindNull, a.kind}
}

// float returns a number as a float. The caller has checked the kind.
func (v Value) float() float64 {
	f, _ := v.Number()
	return f
}
