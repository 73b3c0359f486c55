package cypher

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/graph/value"
)

// schemaProcedures tell what a sample finds in the graph.
func schemaProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		{
			Name: "db.schema.nodeTypeProperties", Description: "the properties of each combination of labels, from a sample of each label",
			Columns: []string{"nodeType", "nodeLabels", "propertyName", "propertyTypes", "mandatory"},
			Yields:  []fn.Types{fn.Text, fn.List, fn.Text, fn.List, fn.Boolean},
			Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
				groups, err := describe.Nodes(c.Graph, typeNames(c), c.Charge)
				return eachProperty(c, graph.NodeEntity, groups, err, func(text, names value.Value, property []value.Value) error {
					return yield(append([]value.Value{text, names}, property...))
				})
			},
		},
		{
			Name: "db.schema.relTypeProperties", Description: "the properties of each relationship type, from a sample",
			Columns: []string{"relType", "propertyName", "propertyTypes", "mandatory"},
			Yields:  []fn.Types{fn.Text, fn.Text, fn.List, fn.Boolean},
			Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
				groups, err := describe.Relationships(c.Graph, typeNames(c), c.Charge)
				return eachProperty(c, graph.RelationshipEntity, groups, err, func(text, _ value.Value, property []value.Value) error {
					return yield(append([]value.Value{text}, property...))
				})
			},
		},
		{
			Name: "db.schema.visualization", Description: "a node for each label, and the relationships that a sample finds between them",
			Columns: []string{"nodes", "relationships"}, Yields: []fn.Types{fn.List, fn.List}, Apart: true, Call: visualization,
		},
	}
}

// pauseOf returns a function that checks the budget.
func pauseOf(c *fn.Context) func() error { return func() error { return c.Charge(0) } }

// eachProperty yields the name, the types and whether it is mandatory of each property, and nulls for a group without any. Each
// row also has its group's names, as one text and as a list.
func eachProperty(c *fn.Context, entity graph.EntityKind, groups []describe.Group, err error, yield func(text, names value.Value, property []value.Value) error) error {
	if err != nil {
		return err
	}
	var constraints []graph.ConstraintDefinition
	if c.CheckSchemaAccess() == nil { // otherwise only the sample decides what is mandatory
		constraints = c.Constraints()
	}
	for _, g := range groups {
		if err := c.Charge(0); err != nil {
			return err
		}
		text := typeText(g.Names)
		names := value.List(textValues(g.Names))
		if len(g.Properties) == 0 {
			if err := yield(text, names, []value.Value{value.Null, value.Null, value.Bool(false)}); err != nil {
				return err
			}
		}
		for _, p := range g.Properties {
			mandatory := g.Whole && p.Count == g.Sampled || slices.ContainsFunc(constraints, func(d graph.ConstraintDefinition) bool {
				return d.Entity == entity && d.Kind.Mandatory() && slices.Contains(g.Names, d.LabelOrType) && slices.Contains(d.Properties, p.Name)
			})
			if err := yield(text, names, []value.Value{value.String(p.Name), value.List(textValues(p.Kinds)), value.Bool(mandatory)}); err != nil {
				return err
			}
		}
	}
	return nil
}

// typeText returns names as Neo4j writes the type of a node or relationship: ":`Person`:`Author`".
func typeText(names []string) value.Value {
	var b strings.Builder
	for _, name := range names {
		b.WriteString(":`" + name + "`")
	}
	return value.String(b.String())
}

func textValues(list []string) []value.Value {
	values := make([]value.Value, len(list))
	for i, one := range list {
		values[i] = value.String(one)
	}
	return values
}

// typeNames returns the function that names the type of a property.
func typeNames(c *fn.Context) func(value.Value) string {
	if c.Cypher25 {
		valueType, _ := fn.Lookup("valueType")
		return func(v value.Value) string {
			name, err := valueType.Eval(c, []value.Value{v})
			if err != nil { // the budget has ended, which the next pause reports
				return ""
			}
			return name.Str()
		}
	}
	return javaType
}

// javaTypes names the types of properties as Neo4j's schema procedures do.
var javaTypes = map[value.Kind]string{
	value.KindBool: "Boolean", value.KindInt: "Long", value.KindFloat: "Double", value.KindString: "String", value.KindBytes: "ByteArray",
	value.KindDate: "Date", value.KindLocalTime: "LocalTime", value.KindTime: "Time", value.KindLocalDateTime: "LocalDateTime",
	value.KindDateTime: "DateTime", value.KindDuration: "Duration", value.KindPoint: "Point",
}

var vectorTypes = [...]string{
	value.Integer8: "Int8Vector", value.Integer16: "Int16Vector", value.Integer32: "Int32Vector", value.Integer64: "Int64Vector",
	value.Float32: "Float32Vector", value.Float64: "Float64Vector",
}

// javaType returns the type of a property. A list has the type of its elements, or Any if they differ. An empty one counts as
// a list of strings.
func javaType(v value.Value) string {
	switch v.Kind() {
	case value.KindVector:
		return vectorTypes[v.Vector().Type()]
	case value.KindList:
	default:
		return javaTypes[v.Kind()]
	}
	list := v.List()
	if len(list) == 0 {
		return "StringArray"
	}
	if slices.ContainsFunc(list, func(one value.Value) bool { return one.Kind() != list[0].Kind() }) {
		return "AnyArray"
	}
	return javaTypes[list[0].Kind()] + "Array"
}

// visualization yields a small graph that describes the real one.
func visualization(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
	found, err := describe.Graph(c.Graph, pauseOf(c))
	if err != nil {
		return err
	}
	return fn.YieldSchemaGraph(c, &found, nil, yield)
}
