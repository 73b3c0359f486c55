package graph

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// PropertyType is a set of types for a property: bit i for a value of the i-th of propertyTypes, and bit listTypes+i for a
// list of them. The upper half may have one type of vector. Operations contain the number.
type PropertyType uint64

const (
	listTypes = len(propertyTypes)
	// From coordinatesShift on come the type of a vector's coordinates, and from dimensionShift on its dimension.
	coordinatesShift, dimensionShift = 32, 40

	vectorTypes = ^PropertyType(1<<coordinatesShift - 1)
)

var vectorTypeText = regexp.MustCompile(`^VECTOR<(\w+)>\((\d{1,4})\)$`)

func vectorType(coordinates value.CoordinateType, dimension int) PropertyType {
	return PropertyType(coordinates)<<coordinatesShift | PropertyType(dimension)<<dimensionShift
}

// parseVectorType returns 0 unless a text has both the coordinates and the dimension.
func parseVectorType(text string) PropertyType {
	parts := vectorTypeText.FindStringSubmatch(text)
	if parts == nil {
		return 0
	}
	coordinates, known := value.CoordinateTypeNamed(parts[1])
	dimension, _ := strconv.Atoi(parts[2]) // it has up to four digits
	if !known || dimension < 1 || dimension > value.MaxDimension {
		return 0
	}
	return vectorType(coordinates, dimension)
}

// HasVector reports whether a type of vector is in the set.
func (t PropertyType) HasVector() bool { return t&vectorTypes != 0 }

func (t PropertyType) vectorName() string {
	return fmt.Sprintf("VECTOR<%s>(%d)", value.CoordinateType(t>>coordinatesShift), uint64(t>>dimensionShift))
}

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
	all := (^vectorTypes).names()
	for name := range strings.SplitSeq(text, " | ") {
		if vector := parseVectorType(name); vector != 0 && !t.HasVector() {
			t |= vector
			continue
		}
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
	if t.HasVector() {
		names = append(names, t.vectorName())
	}
	return names
}

// fits reports whether a constraint of a kind can have this type.
func (t PropertyType) fits(kind ConstraintKind) bool {
	return (t != 0) == (kind == Typed) && t&^vectorTypes>>(2*listTypes) == 0 && (!t.HasVector() || parseVectorType(t.vectorName()) != 0)
}

// allows reports whether a value is of this type, given the result of typesOf for that value.
func (t PropertyType) allows(types PropertyType) bool {
	if types.HasVector() {
		return t&vectorTypes == types
	}
	return t&types != 0
}

// typesOf returns the union of the types that a value has. An empty list has all list types, and a mixed list has none.
func typesOf(v value.Value) PropertyType {
	if v.Kind() == value.KindVector {
		return vectorType(v.Vector().Type(), v.Vector().Len())
	}
	if v.Kind() != value.KindList {
		return typeOf(v)
	}
	items := PropertyType(1<<listTypes - 1)
	for _, item := range v.List() {
		items &= typeOf(item)
	}
	return items << listTypes
}

func typeOf(v value.Value) PropertyType {
	for bit := range propertyTypes {
		if propertyTypes[bit].kind == v.Kind() {
			return 1 << bit
		}
	}
	return 0
}
