package rest

import "github.com/hivellm/nexus/api"

func indexRows(schema api.Schema) []indexRow {
	rows := make([]indexRow, 0, len(schema.Indexes))
	for _, d := range schema.Indexes {
		rows = append(rows, indexRow{
			ID: d.ID, Name: d.Name, State: d.State.String(), PopulationPercent: d.Percent, Type: d.Kind.String(),
			EntityType: d.Entity.String(), LabelsOrTypes: listOf(d.LabelsOrTypes), Properties: listOf(d.Properties),
			OwningConstraint: orNull(d.OwningConstraint),
		})
	}
	return rows
}

func constraintRows(schema api.Schema) []constraintRow {
	rows := make([]constraintRow, 0, len(schema.Constraints))
	for _, d := range schema.Constraints {
		rows = append(rows, constraintRow{
			ID: d.ID, Name: d.Name, Type: d.Type(), EntityType: d.Entity.String(),
			LabelsOrTypes: []string{d.LabelOrType}, Properties: listOf(d.Properties), OwnedIndex: orNull(d.OwnedIndex),
			PropertyType: orNull(d.PropertyType.String()),
		})
	}
	return rows
}
