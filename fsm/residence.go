package fsm

import (
	"iter"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant's tenancy.Ownership says whether this cell owns it, and where a move stands. moves.go changes it.

func (t *tenant) phase() tenancy.Phase {
	if t.residence == nil {
		return tenancy.PhaseResident
	}
	return t.residence.Phase
}

func (t *tenant) residenceOrZero() tenancy.Ownership {
	if t.residence == nil {
		return tenancy.Ownership{}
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
func (r *Registry) Residence(id tenancy.ID) (residence tenancy.Ownership, known bool) {
	t, known := r.tenants.Get(id.Number())
	if !known {
		return tenancy.Ownership{Phase: tenancy.PhaseGone}, false
	}
	return t.residenceOrZero(), true
}

// Residences yields the tenants that the cell has or had, deleted ones too, by number.
func (r *Registry) Residences() iter.Seq2[tenancy.ID, tenancy.Ownership] {
	return func(yield func(tenancy.ID, tenancy.Ownership) bool) {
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

// DeletedHere reports whether the last that this cell knows of a tenant is its deletion.
func (r *Registry) DeletedHere(id tenancy.ID) bool {
	t, known := r.tenants.Get(id.Number())
	return known && t.dropped() && t.phase().Owns()
}

// TenantOfUser returns the tenant that has a HiveHub user's id and data in this cluster, unless it has diverged; zero if there is none.
func (r *Registry) TenantOfUser(userID string) tenancy.ID {
	number, _ := r.users.Get(userID)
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
func (r *Registry) Publication(id tenancy.ID, logTimeMs int64) command.Publication {
	p := command.Publication{Location: r.Location(id)}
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
func (m *StateMachine) NextTenant() uint64 { return m.published.Load().clock.nextTenant }

// ownUsage returns what the cell reports of a tenant's usage: nothing while another cell owns it.
func (t *tenant) ownUsage(usage tenancy.Usage) tenancy.Usage {
	if !t.phase().Owns() {
		return tenancy.Usage{}
	}
	return usage
}

const residenceFields = 9

func residenceCodec(r *tenancy.Ownership) func(*fields.Codec) {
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
	r := &tenancy.Ownership{}
	if err := decodeSystemRecord(raw, residenceFields, residenceCodec(r)); err != nil {
		return err
	}
	t, ok := st.tenants.Get(number)
	if !ok || !r.Phase.Known() {
		return fields.Malformed("a residence of an unknown tenant, or with an unknown phase")
	}
	st.putTenant(t.with(func(t *tenant) { t.residence = r }))
	return nil
}
