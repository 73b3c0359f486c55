package openapi

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// Schema is the part of JSON Schema that the document uses. The zero value allows everything.
type Schema struct {
	Ref                  string             `json:"$ref,omitempty"`
	Description          string             `json:"description,omitempty"`
	Type                 any                `json:"type,omitempty"` // a name, or a list of names
	Format               string             `json:"format,omitempty"`
	Enum                 []string           `json:"enum,omitempty"`
	Items                *Schema            `json:"items,omitempty"`
	Properties           map[string]*Schema `json:"properties,omitempty"`
	Required             []string           `json:"required,omitempty"`
	AdditionalProperties *Schema            `json:"additionalProperties,omitempty"`
	AnyOf                []*Schema          `json:"anyOf,omitempty"`
}

// Integer returns the schema of a 64-bit integer.
func Integer() *Schema { return &Schema{Type: "integer", Format: "int64"} }

// OrNull returns a schema that also allows null.
func (s Schema) OrNull() *Schema {
	if name, single := s.Type.(string); single && s.Enum == nil {
		s.Type = []string{name, "null"}
		return &s
	}
	return &Schema{AnyOf: []*Schema{&s, {Type: "null"}}}
}

const schemaPrefix = "#/components/schemas/"

// schemas derives schemas from types, and collects the components and what cannot be described.
type schemas struct {
	custom     map[reflect.Type]*Schema
	components map[string]*Schema
	owners     map[string]reflect.Type // by the component's name
	faults     []error
}

// of returns a schema that the caller may change.
func (s *schemas) of(t reflect.Type) *Schema {
	if custom, found := s.custom[t]; found {
		if custom.Properties != nil {
			return s.component(t, func() *Schema { return custom })
		}
		return new(*custom)
	}
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return s.of(t.Elem())
	case kind == reflect.Interface, t == reflect.TypeFor[json.RawMessage]():
		return &Schema{}
	case t.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return &Schema{Type: "string"}
	case t.Implements(reflect.TypeFor[json.Marshaler]()):
	case kind == reflect.String, t == reflect.TypeFor[[]byte]():
		return &Schema{Type: "string"}
	case kind == reflect.Bool:
		return &Schema{Type: "boolean"}
	case kind >= reflect.Int && kind <= reflect.Uint64:
		return Integer()
	case kind == reflect.Float32, kind == reflect.Float64:
		return &Schema{Type: "number", Format: "double"}
	case kind == reflect.Slice, kind == reflect.Array:
		return &Schema{Type: "array", Items: s.of(t.Elem())}
	case kind == reflect.Map:
		return &Schema{Type: "object", AdditionalProperties: s.of(t.Elem())}
	case kind == reflect.Struct && t.Name() == "":
		return s.object(t)
	case kind == reflect.Struct:
		return s.component(t, func() *Schema { return s.object(t) })
	}
	s.faults = append(s.faults, fmt.Errorf("the type %v needs a custom schema", t))
	return &Schema{}
}

// component returns a reference to the schema of a type, which is built once. tenantRow is named Tenant.
func (s *schemas) component(t reflect.Type, build func() *Schema) *Schema {
	name := strings.TrimSuffix(t.Name(), "Row")
	name = strings.ToUpper(name[:1]) + name[1:]
	switch owner := s.owners[name]; owner {
	case t:
	case nil:
		s.owners[name] = t // first, since a type may contain itself
		s.components[name] = build()
	default:
		s.faults = append(s.faults, fmt.Errorf("the types %v and %v would both be named %s", owner, t, name))
	}
	return &Schema{Ref: schemaPrefix + name}
}

// resolve follows a reference.
func (s *schemas) resolve(schema *Schema) *Schema {
	return cmp.Or(s.components[strings.TrimPrefix(schema.Ref, schemaPrefix)], schema)
}

func (s *schemas) object(t reflect.Type) *Schema {
	object := &Schema{Type: "object", Properties: map[string]*Schema{}}
	for _, field := range reflect.VisibleFields(t) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Anonymous || !field.IsExported() || name == "-" {
			continue
		}
		name = cmp.Or(name, field.Name)
		property := s.of(field.Type)
		if values := field.Tag.Get("enum"); values != "" {
			property.Enum = strings.Split(values, ",")
		}
		if !strings.Contains(options, "omit") {
			object.Required = append(object.Required, name)
			if field.Type.Kind() == reflect.Pointer {
				property = property.OrNull()
			}
		}
		property.Description = cmp.Or(field.Tag.Get("doc"), property.Description)
		object.Properties[name] = property
	}
	return object
}
