package roles

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// maxImportBytes bounds the commands of one role together. Each repeats the role's name and some keywords, which its record does not.
const maxImportBytes = 16 * graph.MaxRoleBytes

// Script returns the statements that give another database the roles of a version. Each carries a whole role, so that an import which
// is interrupted, resumed or told to skip errors cannot add a part of it to another.
func Script(g *graph.Graph) (statements []string, err error) {
	for name, record := range graph.RolesIn(graph.StateOf(g)) {
		role, err := record.Decode(name)
		if err != nil {
			return nil, err
		}
		commands := &ast.ListLiteral{}
		for _, command := range Commands(role) {
			commands.Items = append(commands.Items, &ast.StringLiteral{Value: command})
		}
		statements = append(statements, fmt.Sprintf("CALL %s(%s, %s)", ImportProcedure, ast.String(&ast.StringLiteral{Value: name}), ast.String(commands)))
	}
	return statements, nil
}

// Import creates a role with the privileges of some commands. It is paused: keys may have its name, and an export may be older than a
// denial. A role that exists is never changed, and must have the same privileges.
func Import(c *fn.Context, d *graph.Draft, name string, commands []value.Value) error {
	role, err := roleOf(c, name, commands)
	if err != nil {
		return err
	}
	if graph.RoleIn(graph.StateOf(d.View()), name).Exists() {
		existing, err := Find(d.View(), name)
		if err == nil && !slices.Equal(Commands(existing), Commands(role)) {
			return refused("AlreadyExists", "the database has the role %q with other privileges than the export: "+
				"run DROP ROLE %s to take the export's, or export with --only nodes,relationships to keep the database's", name, ast.QuoteName(name))
		}
		return err
	}
	if err := Create(d, &ast.CreateRole{Name: ast.Name{Text: name}}); err != nil {
		return err
	}
	return graph.SetRole(d, role)
}

// roleOf returns the paused role that some commands describe.
func roleOf(c *fn.Context, name string, commands []value.Value) (graph.Role, error) {
	role := graph.Role{Name: name, Paused: true}
	bytes := 0
	var all []graph.Privilege
	for i, command := range commands {
		invalid := func() error {
			return refused("InvalidArgumentValue", "item %d of the list is no GRANT or DENY for the role %.64q", i+1, name)
		}
		if command.Kind() != value.KindString {
			return role, invalid()
		}
		bytes += len(command.Str())
		if bytes > maxImportBytes || len(all) > graph.MaxRoleBytes {
			return role, &graph.LimitError{Limit: graph.LimitRoleBytes, Max: graph.MaxRoleBytes, Found: uint64(max(bytes, len(all)))}
		}
		query, err := parse.Parse(command.Str())
		if err != nil {
			return role, invalid()
		}
		s, isPrivilege := query.Statement.(*ast.Privilege)
		if !isPrivilege || s.Revoke || s.Role.Text != name {
			return role, invalid()
		}
		privileges, err := privilegesOf(s)
		if err == nil {
			err = c.Worked(command)
		}
		if err != nil {
			return role, err
		}
		all = append(all, privileges...)
	}
	role.Add(all...)
	return role, nil
}
