package fn

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

func typeFunctions() []*Function {
	return []*Function{define("valueType", Text, params(Param{"value", Any}), valueType, takesNull)}
}

func valueType(c *Context, args []value.Value) (value.Value, error) {
	t, err := c.typeOf(args)
	if err != nil {
		return value.Null, err
	}
	return value.String(string(t.appendTo(nil))), nil
}

const notNull = " NOT NULL"

// typeOrder is the order of the types in a union.
var typeOrder = []value.Kind{
	value.KindBool, value.KindString, value.KindInt, value.KindFloat, value.KindDate, value.KindLocalTime, value.KindTime, value.KindLocalDateTime,
	value.KindDateTime, value.KindDuration, value.KindPoint, value.KindNode, value.KindRelationship, value.KindVector, value.KindMap, value.KindBytes,
	value.KindList, value.KindPath,
}

// unionType is a normalized type: its members are sorted, and none includes another.
type unionType struct {
	members  []memberType
	nullable bool
}

type memberType struct {
	kind  value.Kind
	name  string
	items unionType // of a list
}

// memberTypeBytes is the memory of a member and of its text.
const memberTypeBytes = 96

// typeOf returns the narrowest type of some values.
func (c *Context) typeOf(values []value.Value) (t unionType, err error) {
	steps := 0
	for _, v := range values {
		m := memberType{kind: v.Kind(), name: v.Kind().String()}
		switch m.kind {
		case value.KindList:
			m.items, err = c.typeOf(v.List())
		case value.KindVector:
			m.name = "VECTOR<" + coordinateText(v.Vector().Type()) + notNull + ">(" + strconv.Itoa(v.Vector().Len()) + ")"
		}
		for end := steps + len(t.members); steps <= end && err == nil; steps++ { // it is compared with each
			err = c.Poll(steps)
		}
		switch {
		case err != nil:
		case v.IsNull():
			t.nullable = true
		case !t.has(m):
			t.members, err = append(slices.DeleteFunc(t.members, m.includes), m), c.Charge(memberTypeBytes)
		}
		if err != nil {
			return t, err
		}
	}
	slices.SortFunc(t.members, memberType.compare)
	return t, nil
}

func (t unionType) has(m memberType) bool {
	return slices.ContainsFunc(t.members, func(own memberType) bool { return own.includes(m) })
}

func (m memberType) includes(o memberType) bool {
	return m.name == o.name && (m.items.nullable || !o.items.nullable) &&
		!slices.ContainsFunc(o.items.members, func(item memberType) bool { return !m.items.has(item) })
}

func (m memberType) compare(o memberType) int {
	return cmp.Or(slices.Index(typeOrder, m.kind)-slices.Index(typeOrder, o.kind), strings.Compare(m.name, o.name),
		len(m.items.members)-len(o.items.members), slices.CompareFunc(m.items.members, o.items.members, memberType.compare))
}

// appendTo appends the type in Cypher's syntax.
func (t unionType) appendTo(text []byte) []byte {
	switch {
	case len(t.members) == 0 && t.nullable:
		return append(text, "NULL"...)
	case len(t.members) == 0:
		return append(text, "NOTHING"...)
	}
	for i, m := range t.members {
		if i > 0 {
			text = append(text, " | "...)
		}
		text = append(text, m.name...)
		if m.kind == value.KindList {
			text = append(m.items.appendTo(append(text, '<')), '>')
		}
		if !t.nullable {
			text = append(text, notNull...)
		}
	}
	return text
}

// coordinateText returns a type as Cypher names it outside of vectors, where it has 64 bits.
func coordinateText(t value.CoordinateType) string {
	if t == value.Integer64 || t == value.Float64 {
		return strings.TrimSuffix(t.String(), "64")
	}
	return t.String()
}
