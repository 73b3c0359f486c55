package rest

import (
	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
)

func indexRows(schema api.Schema) []types.Index {
	rows := make([]types.Index, 0, len(schema.Indexes))
	for _, d := range schema.Indexes {
		rows = append(rows, types.Index{
			ID: d.ID, Name: d.Name, State: d.State.String(), PopulationPercent: d.Percent, Type: d.Kind.String(),
			EntityType: d.Entity.String(), LabelsOrTypes: listOf(d.LabelsOrTypes), Properties: listOf(d.Properties),
			OwningConstraint: orNull(d.OwningConstraint),
		})
	}
	return rows
}

func constraintRows(schema api.Schema) []types.Constraint {
	rows := make([]types.Constraint, 0, len(schema.Constraints))
	for _, d := range schema.Constraints {
		rows = append(rows, types.Constraint{
			ID: d.ID, Name: d.Name, Type: d.Type(), EntityType: d.Entity.String(),
			LabelsOrTypes: []string{d.LabelOrType}, Properties: listOf(d.Properties), OwnedIndex: orNull(d.OwnedIndex),
			PropertyType: orNull(d.PropertyType.String()),
		})
	}
	return rows
}
