package ast

// Operator is the operator of a Unary, Binary or Chain expression.
type Operator uint8

// The operators.
const (
	OpOr Operator = iota
	OpXor
	OpAnd
	OpNot
	OpEqual
	OpNotEqual
	OpLess
	OpLessEqual
	OpGreater
	OpGreaterEqual
	OpIn
	OpStartsWith
	OpEndsWith
	OpContains
	OpMatches
	OpAdd
	OpSubtract
	OpMultiply
	OpDivide
	OpModulo
	OpPower
	OpConcat
	OpNormalized // the right operand is the name of the normal form, a *StringLiteral
	OpNotNormalized
	OpPlus  // unary +
	OpMinus // unary -
)

var operatorText = [...]string{
	OpOr: "OR", OpXor: "XOR", OpAnd: "AND", OpNot: "NOT",
	OpEqual: "=", OpNotEqual: "<>", OpLess: "<", OpLessEqual: "<=", OpGreater: ">", OpGreaterEqual: ">=",
	OpIn: "IN", OpStartsWith: "STARTS WITH", OpEndsWith: "ENDS WITH", OpContains: "CONTAINS", OpMatches: "=~",
	OpAdd: "+", OpSubtract: "-", OpMultiply: "*", OpDivide: "/", OpModulo: "%", OpPower: "^",
	OpPlus: "+", OpMinus: "-", OpConcat: "||", OpNormalized: "IS", OpNotNormalized: "IS NOT",
}

// String returns the operator as it is written.
func (o Operator) String() string { return operatorText[o] }

// Compares reports whether the operator is one of = <> < <= > >=.
func (o Operator) Compares() bool { return o >= OpEqual && o <= OpGreaterEqual }
