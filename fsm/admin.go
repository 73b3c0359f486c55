package fsm

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/hivellm/nexus/fsm/internal/sysrecord"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// setTenant writes a tenant's account to the store and sets its entry in the state. The account takes the limits of its plan,
// so it must not have been published.
func (b *batch) setTenant(t *tenant) error {
	if limits := b.state.plans.LimitsOf(t.account); limits != t.account.Limits {
		t.account.Limits = limits
		t.account.LimitVersion++
	}
	encoded, err := tenancy.EncodeAccount(t.account)
	if err != nil {
		return &InvalidError{Err: err}
	}
	b.records.System().Set(store.Tenants, sysrecord.TenantSuffix(t.account.ID), encoded)
	b.state.putTenant(t)
	b.changedTenants = append(b.changedTenants, t.account.ID)
	b.registryChanged = true
	return nil
}

func (b *batch) createTenant(c *CreateTenant) Result {
	if _, taken := b.state.names.Get(c.Name); taken {
		return Result{Err: ErrTenantExists}
	}
	if b.userTaken(c.UserID) {
		return Result{Err: ErrUserTaken}
	}
	account, err := b.addTenant(&tenancy.Account{
		Name: c.Name, UserID: c.UserID, Plan: c.Plan, Status: tenancy.StatusActive,
		Explicit: c.Explicit, Limits: c.Limits, LimitVersion: 1,
	})
	if err != nil {
		return Result{Err: err}
	}
	return Result{Value: account}
}

// maxAdoptedNumber is the highest tenant number that an imported tenant may keep. A higher one could exhaust the
// numbers left for new tenants.
const maxAdoptedNumber = 1 << 40

func (b *batch) adoptTenant(c *AdoptTenant) Result {
	account := c.Account
	if b.state.cells.LostAt(account.ID) != 0 {
		if _, isCopy := b.reservation(tenancy.RouteOfName(account.Name)); !isCopy {
			return b.recreateLost(&account)
		}
	}
	if _, taken := b.state.names.Get(account.Name); taken {
		return Result{Err: ErrTenantExists}
	}
	if _, used := b.state.tenants.Get(account.ID.Number()); used || account.ID.Number() > maxAdoptedNumber {
		account.ID = tenancy.ID{}
	}
	account.UserID, account.Status = "", tenancy.StatusActive
	if _, err := b.addTenant(&account); err != nil {
		return Result{Err: err}
	}
	return Result{Value: &account}
}

// userTaken reports whether a hub user id already belongs to a tenant, or to a user that the hub has reported.
func (b *batch) userTaken(userID string) bool {
	_, taken := b.state.users.Get(userID)
	_, known := b.state.hub.users.Get(userID)
	return taken || known
}

// addTenant creates a tenant with its default database. The account gets its creation time here, and the next number
// unless it has one. In a cell the number is the one that the home has given out.
func (b *batch) addTenant(account *tenancy.Account) (_ *tenancy.Account, err error) {
	var residence *tenancy.Residence
	if b.state.cells.Member() {
		if residence, err = b.takeReservation(account); err != nil {
			return nil, err
		}
	}
	account.ID, account.CreatedAtMs = tenancy.IDFromNumber(cmp.Or(account.ID.Number(), b.state.clock.nextTenant)), b.state.clock.logTimeMs
	t, err := b.insertTenant(account, residence)
	if err != nil {
		return nil, err
	}
	b.addDatabase(t, tenancy.DefaultDatabase)
	_, inherited := b.state.ledger.books.Get(account.ID.Number())
	if month := ledger.PeriodOf(b.state.clock.settledMs()); !inherited && month != ledger.PeriodOf(account.CreatedAtMs) { // a jump begins no month
		b.setBook(&ledger.Book{Tenant: account.ID, Months: []ledger.Month{{Period: month}}})
	}
	b.markUnpublished(account.ID)
	return account, nil
}

// insertTenant creates a tenant without databases, in place of what is left of an earlier stay in this cell.
func (b *batch) insertTenant(account *tenancy.Account, residence *tenancy.Residence) (*tenant, error) {
	number, t := account.ID.Number(), newTenant(account)
	if old, known := b.state.tenants.Get(number); known {
		t.nextDatabase = old.nextDatabase
	}
	t.usage.publish()
	if err := b.setTenant(t); err != nil {
		return nil, err
	}
	if residence != nil {
		t = b.setResidence(t, residence)
	}
	b.state.clock.nextTenant = max(b.state.clock.nextTenant, number+1)
	b.state.names.Set(account.Name, number)
	b.state.indexUser(account)
	b.inheritUsage(account)
	return t, nil
}

func (b *batch) updateTenant(c *UpdateTenant) Result {
	t, ok := b.living(c.Account.ID)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	old, next := t.account, c.Account
	next.CreatedAtMs, next.UserID = old.CreatedAtMs, old.UserID
	if next.Status != tenancy.StatusDeleted && next.LimitVersion < old.LimitVersion {
		return Result{Err: ErrConflict}
	}
	return b.replaceAccount(t, next)
}

// replaceAccount replaces the account of a tenant with a changed one.
func (b *batch) replaceAccount(t *tenant, next tenancy.Account) Result {
	old := t.account
	switch holder, taken := b.state.names.Get(next.Name); {
	case next.Status == tenancy.StatusDeleted:
		return Result{Err: &InvalidError{Err: errDeletedByUpdate}}
	case taken && holder != next.ID.Number():
		return Result{Err: ErrTenantExists}
	}
	if err := b.setTenant(t.with(func(t *tenant) { t.account = &next })); err != nil {
		return Result{Err: err}
	}
	b.state.names.Delete(old.Name)
	b.state.names.Set(next.Name, next.ID.Number())
	if next.Name != old.Name {
		b.markUnpublished(next.ID)
	}
	return Result{Value: &next}
}

// changeTenant applies the changes in the command to the current account.
func (b *batch) changeTenant(c *ChangeTenant) Result {
	t, ok := b.living(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	next := c.Apply(*t.account)
	if c.Reset != nil && !strings.EqualFold(c.Reset.Plan.Name, next.Plan) { // a change of plan came first
		return Result{Err: ErrConflict}
	}
	return b.replaceAccount(t, next)
}

// deleteTenant keeps the account as a tombstone and deletes everything else at once (R20).
func (b *batch) deleteTenant(c *DeleteTenant) Result {
	t, ok := b.living(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	return b.drop(t)
}

// drop deletes a tenant for good, and ends its move if it is leaving.
func (b *batch) drop(t *tenant) Result {
	t = b.dropData(t)
	if stays, err := t.residenceOrZero().After(tenancy.Step{Kind: tenancy.StepGiveUp, Epoch: t.residenceOrZero().Move}); err == nil {
		t = b.setResidence(t, &stays)
	}
	b.closeBook(t.account)
	b.detachHubUser(t.account)
	b.markUnpublished(t.account.ID)
	return Result{Value: t.account}
}

// dropData deletes a tenant's databases, keys and idempotency records, and returns its tombstone.
func (b *batch) dropData(t *tenant) *tenant {
	account := *t.account
	account.Status = tenancy.StatusDeleted
	gone := newTenant(&account)
	gone.nextDatabase, gone.residence = t.nextDatabase, t.residence
	gone.usage.publish()
	b.must(b.setTenant(gone))
	b.state.names.Delete(account.Name)
	b.records.DropTenant(account.ID)
	sys := b.records.System()
	sys.DropPrefix(store.Databases, sysrecord.TenantSuffix(account.ID))
	if t.residence != nil { // it may come back, and must not use a database's number again
		sys.Set(store.Databases, sysrecord.TenantSuffix(account.ID), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	}
	sys.DropPrefix(store.IdempotencyRecords, sysrecord.TenantSuffix(account.ID))
	for _, d := range t.databases {
		b.markDropped(d)
	}
	for _, id := range b.state.deleteKeys(account.ID) {
		sys.Delete(store.Keys, []byte(id))
	}
	return gone
}

func (b *batch) living(id tenancy.ID) (*tenant, bool) {
	t, ok := b.state.tenants.Get(id.Number())
	return t, ok && t.account.Status != tenancy.StatusDeleted
}

func (b *batch) createDatabase(c *CreateDatabase) Result {
	t, ok := b.living(c.Tenant)
	switch {
	case !ok:
		return Result{Err: ErrTenantUnknown}
	case t.account.Status == tenancy.StatusSuspended:
		return Result{Err: ErrTenantSuspended}
	case t.byName(tenancy.CanonicalDatabase(c.Name)) != nil:
		return Result{Err: ErrDatabaseExists}
	}
	if err := tenancy.CheckDatabaseName(c.Name); err != nil {
		return Result{Err: &InvalidError{Err: err}}
	}
	next := t.usage.working
	next.Databases++
	if refused := tenancy.CheckGrowth(t.account.Limits, t.usage.working, next); refused != nil {
		return Result{Err: refused}
	}
	return Result{Value: b.addDatabase(t, c.Name)}
}

// addDatabase creates an empty live database.
func (b *batch) addDatabase(t *tenant, name string) *Database {
	t = b.newDatabase(t, name, b.state.clock.logTimeMs)
	t.usage.working.Databases++
	b.used = append(b.used, t.usage)
	info := t.databases[len(t.databases)-1].Database
	return &info
}

// newDatabase creates an empty database with the tenant's next number, and returns the changed tenant. The database is in
// memory from the start.
func (b *batch) newDatabase(t *tenant, name string, createdAtMs int64) *tenant {
	info := Database{Number: tenancy.DatabaseID(t.nextDatabase), Name: name, CreatedAtMs: createdAtMs}
	empty := graph.Empty()
	v := &version{meta: empty.Meta(), graph: empty, index: b.entry, memoryBytes: empty.MemoryBytes()}
	d := newDatabase(place{t.account.ID, info.Number}, t.memory, info, v)
	b.machine.residency.account(d, v.memoryBytes)
	t = t.with(func(t *tenant) {
		t.databases = append(t.databases, d)
		t.nextDatabase++
	})
	b.state.tenants.Set(t.account.ID.Number(), t)
	sys := b.records.System()
	sys.Set(store.Databases, databaseSuffix(d.place), encodeDatabase(info))
	sys.Set(store.Databases, sysrecord.TenantSuffix(t.account.ID), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	b.registryChanged = true
	return t
}

// deleteDatabase deletes a database from the store. The caller removes it from its tenant.
func (b *batch) deleteDatabase(d *database) {
	b.markDropped(d)
	b.records.Space(d.place.tenant, d.place.database).DropAll()
	b.records.System().Delete(store.Databases, databaseSuffix(d.place))
}

// markDropped marks a database as dropped, removes its layer record and releases its accounted memory.
func (b *batch) markDropped(d *database) {
	d.dropped = true
	if d.layers != nil { // the layers' data is deleted with the database's records
		d.layers = nil
		b.records.System().Delete(store.Layers, databaseSuffix(d.place))
	}
	b.machine.residency.account(d, 0)
}

func (b *batch) dropDatabase(c *DropDatabase) Result {
	t, ok := b.living(c.Tenant)
	if !ok {
		return Result{Err: ErrTenantUnknown}
	}
	if c.Database == tenancy.DefaultDatabaseID {
		return Result{Err: ErrDatabaseDefault}
	}
	at := slices.IndexFunc(t.databases, func(d *database) bool { return d.Number == c.Database })
	if at < 0 {
		return Result{Err: ErrDatabaseUnknown}
	}
	d := t.databases[at]
	switch {
	case d.Name == tenancy.DefaultDatabase: // it has another number after a restore in place
		return Result{Err: ErrDatabaseDefault}
	case !t.isLive(d): // a swap came first, so the leader has to look up the name again
		return Result{Err: ErrConflict}
	}
	b.deleteDatabase(d)
	after := tenancy.Usage{}
	before := usageOf(d.current().meta)
	before.Databases = 1
	t.usage.working = replaced(t.usage.working, before, after)
	b.used = append(b.used, t.usage)
	b.state.tenants.Set(c.Tenant.Number(), t.with(func(t *tenant) { t.databases = slices.Delete(t.databases, at, at+1) }))
	b.registryChanged = true
	info := d.Database
	return Result{Value: &info}
}
