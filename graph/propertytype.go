package graph

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// PropertyType is a set of types for a property: bit i for a value of the i-th of propertyTypes, and bit listTypes+i for a
// list of them. Operations contain the number.
type PropertyType uint32

const listTypes = len(propertyTypes)

var propertyTypes = [...]struct {
	name string
	kind value.Kind
}{
	{"BOOLEAN", value.KindBool}, {"STRING", value.KindString}, {"INTEGER", value.KindInt}, {"FLOAT", value.KindFloat},
	{"DATE", value.KindDate}, {"LOCAL TIME", value.KindLocalTime}, {"ZONED TIME", value.KindTime},
	{"LOCAL DATETIME", value.KindLocalDateTime}, {"ZONED DATETIME", value.KindDateTime}, {"DURATION", value.KindDuration},
	{"POINT", value.KindPoint},
}

// ParsePropertyType reads what String returns, in any order. It returns 0 for any other text.
func ParsePropertyType(text string) (t PropertyType) {
	all := (^PropertyType(0)).names()
	for name := range strings.SplitSeq(text, " | ") {
		bit := slices.Index(all, name)
		if bit < 0 {
			return 0
		}
		t |= 1 << bit
	}
	return t
}

// String returns the type as Cypher writes it: STRING | LIST<STRING NOT NULL>.
func (t PropertyType) String() string { return strings.Join(t.names(), " | ") }

func (t PropertyType) names() (names []string) {
	for bit := range 2 * listTypes {
		switch name := propertyTypes[bit%listTypes].name; {
		case t&(1<<bit) == 0:
		case bit < listTypes:
			names = append(names, name)
		default:
			names = append(names, "LIST<"+name+" NOT NULL>")
		}
	}
	return names
}

// fits reports whether a constraint of a kind can have this type.
func (t PropertyType) fits(kind ConstraintKind) bool {
	return (t != 0) == (kind == Typed) && t>>(2*listTypes) == 0
}

func (t PropertyType) has(v value.Value) bool {
	if v.Kind() != value.KindList {
		return t&typeOf(v) != 0
	}
	t >>= listTypes
	for _, item := range v.List() {
		t &= typeOf(item)
	}
	return t != 0
}

func typeOf(v value.Value) PropertyType {
	for bit := range propertyTypes {
		if propertyTypes[bit].kind == v.Kind() {
			return 1 << bit
		}
	}
	return 0
}
