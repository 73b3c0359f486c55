package api

import (
	"context"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/describe"
	"github.com/hivellm/nexus/tenancy"
)

// Schema lists the labels, types, property keys, indexes and constraints of a database.
type Schema struct {
	Labels            []describe.NameCount
	RelationshipTypes []describe.NameCount
	PropertyKeys      []string
	Indexes           []graph.IndexDefinition
	Constraints       []graph.ConstraintDefinition
}

// Stats are the exact counts of one database and the size of its records.
type Stats struct {
	Nodes, Relationships      uint64
	Labels, RelationshipTypes []describe.NameCount
	PropertyKeys, Indexes     int
	StorageBytes              uint64
}

// Schema returns a database's schema as a strong read sees it. database "" = default.
func (s *Service) Schema(ctx context.Context, p tenancy.Principal, database string) (schema Schema, err error) {
	err = s.inspect(ctx, p, tenancy.PermissionSchemaRead, database, func(g *graph.Graph, _ func() error) error {
		schema = schemaOf(g)
		return nil
	})
	return schema, err
}

func schemaOf(g *graph.Graph) Schema {
	return Schema{
		Labels: describe.Labels(g), RelationshipTypes: describe.RelationshipTypes(g), PropertyKeys: g.PropertyKeyNames(),
		Indexes: g.Schema().Indexes(), Constraints: g.Schema().Constraints(),
	}
}

// Stats returns a database's counts as a strong read sees them. database "" = default.
func (s *Service) Stats(ctx context.Context, p tenancy.Principal, database string) (Stats, error) {
	return s.stats(ctx, p, tenancy.PermissionStatsRead, database)
}

func (s *Service) stats(ctx context.Context, p tenancy.Principal, permission tenancy.Permission, database string) (stats Stats, err error) {
	err = s.inspect(ctx, p, permission, database, func(g *graph.Graph, _ func() error) error {
		stats = statsOf(g)
		return nil
	})
	return stats, err
}

func statsOf(g *graph.Graph) Stats {
	meta := g.Meta()
	return Stats{
		Nodes: meta.Nodes, Relationships: meta.Relationships,
		Labels: describe.Labels(g), RelationshipTypes: describe.RelationshipTypes(g),
		PropertyKeys: len(g.PropertyKeyNames()), Indexes: len(g.Schema().Indexes()), StorageBytes: meta.Bytes,
	}
}
