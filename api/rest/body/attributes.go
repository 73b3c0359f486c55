package body

import "github.com/hivellm/nexus/graph/value"

// attributes reads an object whose members are strings, integers or lists of those, as tenancy.NewRestriction takes them. Any other
// value becomes nil, which that refuses.
func (o *Object) attributes(field string) map[string]any {
	members := o.Map(field)
	attributes := make(map[string]any, members.Len())
	for i := range members.Len() {
		name, v := members.At(i)
		attributes[name] = plainOf(v)
	}
	return attributes
}

func plainOf(v value.Value) any {
	switch v.Kind() {
	case value.KindString:
		return v.Str()
	case value.KindInt:
		return v.Int()
	case value.KindList:
		items := []any{}
		for _, item := range v.List() {
			items = append(items, plainOf(item))
		}
		return items
	}
	return nil
}
