package cypher

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/internal/roles"
	"github.com/hivellm/nexus/graph/value"
)

// ResumeRoleProcedure ends the pause of a role.
const ResumeRoleProcedure = roles.ResumeProcedure

// RoleScript returns the statements that give another database the roles of a version, for an export.
func RoleScript(g *graph.Graph) ([]string, error) { return roles.Script(g) }

// roleProcedures pause and resume roles, and guard their import.
func roleProcedures() []*fn.Procedure {
	return []*fn.Procedure{
		roleProcedure(roles.PauseProcedure, "no rows; the keys with the role are refused until `db.roles.resume`", func(d *graph.Draft, args []value.Value) error {
			return roles.SetPaused(d, args[0].Str(), true)
		}),
		roleProcedure(roles.ResumeProcedure, "no rows; ends the pause of a role", func(d *graph.Draft, args []value.Value) error {
			return roles.SetPaused(d, args[0].Str(), false)
		}),
		roleProcedure(roles.ExpectProcedure, "no rows; precedes a role in an export; creates it paused, and fails if the database has it with other privileges",
			func(d *graph.Draft, args []value.Value) error {
				return roles.Expect(d, args[0].Str(), args[1].Str())
			}, fn.Param{Name: "hash", Types: fn.Text}),
	}
}

// roleProcedure returns a schema command whose first argument names a role.
func roleProcedure(name, description string, run func(*graph.Draft, []value.Value) error, more ...fn.Param) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Writes: true, Defines: true, Params: append([]fn.Param{{Name: "role", Types: fn.Text}}, more...),
		Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
			for _, argument := range args {
				if argument.IsNull() {
					return invalid("an argument of %s cannot be null", name)
				}
			}
			return run(c.Schema.(draftHolder).Draft(), args)
		},
	}
}
