package rest

import (
	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/describe"
)

// readSchema reads the schema of the database in the query parameter.
func (h databaseHandlers) readSchema(c *call) (api.Schema, error) {
	database := c.database()
	return h.service.Schema(c.context, c.principal, database)
}

func (h databaseHandlers) schema(c *call) error {
	schema, err := h.readSchema(c)
	if err != nil {
		return err
	}
	return c.answerRead(types.Schema{
		Labels: nameCounts(schema.Labels), RelationshipTypes: nameCounts(schema.RelationshipTypes),
		PropertyKeys: listOf(schema.PropertyKeys), Indexes: indexRows(schema), Constraints: constraintRows(schema),
	})
}

func (h databaseHandlers) schemaLabels(c *call) error {
	schema, err := h.readSchema(c)
	if err != nil {
		return err
	}
	return c.answerRead(types.LabelList{Labels: nameCounts(schema.Labels)})
}

func (h databaseHandlers) schemaTypes(c *call) error {
	schema, err := h.readSchema(c)
	if err != nil {
		return err
	}
	return c.answerRead(types.TypeList{RelationshipTypes: nameCounts(schema.RelationshipTypes)})
}

func (h databaseHandlers) schemaIndexes(c *call) error {
	schema, err := h.readSchema(c)
	if err != nil {
		return err
	}
	return c.answerRead(types.IndexList{Indexes: indexRows(schema), Constraints: constraintRows(schema)})
}

// stats is GET /stats. Its objects are sorted by name.
func (h databaseHandlers) stats(c *call) error {
	database := c.database()
	stats, err := h.service.Stats(c.context, c.principal, database)
	if err != nil {
		return err
	}
	return c.answerRead(types.DatabaseStats{
		NodeCount: stats.Nodes, RelationshipCount: stats.Relationships,
		Labels: countsByName(stats.Labels), RelationshipTypes: countsByName(stats.RelationshipTypes),
		PropertyKeys: stats.PropertyKeys, Indexes: stats.Indexes, StorageBytes: stats.StorageBytes,
	})
}

func countsByName(counts []describe.NameCount) map[string]uint64 {
	byName := make(map[string]uint64, len(counts))
	for _, c := range counts {
		byName[c.Name] = c.Count
	}
	return byName
}

func nameCounts(counts []describe.NameCount) []types.NameCount {
	rows := make([]types.NameCount, 0, len(counts))
	for _, c := range counts {
		rows = append(rows, types.NameCount{Name: c.Name, Count: c.Count})
	}
	return rows
}

// listOf replaces nil by an empty list, since JSON would show nil as null.
func listOf(texts []string) []string {
	if texts == nil {
		return []string{}
	}
	return texts
}
