package cli

import (
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
)

const discardedUsers = "if this has deleted a lost tenant of a HiveHub user, and not only a diverged copy, the user gets a new, empty tenant. " +
	"It begins suspended if you had suspended the lost one"

func (p cellCommands) cellDiscardCommand() *cobra.Command {
	var confirmed bool
	command := &cobra.Command{
		Use: "discard NAME ID... --yes", Short: "Delete a cell's diverged copies", Args: cobra.MinimumNArgs(2),
		Long: "\"nexus doctor\" names their ids. It also gives up a lost tenant of which the cell has never had a copy; \"nexus tenant delete\" gives up any lost tenant. No tenant that is served is touched.",
		RunE: func(c *cobra.Command, arguments []string) error {
			if at := slices.IndexFunc(arguments[1:], func(id string) bool { return !isTenantID(id) }); at >= 0 {
				return usage("%q is not the id of a tenant, such as t7", arguments[1+at])
			} else if !confirmed {
				return usage("this cannot be undone: confirm with --yes")
			}
			cluster, err := p.client()
			if err != nil {
				return err
			}
			for _, id := range arguments[1:] {
				path := "/admin/tenants/" + id + "/resolve"
				if _, err := cluster.InCell(arguments[0]).Do(c.Context(), http.MethodPost, path, types.Resolution{Action: types.ResolveDiscard}); err != nil {
					return err
				}
				p.printer().Note("cell %s has discarded %s", arguments[0], id)
			}
			p.printer().Note(discardedUsers)
			return nil
		},
	}
	command.Flags().BoolVar(&confirmed, "yes", false, "confirm the deletion")
	return command
}
