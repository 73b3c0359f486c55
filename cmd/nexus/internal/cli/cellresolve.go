package cli

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// What an import does in a service of cells: it restores a lost tenant, and keeps a copy in its region.

func resolve(ctx context.Context, cluster *client.Client, tenant string, r types.Resolution) error {
	_, err := cluster.Do(ctx, http.MethodPost, "/admin/tenants/"+tenant+"/resolve", r)
	return err
}

// restoreIfLost restores the chosen tenant under its id and keys, if a cell has lost it, or the tenant that has taken its place, and no
// copy is asked for.
func (t *tenantImport) restoreIfLost(ctx context.Context, o tenantOptions) (lost bool, err error) {
	id, recreated := cmp.Or(t.last().ID, t.account.ID.String()), t.account
	if t.askedCell == "" || o.name != "" || o.database != "" {
		return false, nil
	}
	if recreated.ID, err = tenancy.ParseID(id); err != nil {
		return false, err
	}
	account, err := tenancy.EncodeAccount(&recreated)
	if err != nil {
		return false, err
	}
	var cells types.CellList // asked first, since the cell of a tenant that is not lost may be down
	if err := t.cluster.Into(ctx, http.MethodGet, cellsPath, nil, &cells); err != nil || !slices.ContainsFunc(cells.Cells, func(c types.Cell) bool { return c.Lost > 0 }) {
		return false, err
	}
	begun, err := t.cluster.API().Admin().Tenant(ctx, id) // if it is lost, only an earlier attempt can have created it
	t.repeated = !hasCode(err, refusal.NotFound)
	if !slices.Contains([]string{"", id, "id:" + id, begun.Name}, o.into) {
		return false, nil
	}
	recreate := types.Resolution{Action: types.ResolveRecreate, Account: hex.EncodeToString(account), Force: o.into != "" || t.isOfService(cells)}
	t.checkLost = func() error { return resolve(ctx, t.cluster, id, recreate) }
	if err = t.checkLost(); hasCode(err, refusal.NotFound) {
		return false, t.checkNotLostElsewhere(ctx, id)
	} else if err != nil {
		return false, err
	}
	t.lost = true
	to, err := t.cluster.API().Admin().Tenant(ctx, id)
	if err == nil {
		err = t.fill(ctx, to, o)
	}
	if err != nil && hasCode(t.checkLost(), refusal.NotFound) {
		return true, &partlyDone{fmt.Sprintf("another command has restored or discarded tenant %s meanwhile, so do not repeat this one; it may have added a database there: %v", id, err)}
	} else if err != nil {
		return true, &partlyDone{fmt.Sprintf("tenant %s is still lost: %v\n  resume with the same command", id, err)}
	}
	return true, nil
}

// fillAgain fills a lost tenant that an earlier attempt has begun, perhaps from another file. It replaces all that the tenant has,
// which no client could write to, so that no database of the other file stays.
func (t *tenantImport) fillAgain(ctx context.Context, to types.Tenant) ([]migratedDatabase, error) {
	request := types.RestoreRequest{AsOf: t.image.Time.UTC().Format(time.RFC3339Nano), IgnoreLimits: true}
	id, databases, err := t.prepare(ctx, sourceOf(t.image.Machine, t.account.ID), to, request)
	if err != nil {
		return nil, err
	}
	if err := t.checkLost(); hasCode(err, refusal.NotFound) {
		return nil, errors.Join(err, t.cluster.API().Admin().DiscardRestore(ctx, to.ID, id))
	} else if err != nil {
		return nil, err
	}
	replaced, err := t.swapIn(ctx, t.cluster, to.ID, id, swapOptions{ignoreLimits: true})
	if err != nil {
		return nil, err
	}
	if err := t.checkLost(); err != nil { // clients may have written to what was replaced
		return nil, fmt.Errorf("%w\n  %s", err, undoHint(to.ID, replaced))
	}
	if own, err := client.TenancyLimits(to.Overrides); err != nil {
		return nil, err
	} else if to.Plan != t.account.Plan || own != t.account.Explicit {
		t.printer().Note(`warning: tenant %s keeps the plan and limits with which its import began, and the source has others: "nexus tenant set" changes them`, to.ID)
	}
	return databases, t.cluster.API().Admin().DiscardRestore(ctx, to.ID, replaced.ID)
}

// checkNotLostElsewhere refuses to make a copy by accident where --cell names another cell than the one that has lost the tenant.
func (t *tenantImport) checkNotLostElsewhere(ctx context.Context, id string) error {
	if t.cell == "" || !t.origin.isOwn() {
		return nil
	}
	const noAccount = "00" // only the cell that has lost the tenant looks at the account
	if !hasCode(resolve(ctx, t.service, id, types.Resolution{Action: types.ResolveRecreate, Account: noAccount}), refusal.BadRequest) {
		return nil
	}
	return usage("nothing was changed: another cell than %s has lost tenant %s; leave out --cell to restore it there, or make a copy with --name", t.cell, id)
}

// isOfService reports whether the image is known to be of these cells, in which an id has only ever meant one tenant. The name that
// an export gives its service does not count: a cluster that was restored beside its original has that name too.
func (t *tenantImport) isOfService(cells types.CellList) bool {
	return t.image.Offline.Service() == cells.Service || isCell(cells, t.image.ClusterID()) || slices.Contains(cells.FormerClusters, t.image.ClusterID())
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
