package show

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// shownIndex is an index with the constraint that owns it, if any.
type shownIndex struct {
	graph.IndexDefinition
	owner *graph.ConstraintDefinition
}

var indexes = source[shownIndex]{
	schema: true, graph: true, rows: allIndexes,
	columns: []column[shownIndex]{
		{"id", true, func(x shownIndex) value.Value { return value.Int(int64(x.ID)) }},
		{"name", true, func(x shownIndex) value.Value { return value.String(x.Name) }},
		{"state", true, func(x shownIndex) value.Value { return value.String(x.State.String()) }},
		{"populationPercent", true, func(x shownIndex) value.Value { return value.Float(x.Percent) }},
		{"type", true, func(x shownIndex) value.Value { return value.String(x.Kind.String()) }},
		{"entityType", true, func(x shownIndex) value.Value { return value.String(x.Entity.String()) }},
		{"labelsOrTypes", true, func(x shownIndex) value.Value { return textsOrNull(x.LabelsOrTypes) }},
		{"properties", true, func(x shownIndex) value.Value { return textsOrNull(x.Properties) }},
		{"indexProvider", true, func(x shownIndex) value.Value { return value.String(providers[x.Kind]) }},
		{"owningConstraint", true, func(x shownIndex) value.Value { return textOrNull(x.OwningConstraint) }},
		{"lastRead", true, nil},
		{"readCount", true, nil},
		{"trackedSince", false, nil},
		{"options", false, func(x shownIndex) value.Value { return optionsOf(x.Kind, x.Settings) }},
		{"failureMessage", false, constant[shownIndex](value.String(""))},
		{"createStatement", false, createsIndex},
	},
}

func textsOrNull(list []string) value.Value {
	if len(list) == 0 {
		return value.Null
	}
	return texts(list...)
}

// optionsOf returns the options of an index. Programs look for its settings even where there are none.
func optionsOf(kind graph.IndexKind, settings *value.Map) value.Value {
	return value.MapOf(value.NewMap([]string{"indexConfig", "indexProvider"}, []value.Value{value.MapOf(settings), value.String(providers[kind])}))
}

// providers are Neo4j's names for the kinds of index.
var providers = [...]string{
	graph.RangeIndex: "range-1.0", graph.VectorIndex: "vector-2.0", graph.FulltextIndex: "fulltext-1.0",
	graph.TextIndex: "text-2.0", graph.PointIndex: "point-1.0", graph.LookupIndex: "token-lookup-1.0",
}

func allIndexes(c *fn.Context) []shownIndex {
	owners := map[string]*graph.ConstraintDefinition{}
	for _, d := range c.Constraints() {
		owners[d.Name] = &d
	}
	var all []shownIndex
	for _, x := range c.Indexes() {
		all = append(all, shownIndex{x, owners[x.OwningConstraint]})
	}
	slices.SortFunc(all, func(a, b shownIndex) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func allConstraints(c *fn.Context) []graph.ConstraintDefinition {
	all := slices.Clone(c.Constraints())
	slices.SortFunc(all, func(a, b graph.ConstraintDefinition) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func indexListings() []*Listing {
	all := []*Listing{indexes.listing("INDEXES", nil), indexes.listing("ALL INDEXES", nil)}
	for _, kind := range []string{"RANGE", "TEXT", "POINT", "LOOKUP", "FULLTEXT", "VECTOR"} {
		all = append(all, indexes.listing(kind+" INDEXES", func(x shownIndex) bool { return x.Kind.String() == kind }))
	}
	for _, l := range all {
		l.BriefInNeo4j = slices.Clone(l.Brief)
		l.without("indexProvider", "lastRead", "readCount")
	}
	return all
}

var constraints = source[graph.ConstraintDefinition]{
	schema: true, graph: true, rows: allConstraints,
	columns: []column[graph.ConstraintDefinition]{
		{"id", true, func(d graph.ConstraintDefinition) value.Value { return value.Int(int64(d.ID)) }},
		{"name", true, func(d graph.ConstraintDefinition) value.Value { return value.String(d.Name) }},
		{"type", true, func(d graph.ConstraintDefinition) value.Value { return value.String(d.Type()) }},
		{"entityType", true, func(d graph.ConstraintDefinition) value.Value { return value.String(d.Entity.String()) }},
		{"labelsOrTypes", true, func(d graph.ConstraintDefinition) value.Value { return texts(d.LabelOrType) }},
		{"properties", true, func(d graph.ConstraintDefinition) value.Value { return texts(d.Properties...) }},
		{"enforcedLabel", true, nil},
		{"classification", false, constant[graph.ConstraintDefinition](value.String("undesignated"))},
		{"ownedIndex", true, func(d graph.ConstraintDefinition) value.Value { return textOrNull(d.OwnedIndex) }},
		{"propertyType", true, func(d graph.ConstraintDefinition) value.Value { return textOrNull(d.PropertyType.String()) }},
		{"options", false, func(d graph.ConstraintDefinition) value.Value {
			if d.OwnedIndex == "" {
				return value.Null
			}
			return optionsOf(graph.RangeIndex, nil)
		}},
		{"createStatement", false, func(d graph.ConstraintDefinition) value.Value { return createsConstraint(&d) }},
	},
}

// constraintKinds maps the words for a kind of constraint to the end of its type.
var constraintKinds = map[string]string{
	"UNIQUE": "UNIQUENESS", "UNIQUENESS": "UNIQUENESS", "PROPERTY UNIQUE": "UNIQUENESS", "PROPERTY UNIQUENESS": "UNIQUENESS",
	"EXIST": "EXISTENCE", "EXISTENCE": "EXISTENCE", "PROPERTY EXIST": "EXISTENCE", "PROPERTY EXISTENCE": "EXISTENCE",
	"KEY": "KEY", "PROPERTY TYPE": "PROPERTY_TYPE",
}

// constraintEntities maps the words for what a constraint is on to its entity type.
var constraintEntities = map[string]string{"NODE ": "NODE", "RELATIONSHIP ": "RELATIONSHIP", "REL ": "RELATIONSHIP"}

func constraintListings() []*Listing {
	all := []*Listing{constraints.listing("CONSTRAINTS", nil), constraints.listing("ALL CONSTRAINTS", nil)}
	for kind, end := range constraintKinds {
		all = append(all, constraints.listing(kind+" CONSTRAINTS", func(d graph.ConstraintDefinition) bool { return strings.HasSuffix(d.Type(), end) }))
		for words, entity := range constraintEntities {
			all = append(all, constraints.listing(words+kind+" CONSTRAINTS", func(d graph.ConstraintDefinition) bool {
				return strings.HasSuffix(d.Type(), end) && d.Entity.String() == entity
			}))
		}
	}
	return all
}

// createsIndex returns the command that creates an index or the constraint that owns it.
func createsIndex(x shownIndex) value.Value {
	if x.owner != nil {
		return createsConstraint(x.owner)
	}
	create := &ast.CreateIndex{
		Name: nameOf(x.Name), Kind: indexKinds[x.Kind], Target: targetOf(x.Entity, x.LabelsOrTypes, x.Properties),
	}
	if x.Settings.Len() > 0 {
		create.Options = literal(optionsOf(x.Kind, x.Settings))
	}
	return value.String(ast.Definition(create))
}

func createsConstraint(d *graph.ConstraintDefinition) value.Value {
	kind := [...]ast.ConstraintKind{graph.Unique: ast.ConstraintUnique, graph.Exists: ast.ConstraintNotNull, graph.Key: ast.ConstraintKey, graph.Typed: ast.ConstraintTyped}[d.Kind]
	return value.String(ast.Definition(&ast.CreateConstraint{
		Name: nameOf(d.Name), Kind: kind, Type: d.PropertyType.String(), Target: targetOf(d.Entity, []string{d.LabelOrType}, d.Properties),
	}))
}

func nameOf(name string) *ast.SchemaName { return &ast.SchemaName{Name: ast.Name{Text: name}} }

var indexKinds = [...]ast.IndexKind{
	graph.RangeIndex: ast.IndexRange, graph.VectorIndex: ast.IndexVector, graph.FulltextIndex: ast.IndexFulltext,
	graph.TextIndex: ast.IndexText, graph.PointIndex: ast.IndexPoint, graph.LookupIndex: ast.IndexLookup,
}

// literal writes a setting's value, or a map of them, as an expression.
func literal(v value.Value) ast.Expr {
	switch v.Kind() {
	case value.KindMap:
		m := &ast.MapLiteral{}
		for i := range v.Map().Len() {
			key, item := v.Map().At(i)
			m.Entries = append(m.Entries, ast.MapEntry{Key: ast.Name{Text: key}, Value: literal(item)})
		}
		return m
	case value.KindList:
		list := &ast.ListLiteral{}
		for _, item := range v.List() {
			list.Items = append(list.Items, literal(item))
		}
		return list
	case value.KindFloat:
		return &ast.FloatLiteral{Value: v.Float()}
	case value.KindDuration:
		return &ast.FunctionCall{Name: ast.Name{Text: "duration"}, Args: []ast.Expr{&ast.StringLiteral{Value: value.FormatTemporal(v)}}}
	case value.KindBool:
		return &ast.BooleanLiteral{Value: v.Bool()}
	case value.KindInt:
		return &ast.IntegerLiteral{Value: v.Int()}
	}
	return &ast.StringLiteral{Value: v.Str()}
}

func targetOf(entity graph.EntityKind, over, properties []string) ast.Target {
	t := ast.Target{Variable: &ast.Variable{Name: "n"}}
	for _, name := range over {
		t.Labels = append(t.Labels, ast.Name{Text: name})
	}
	if entity == graph.RelationshipEntity {
		t.Entity = ast.EntityRelationship
		t.Variable.Name = "r"
	}
	for _, name := range properties {
		t.Properties = append(t.Properties, ast.Name{Text: name})
	}
	return t
}
