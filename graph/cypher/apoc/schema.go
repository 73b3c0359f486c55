package apoc

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func schemaFunctions() []*fn.Function {
	label, typ, properties := need("labelName", fn.Text), need("type", fn.Text), need("propertyNames", fn.List)
	return []*fn.Function{
		reads(define("apoc.schema.node.indexExists", "whether the label has an index of these properties", fn.Boolean, indexExists(graph.NodeEntity), label, properties)),
		reads(define("apoc.schema.node.constraintExists", "whether the label has a constraint on these properties", fn.Boolean, constraintExists(graph.NodeEntity), label, properties)),
		reads(define("apoc.schema.relationship.indexExists", "whether the type has an index of these properties", fn.Boolean, indexExists(graph.RelationshipEntity), typ, properties)),
		reads(define("apoc.schema.relationship.constraintExists", "whether the type has a constraint on these properties", fn.Boolean, constraintExists(graph.RelationshipEntity), typ, properties)),
	}
}

// sameNames reports whether a list contains exactly these texts, in this order.
func sameNames(names []string, list []value.Value) bool {
	return slices.EqualFunc(names, list, func(name string, v value.Value) bool { return v.Kind() == value.KindString && v.Str() == name })
}

func indexExists(entity graph.EntityKind) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if err := c.CheckSchemaAccess(); err != nil {
			return value.Null, err
		}
		return value.Bool(slices.ContainsFunc(c.Graph.Indexes(), func(x graph.IndexDefinition) bool {
			return x.Entity == entity && slices.Contains(x.LabelsOrTypes, args[0].Str()) && sameNames(x.Properties, args[1].List())
		})), nil
	}
}

func constraintExists(entity graph.EntityKind) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if err := c.CheckSchemaAccess(); err != nil {
			return value.Null, err
		}
		return value.Bool(slices.ContainsFunc(c.Graph.Constraints(), func(x graph.ConstraintDefinition) bool {
			return x.Entity == entity && x.LabelOrType == args[0].Str() && sameNames(x.Properties, args[1].List())
		})), nil
	}
}

func schemaProcedures() []*fn.Procedure {
	config := []fn.Param{{Name: "config", Types: fn.Map}}
	return []*fn.Procedure{{
		Name: "apoc.schema.nodes", Description: "the indexes and constraints of nodes", Params: config, Optional: 1,
		Columns: []string{"name", "label", "properties", "status", "type", "failure", "populationProgress", "size", "valuesSelectivity", "userDescription"},
		Call:    listSchema(graph.NodeEntity, "labels"),
	}, {
		Name: "apoc.schema.relationships", Description: "the indexes and constraints of relationships", Params: config, Optional: 1,
		Columns: []string{"name", "type", "properties", "status", "relationshipType"}, Call: listSchema(graph.RelationshipEntity, "relationships"),
	}, {
		Name: "apoc.schema.assert", Writes: true, Defines: true, Call: assertSchema, Optional: 1, Columns: []string{"label", "key", "keys", "unique", "action"},
		Params: []fn.Param{{Name: "indexes", Types: fn.Map}, {Name: "constraints", Types: fn.Map}, {Name: "dropExisting", Types: fn.Boolean}},
		Description: "creates the indexes and uniqueness constraints in maps such as `{Person: ['name', ['city', 'age']]}`, and drops all others unless `dropExisting` is false. " +
			"A list of keys as a constraint is a node key",
	}}
}

// listSchema returns the code of a procedure that lists indexes and constraints. The configuration can
// name the labels or types to include or exclude, and with ifPermitted ask for no rows instead of a denial.
func listSchema(entity graph.EntityKind, included string) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		if err := c.CheckSchemaAccess(); err != nil {
			if enabled(args[0], "ifPermitted") {
				return nil
			}
			return err
		}
		filter, err := newNameFilter(c, args[0], []string{included}, []string{"exclude" + strings.ToUpper(included[:1]) + included[1:]})
		if err != nil {
			return err
		}
		for _, x := range c.Graph.Indexes() {
			if x.Entity != entity || !slices.ContainsFunc(x.LabelsOrTypes, func(name string) bool { return !filter.leavesOut(name) }) {
				continue
			}
			size, selectivity := uint64(0), 0.0
			if index, ok := c.Graph.Index(x.Name); ok && index.Len() > 0 {
				size, selectivity = index.Len(), float64(index.DistinctEstimate())/float64(index.Len())
			}
			row := schemaRow(entity, x.LabelsOrTypes, x.Properties, x.State.String(), x.Kind.String())
			if entity == graph.NodeEntity {
				row = append(row, value.String("NO FAILURE"), value.Float(x.Percent), value.Int(int64(size)), value.Float(selectivity), value.String(x.Name))
			}
			if err := yield(row); err != nil {
				return err
			}
		}
		for _, x := range c.Graph.Constraints() {
			if x.Entity != entity || filter.leavesOut(x.LabelOrType) {
				continue
			}
			row := schemaRow(entity, []string{x.LabelOrType}, x.Properties, "", x.Type())
			if entity == graph.NodeEntity {
				row = append(row, value.String("NO FAILURE"), value.Float(0), value.Int(0), value.Float(0), value.String(x.Name))
			}
			if err := yield(row); err != nil {
				return err
			}
		}
		return nil
	}
}

// schemaRow returns the columns that nodes and relationships have in common.
func schemaRow(entity graph.EntityKind, over, properties []string, status, kind string) []value.Value {
	labelOrType := texts(over)
	if len(over) == 1 {
		labelOrType = value.String(over[0])
	}
	name := ":" + strings.Join(over, ",") + "(" + strings.Join(properties, ",") + ")"
	if entity == graph.RelationshipEntity {
		return []value.Value{value.String(name), value.String(kind), texts(properties), value.String(status), labelOrType}
	}
	return []value.Value{value.String(name), labelOrType, texts(properties), value.String(status), value.String(kind)}
}
