package body

import (
	"fmt"
	"math"
	"reflect"
	"strings"

	"github.com/hivellm/nexus/api/types"
)

// Decode reads the object into request, which points to a struct of package types, as its tags direct. A string or a
// limit without omitempty or omitzero is required. Decode uses reflection, so queries and transactions do not use it.
// It panics on a field that it cannot decode, which is a programming error.
func (o *Object) Decode(request any) {
	for field, value := range reflect.ValueOf(request).Elem().Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		required := options == ""
		switch target := value.Addr().Interface().(type) {
		case *string:
			if required {
				*target = o.RequiredText(name)
			} else {
				*target = o.Text(name)
			}
		case **string:
			*target = o.OptionalText(name)
		case *[]string:
			if list := o.Texts(name); list != nil {
				*target = *list
			}
		case *int64:
			var least, most int64
			if _, err := fmt.Sscanf(field.Tag.Get("range"), "%d,%d", &least, &most); err != nil {
				panic(fmt.Sprintf("body: %T.%s needs a range tag", request, field.Name))
			}
			*target = o.Integer(name, least, most)
		case *bool:
			*target = o.Bool(name)
		case *uint64:
			*target = uint64(o.Integer(name, 0, math.MaxInt64))
		case **[]string:
			*target = o.Texts(name)
		case **bool:
			if given, is := o.Has(name), o.Bool(name); given {
				*target = &is
			}
		case **uint64:
			if given, n := o.Has(name), o.Integer(name, 0, math.MaxInt64); given {
				*target = new(uint64(n))
			}
		case *[]types.RestoreDatabase:
			o.Each(name, func(item *Object) {
				var database types.RestoreDatabase
				item.Decode(&database)
				*target = append(*target, database)
			})
		case *map[string]any:
			*target = o.attributes(name)
		case *types.Limit:
			*target = o.limit(name)
			if required && target.IsZero() {
				o.Refuse(name, "is required")
			}
		case *types.Limits:
			o.Nested(name, func(nested *Object) { nested.Decode(target) })
		case **types.Limits:
			o.Nested(name, func(nested *Object) {
				*target = new(types.Limits)
				nested.Decode(*target)
			})
		default:
			panic(fmt.Sprintf("body: cannot decode %T.%s", request, field.Name))
		}
	}
}

// limit reads a limit: an absent field is unset, and null is unlimited.
func (o *Object) limit(field string) types.Limit {
	switch n, null, present := o.Number(field); {
	case null:
		return types.NoLimit()
	case present:
		return types.LimitOf(n)
	}
	return types.Limit{}
}
