package bind

import "github.com/hivellm/nexus/graph/cypher/fn"

// Type is what is known about the type of a value at compile time: the kinds it may have besides null. Without any
// kind, the value is null.
type Type struct {
	Kinds fn.Types
	// Element is the type of a list's elements, nil if unknown.
	Element *Type
}

// AnyType is the type of a value about which nothing is known.
var AnyType = Type{Kinds: fn.Any}

func kinds(k fn.Types) Type { return Type{Kinds: k} }

func listOf(element Type) Type { return Type{Kinds: fn.List, Element: &element} }

// can reports whether the value may be of one of the kinds, or null.
func (t Type) can(k fn.Types) bool { return t.Kinds == 0 || t.Kinds&k != 0 }

// is reports whether the value is certainly of one of the kinds, or null.
func (t Type) is(k fn.Types) bool { return t.Kinds&^k == 0 }

// element returns what is known about the elements of a list.
func (t Type) element() Type {
	if t.Element == nil || t.Kinds != fn.List {
		return AnyType
	}
	return *t.Element
}

// join returns what is known about a value that has one of two types.
func join(a, b Type) Type {
	joined := Type{Kinds: a.Kinds | b.Kinds}
	switch {
	case joined.Kinds != fn.List:
	case a.Kinds == 0:
		joined.Element = b.Element
	case b.Kinds == 0:
		joined.Element = a.Element
	case a.Element != nil && b.Element != nil:
		element := join(*a.Element, *b.Element)
		joined.Element = &element
	}
	return joined
}
