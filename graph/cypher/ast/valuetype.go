package ast

import (
	"strconv"

	"github.com/hivellm/nexus/graph/value"
)

// TypeTest is `operand IS :: type`, or `operand IS NOT :: type` when Negated.
type TypeTest struct {
	Span
	Operand Expr
	// Types has at least one element. The value must have one of them.
	Types   []ValueType
	Negated bool
}

func (*TypeTest) expr() {}

// ValueType is a type as a query writes it. Null has every type that is not NOT NULL.
type ValueType struct {
	Name    TypeName
	NotNull bool
	// Items holds the types of a list's items, one of which each must have.
	Items []ValueType
	// Coordinates and Dimension restrict a vector; 0 means any.
	Coordinates value.CoordinateType
	Dimension   int
}

// TypeName is the name of a type.
type TypeName uint8

// The names of types.
const (
	TypeNothing TypeName = iota
	TypeNull
	TypeBoolean
	TypeString
	TypeInteger
	TypeFloat
	TypeDate
	TypeLocalTime
	TypeZonedTime
	TypeLocalDateTime
	TypeZonedDateTime
	TypeDuration
	TypePoint
	TypeNode
	TypeRelationship
	TypePath
	TypeMap
	TypeList
	TypeVector
	TypePropertyValue // what a property can hold
	TypeAny
)

var typeNameText = [...]string{
	TypeNothing: "NOTHING", TypeNull: "NULL", TypeBoolean: "BOOLEAN", TypeString: "STRING", TypeInteger: "INTEGER", TypeFloat: "FLOAT",
	TypeDate: "DATE", TypeLocalTime: "LOCAL TIME", TypeZonedTime: "ZONED TIME", TypeLocalDateTime: "LOCAL DATETIME",
	TypeZonedDateTime: "ZONED DATETIME", TypeDuration: "DURATION", TypePoint: "POINT", TypeNode: "NODE", TypeRelationship: "RELATIONSHIP",
	TypePath: "PATH", TypeMap: "MAP", TypeList: "LIST", TypeVector: "VECTOR", TypePropertyValue: "PROPERTY VALUE", TypeAny: "ANY",
}

// String returns the name as it is written.
func (n TypeName) String() string { return typeNameText[n] }

func (p *printer) typeTest(x *TypeTest) {
	p.operand(x.Operand)
	if x.Negated {
		p.write(" IS NOT :: ")
	} else {
		p.write(" IS :: ")
	}
	p.valueTypes(x.Types)
}

// valueTypes writes one type, or several so that a `|` after them does not belong to them.
func (p *printer) valueTypes(types []ValueType) {
	if len(types) > 1 {
		p.write("ANY<")
	}
	for i, t := range types {
		if i > 0 {
			p.write(" | ")
		}
		p.write(t.Name.String())
		if t.Name == TypeList {
			p.write("<")
			p.valueTypes(t.Items)
			p.write(">")
		}
		if t.Coordinates != 0 {
			p.write("<" + t.Coordinates.String() + ">")
		}
		if t.Dimension != 0 {
			p.write("(" + strconv.Itoa(t.Dimension) + ")")
		}
		if t.NotNull {
			p.write(" NOT NULL")
		}
	}
	if len(types) > 1 {
		p.write(">")
	}
}

// TypesText returns the canonical text of a union of types.
func TypesText(types []ValueType) string {
	var p printer
	for i := range types {
		if i > 0 {
			p.write(" | ")
		}
		p.valueTypes(types[i : i+1])
	}
	return p.String()
}
