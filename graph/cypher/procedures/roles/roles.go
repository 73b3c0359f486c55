// Package roles carries out the commands on roles, and writes a role as the commands that make it. Its errors are *fn.Error, or come
// from the draft.
package roles

import (
	"fmt"
	"regexp"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// The procedures on roles.
const (
	PauseProcedure  = "db.roles.pause"
	ResumeProcedure = "db.roles.resume"
	ImportProcedure = "db.roles.import"
)

// validName accepts the names that an API key can have as its data role (tenancy.NewRestriction).
var validName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.:-]{0,63}$`)

func refused(detail, format string, args ...any) error {
	return &fn.Error{Type: ast.SemanticError, Detail: detail, Message: fmt.Sprintf(format, args...)}
}

// Find returns a role that must exist.
func Find(g *graph.Graph, name string) (graph.Role, error) {
	record := graph.RoleIn(graph.StateOf(g), name)
	if !record.Exists() {
		return graph.Role{}, &fn.Error{Type: "EntityNotFound", Detail: "SchemaNotFound", Message: fmt.Sprintf("the database has no role %.64q", name)}
	}
	return record.Decode(name)
}

// Create runs CREATE ROLE.
func Create(d *graph.Draft, s *ast.CreateRole) error {
	name := s.Name.Text
	switch {
	case !validName.MatchString(name):
		return refused("InvalidArgumentValue", "the name of a role has up to 64 letters, digits and the characters _ . : -, and does not begin with one of the last three")
	case !graph.RoleIn(graph.StateOf(d.View()), name).Exists():
		return graph.SetRole(d, graph.Role{Name: name})
	case s.IfNotExists:
		return nil
	}
	return refused("AlreadyExists", "the role %q already exists", name)
}

// Drop runs DROP ROLE.
func Drop(d *graph.Draft, s *ast.DropRole) error {
	if graph.RoleIn(graph.StateOf(d.View()), s.Name.Text).Exists() {
		return graph.DropRole(d, s.Name.Text)
	}
	if s.IfExists {
		return nil
	}
	_, err := Find(d.View(), s.Name.Text)
	return err
}

// Change runs GRANT, DENY or REVOKE. To revoke what the role does not have is an error: it may see the same by another privilege.
func Change(d *graph.Draft, s *ast.Privilege) error {
	role, err := Find(d.View(), s.Role.Text)
	if err != nil {
		return err
	}
	privileges, err := privilegesOf(s)
	if err != nil {
		return err
	}
	if !s.Revoke {
		role.Add(privileges...)
		return graph.SetRole(d, role)
	}
	var revoked graph.Role
	revoked.Add(privileges...)
	for _, p := range revoked.Privileges {
		if !role.Remove(p) {
			return refused("SchemaNotFound", "nothing was revoked, because the role lacks %.300s: SHOW ROLE %s PRIVILEGES AS COMMANDS lists what it has, and DENY hides a part of a grant",
				ast.String(commandOf(role.Name, []graph.Privilege{p})), ast.QuoteName(role.Name))
		}
	}
	return graph.SetRole(d, role)
}

// SetPaused pauses or resumes a role.
func SetPaused(d *graph.Draft, name string, paused bool) error {
	role, err := Find(d.View(), name)
	if err != nil {
		return err
	}
	role.Paused = paused
	return graph.SetRole(d, role)
}
