package exec

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// storable are the kinds of value that a property can hold, besides lists of them and vectors.
const storable = fn.Boolean | fn.Text | fn.Number | fn.Temporal | fn.Duration | fn.Point

// kindsNamed holds the kinds of value that have a type, by its name.
var kindsNamed = [...]fn.Types{
	ast.TypeNothing: 0, ast.TypeNull: 0, ast.TypeBoolean: fn.Boolean, ast.TypeString: fn.Text, ast.TypeInteger: fn.Integer,
	ast.TypeFloat: fn.Float, ast.TypeDate: fn.Date, ast.TypeLocalTime: fn.LocalTime, ast.TypeZonedTime: fn.Time,
	ast.TypeLocalDateTime: fn.LocalDateTime, ast.TypeZonedDateTime: fn.DateTime, ast.TypeDuration: fn.Duration, ast.TypePoint: fn.Point,
	ast.TypeNode: fn.Node, ast.TypeRelationship: fn.Relationship, ast.TypePath: fn.Path, ast.TypeMap: fn.Map, ast.TypeList: fn.List, ast.TypeVector: fn.Vector,
	ast.TypePropertyValue: storable | fn.List | fn.Vector, ast.TypeAny: fn.Any,
}

func (c *compiler) typed(x *ast.TypeTest) eval {
	operand := c.expr(x.Operand)
	return func(r *run) (value.Value, error) {
		v, err := operand(r)
		if err != nil {
			return value.Null, err
		}
		typed, err := hasType(r, v, x.Types)
		return value.Bool(typed != x.Negated), err
	}
}

// hasType reports whether a value has one of the types.
func hasType(r *run, v value.Value, types []ast.ValueType) (bool, error) {
	for i := range types {
		if has, err := isOf(r, v, &types[i]); has || err != nil {
			return has, err
		}
	}
	return false, nil
}

func isOf(r *run, v value.Value, t *ast.ValueType) (bool, error) {
	if v.IsNull() {
		return !t.NotNull && t.Name != ast.TypeNothing, nil
	}
	if !kindsNamed[t.Name].Has(v.Kind()) {
		return false, nil
	}
	if t.Name == ast.TypeVector {
		vector := v.Vector()
		return (t.Coordinates == 0 || t.Coordinates == vector.Type()) && (t.Dimension == 0 || t.Dimension == vector.Len()), nil
	}
	if v.Kind() != value.KindList || t.Name == ast.TypeAny {
		return true, nil
	}
	for _, item := range v.List() {
		if err := r.step(); err != nil {
			return false, err
		}
		has := storable.Has(item.Kind())
		err := error(nil)
		if t.Name == ast.TypeList {
			has, err = hasType(r, item, t.Items)
		}
		if !has || err != nil {
			return false, err
		}
	}
	return true, nil
}
