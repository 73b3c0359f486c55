package apoc

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func schemaFunctions() []*fn.Function {
	label := need("labelName", fn.Text)
	typ := need("type", fn.Text)
	properties := giving(value.Bool(false), need("propertyNames", fn.List))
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
		return value.Bool(slices.ContainsFunc(c.Indexes(), func(x graph.IndexDefinition) bool {
			return x.Entity == entity && slices.Contains(x.LabelsOrTypes, args[0].Str()) && sameNames(x.Properties, args[1].List())
		})), nil
	}
}

func constraintExists(entity graph.EntityKind) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if err := c.CheckSchemaAccess(); err != nil {
			return value.Null, err
		}
		return value.Bool(slices.ContainsFunc(c.Constraints(), func(x graph.ConstraintDefinition) bool {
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
		indexes := c.Indexes()
		constraints := c.Constraints()
		ids := map[string]uint64{}
		for _, x := range indexes {
			ids["index "+x.Name] = x.ID
		}
		slices.SortStableFunc(constraints, func(a, b graph.ConstraintDefinition) int { return strings.Compare(a.LabelOrType, b.LabelOrType) })
		slices.SortStableFunc(indexes, func(a, b graph.IndexDefinition) int { return slices.Compare(a.LabelsOrTypes, b.LabelsOrTypes) })
		for i := 0; i < len(constraints) && err == nil; i++ {
			x := &constraints[i]
			ids["constraint "+x.Name] = x.ID
			if x.Entity == entity && !filter.leavesOut(x.LabelOrType) {
				err = yield(constraintRow(x, ids["index "+x.OwnedIndex]))
			}
		}
		for i := 0; i < len(indexes) && err == nil; i++ {
			if x := &indexes[i]; x.Entity == entity && slices.ContainsFunc(covered(x), func(name string) bool { return !filter.leavesOut(name) }) {
				err = yield(indexRow(c.Graph, x, ids["constraint "+x.OwningConstraint]))
			}
		}
		return err
	}
}

func constraintRow(x *graph.ConstraintDefinition, index uint64) []value.Value {
	row := schemaRow(x.Entity, []string{x.LabelOrType}, x.Properties, "", x.Type())
	if x.Entity == graph.RelationshipEntity {
		variable := ast.QuoteName(strings.ToLower(x.LabelOrType))
		properties := joinNames(x.Properties, variable+".", ", ")
		row[0] = value.String(fmt.Sprintf("CONSTRAINT FOR ()-[%s:%s]-() REQUIRE %s IS %s",
			variable, ast.QuoteName(x.LabelOrType), when(len(x.Properties) > 1, "("+properties+")", properties), requirement(x)))
		return row
	}
	description := fmt.Sprintf("Constraint( id=%d, name='%s', type='%s', schema=(:%s {%s})%s )", x.ID, x.Name, strings.ReplaceAll(x.Type(), "_", " "),
		x.LabelOrType, strings.Join(x.Properties, ", "), when(x.OwnedIndex == "", "", fmt.Sprint(", ownedIndex=", index)))
	return append(row, value.String("NO FAILURE"), value.Float(0), value.Int(0), value.Float(0), value.String(description))
}

// covered returns the labels or types of an index, or APOC's word for all of them.
func covered(x *graph.IndexDefinition) []string {
	if x.Kind == graph.LookupIndex {
		return []string{when(x.Entity == graph.NodeEntity, "<any-labels>", "<any-types>")}
	}
	return x.LabelsOrTypes
}

// providerVersions are those of Neo4j's indexes, where they are not 1.0.
var providerVersions = map[string]string{"TEXT": "2.0", "VECTOR": "2.0"}

func indexRow(g *graph.Graph, x *graph.IndexDefinition, constraint uint64) []value.Value {
	kind := x.Kind.String()
	row := schemaRow(x.Entity, slices.Sorted(slices.Values(covered(x))), x.Properties, x.State.String(), kind)
	if x.Entity == graph.RelationshipEntity {
		return row
	}
	size := uint64(0)
	selectivity := 1.0
	if index, ok := g.Schema().Index(x.Name); ok && index.Len() > 0 {
		size = index.Len()
		selectivity = float64(index.DistinctEstimate()) / float64(index.Len())
	}
	properties := " {" + strings.Join(x.Properties, ", ") + "}"
	provider := strings.ToLower(kind)
	if x.Kind == graph.LookupIndex {
		properties, provider = "", "token-lookup"
	}
	description := fmt.Sprintf("Index( id=%d, name='%s', type='%s', schema=(:%s%s), indexProvider='%s-%s'%s )", x.ID, x.Name, kind, strings.Join(covered(x), ":"),
		properties, provider, cmp.Or(providerVersions[kind], "1.0"), when(x.OwningConstraint == "", "", fmt.Sprint(", owningConstraint=", constraint)))
	return append(row, value.String("NO FAILURE"), value.Float(x.Percent), value.Int(int64(size)), value.Float(selectivity), value.String(description))
}

// schemaRow returns the columns that nodes and relationships have in common.
func schemaRow(entity graph.EntityKind, over, properties []string, status, kind string) []value.Value {
	labelOrType := texts(over)
	shown := "[" + strings.Join(over, ", ") + "],"
	if len(over) == 1 {
		labelOrType = value.String(over[0])
		shown = over[0]
	}
	name := ":" + shown + "(" + strings.Join(properties, ",") + ")"
	if entity == graph.RelationshipEntity {
		return []value.Value{value.String(name), value.String(kind), texts(properties), value.String(status), labelOrType}
	}
	return []value.Value{value.String(name), labelOrType, texts(properties), value.String(status), value.String(kind)}
}
