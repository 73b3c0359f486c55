package fn

import (
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// Types is a set of value kinds: bit k is value.Kind k.
type Types uint32

// The sets of kinds that functions accept.
const (
	Boolean       Types = 1 << value.KindBool
	Integer       Types = 1 << value.KindInt
	Float         Types = 1 << value.KindFloat
	Number        Types = Integer | Float
	Text          Types = 1 << value.KindString
	Bytes         Types = 1 << value.KindBytes
	List          Types = 1 << value.KindList
	Map           Types = 1 << value.KindMap
	Node          Types = 1 << value.KindNode
	Relationship  Types = 1 << value.KindRelationship
	Entity        Types = Node | Relationship
	Path          Types = 1 << value.KindPath
	Date          Types = 1 << value.KindDate
	LocalTime     Types = 1 << value.KindLocalTime
	Time          Types = 1 << value.KindTime
	LocalDateTime Types = 1 << value.KindLocalDateTime
	DateTime      Types = 1 << value.KindDateTime
	Temporal      Types = Date | LocalTime | Time | LocalDateTime | DateTime
	Duration      Types = 1 << value.KindDuration
	Point         Types = 1 << value.KindPoint
	Vector        Types = 1 << value.KindVector
	Any           Types = 1<<(value.KindVector+1) - 2
	// Keyed are the values that have properties or components.
	Keyed = Map | Entity | Temporal | Duration | Point
)

// Has reports whether kind k is in the set. Null is in none: each function handles it in its own way.
func (t Types) Has(k value.Kind) bool { return t>>k&1 != 0 }

// Declared returns the types as Neo4j writes them in a signature: "INTEGER | FLOAT".
func (t Types) Declared() string {
	if t == Any {
		return "ANY"
	}
	var names []string
	for k := value.KindBool; k <= value.KindVector; k++ {
		if t.Has(k) {
			names = append(names, k.String())
		}
	}
	return strings.Join(names, " | ")
}

// String returns a description such as "INTEGER or FLOAT", "STRING, LIST or MAP" or "any value".
func (t Types) String() string {
	if t == Any {
		return "any value"
	}
	var names []string
	if t&Temporal == Temporal {
		names = append(names, "a temporal value")
		t &^= Temporal
	}
	for k := value.KindBool; k <= value.KindVector; k++ {
		if t.Has(k) {
			names = append(names, k.String())
		}
	}
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

// Param is a parameter of a function: its name in messages and the kinds it accepts.
type Param struct {
	Name  string
	Types Types
}
