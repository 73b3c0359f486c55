package fn

import "github.com/hivellm/nexus/graph"

// SchemaWriter creates and drops indexes and constraints. A definition without a name gets one.
type SchemaWriter interface {
	CreateIndex(graph.IndexDefinition) error
	CreateConstraint(graph.ConstraintDefinition) error
	DropIndex(name string) error
	DropConstraint(name string) error
}

// SchemaGuard is a Server that decides whether a query may see indexes and constraints.
type SchemaGuard interface {
	// CheckSchemaAccess returns an error unless the query's user may run SHOW INDEXES and SHOW CONSTRAINTS.
	CheckSchemaAccess() error
}

// CheckSchemaAccess must succeed before a function or procedure reveals indexes or constraints. It is checked at run time, so
// that it also covers queries that run inside others. A query without a SchemaGuard has no user, and may see them.
func (c *Context) CheckSchemaAccess() error {
	if guard, ok := c.Server.(SchemaGuard); ok {
		return guard.CheckSchemaAccess()
	}
	return nil
}
