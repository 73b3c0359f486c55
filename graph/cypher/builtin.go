package cypher

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/apoc"
	"github.com/hivellm/nexus/graph/cypher/procedures/gds"
	"github.com/hivellm/nexus/graph/value"
)

// builtins holds the procedures that are available unless the caller provides others.
var builtins = fn.NewProcedures(slices.Concat(apoc.Procedures(), gds.Procedures(), nameProcedures(), indexProcedures(), searchProcedures(), embeddingProcedures(), schemaProcedures(), serverProcedures(), metadataProcedures(), migrationProcedures(), expiryProcedures(), roleProcedures(), changeProcedures(), clusterProcedures(), statisticsProcedures())...)

// nameProcedures list the names in the database.
func nameProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		nameProcedure("db.labels", "label", "the labels in the database", func(c *fn.Context) []string {
			return withSchemaNames(c, graph.NodeEntity, c.LabelNames())
		}),
		nameProcedure("db.relationshipTypes", "relationshipType", "the relationship types in the database", func(c *fn.Context) []string {
			return withSchemaNames(c, graph.RelationshipEntity, c.TypeNames())
		}),
		nameProcedure("db.propertyKeys", "propertyKey", "the property keys in the database", func(c *fn.Context) []string { return c.PropertyKeyNames() }),
	}
}

// withSchemaNames adds the labels or types that indexes and constraints name, for a caller who may read the schema.
func withSchemaNames(c *fn.Context, entity graph.EntityKind, names []string) []string {
	if c.CheckSchemaAccess() != nil {
		return names
	}
	for _, x := range c.Indexes() {
		if x.Entity == entity {
			names = append(names, x.LabelsOrTypes...)
		}
	}
	for _, d := range c.Constraints() {
		if d.Entity == entity {
			names = append(names, d.LabelOrType)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// nameProcedure returns a procedure without arguments that yields one name per row.
func nameProcedure(name, column, description string, names func(c *fn.Context) []string) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Columns: []string{column}, Yields: []fn.Types{fn.Text},
		Call: func(c *fn.Context, _ []value.Value, yield func(row []value.Value) error) error {
			for _, one := range names(c) {
				if err := yield([]value.Value{value.String(one)}); err != nil {
					return err
				}
			}
			return nil
		},
	}
}
