package cli

import (
	"cmp"
	"context"
	"encoding/hex"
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
	begun, _ := t.cluster.API().Admin().Tenant(ctx, id) // of a lost tenant, there is a record only after an earlier attempt
	if !slices.Contains([]string{"", id, "id:" + id, begun.Name}, o.into) {
		return false, nil
	}
	err = resolve(ctx, t.cluster, id, types.Resolution{Action: types.ResolveRecreate, Account: hex.EncodeToString(account), Force: o.into != "" || t.isOfService(cells)})
	if hasCode(err, refusal.NotFound) {
		return false, t.checkNotLostElsewhere(ctx, id)
	} else if err != nil {
		return false, err
	}
	t.lost = true
	to, err := t.cluster.API().Admin().Tenant(ctx, id)
	if err == nil && o.replace && begun.ID != "" {
		err = t.replaceAttempt(ctx, to, o)
	}
	if err == nil {
		err = t.fill(ctx, to, o)
	}
	if err != nil {
		return true, &partlyDone{t.adviceForLost(ctx, id, err)}
	}
	return true, nil
}

func (t *tenantImport) adviceForLost(ctx context.Context, id string, failure error) string {
	switch {
	case hasCode(probeLoss(ctx, t.cluster, id), refusal.NotFound):
		return fmt.Sprintf("another command has restored or discarded tenant %s meanwhile, so do not repeat this one; it may have added a database there: %v", id, failure)
	case hasCode(failure, refusal.AlreadyExists):
		return fmt.Sprintf("tenant %s is still lost: %v\n  if its import began from another source, resume with that one, or add --replace", id, failure)
	}
	return fmt.Sprintf("tenant %s is still lost: %v\n  resume with the same command", id, failure)
}

// probeLoss changes nothing. It fails with BAD_REQUEST if the tenant is lost, and with NOT_FOUND if it is not.
func probeLoss(ctx context.Context, cluster *client.Client, id string) error {
	const noAccount = "00" // only the cell that has lost the tenant looks at the account
	return resolve(ctx, cluster, id, types.Resolution{Action: types.ResolveRecreate, Account: noAccount})
}

// replaceAttempt replaces the data that an earlier import has left in a lost tenant. A swap keeps keys, so it refuses while the
// tenant has one that the source does not know: the earlier source may have been a stranger's.
func (t *tenantImport) replaceAttempt(ctx context.Context, to types.Tenant, o tenantOptions) error {
	keys, err := t.cluster.InCell(to.Cell).API().Admin().Keys(ctx)
	if err != nil {
		return err
	}
	for _, key := range keys {
		own, known := t.image.Registry().Key(key.KeyID)
		if key.TenantID != nil && *key.TenantID == to.ID && key.RevokedAt == nil && (!known || own.Tenant != t.account.ID) {
			return fmt.Errorf(`it has the key %s, which the source does not have, and which would reach the data: "nexus key revoke %[1]s" first`, key.KeyID)
		}
	}
	request := types.RestoreRequest{AsOf: t.image.Time.UTC().Format(time.RFC3339Nano), IgnoreLimits: true}
	id, _, err := t.prepare(ctx, sourceOf(t.image.Machine, t.account.ID), to, request)
	if err != nil {
		return err
	}
	replaced, err := t.swapIn(ctx, t.cluster, to.ID, id, swapOptions{ignoreLimits: true, keep: o.swap.keep})
	if err == nil {
		t.printer().Note("tenant %s keeps the plan and limits that it had; %s", to.ID, undoHint(to.ID, replaced))
	}
	return err
}

// checkNoLeftovers refuses to serve a filled lost tenant that has more databases than the source. An earlier import has left them.
func (t *tenantImport) checkNoLeftovers(ctx context.Context, to types.Tenant, copied int) error {
	usage, err := t.cluster.API().Admin().TenantUsage(ctx, to.ID)
	if err != nil || usage.Databases.Used <= uint64(copied) {
		return err
	}
	return &client.Problem{Code: refusal.AlreadyExists, Status: http.StatusConflict,
		Detail: fmt.Sprintf("it has %d databases, and the source has %d", usage.Databases.Used, copied)}
}

// checkNotLost refuses an existing tenant as the target while it is lost: it would get the data, and still not be served.
func (t *tenantImport) checkNotLost(ctx context.Context, to types.Tenant) error {
	if t.askedCell == "" {
		return nil
	}
	var list types.TenantList
	cell := t.cluster.InCell(to.Cell)
	if err := cell.Into(ctx, http.MethodGet, "/admin/tenants?limit=1", nil, &list); err != nil || list.Lost == 0 {
		return err
	}
	if !hasCode(probeLoss(ctx, cell, to.ID), refusal.BadRequest) {
		return nil
	}
	return &client.Problem{Code: refusal.Conflict, Status: http.StatusConflict, Detail: fmt.Sprintf("nothing was changed: tenant %s is lost", to.ID),
		Hint: "import the whole tenant from one of its own backups first"}
}

// checkNotLostElsewhere refuses to make a copy by accident where --cell names another cell than the one that has lost the tenant.
func (t *tenantImport) checkNotLostElsewhere(ctx context.Context, id string) error {
	if t.cell == "" || !t.origin.isOwn() {
		return nil
	}
	if !hasCode(probeLoss(ctx, t.service, id), refusal.BadRequest) {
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
