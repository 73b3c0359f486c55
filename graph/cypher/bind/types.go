package bind

import "github.com/hivellm/nexus/graph/cypher/fn"

// Type is what is known about the type of a value at compile time: the kinds it may have besides null. Without any
// kind, the value is null.
type Type struct {
	Kinds fn.Types
	// Element is the type of a list's elements, nil if unknown.
	Element *Type
	// ElementID says that the value is a result of elementId().
	ElementID bool
	// someID says that the value, or an item of it, may be one.
	someID bool
}

func (t Type) hasElementID() bool {
	return t.ElementID || t.someID || t.Element != nil && t.Element.hasElementID()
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
		return Type{Kinds: fn.Any, someID: t.hasElementID()}
	}
	element := *t.Element
	element.someID = t.hasElementID()
	return element
}

// join returns what is known about a value that has one of two types.
func join(a, b Type) Type {
	joined := Type{Kinds: a.Kinds | b.Kinds, someID: a.hasElementID() || b.hasElementID()}
	joined.ElementID = joined.Kinds != 0 && (a.ElementID || a.Kinds == 0) && (b.ElementID || b.Kinds == 0)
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
