package cli

import (
	"context"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// What an operator decides about tenants in a service of cells: where a copy goes, and which lost ones are given up.

func resolve(ctx context.Context, cluster *client.Client, tenant string, r types.Resolution) error {
	_, err := cluster.Do(ctx, http.MethodPost, "/admin/tenants/"+tenant+"/resolve", r)
	return err
}

// placing returns the cell or label for a copy, or "" for any. Unless --cell says otherwise, a copy of a tenant in a cell with labels, or in a
// dedicated one, goes there; without the tenant, the cell of the backup counts.
func (t *tenantImport) placing(ctx context.Context) (label string, _ error) {
	if t.askedCell == "" || t.cell != "" {
		return t.cell, nil
	}
	var list types.CellList
	if err := t.cluster.Into(ctx, http.MethodGet, cellsPath, nil, &list); err != nil {
		return "", err
	}
	at := slices.IndexFunc(list.Cells, func(c types.Cell) bool { return c.ClusterID == t.image.ClusterID() })
	original, err := t.cluster.API().Admin().Tenant(ctx, t.account.ID.String())
	if err == nil && (at >= 0 || original.Name == t.account.Name) {
		at = slices.IndexFunc(list.Cells, func(c types.Cell) bool { return c.Name == original.Cell })
	}
	if at < 0 || !list.Cells[at].Dedicated && len(list.Cells[at].Labels) == 0 {
		return t.cell, nil
	}
	t.printer().Note("the copy goes to cell %s, like its original; --cell chooses another", list.Cells[at].Name)
	return list.Cells[at].Name, nil
}

const discardedUsers = "the HiveHub user of a discarded tenant gets a new one, with the status that the hub has: " +
	"if you had suspended that tenant, suspend its user at the hub"

func (p *program) cellDiscardCommand() *cobra.Command {
	var confirmed bool
	command := &cobra.Command{
		Use: "discard NAME ID... --yes", Short: "Give up tenants that a cell has lost, or delete its diverged copies", Args: cobra.MinimumNArgs(2),
		Long: "\"nexus doctor\" names their ids. The HiveHub user of a lost tenant gets a new, empty one. No tenant that is served is touched.",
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
				if err := resolve(c.Context(), cluster.InCell(arguments[0]), id, types.Resolution{Action: types.ResolveDiscard}); err != nil {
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
