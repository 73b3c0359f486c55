package fsm

import (
	"cmp"
	"encoding/binary"
	"errors"
	"strings"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// tenantBatch creates, changes and deletes tenants, and applies their plans.
type tenantBatch struct {
	*batchContext
	keys      *keyBatch
	databases *databaseBatch
	cells     *cellBatch
	moves     *moveBatch
	ledger    *ledgerBatch
	hub       *hubBatch
	billing   *billingBatch

	changed []tenancy.ID // the tenants whose account, residence or ledger book has changed
	used    []*usageCell // the usage to publish
}

// set writes a tenant's account to the store and sets its entry in the state. The account takes the limits of its plan,
// so it must not have been published.
func (b *tenantBatch) set(t *tenant) error {
	if limits := b.state.plans.LimitsOf(t.account); limits != t.account.Limits {
		t.account.Limits = limits
		t.account.LimitVersion++
	}
	t.account.DefaultBurst = getsDefaultBurst(t.account, b.state.cluster.featureLevel)
	encoded, err := tenancy.EncodeAccount(t.account)
	if err != nil {
		return &command.InvalidError{Err: err}
	}
	b.ledger.changeLimits(t.account)
	b.records.System().Set(store.Tenants, tenantSuffix(t.account.ID), encoded)
	b.databases.streams.reveal(t)
	old, existed := b.state.tenants.Get(t.account.ID.Number())
	b.state.putTenant(t)
	if existed && old.account.Limits.MaxStorageBytes != t.account.Limits.MaxStorageBytes && b.atLevel(command.LevelTenantBounds) {
		b.databases.streams.trimTenant(t, nil, 0)
	}
	if existed && old.account.Status == tenancy.StatusSuspended {
		b.databases.unbuilt.queueTenant(t)
	}
	b.markChanged(t.account.ID)
	b.registryChanged = true
	return nil
}

func (b *tenantBatch) create(c *command.CreateTenant) Result {
	if !b.claimName(tenancy.ID{}, c.Name) {
		return Result{Err: ErrTenantExists}
	}
	if b.userTaken(c.UserID) {
		return Result{Err: ErrUserTaken}
	}
	account, err := b.add(new(c.Settings.Apply(tenancy.Account{
		Name: c.Name, UserID: c.UserID, Plan: c.Plan, Status: tenancy.StatusActive,
		Explicit: c.Explicit, Limits: c.Limits, LimitVersion: 1,
	})))
	if err != nil {
		return Result{Err: err}
	}
	if record := b.readRecord(account.ID); !record.Tenant.IsZero() {
		b.takeName(&record, account.Name)
		b.putRecord(record)
	}
	return Result{Value: account}
}

// maxAdoptedNumber is the highest tenant number that an imported tenant may keep. A higher one could exhaust the
// numbers left for new tenants.
const maxAdoptedNumber = 1 << 40

func (b *tenantBatch) adopt(c *command.AdoptTenant) Result {
	account := c.Account
	if b.state.cells.LostAt(account.ID) != 0 {
		if _, isCopy := b.cells.reservation(tenancy.RouteOfName(account.Name)); !isCopy {
			return b.cells.recreateLost(&account)
		}
	}
	if !b.claimName(tenancy.ID{}, account.Name) {
		return Result{Err: ErrTenantExists}
	}
	if _, used := b.state.tenants.Get(account.ID.Number()); used || account.ID.Number() > maxAdoptedNumber {
		account.ID = tenancy.ID{}
	}
	account.UserID = ""
	account.Status = tenancy.StatusActive
	if _, err := b.add(&account); err != nil {
		return Result{Err: err}
	}
	return Result{Value: &account}
}

// userTaken reports whether a hub user id already belongs to a tenant, or to a user that the hub has reported.
func (b *tenantBatch) userTaken(userID string) bool {
	_, taken := b.tenantOfUser(userID)
	_, known := b.state.hub.users.Get(userID)
	return taken || known
}

// add creates a tenant with its default database. The account gets its creation time here, and the next number
// unless it has one. In a cell the number is the one that the home has given out.
func (b *tenantBatch) add(account *tenancy.Account) (_ *tenancy.Account, err error) {
	var residence *tenancy.Ownership
	if b.state.cells.Member() {
		if residence, err = b.cells.takeReservation(account); err != nil {
			return nil, err
		}
	}
	account.ID = tenancy.IDFromNumber(cmp.Or(account.ID.Number(), b.state.clock.nextTenant))
	account.CreatedAtMs = b.state.clock.logTimeMs
	b.giveIdentity(account)
	t, err := b.insert(account, residence)
	if err != nil {
		return nil, err
	}
	b.databases.addLive(t, tenancy.DefaultDatabase)
	_, inherited := b.state.ledger.books.Get(account.ID.Number())
	if month := ledger.PeriodOf(b.state.clock.settledMs()); !inherited && month != ledger.PeriodOf(account.CreatedAtMs) { // a jump begins no month
		b.ledger.setBook(&ledger.Book{Tenant: account.ID, Months: []ledger.Month{{Period: month}}})
	}
	b.cells.markUnpublished(account.ID)
	return account, nil
}

// insert creates a tenant without databases, and replaces the tombstone if the tenant was in this cell before.
func (b *tenantBatch) insert(account *tenancy.Account, residence *tenancy.Ownership) (*tenant, error) {
	number := account.ID.Number()
	t := newTenant(account)
	if old, known := b.state.tenants.Get(number); known {
		if old.importing() {
			b.moves.restores.deleteSet(old, old.preparedSet())
		}
		t.nextDatabase = old.nextDatabase
	}
	t.usage.publish()
	if err := b.set(t); err != nil {
		return nil, err
	}
	if residence != nil {
		t = b.moves.setResidence(t, residence)
	}
	b.state.clock.nextTenant = max(b.state.clock.nextTenant, number+1)
	b.index(account)
	return t, nil
}

// index lets the name and the user of a new or returning tenant lead to it.
func (b *tenantBatch) index(account *tenancy.Account) {
	b.state.names.Set(account.Name, account.ID.Number())
	b.state.indexUser(account)
	b.billing.inheritUsage(account)
}

func (b *tenantBatch) update(c *command.UpdateTenant) Result {
	t, ok := b.find(c.Account.ID)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	old, next := t.account, c.Account
	next.CreatedAtMs = old.CreatedAtMs
	next.UserID = old.UserID
	next.Identity = old.Identity
	next.Admission = old.Admission
	if next.Status != tenancy.StatusDeleted && next.LimitVersion < old.LimitVersion {
		return Result{Err: ErrConflict}
	}
	return b.replaceAccount(t, next)
}

// replaceAccount replaces the account of a tenant with a changed one.
func (b *tenantBatch) replaceAccount(t *tenant, next tenancy.Account) Result {
	old := t.account
	switch {
	case next.Status == tenancy.StatusDeleted:
		return Result{Err: &command.InvalidError{Err: errDeletedByUpdate}}
	case !b.claimName(next.ID, next.Name):
		return Result{Err: ErrTenantExists}
	}
	if err := b.set(t.with(func(t *tenant) { t.account = &next })); err != nil {
		return Result{Err: err}
	}
	b.state.names.Delete(old.Name)
	b.state.names.Set(next.Name, next.ID.Number())
	if next.Name != old.Name {
		b.cells.markUnpublished(next.ID)
	}
	if next.Status != old.Status {
		b.cells.stampOperatorStatus(&next)
	}
	return Result{Value: &next}
}

// change applies the changes in the command to the current account.
func (b *tenantBatch) change(c *command.ChangeTenant) Result {
	t, ok := b.find(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	next := c.Apply(*t.account)
	if c.Reset != nil && !strings.EqualFold(c.Reset.Plan.Name, next.Plan) { // a change of plan came first
		return Result{Err: ErrConflict}
	}
	if user, known := b.state.hub.users.Get(next.UserID); b.atLevel(command.LevelHubLimits) && next.UserID != "" {
		var sent tenancy.Limits
		if known {
			sent = user.row.Explicit
		}
		next.Operator = c.Choice(next.Operator, sent)
	}
	var record tenancy.Record
	if c.Name != nil || c.Status != nil {
		record = b.readRecord(c.Tenant)
	}
	result := b.replaceAccount(t, next)
	if result.Err == nil && c.Status != nil {
		if next.Status == tenancy.StatusSuspended && b.cells.hubHasNoStatuses() { // the hub may have suspended it already
			b.hub.takeOverSuspension(next.UserID)
			b.cells.stampOperatorStatus(&next)
		}
		b.cells.stampLostStatus(&next)
	}
	if result.Err == nil {
		b.recordChange(record, c, t.account)
	}
	return result
}

// delete keeps the account as a tombstone and deletes everything else at once (R20).
func (b *tenantBatch) delete(c *command.DeleteTenant) Result {
	t, ok := b.find(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	return b.drop(t)
}

// drop deletes a tenant for good, and ends its move if it is leaving.
func (b *tenantBatch) drop(t *tenant) Result {
	b.keys.retire(t)
	b.recordDeletion(t.account.ID)
	b.cells.forgetStatus(t.account.ID)
	t = b.dropData(t)
	if stays, err := t.residenceOrZero().After(tenancy.Step{Kind: tenancy.StepGiveUp, Epoch: t.residenceOrZero().Move}); err == nil {
		t = b.moves.setResidence(t, &stays)
	}
	b.ledger.closeBook(t.account)
	b.hub.detachUser(t.account)
	b.cells.markUnpublished(t.account.ID)
	return Result{Value: t.account}
}

// dropData deletes a tenant's databases, keys and idempotency records, and returns its tombstone.
func (b *tenantBatch) dropData(t *tenant) *tenant {
	account := *t.account
	account.Status = tenancy.StatusDeleted
	gone := newTenant(&account)
	gone.nextDatabase = t.nextDatabase
	gone.residence = t.residence
	gone.usage.publish()
	b.must(b.set(gone))
	b.state.names.Delete(account.Name)
	b.records.DropTenant(account.ID)
	sys := b.records.System()
	sys.DropPrefix(store.Databases, tenantSuffix(account.ID))
	if t.residence != nil || b.atLevel(command.LevelIdentities) { // the tenant may return, and must not use a database's number again
		sys.Set(store.Databases, tenantSuffix(account.ID), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	}
	sys.DropPrefix(store.IdempotencyRecords, tenantSuffix(account.ID))
	for _, d := range t.databases {
		b.databases.markDropped(d)
	}
	b.keys.deleteAll(account.ID)
	return gone
}

// find returns a tenant, and false if it is unknown or deleted.
func (b *tenantBatch) find(id tenancy.ID) (*tenant, bool) {
	t, ok := b.state.tenants.Get(id.Number())
	return t, ok && t.account.Status != tenancy.StatusDeleted
}

var errDeletedByUpdate = errors.New("an update cannot delete a tenant: use the delete command")

func (b *tenantBatch) markChanged(id tenancy.ID) { b.changed = append(b.changed, id) }

// setUsage sets a tenant's usage, which readers see once the batch is committed.
func (b *tenantBatch) setUsage(t *tenant, usage tenancy.Usage) {
	t.usage.working = usage
	b.used = append(b.used, t.usage)
}

func (b *tenantBatch) publishUsage() {
	for _, c := range b.used {
		c.publish()
	}
}
