package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// The data of an import is a prepared set of a tenant that counts as deleted, so no list, name, key or token finds it, and it expires
// like any prepared set. An id that the cluster has never had gets an account that only reserves it. admission.go has the decision.

// MaxImports bounds the unfinished imports of a cluster.
const MaxImports = 64

// firstImportedDatabase is above the database numbers of a tenant that was deleted before they were kept.
const firstImportedDatabase = 1 << 24

// sealedPrefix begins the records of kind store.Cells that hold the command.SealImport of an import.
const sealedPrefix = "a"

// ErrImportPending says that an import has to wait for something that ends by itself.
var ErrImportPending = apierror.Sentinel(apierror.NotReady, "the tenant's last import, move or deletion is not finished in this cell: try again")

// importing reports whether all of the tenant's data is that of an import.
func (t *tenant) importing() bool {
	if t.account.Status != tenancy.StatusDeleted {
		return false
	}
	set := t.preparedSet()
	return set != nil && len(set.Members) == len(t.databases)
}

// sealed reports whether an import waits for the home's decision. It neither changes nor expires meanwhile.
func (t *tenant) sealed() bool { return t.importing() && t.preparedSet().ExpiresAtMs == math.MaxInt64 }

// hasData reports whether the cluster has a copy of a tenant. What an import of release 0.23.0 has left of a lost one does not count.
func (r *Registry) hasData(id tenancy.ID) bool {
	t, known := r.tenants.Get(id.Number())
	return known && !t.dropped() && !r.cells.incomplete(t)
}

// OpenImport is an import that has not been admitted.
type OpenImport struct {
	Tenant tenancy.ID
	// Label is that of BeginImport if the id is new to this cluster.
	Label  string
	Set    DatabaseSet
	Sealed bool
}

// Import returns the open import of an id.
func (r *Registry) Import(id tenancy.ID) (OpenImport, bool) {
	t, known := r.tenants.Get(id.Number())
	if !known || !t.importing() {
		return OpenImport{}, false
	}
	return OpenImport{id, t.account.Name, *t.preparedSet(), t.sealed()}, true
}

// Imports returns the open imports by id.
func (r *Registry) Imports() (list []OpenImport) {
	r.cells.imports.Scan(func(number uint64, _ struct{}) bool {
		open, _ := r.Import(tenancy.IDFromNumber(number))
		list = append(list, open)
		return true
	})
	return list
}

// MadeLive reports whether a prepared set has become a tenant's live databases. The number of its first database follows its id.
func (r *Registry) MadeLive(id tenancy.ID, set uint32) bool {
	return r.SwappedAt(Place{id, tenancy.DatabaseID(set + 1)}) != 0
}

func readSeal(sys store.System, id tenancy.ID) (*command.SealImport, error) {
	raw, found, err := sys.Read(store.Cells, tenantKeyed(sealedPrefix, id))
	if err != nil || !found {
		return nil, err
	}
	decoded, err := command.Decode(bytes.Clone(raw))
	seal, ok := decoded.(*command.SealImport)
	if !ok {
		return nil, fields.Malformed("the seal of an import: %v", err)
	}
	return seal, nil
}

// Seal returns what a cell asks the home about a sealed import; nil if there is none.
func (d Directory) Seal(id tenancy.ID) (seal *command.SealImport, err error) {
	err = d.read(func(sys store.System) (err error) {
		seal, err = readSeal(sys, id)
		return err
	})
	return seal, err
}

// importBatch applies the commands of imports.
type importBatch struct {
	*batchContext
	tenants   *tenantBatch
	keys      *keyBatch
	restores  *restoreBatch
	cells     *cellBatch
	directory *directoryBatch
	moves     *moveBatch
	hub       *hubBatch
}

func (b *importBatch) begin(c *command.BeginImport) Result {
	if err := errors.Join(checkRestoreNames(&c.PrepareRestore), tenancy.CheckAccountName(c.Label)); err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	if c.Only != "" || c.Tenant.IsZero() {
		return Result{Err: &command.InvalidError{Err: errors.New("an import needs an id, and has all databases")}}
	}
	t, known := b.state.tenants.Get(c.Tenant.Number())
	switch {
	case known && t.phase() == tenancy.PhaseDiverged && !t.dropped():
		return Result{Err: b.state.cells.refuseBesideDivergedCopy(c.Tenant)}
	case known && (t.sealed() || !t.dropped() && !t.phase().Owns()):
		return Result{Err: ErrImportPending}
	case b.state.registry().hasData(c.Tenant):
		return Result{Err: refuseImport("tenant %s exists", c.Tenant)}
	case (!known || !t.importing()) && b.state.cells.imports.Len() >= MaxImports:
		first, _ := firstTenants(b.state.cells.imports, 1)
		return Result{Err: refuseImport(`%d imports are unfinished, such as that of tenant %s: finish them, or find one with "nexus tenant restores ls id:%[2]s" and discard it`, MaxImports, first[0])}
	}
	return b.restores.prepareSet(b.vacate(c.Tenant, c.Label), &c.PrepareRestore)
}

// vacate returns the tombstone of an id that has no tenant here. If there is none, it makes one without an identity.
func (b *importBatch) vacate(id tenancy.ID, label string) *tenant {
	t, known := b.state.tenants.Get(id.Number())
	switch {
	case !known:
		t = newTenant(&tenancy.Account{ID: id, Name: label, Status: tenancy.StatusDeleted, Plan: "none", Limits: tenancy.ZeroLimits()})
		t.nextDatabase = 1 // no set has the id 0
		t.usage.publish()
		b.must(b.tenants.set(t))
		b.state.clock.nextTenant = max(b.state.clock.nextTenant, id.Number()+1)
	case !t.dropped():
		t = b.moves.purge(t)
	default:
		_, kept, err := b.records.System().Read(store.Databases, tenantSuffix(id))
		b.must(err)
		if !kept {
			return t.with(func(t *tenant) { t.nextDatabase = firstImportedDatabase })
		}
		return t
	}
	if b.state.cells.Member() {
		t = b.moves.setResidence(t, &tenancy.Ownership{Phase: tenancy.PhaseGone})
	}
	return t
}

// checkComplete returns an error unless an import has the verified data, and nothing in this cluster is in the way of its tenant.
func (b *importBatch) checkComplete(a *command.Admission, set uint32, verified []graph.VersionID) error {
	t, known := b.state.tenants.Get(a.Account.ID.Number())
	if !known || !t.importing() || t.preparedSet().ID != set {
		return ErrSetUnknown
	}
	if !slices.EqualFunc(t.databases, verified, func(d *database, stamp graph.VersionID) bool { return d.current().meta.Stamp == stamp }) {
		return ErrConflict
	}
	return b.checkUnobstructed(t, a)
}

func (b *importBatch) checkUnobstructed(t *tenant, a *command.Admission) error {
	if a.Account.Status == tenancy.StatusDeleted || tenancy.IdentityOf(&a.Account) == "" {
		return &command.InvalidError{Err: errors.New("the account of an import is deleted, or has no identity")}
	}
	unsettled := func(m ledger.Month) bool { return !m.Settled() }
	if book, billed := b.state.ledger.books.Get(a.Account.ID.Number()); billed && t.phase().Owns() && slices.ContainsFunc(book.Months, unsettled) {
		return ErrImportPending
	}
	if _, taken := b.state.users.Get(a.Account.UserID); taken {
		return ErrUserTaken
	}
	user, followed := b.state.hub.users.Get(a.Account.UserID)
	cumulative := a.HubStatus != "" && !b.cells.hubHasNoStatuses() // such a hub would ignore reports that begin anew
	if followed && cumulative && user.droppedPeriod != "" && user.row.Period <= user.droppedPeriod {
		return refuseImport("HiveHub's user %s has had a tenant deleted in this billing period, and gets none until the next one", a.Account.UserID)
	}
	for i := range a.Keys {
		key, taken := b.state.keys.Get(a.Keys[i].ID)
		if a.Keys[i].Role != tenancy.RoleTenant || taken && (key.Tenant.IsZero() || !revokedForGood(&a.Keys[i])) {
			return ErrKeyExists
		}
	}
	return nil
}

func (b *importBatch) seal(c *command.SealImport) Result {
	if b.state.cells.Self <= tenancy.HomeCell || c.Cell != b.state.cells.Self {
		return Result{Err: &command.InvalidError{Err: errors.New("only a cell other than the home seals an import")}}
	}
	if err := b.checkComplete(&c.Admission, c.Set, c.Verified); err != nil {
		return Result{Err: err}
	}
	t, _ := b.state.tenants.Get(c.Account.ID.Number())
	if t.sealed() || !b.state.cells.IsPublished(c.Account.ID) { // the home must know where this cell has sent the tenant
		return Result{Err: ErrImportPending}
	}
	encoded, err := command.Encode(c)
	if err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	b.records.System().Set(store.Cells, tenantKeyed(sealedPrefix, c.Account.ID), encoded)
	b.setExpiry(t, math.MaxInt64)
	return Result{}
}

func (b *importBatch) setExpiry(t *tenant, atMs int64) {
	set := *t.preparedSet()
	set.ExpiresAtMs = atMs
	b.restores.put(t, []DatabaseSet{set}, nil)
}

// unseal opens a sealed import again.
func (b *importBatch) unseal(t *tenant) {
	b.records.System().Delete(store.Cells, tenantKeyed(sealedPrefix, t.account.ID))
	b.setExpiry(t, b.state.clock.logTimeMs+PreparedLifeMs)
}

// unsealAll follows a restore, or the end of a membership: the home's decision may be outdated, or never come.
func (b *importBatch) unsealAll() {
	for _, open := range b.state.registry().Imports() {
		if t, _ := b.state.tenants.Get(open.Tenant.Number()); open.Sealed {
			b.unseal(t)
		}
	}
}

func (b *importBatch) finish(c *command.FinishImport) Result {
	seal, err := readSeal(b.records.System().System, c.Tenant)
	b.must(err)
	if seal == nil || seal.Nonce != c.Nonce || c.Admitted != nil && c.Admitted.Account.ID != c.Tenant {
		return Result{Err: ErrSetUnknown}
	}
	t, _ := b.state.tenants.Get(c.Tenant.Number())
	if c.Admitted != nil && b.checkUnobstructed(t, c.Admitted) != nil {
		return Result{Err: ErrImportPending}
	}
	b.unseal(t)
	if c.Admitted != nil {
		b.activate(c.Admitted)
	}
	return Result{}
}

// AdmissionNumber returns the tenancy.Account.Admission of an import. Its 40 bits keep the ids of the tenant's databases short.
func AdmissionNumber(nonce tenancy.Route) uint64 { return binary.BigEndian.Uint64(nonce[:]) >> 24 }

// activate serves an admitted import. checkUnobstructed must have passed.
func (b *importBatch) activate(a *command.Admission) {
	account, id := a.Account, a.Account.ID
	account.Admission = AdmissionNumber(a.Nonce)
	record := b.readRecord(id).Merged(tenancy.Record{Identity: tenancy.IdentityOf(&account), Complete: true, Facts: a.Facts})
	b.putRecord(record)
	account.Status = tenancy.StatusActive
	if len(record.Holds()) > 0 {
		account.Status = tenancy.StatusSuspended
	}
	if !b.tenants.claimName(id, account.Name) {
		account.Name = Unnamed(id, account.Name)
	}
	t, _ := b.state.tenants.Get(id.Number())
	wasDeleted := t.phase().Owns()
	t = t.with(func(t *tenant) { t.account = &account })
	b.must(b.tenants.set(t))
	b.tenants.index(&account)
	if wasDeleted {
		b.reopenBook(id)
	}
	if known, followed := b.state.hub.users.Get(account.UserID); followed {
		user := *known
		user.tenant = id
		user.deletedMs = 0
		user.droppedPeriod = ""
		b.hub.setUser(&user)
	}
	if a.Cell != 0 {
		t = b.moves.setResidence(t, &tenancy.Ownership{Epoch: a.Epoch, Move: a.Epoch})
		b.endLoss(id)
	}
	var usage tenancy.Usage
	for _, d := range t.databases {
		usage = usage.Plus(usageOf(d.current().meta))
		usage.Databases++
	}
	b.restores.complete(t, t.preparedSet(), &DatabaseSet{Copy: true}, usage)
	for _, key := range a.Ended { // for a restored home
		b.keys.queueTombstone(lastingQueue, command.Revocation{Key: key, Final: true})
	}
	for _, key := range a.Keys {
		revoked, final, err := readAnyRevocation(b.records.System().System, tenancy.RouteOfKey(key.ID)) // the home may not have heard of it
		b.must(err)
		if revoked && (final || key.RevokedAtMs == 0) && !revokedForGood(&key) {
			key = key.Revoked(b.state.clock.logTimeMs)
		}
		if _, taken := b.state.keys.Get(key.ID); !taken {
			b.must(b.keys.set(&key))
		}
	}
	b.cells.stamp(id, a.HubStatus, 0, record.Held(tenancy.FactSuspension))
	if account.UserID != "" { // the cell has read past what HiveHub has said of the user and its keys
		b.state.hub.cursors.Users = ""
		b.state.hub.cursors.Keys = ""
		b.hub.storeCursors()
	}
}

// reopenBook keeps the usage of a deleted tenant that HiveHub has yet to acknowledge. The nodes' closed leases would deny it all units.
func (b *importBatch) reopenBook(id tenancy.ID) {
	if book, kept := b.state.ledger.books.Get(id.Number()); kept {
		b.tenants.ledger.putBook(book.WithoutLeases())
	}
}

func (b *importBatch) endLoss(id tenancy.ID) {
	if lost := b.state.cells.LostAt(id); lost != 0 {
		b.cells.markLost(id, tenancy.Step{Kind: tenancy.StepFind, Epoch: lost})
	}
}

// deleteLost leaves a tombstone, from which the cell can tell a restored home of the deletion.
func (b *importBatch) deleteLost(c *command.DeleteLostTenant) Result {
	epoch := b.state.cells.LostAt(c.Tenant)
	switch t, known := b.state.tenants.Get(c.Tenant.Number()); {
	case epoch == 0:
		return Result{Err: ErrTenantUnknown}
	case known && t.sealed(), b.state.registry().hasData(c.Tenant):
		return Result{Err: ErrImportPending}
	case known && t.importing():
		b.restores.deleteSet(t, t.preparedSet())
	}
	t := b.vacate(c.Tenant, DeletedName(c.Tenant, "lost"))
	b.records.System().Set(store.Databases, tenantSuffix(c.Tenant), binary.BigEndian.AppendUint32(nil, t.nextDatabase))
	b.moves.setResidence(t, &tenancy.Ownership{Epoch: epoch, Move: epoch})
	b.tenants.ledger.closeBook(t.account)
	b.endLoss(c.Tenant)
	return Result{}
}
