package cli

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// The import of a lost tenant takes many requests. It can be interrupted after any of them, and be repeated with another file, even with
// that of another customer: every service gives out the same ids.
//
// Invariants:
//
//   - The tenant stays lost until the last request, so no client sees a part of it.
//   - It is then served with the databases of one file, and with no key or HiveHub user that only an earlier file has brought.
//   - A file that may be another customer's is taken only with --into and the id.
//
// An example: the operator forces the export of another service's acme into the lost t2, sees the mistake, and interrupts the command
// after the keys. The right file is then refused until those keys are revoked, and needs --replace if the wrong one has left data.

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
	if err := t.cluster.Into(ctx, http.MethodGet, cellsPath, nil, &cells); err != nil || !hasLost(cells) {
		return false, err
	}
	begun, _ := t.cluster.API().Admin().Tenant(ctx, id) // of a lost tenant, there is a record only after an earlier attempt
	if !slices.Contains([]string{"", id, "id:" + id, begun.Name}, o.into) {
		return false, nil
	}
	certain := o.into == id || o.into == "id:"+id || t.isOfService(cells)
	if !certain {
		if err := t.checkNotNamesake(ctx, id); err != nil {
			return false, err
		}
	}
	err = resolve(ctx, t.cluster, id, types.Resolution{Action: types.ResolveRecreate, Account: hex.EncodeToString(account), Force: certain})
	if hasCode(err, refusal.NotFound) {
		return false, t.checkNotLostElsewhere(ctx, id)
	} else if err != nil {
		return false, err
	}
	t.lost = true
	to, err := t.cluster.API().Admin().Tenant(ctx, id)
	if hasCode(err, refusal.NotFound) && t.account.UserID != "" {
		err = &needsDecision{`HiveHub has deleted its user since an earlier import. Repeat this one when the user is active again, or give the tenant up with "nexus cell discard"`}
	}
	if err == nil && begun.ID != "" {
		err = t.takeOverAttempt(ctx, to, o)
	}
	if err == nil {
		err = t.fill(ctx, to, o)
	}
	if err != nil {
		return true, &partlyDone{t.adviceForLost(ctx, id, err)}
	}
	return true, nil
}

// takeOverAttempt prepares a lost tenant that an earlier import has begun to fill.
func (t *tenantImport) takeOverAttempt(ctx context.Context, to types.Tenant, o tenantOptions) error {
	if err := t.checkAccess(ctx, to); err != nil {
		return err
	}
	if o.replace || to.Plan != t.account.Plan {
		t.printer().Note("tenant %s keeps the plan %s and the limits that it had", to.ID, to.Plan)
	}
	if !o.replace {
		return nil
	}
	return t.replaceAttempt(ctx, to, o)
}

// discardAttempts deletes what the imports of a lost tenant have prepared or replaced. An undo would serve a part as the whole.
func (t *tenantImport) discardAttempts(ctx context.Context, to types.Tenant) error {
	admin := t.cluster.API().Admin()
	restores, err := admin.Restores(ctx, to.ID)
	if err != nil {
		return err
	}
	for _, left := range restores {
		if err := admin.DiscardRestore(ctx, to.ID, left.ID); err != nil {
			return err
		}
	}
	return nil
}

// checkNotNamesake refuses an image that may be of another service, unless it has one of the lost tenant's keys. The cell compares
// only the name, which two customers can share, or the HiveHub user, which they cannot.
func (t *tenantImport) checkNotNamesake(ctx context.Context, id string) error {
	keys := t.image.Registry().KeysOf(t.account.ID)
	_, namesService := t.image.Service() // an old export does not, and may only look like a stranger's
	nothingToCompare := len(keys) == 0 && (t.origin != originStranger || !namesService)
	if t.origin == originOwn || t.origin == originGivenUp || t.account.UserID != "" || nothingToCompare {
		return nil
	}
	if lost, err := isLost(ctx, t.cluster, id); !lost {
		return err
	}
	holders, err := t.keyHolders(ctx)
	ids := slices.Sorted(maps.Values(holders))
	if err != nil || slices.Contains(ids, id) {
		return err
	}
	other := cmp.Or(ids...)
	if other != "" {
		return &client.Problem{
			Code: refusal.Conflict, Status: http.StatusConflict,
			Detail: fmt.Sprintf("nothing was changed: the source has the id of the lost tenant %s, but its keys belong to tenant %s here", id, other),
			Hint:   fmt.Sprintf("if %s is lost too, it needs a backup or export of this service; --name makes a copy with new keys", other),
		}
	}
	return &client.Problem{
		Code: refusal.Conflict, Status: http.StatusConflict,
		Detail: fmt.Sprintf("nothing was changed: the source may be of another service, and has no key that the lost tenant %s is known to have; they may be two customers", id),
		Hint:   fmt.Sprintf("--into id:%s restores it all the same, and --name makes a copy", id),
	}
}

// keyHolders returns the tenants that have the image's keys, lost ones too, by key.
func (t *tenantImport) keyHolders(ctx context.Context) (map[string]string, error) {
	holders := map[string]string{}
	for _, key := range t.image.Registry().KeysOf(t.account.ID) {
		holder, err := t.recall(ctx, "key_id", key.ID)
		if err != nil {
			return nil, err
		}
		if holder.ID != "" {
			holders[key.ID] = holder.ID
		}
	}
	return holders, nil
}

// isLost fails if the tenant's cell does not answer.
func isLost(ctx context.Context, cluster *client.Client, id string) (bool, error) {
	switch err := probeLoss(ctx, cluster, id); {
	case hasCode(err, refusal.BadRequest):
		return true, nil
	case hasCode(err, refusal.NotFound):
		return false, nil
	default:
		return false, err
	}
}

func hasLost(cells types.CellList) bool {
	return slices.ContainsFunc(cells.Cells, func(c types.Cell) bool { return c.Lost > 0 })
}

// checkAccess refuses to go on with an earlier import that has given the tenant a HiveHub user or keys that the source lacks. They
// may be a stranger's. With the same user, such keys are newer ones from the hub.
func (t *tenantImport) checkAccess(ctx context.Context, to types.Tenant) error {
	user := ""
	if to.UserID != nil {
		user = *to.UserID
	}
	if user != t.account.UserID {
		return &needsDecision{fmt.Sprintf("its import began from a source with another HiveHub user. Resume with that one, or give the tenant up with \"nexus cell discard %s %s --yes\". "+
			"A HiveHub user then gets a new tenant at a later request: wait for that, and fill it with --into", to.Cell, to.ID)}
	} else if user != "" {
		return nil
	}
	keys, err := t.cluster.InCell(to.Cell).API().Admin().Keys(ctx)
	if err != nil {
		return err
	}
	var revocations []string
	for _, key := range keys {
		own, known := t.image.Registry().Key(key.KeyID)
		works := key.RevokedAt == nil || key.GraceUntil != nil
		if key.TenantID != nil && *key.TenantID == to.ID && works && (!known || own.Tenant != t.account.ID) {
			revocations = append(revocations, "nexus key revoke "+key.KeyID)
		}
	}
	if len(revocations) == 0 {
		return nil
	}
	return &needsDecision{"it has keys that the source lacks, and they would reach the data. Resume with the source that has them, or first run:\n  " + strings.Join(revocations, "\n  ")}
}

// needsDecision is a failure that has its own advice, since a repetition alone does not help.
type needsDecision struct{ message string }

func (e *needsDecision) Error() string { return e.message }

func (t *tenantImport) adviceForLost(ctx context.Context, id string, failure error) string {
	_, hasAdvice := errors.AsType[*needsDecision](failure)
	switch {
	case hasCode(probeLoss(ctx, t.cluster, id), refusal.NotFound):
		return fmt.Sprintf("another command has restored or discarded tenant %s meanwhile, so do not repeat this one; it may have added a database there: %v", id, failure)
	case hasAdvice:
		return fmt.Sprintf("tenant %s is still lost: %v", id, failure)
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

// replaceAttempt replaces the data that an earlier import has left in a lost tenant.
func (t *tenantImport) replaceAttempt(ctx context.Context, to types.Tenant, o tenantOptions) error {
	if o.swap.keep != 0 {
		t.printer().Note("warning: --keep has no effect, since an unfinished import cannot be brought back")
	}
	request := types.RestoreRequest{AsOf: t.image.Time.UTC().Format(time.RFC3339Nano), IgnoreLimits: true}
	id, _, err := t.prepare(ctx, sourceOf(t.image.Machine, t.account.ID), to, request)
	if err == nil {
		_, err = t.swapIn(ctx, t.cluster, to.ID, id, swapOptions{ignoreLimits: true, keep: shortestRetention})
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
	if t.cell == "" || !hasCode(probeLoss(ctx, t.service, id), refusal.BadRequest) {
		return nil
	}
	if !t.origin.isOwn() { // an export that names no service may only look like a stranger's
		holders, err := t.keyHolders(ctx)
		if !slices.Contains(slices.Collect(maps.Values(holders)), id) {
			return err
		}
	}
	return usage("nothing was changed: another cell than %s has lost tenant %s; leave out --cell to restore it there, or make a copy with --name", t.cell, id)
}

// isOfService reports whether the image is known to be of these cells, in which an id has only ever meant one tenant. The name that
// an export gives its service does not count: a cluster that was restored beside its original has that name too.
func (t *tenantImport) isOfService(cells types.CellList) bool {
	return t.image.Offline.Service() == cells.Service || isCell(cells, t.image.ClusterID()) || slices.Contains(cells.FormerClusters, t.image.ClusterID())
}
