package fsm

import (
	"errors"
	"iter"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/sysrecord"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant's tenancy.Residence says whether this cell owns it, and where a move stands. This file applies the steps that need
// no data; arrival.go has the others.

func (t *tenant) phase() tenancy.Phase {
	if t.residence == nil {
		return tenancy.PhaseResident
	}
	return t.residence.Phase
}

func (t *tenant) residenceOrZero() tenancy.Residence {
	if t.residence == nil {
		return tenancy.Residence{}
	}
	return *t.residence
}

// listed reports whether the tenant is one of this cluster's: it is not deleted, and no other cell owns it.
func (t *tenant) listed() bool { return t.account.Status != tenancy.StatusDeleted && t.phase().Owns() }

// published reports whether the cell tells the home about the tenant.
func (t *tenant) published(self tenancy.CellID) bool {
	return t.residence != nil && t.residence.Epoch > 0 && (t.phase() <= tenancy.PhaseDeparted || t.residence.Owner == self)
}

// Residence returns a tenant's state in this cell. known is false if the cell has never had the tenant.
func (r *Registry) Residence(id tenancy.ID) (residence tenancy.Residence, known bool) {
	t, known := r.tenants.Get(id.Number())
	if !known {
		return tenancy.Residence{Phase: tenancy.PhaseGone}, false
	}
	return t.residenceOrZero(), true
}

// Residences yields the tenants that the cell has or had, deleted ones too, by number.
func (r *Registry) Residences() iter.Seq2[tenancy.ID, tenancy.Residence] {
	return func(yield func(tenancy.ID, tenancy.Residence) bool) {
		r.tenants.Scan(func(_ uint64, t *tenant) bool { return yield(t.account.ID, t.residenceOrZero()) })
	}
}

// CheckServed returns ErrTenantMoving, ErrTenantLost or ErrCellRemoved if the cell must not run a request of the tenant.
func (r *Registry) CheckServed(id tenancy.ID) error {
	if !r.cells.Member() {
		return nil
	}
	switch t, ok := r.tenants.Get(id.Number()); {
	case !ok:
	case r.cells.Removed():
		return ErrCellRemoved
	case r.cells.LostAt(id) != 0:
		return ErrTenantLost
	case !t.phase().Serves() || r.cells.Unconfirmed:
		return ErrTenantMoving
	}
	return nil
}

// CheckOwned returns ErrTenantMoving if another cell may have changed the tenant, so that this one's copy is not the newest.
func (r *Registry) CheckOwned(id tenancy.ID) error {
	if !r.cells.Member() {
		return nil
	}
	if t, ok := r.tenants.Get(id.Number()); ok && !t.phase().Owns() {
		return ErrTenantMoving
	}
	return nil
}

// TenantOfUser returns the tenant that has a HiveHub user's id and data in this cluster, unless it has diverged; zero if there is none.
func (r *Registry) TenantOfUser(userID string) tenancy.ID {
	number, _ := r.users.Get(userID)
	if _, diverged := r.cells.diverged.Get(number); diverged {
		return tenancy.ID{}
	}
	return tenancy.IDFromNumber(number)
}

// Location returns where a tenant is, as far as this cell knows.
func (r *Registry) Location(id tenancy.ID) tenancy.Location {
	residence, _ := r.Residence(id)
	if residence.Phase.Owns() {
		return tenancy.Location{Tenant: id, Cell: r.cells.Self, Epoch: residence.Epoch}
	}
	return tenancy.Location{Tenant: id, Cell: residence.Owner, Epoch: residence.Epoch}
}

// Publication returns what the directory should have about a tenant. logTimeMs must not be newer than the registry. What a
// former owner says is older than anything from the new one.
func (r *Registry) Publication(id tenancy.ID, logTimeMs int64) Publication {
	p := Publication{Location: r.Location(id)}
	t, ok := r.tenants.Get(id.Number())
	if !ok || r.cells.LostAt(id) != 0 {
		return p
	}
	if p.Cell == r.cells.Self {
		p.RevisionMs = logTimeMs
	} else if t.dropped() && p.Cell == tenancy.HomeCell && t.account.UserID != "" { // a restored home may have lost all record of it
		p.Routes = []tenancy.Route{tenancy.RouteOfUser(t.account.UserID)}
	}
	if t.dropped() || t.phase() == tenancy.PhaseDiverged {
		return p
	}
	p.Routes = append(p.Routes, tenancy.RouteOfName(t.account.Name))
	if t.account.UserID != "" {
		p.Routes = append(p.Routes, tenancy.RouteOfUser(t.account.UserID))
	}
	p.Routes = append(p.Routes, r.keyRoutes(id)...)
	p.Routes = p.Routes[:min(len(p.Routes), command.MaxRoutes)]
	return p
}

// NextTenant returns a number above that of every tenant that the cluster has had or placed.
func (m *Machine) NextTenant() uint64 { return m.published.Load().clock.nextTenant }

// fenced reports whether a command would change a tenant that this cell does not serve. Writes are checked by batch.find.
func (b *batch) fenced(c Command) bool {
	if !b.state.cells.Member() {
		return false
	}
	var id tenancy.ID
	switch c := c.(type) {
	case *UpdateTenant:
		id = c.Account.ID
	case *ChangeTenant:
		id = c.Tenant
	case *DeleteTenant:
		id = c.Tenant
	case *CreateKey:
		id = c.Record.Tenant
	case *RevokeKey:
		if key, ok := b.state.keys.Get(c.KeyID); ok {
			id = key.Tenant
		}
	case *CreateDatabase:
		id = c.Tenant
	case *DropDatabase:
		id = c.Tenant
	case *PrepareRestore:
		id = c.Tenant
	case *SwapRestore:
		id = c.Tenant
	case *DiscardRestore:
		id = c.Tenant
	}
	t, ok := b.state.tenants.Get(id.Number())
	return ok && !t.phase().Serves()
}

func (b *batch) moveTenant(c *MoveTenant) Result {
	t, ok := b.state.tenants.Get(c.Tenant.Number())
	kind := c.Step.Kind
	switch {
	case kind == tenancy.StepArrive, kind == tenancy.StepSeal, !b.state.cells.Member():
		return Result{Err: &InvalidError{Err: errors.New("this step of a move needs another command, or a cell")}}
	case kind >= tenancy.StepDiverge && !b.atLevel(command.LevelOneService):
		return Result{Err: tenancy.ErrStep}
	case kind == tenancy.StepLose, kind == tenancy.StepFind:
		return b.markLostTenant(c.Tenant, c.Step)
	case kind == tenancy.StepLeave && b.state.cells.LostAt(c.Tenant) != 0:
		return Result{Err: ErrTenantLost}
	case !ok, kind == tenancy.StepLeave && !b.mayLeave(t):
		return Result{Err: ErrTenantUnknown}
	}
	before := t.phase()
	next, err := t.residenceOrZero().After(c.Step)
	if err != nil {
		return Result{Err: err}
	}
	switch {
	case next.Phase == tenancy.PhaseFenced:
		for _, d := range t.databases {
			b.abortParts(d)
		}
	case next.Phase == tenancy.PhaseDiverged:
		t = b.setAside(t)
	case next.Phase == tenancy.PhaseDeparted:
		b.forgetHubUser(t.account)
	case next.Phase == tenancy.PhaseGone && !t.dropped():
		// One of the home's first tenants has no residence yet, without which its next database number would not be stored.
		t = b.purge(t.with(func(t *tenant) { t.residence = &next }))
	case next.Phase.Owns() && !before.Owns():
		next.ArrivedMs = b.state.clock.elapsedMs()
	}
	t = b.setResidence(t, &next)
	if next.Phase.Owns() != before.Owns() {
		b.resample(t)
	}
	if next.Phase.Owns() != before.Owns() || kind == tenancy.StepRelocate {
		b.markUnpublished(c.Tenant)
	}
	return Result{}
}

// resample has HiveHub told of the storage that a tenant has brought or taken along.
func (b *batch) resample(t *tenant) {
	if book, ok := b.state.ledger.books.Get(t.account.ID.Number()); ok {
		b.setBook(book.Resampled(t.ownUsage(t.usage.working).Bytes, b.state.clock.settledMs()))
	}
}

// ownUsage returns what the cell reports of a tenant's usage: nothing while another cell owns it.
func (t *tenant) ownUsage(usage tenancy.Usage) tenancy.Usage {
	if !t.phase().Owns() {
		return tenancy.Usage{}
	}
	return usage
}

// purge deletes the copy of a tenant that lives on in another cell. Its book stays: HiveHub's series of this cell is cumulative,
// and goes on if the tenant returns.
func (b *batch) purge(t *tenant) *tenant {
	b.forgetHubUser(t.account)
	b.state.users.Delete(t.account.UserID)
	return b.dropData(t)
}

// forgetHubUser deletes the record of a tenant's HiveHub user, which another cell follows from now on.
func (b *batch) forgetHubUser(account *tenancy.Account) {
	if user, ok := b.state.hub.users.Get(account.UserID); ok && user.tenant == account.ID {
		b.records.System().Delete(store.Hub, []byte(hubUserPrefix+account.UserID))
		b.records.System().Delete(store.Hub, []byte(hubCheckPrefix+account.UserID))
		b.state.hub.deleteUser(account.UserID)
		b.hubChanged = true
	}
}

// setResidence stores a tenant's residence, and returns the changed tenant.
func (b *batch) setResidence(t *tenant, r *tenancy.Residence) *tenant {
	t = t.with(func(t *tenant) { t.residence = r })
	if suffix := tenantKeyed(residencePrefix, t.account.ID); r == nil {
		b.records.System().Delete(store.Cells, suffix)
	} else {
		b.records.System().Set(store.Cells, suffix, sysrecord.Encode(residenceFields, residenceCodec(r)))
	}
	b.state.putTenant(t)
	b.registryChanged, b.changedTenants = true, append(b.changedTenants, t.account.ID)
	return t
}

const residenceFields = 9

func residenceCodec(r *tenancy.Residence) func(*fields.Codec) {
	return func(f *fields.Codec) {
		command.Small(f, &r.Phase)
		f.Uint(&r.Epoch)
		f.Uint32((*uint32)(&r.Owner))
		f.Uint(&r.Move)
		f.Uint32((*uint32)(&r.Target))
		fields.Text(f, &r.Wish, command.MaxStepText)
		f.Uint32(&r.Attempts)
		fields.Text(f, &r.Failure, command.MaxStepText)
		f.Int(&r.ArrivedMs)
	}
}

func (st *state) loadResidence(number uint64, raw []byte) error {
	r := &tenancy.Residence{}
	if err := sysrecord.Decode(raw, residenceFields, residenceCodec(r)); err != nil {
		return err
	}
	t, ok := st.tenants.Get(number)
	if !ok || !r.Phase.Known() {
		return malformed("a residence of an unknown tenant, or with an unknown phase")
	}
	st.putTenant(t.with(func(t *tenant) { t.residence = r }))
	return nil
}
