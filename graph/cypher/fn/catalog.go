package fn

import "github.com/hivellm/nexus/graph"

// A list of a database's names or definitions can take megabytes, whatever the arguments of a call are, and a procedure keeps it while
// later clauses run. The methods here charge such a list. They leave a failed charge to the next one, or to the procedure's next row.

// Estimated memory, with what callers derive from each: of a name in a list, and of a definition without its names.
const listedNameBytes, definitionBytes = 48, 768

// Indexes is Graph.Indexes.
func (c *Context) Indexes() []graph.IndexDefinition {
	list := c.Graph.Schema().Indexes()
	names := 0
	for i := range list {
		names += len(list[i].LabelsOrTypes) + len(list[i].Properties)
	}
	c.chargeList(len(list), names)
	return list
}

// Constraints is Graph.Constraints.
func (c *Context) Constraints() []graph.ConstraintDefinition {
	list := c.Graph.Schema().Constraints()
	names := 0
	for i := range list {
		names += len(list[i].Properties)
	}
	c.chargeList(len(list), names)
	return list
}

// LabelNames is Graph.LabelNames.
func (c *Context) LabelNames() []string { return c.chargeNames(c.Graph.LabelNames()) }

// TypeNames is Graph.TypeNames.
func (c *Context) TypeNames() []string { return c.chargeNames(c.Graph.TypeNames()) }

// PropertyKeyNames is Graph.PropertyKeyNames.
func (c *Context) PropertyKeyNames() []string { return c.chargeNames(c.Graph.PropertyKeyNames()) }

func (c *Context) chargeNames(list []string) []string {
	c.chargeList(0, len(list))
	return list
}

func (c *Context) chargeList(definitions, names int) {
	_ = c.Charge(definitions*definitionBytes + names*listedNameBytes) // the bytes stay charged, and a cancellation stays in force
}
