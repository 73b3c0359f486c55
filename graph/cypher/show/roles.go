package show

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/roles"
	"github.com/hivellm/nexus/graph/value"
)

func roleListings() []*Listing {
	return []*Listing{
		{Name: "ROLES", Columns: []string{"role", "paused"}, Brief: []int{0, 1}, Starred: []int{0, 1}, Schema: true, Graph: true, Rows: listRoles},
		{Name: ast.RolePrivileges, Columns: []string{"command"}, Brief: []int{0}, Starred: []int{0}, Schema: true, Graph: true, Rows: listCommands},
	}
}

func listRoles(c *fn.Context, _ []string, yield func([]value.Value) error) error {
	for name, record := range graph.RolesIn(graph.StateOf(c.Graph)) {
		if err := yield([]value.Value{value.String(name), value.Bool(!record.Active())}); err != nil {
			return err
		}
	}
	return nil
}

func listCommands(c *fn.Context, names []string, yield func([]value.Value) error) error {
	role, err := roles.Find(c.Graph, names[0])
	if err != nil {
		return err
	}
	for _, command := range roles.Commands(role) {
		if err := yield([]value.Value{value.String(command)}); err != nil {
			return err
		}
	}
	return nil
}
