package cypher

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/roles"
	"github.com/hivellm/nexus/graph/value"
)

// ResumeRoleProcedure ends the pause of a role.
const ResumeRoleProcedure = roles.ResumeProcedure

// RoleScript returns the statements that give another database the roles of a version, for an export.
func RoleScript(g *graph.Graph) ([]string, error) { return roles.Script(g) }

// roleProcedures pause, resume and import roles.
func roleProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		roleProcedure(roles.PauseProcedure, "no rows; the keys with the role are refused until `db.roles.resume`", func(_ *fn.Context, d *graph.Draft, args []value.Value) error {
			return roles.SetPaused(d, args[0].Str(), true)
		}),
		roleProcedure(roles.ResumeProcedure, "no rows; ends the pause of a role", func(_ *fn.Context, d *graph.Draft, args []value.Value) error {
			return roles.SetPaused(d, args[0].Str(), false)
		}),
		roleProcedure(roles.ImportProcedure, "no rows; carries a role in an export. It creates the role paused, and fails if the database has it with other privileges",
			func(c *fn.Context, d *graph.Draft, args []value.Value) error {
				return roles.Import(c, d, args[0].Str(), args[1].List())
			}, fn.Param{Name: "commands", Types: fn.List}),
	}
}

// roleDraftHolder is the fn.SchemaWriter of a run.
type roleDraftHolder interface {
	DraftForRoles() (*graph.Draft, error)
}

// roleProcedure returns a schema command whose first argument names a role.
func roleProcedure(name, description string, run func(*fn.Context, *graph.Draft, []value.Value) error, more ...fn.Param) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Writes: true, Defines: true, Params: append([]fn.Param{{Name: "role", Types: fn.Text}}, more...),
		Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
			for _, argument := range args {
				if argument.IsNull() {
					return invalid("an argument of %s cannot be null", name)
				}
			}
			d, err := c.Schema.(roleDraftHolder).DraftForRoles()
			if err != nil {
				return err
			}
			return run(c, d, args)
		},
	}
}
