package fsm

import (
	"fmt"
	"log/slog"
	"strings"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// hubBatch turns HiveHub's users and keys into tenants and API keys, under either contract.
type hubBatch struct {
	*batchContext
	tenants *tenantBatch
	keys    *keyBatch
	cells   *cellBatch
	billing *billingBatch
	clock   *clockBatch
	logger  *slog.Logger

	changed bool
	// settings are for the tenants that the current command creates.
	settings tenancy.Settings
}

// applyChange applies what the hub reported: first users, then keys, since a key may belong to a user of the same change.
func (b *hubBatch) applyChange(c *command.HubChange) Result {
	out := &HubOutcome{}
	b.settings = c.Settings
	for i := range c.Change.Users {
		b.applyUser(&c.Change.Users[i], out)
	}
	for i := range c.Change.Keys {
		b.applyKey(&c.Change.Keys[i], out)
	}
	for _, id := range c.Drops {
		b.dropOverdue(id, c.RetentionMs, out)
	}
	b.billing.apply(&c.Change)
	b.advanceCursors(&c.Change)
	return Result{Value: out}
}

// advanceCursors advances each sync cursor if it still has the value that the proposer read, and records the time of the
// last full pull.
func (b *hubBatch) advanceCursors(c *hivehub.Change) {
	hub := &b.state.hub
	before := hub.cursors
	pulled := hub.pulledMs
	if move := c.UsersMove; move != nil && hub.cursors.Users == move.From {
		hub.cursors.Users = move.To
	}
	if move := c.KeysMove; move != nil && hub.cursors.Keys == move.From {
		hub.cursors.Keys = move.To
	}
	if !c.PulledAt.IsZero() {
		hub.pulledMs = max(hub.pulledMs, b.clock.notAhead(c.PulledAt.UnixMilli()))
	}
	if hub.cursors != before || hub.pulledMs != pulled {
		b.storeCursors()
	}
}

// storeCursors stores the sync cursors and the time of the last full pull.
func (b *hubBatch) storeCursors() {
	b.records.System().Set(store.Hub, []byte(hubPulledSuffix), encodeHubPulled(b.state.hub))
	b.changed = true
}

// applyUser applies a user's row if it is newer, and updates the user's tenant.
func (b *hubBatch) applyUser(row *hivehub.UserRow, out *HubOutcome) {
	if !b.cells.hostsUser(row.UserID) {
		return
	}
	next := hubUser{row: *row}
	statusChanged := true
	if known, ok := b.state.hub.users.Get(row.UserID); ok {
		next = *known
		next.row = row.Over(known.row)
		if next.row == known.row {
			return
		}
		statusChanged = next.row.Status != known.row.Status
	}
	if hivehub.CheckUserID(row.UserID) != nil || !row.Status.Known() {
		out.Refused++
		return
	}
	if err := b.syncTenant(&next, statusChanged, out); err != nil {
		b.logger.Error("could not apply a hub user to its tenant: the previous data stays", "error", err)
		out.Refused++
		return
	}
	b.setUser(&next)
}

func (b *hubBatch) setUser(u *hubUser) {
	b.records.System().Set(store.Hub, []byte(hubUserPrefix+u.row.UserID), encodeHubUser(u))
	b.state.hub.putUser(u)
	b.changed = true
}

// syncTenant updates a HiveHub user's tenant to match the user's row, and creates the tenant if there is none. A tenant
// that an operator created with this user id is adopted. statusChanged says that HiveHub reported a new status.
func (b *hubBatch) syncTenant(u *hubUser, statusChanged bool, out *HubOutcome) error {
	if u.tenant.IsZero() {
		if number, ok := b.tenantOfUser(u.row.UserID); ok {
			u.tenant = tenancy.IDFromNumber(number)
		}
	}
	t, ok := b.state.tenants.Get(u.tenant.Number())
	switch {
	case ok:
		var record tenancy.Record
		if statusChanged {
			record = b.readRecord(u.tenant)
		}
		err := b.syncAccount(u, t, statusChanged, out)
		if err == nil && statusChanged {
			b.cells.stampStatus(u.tenant, u.row.Status)
			b.cells.recordHubStatus(record, u.row.Status)
		}
		return err
	case u.row.Status == tenancy.StatusDeleted, u.droppedPeriod != "" && u.row.Period <= u.droppedPeriod:
		return nil // the user is deleted, or its tenant was dropped in this billing period and still holds the period's usage
	}
	made, err := b.tenants.add(new(b.settings.Apply(tenancy.Account{
		Name: b.freeName(u.row.UserID), UserID: u.row.UserID, Plan: u.row.Plan, Status: u.row.Status,
		Explicit: u.row.Explicit, Limits: u.row.Limits, LimitVersion: max(1, u.row.LimitVersion),
	})))
	if err != nil {
		return err
	}
	u.tenant = made.ID
	u.droppedPeriod = ""
	out.Tenants = append(out.Tenants, made.ID)
	if !b.state.cells.Member() && b.atLevel(command.LevelIdentities) && u.row.Status == tenancy.StatusActive {
		b.suspendAsBeforeRestore(made)
	}
	return b.inheritSuspension(made.ID, u.row.Status)
}

// suspendAsBeforeRestore suspends a user's new tenant in a single cluster, if the operator had suspended the one that a restore has lost.
func (b *hubBatch) suspendAsBeforeRestore(account *tenancy.Account) {
	barred := readRoster(b.batchContext, func(r *roster) bool {
		earlier := r.suspendedBefore(account.UserID, account.ID)
		return !earlier.IsZero() && r.standing(earlier).State == StateUnknown
	})
	if barred {
		b.tenants.change(&command.ChangeTenant{Tenant: account.ID, Status: new(tenancy.StatusSuspended)})
	}
}

// inheritSuspension suspends a user's new tenant if an operator had suspended the one that was given up with its cell.
func (b *hubBatch) inheritSuspension(id tenancy.ID, hubStatus tenancy.AccountStatus) error {
	if !b.state.cells.Member() || !b.atLevel(command.LevelLastingRevocations) {
		return nil
	}
	if first := b.cells.status(id); first.Status != tenancy.StatusSuspended || first.Epoch != 0 {
		return nil
	}
	t, _ := b.state.tenants.Get(id.Number())
	account := *t.account
	account.Status = tenancy.StatusSuspended
	if err := b.tenants.set(t.with(func(t *tenant) { t.account = &account })); err != nil {
		return err
	}
	b.cells.stampStatus(id, hubStatus)
	return nil
}

// syncAccount updates a tenant's account from the user's row. When the hub reports a user as deleted, requests are
// refused at once, but the data stays for a while. A tenant that the operator suspended stays suspended until the hub
// reports a new status.
func (b *hubBatch) syncAccount(u *hubUser, t *tenant, statusChanged bool, out *HubOutcome) error {
	account := *t.account
	account.Plan, account.Explicit = u.row.Plan, u.row.Explicit.Over(account.Operator.Limits)
	account.Limits = u.row.Limits
	if !account.Operator.IsZero() {
		account.Limits = account.Explicit.Over(u.row.Limits)
	}
	account.Limits = b.state.plans.LimitsOf(&account)
	if statusChanged {
		account.Status = u.row.Status
		if account.Status == tenancy.StatusActive && b.cells.suspendedSinceHubResumed(t.account) {
			account.Status = tenancy.StatusSuspended
		}
	}
	if account.Plan != t.account.Plan || account.Limits != t.account.Limits || account.Explicit != t.account.Explicit {
		account.LimitVersion++
	}
	account.LimitVersion = max(account.LimitVersion, u.row.LimitVersion)
	switch {
	case u.row.Status != tenancy.StatusDeleted:
		u.deletedMs = 0
	case u.deletedMs == 0:
		u.deletedMs = max(1, b.clock.nowMs)
	}
	if account == *t.account {
		return nil
	}
	if err := b.tenants.set(t.with(func(t *tenant) { t.account = &account })); err != nil {
		return err
	}
	out.Tenants = append(out.Tenants, account.ID)
	return nil
}

// freeName returns an unused name for a user's tenant: the user's id, with a number if that is taken.
func (b *hubBatch) freeName(userID string) string {
	name := userID
	for n := 2; ; n++ {
		if _, taken := b.state.names.Get(name); !taken {
			return name
		}
		suffix := fmt.Sprintf("-%d", n)
		name = strings.ToValidUTF8(userID[:min(len(userID), tenancy.MaxAccountName-len(suffix))], "") + suffix
	}
}

// applyKey applies a key's row. A key never changes its owner, and the key of a user without a tenant is refused.
func (b *hubBatch) applyKey(row *hivehub.KeyRow, out *HubOutcome) {
	user, ok := b.state.hub.users.Get(row.UserID)
	if !ok && b.state.cells.Member() {
		return // the user has left this cell
	}
	if !ok || user.tenant.IsZero() {
		out.Refused++
		return
	}
	next := *row
	record := tenancy.KeyRecord{}
	if found, ok := b.state.keys.Get(row.KeyID); ok {
		known := keyRowOf(found, userOf(b.state.tenants, found))
		var err error
		if next, err = row.Follow(known); err != nil {
			out.Refused++
			return
		}
		if next.Equal(known) {
			return
		}
		record = *found
	} else if next.RevokedAtMs == 0 && b.atLevel(command.LevelLastingRevocations) { // the hub does not know of an operator's revocation
		revoked, _, err := readAnyRevocation(b.records.System().System, tenancy.RouteOfKey(row.KeyID))
		b.must(err)
		if revoked {
			next.RevokedAtMs = max(1, b.state.clock.logTimeMs)
		}
	}
	record = tenancy.KeyRecord{
		AuthVersion: record.AuthVersion + 1, GraceUntilMs: record.GraceUntilMs, ID: next.KeyID, Kind: next.Kind, Name: next.Name,
		Role: tenancy.RoleTenant, Tenant: user.tenant, SecretSHA256: next.SecretSHA256, AllowedFunctions: next.Permissions,
		CreatedAtMs: next.CreatedAtMs, ExpiresAtMs: next.ExpiresAtMs, RevokedAtMs: next.RevokedAtMs, Narrowing: record.Narrowing,
	}
	if err := b.keys.set(&record); err != nil {
		out.Refused++
		return
	}
	out.Keys = append(out.Keys, record.ID)
}

// dropOverdue drops the data of a deleted user's tenant once its retention has passed.
func (b *hubBatch) dropOverdue(id tenancy.ID, retentionMs int64, out *HubOutcome) {
	t, ok := b.state.tenants.Get(id.Number())
	if !ok {
		return
	}
	user, ok := b.state.hub.users.Get(t.account.UserID)
	if !ok || user.tenant != id || !user.overdue(&b.state.clock, retentionMs) {
		return
	}
	if result := b.tenants.drop(t); result.Err == nil {
		out.Tenants = append(out.Tenants, id)
	}
}

// detachUser records that a user's tenant was dropped.
func (b *hubBatch) detachUser(account *tenancy.Account) {
	b.state.unindexUser(account)
	user, ok := b.state.hub.users.Get(account.UserID)
	if !ok || user.tenant != account.ID {
		return
	}
	next := *user
	next.tenant = tenancy.ID{}
	next.deletedMs = 0
	next.droppedPeriod = max(user.row.Period, "-")
	b.setUser(&next)
}

// forgetUser deletes the record of a tenant's HiveHub user, which another cell follows from now on.
func (b *hubBatch) forgetUser(account *tenancy.Account) {
	if user, ok := b.state.hub.users.Get(account.UserID); ok && user.tenant == account.ID {
		b.records.System().Delete(store.Hub, []byte(hubUserPrefix+account.UserID))
		b.records.System().Delete(store.Hub, []byte(hubCheckPrefix+account.UserID))
		b.deleteFigures(account.UserID)
		b.state.hub.deleteUser(account.UserID)
		b.changed = true
	}
}
