package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/roles"
)

const earlyRoles = "roles need feature level 24: once all nodes run this release, `nexus upgrade finalize` raises it"

// DraftForRoles is for the procedures that change roles.
func (w schemaWriter) DraftForRoles() (*graph.Draft, error) {
	if w.run.inputs.FormerSchema {
		return nil, &fn.Error{Type: ast.SemanticError, Detail: "UnsupportedFeature", Message: earlyRoles}
	}
	return w.run.draft, nil
}

// runRoleCommand runs CREATE ROLE, DROP ROLE, GRANT, DENY or REVOKE.
func runRoleCommand(command ast.Statement, d *graph.Draft, in *Inputs) (err error) {
	if in.FormerSchema {
		return fail(command, ast.SemanticError, "UnsupportedFeature", earlyRoles)
	}
	switch s := command.(type) {
	case *ast.CreateRole:
		err = roles.Create(d, s)
	case *ast.DropRole:
		err = roles.Drop(d, s)
	case *ast.Privilege:
		err = roles.Change(d, s)
	}
	return convertError(command, err)
}
