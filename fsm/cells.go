package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"iter"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// The errors with which Apply refuses the commands of cells, besides tenancy.ErrStep.
var (
	// ErrNotEmpty says that a cluster with tenants tried to become a cell other than the home.
	ErrNotEmpty = apierror.Sentinel(apierror.Conflict, "a cluster can join as a cell only if it has never had a tenant: start a new one with cell.await_join = true")
	// ErrNotPlaced says that the home has not placed a new tenant in this cell.
	ErrNotPlaced = apierror.Sentinel(apierror.NotReady, "the home cell has not placed the tenant in this cell")
	// ErrTenantMoving says that a command came after the fence of a move, or before its end. It had no effect.
	ErrTenantMoving = apierror.Sentinel(apierror.NotReady, "the tenant is moving to another cell; the request had no effect and can be sent again")
)

// Suffixes of the records of kind store.Cells.
const (
	membershipSuffix   = "m"
	cellPrefix         = "c"
	residencePrefix    = "t"
	unpublishedPrefix  = "u"
	reservationPrefix  = "r"
	lostTenantPrefix   = "l"
	copiedRecordPrefix = "d"
)

// Cells is what a cluster knows of the service that it is a cell of (docs/specs/cells.md). A Registry's Cells is immutable.
type Cells struct {
	command.Membership
	// Revision is the home's log index up to which the records are complete.
	Revision uint64

	records ordered.Map[tenancy.CellID, *tenancy.Cell]
	// moving has the tenants that arrive or leave.
	moving ordered.Map[uint64, struct{}]
	// unpublished has the tenants whose routes or location the home may lack, with the log index of the last change.
	unpublished ordered.Map[uint64, uint64]
	// lost has the epochs of the tenants whose data the cell lacks.
	lost     ordered.Map[uint64, uint64]
	diverged ordered.Map[uint64, struct{}]
	// imports has the ids with an open import. A single cluster has them too.
	imports ordered.Map[uint64, struct{}]
}

func newCells() Cells {
	return Cells{
		records: ordered.NewMap[tenancy.CellID, *tenancy.Cell](), moving: ordered.NewMap[uint64, struct{}](), unpublished: ordered.NewMap[uint64, uint64](),
		lost: ordered.NewMap[uint64, uint64](), diverged: ordered.NewMap[uint64, struct{}](), imports: ordered.NewMap[uint64, struct{}](),
	}
}

func (c Cells) snapshot() Cells {
	c.records = c.records.Copy()
	c.moving = c.moving.Copy()
	c.unpublished = c.unpublished.Copy()
	c.lost = c.lost.Copy()
	c.diverged = c.diverged.Copy()
	c.imports = c.imports.Copy()
	return c
}

// Cells returns what the cluster knows of its service.
func (r *Registry) Cells() *Cells { return &r.cells }

// Member reports whether the cluster is a cell. Only then may the other methods be called.
func (c *Cells) Member() bool { return c.Self != 0 }

// Cell returns the record of a cell, also of a removed one.
func (c *Cells) Cell(id tenancy.CellID) (*tenancy.Cell, bool) { return c.records.Get(id) }

// All returns the records of all cells by number, the removed ones too.
func (c *Cells) All() []*tenancy.Cell { return c.records.Values() }

// Moving returns the tenants that are arriving or leaving, by number.
func (c *Cells) Moving() (ids []tenancy.ID) {
	c.moving.Scan(func(number uint64, _ struct{}) bool {
		ids = append(ids, tenancy.IDFromNumber(number))
		return true
	})
	return ids
}

// Unpublished yields the tenants whose last change the home may lack.
func (c *Cells) Unpublished() iter.Seq[command.PublishedMark] {
	return func(yield func(command.PublishedMark) bool) {
		c.unpublished.Scan(func(number, index uint64) bool {
			return yield(command.PublishedMark{Tenant: tenancy.IDFromNumber(number), Index: index})
		})
	}
}

// IsPublished reports whether the home has a tenant's last change.
func (c *Cells) IsPublished(id tenancy.ID) bool {
	_, waits := c.unpublished.Get(id.Number())
	return !waits
}

// cellBatch keeps the cluster's membership of a service, and the tenant numbers that the home has reserved for this cell.
type cellBatch struct {
	*batchContext
	tenants   *tenantBatch
	keys      *keyBatch
	databases *databaseBatch
	moves     *moveBatch
	hub       *hubBatch
	imports   *importBatch
}

func (b *cellBatch) set(c *command.SetCells) Result {
	cells, sys := &b.state.cells, b.records.System()
	switch m := c.Membership; {
	case m == nil && !cells.Member():
		return Result{Err: &command.InvalidError{Err: errors.New("the cluster is not a cell")}}
	case m == nil:
	case m.Self == 0:
		b.leaveService()
		return Result{}
	case cells.Member() && (m.Self != cells.Self || m.Service != cells.Service):
		return Result{Err: &command.InvalidError{Err: errors.New("the cluster is another cell already")}}
	case !cells.Member() && m.Self != tenancy.HomeCell && b.state.tenants.Len() > 0:
		return Result{Err: ErrNotEmpty}
	default:
		cells.Membership = *m
	}
	if cells.Self == tenancy.HomeCell {
		cells.Revision = b.entry
	} else if c.Revision != 0 {
		cells.Revision = c.Revision
	}
	removes := false
	for _, cell := range c.Cells {
		removes = removes || cell.State == tenancy.CellRemoved
		if cells.Self == tenancy.HomeCell {
			cell.Revision = b.entry
		}
		if known, ok := cells.Cell(cell.ID); ok && known.ClusterID != cell.ClusterID && b.atLevel(command.LevelKeyOrigins) {
			b.noteFormerCluster(known.ClusterID)
		}
		cells.records.Set(cell.ID, &cell)
		suffix := binary.BigEndian.AppendUint32([]byte(cellPrefix), uint32(cell.ID))
		sys.Set(store.Cells, suffix, encodeSystemRecord(command.CellFields, func(f *fields.Codec) { command.Cell(f, &cell) }))
	}
	if removes {
		b.imports.directory.markAllStranded()
	}
	for _, key := range c.Operators {
		known, found := b.state.keys.Get(key.ID)
		if key.Role == tenancy.RoleOperator && (!found || known.Role == tenancy.RoleOperator && known.RevokedAtMs == 0) {
			b.must(b.keys.set(&key))
		}
	}
	if c.Cursors != nil {
		b.state.hub.cursors = *c.Cursors
		b.hub.storeCursors()
	}
	b.storeMembership()
	return Result{}
}

const membershipFields = 5

func (c *Cells) fields(f *fields.Codec) {
	c.Membership.Fields(f)
	f.Uint(&c.Revision)
}

func (b *cellBatch) storeMembership() {
	b.records.System().Set(store.Cells, []byte(membershipSuffix), encodeSystemRecord(membershipFields, b.state.cells.fields))
	b.registryChanged = true
}

// leaveService makes the cluster independent. It keeps the tenants that it owns or that have diverged, and deletes the copies of all others.
// It also deletes what it has of lost tenants, which would pass for whole once it has forgotten their loss.
func (b *cellBatch) leaveService() {
	b.imports.unsealAll()
	if clock := &b.state.clock; b.state.cells.Self > tenancy.HomeCell && b.atLevel(command.LevelIdentities) { // tokens may have the ids that the home gives out
		clock.nextTenant = firstTenantAfterFork(clock.nextTenant, clock.logTimeMs)
	}
	var copies []tenancy.ID
	for _, t := range b.state.tenants.Values() {
		if t.residence == nil {
			continue
		}
		foreign := !t.phase().Owns() && t.phase() != tenancy.PhaseDiverged && !t.dropped()
		if foreign || b.atLevel(command.LevelIncompleteImports) && b.state.cells.incomplete(t) {
			t = b.moves.purge(t)
		}
		if t.phase() == tenancy.PhaseDiverged && !t.dropped() {
			copies = append(copies, t.account.ID)
		}
		b.moves.setResidence(t, nil)
	}
	for _, id := range copies {
		t, _ := b.state.tenants.Get(id.Number())
		b.moves.tenants.reinstateUser(t)
	}
	for _, cell := range b.state.cells.All() {
		if cell.State == tenancy.CellRemoved && b.state.cells.Self == tenancy.HomeCell && b.atLevel(command.LevelKeyOrigins) {
			b.noteCluster(removedClustersSuffix, cell.ClusterID)
		}
	}
	b.records.System().DropPrefix(store.Cells, nil)
	for _, prefix := range b.serviceRecords() {
		b.records.System().DropPrefix(store.Directory, []byte(prefix))
	}
	imports := b.state.cells.imports
	b.state.cells = newCells()
	b.registryChanged = true
	b.state.cells.imports = imports
}

// serviceRecords returns the prefixes of what a cluster forgets of the directory when it leaves. What it knows of keys stays, since
// backups still have them. A former cell gives out tenant ids of its own, so only the home keeps statuses.
func (b *cellBatch) serviceRecords() []string {
	switch {
	case !b.atLevel(command.LevelLastingRevocations):
		return []string{""}
	case b.state.cells.Self == tenancy.HomeCell:
		return []string{placementPrefix, routePrefix, factsPrefix, strandedPrefix}
	}
	return []string{statusPrefix}
}

// unconfirm follows a restore or a recovery: tenants may have moved away since the state was saved.
func (b *cellBatch) unconfirm() {
	if cells := &b.state.cells; cells.Member() {
		cells.Unconfirmed = true
		cells.Generation = ""
		b.imports.unsealAll()
		b.storeMembership()
	}
}

func tenantKeyed(prefix string, id tenancy.ID) []byte {
	return binary.BigEndian.AppendUint64([]byte(prefix), id.Number())
}

// markUnpublished notes that a tenant's routes or location have changed. The home finds its first tenants without the directory.
func (b *cellBatch) markUnpublished(id tenancy.ID) {
	if t, ok := b.state.tenants.Get(id.Number()); ok && t.published(b.state.cells.Self) {
		b.state.cells.unpublished.Set(id.Number(), b.entry)
		b.records.System().Set(store.Cells, tenantKeyed(unpublishedPrefix, id), binary.BigEndian.AppendUint64(nil, b.entry))
		b.registryChanged = true
	}
}

func (b *cellBatch) noteDirectory(c *command.NoteDirectory) Result {
	sys := b.records.System()
	if !b.state.cells.Member() {
		return Result{Err: ErrNotPlaced}
	}
	for _, r := range c.Reservations {
		sys.Set(store.Cells, append([]byte(reservationPrefix), r.Route[:]...), encodeSystemRecord(locationFields, locationCodec(&r.Location)))
	}
	for _, mark := range c.Published {
		if index, ok := b.state.cells.unpublished.Get(mark.Tenant.Number()); ok && index == mark.Index {
			b.state.cells.unpublished.Delete(mark.Tenant.Number())
			sys.Delete(store.Cells, tenantKeyed(unpublishedPrefix, mark.Tenant))
			b.registryChanged = true
		}
	}
	return Result{}
}

const locationFields = 3

func locationCodec(l *tenancy.Location) func(*fields.Codec) {
	return func(f *fields.Codec) { command.Location(f, l) }
}

// reservation returns where the home has placed a new tenant. A reservation is void if the cell has since had or lost that tenant.
func (b *cellBatch) reservation(route tenancy.Route) (at tenancy.Location, found bool) {
	raw, found, err := b.records.System().Read(store.Cells, append([]byte(reservationPrefix), route[:]...))
	b.must(err)
	if !found {
		return at, false
	}
	b.must(decodeSystemRecord(raw, locationFields, locationCodec(&at)))
	t, known := b.state.tenants.Get(at.Tenant.Number())
	return at, !at.Tenant.IsZero() && b.state.cells.LostAt(at.Tenant) == 0 && (!known || t.phase() == tenancy.PhaseGone && t.residence.Epoch < at.Epoch && !t.sealed())
}

// takeReservation gives the account of a cell's new tenant its number, and returns its residence.
func (b *cellBatch) takeReservation(account *tenancy.Account) (*tenancy.Ownership, error) {
	route := tenancy.RouteOfName(account.Name)
	if account.UserID != "" {
		route = tenancy.RouteOfUser(account.UserID)
	}
	at, found := b.reservation(route)
	if !found {
		return nil, ErrNotPlaced
	}
	b.records.System().Delete(store.Cells, append([]byte(reservationPrefix), route[:]...))
	account.ID = at.Tenant
	return &tenancy.Ownership{Epoch: at.Epoch, Move: at.Epoch}, nil
}

// hostsUser reports whether this cluster applies HiveHub's rows about a user. Every cell reads all of them.
func (b *cellBatch) hostsUser(id string) bool {
	if _, known := b.state.hub.users.Get(id); known || !b.state.cells.Member() {
		return true
	}
	if number, ok := b.tenantOfUser(id); ok {
		t, _ := b.state.tenants.Get(number)
		return t.phase().Owns()
	}
	_, reserved := b.reservation(tenancy.RouteOfUser(id))
	return reserved
}

// loadCells reads the records of kind store.Cells. The tenants must already be loaded.
func (st *state) loadCells(sys store.System) error {
	return sys.Scan(store.Cells, nil, func(suffix, value []byte) error {
		switch kind := string(suffix[:min(1, len(suffix))]); {
		case kind == membershipSuffix:
			return decodeSystemRecord(value, membershipFields, st.cells.fields)
		case kind == cellPrefix:
			cell := &tenancy.Cell{}
			err := decodeSystemRecord(bytes.Clone(value), command.CellFields, func(f *fields.Codec) { command.Cell(f, cell) })
			st.cells.records.Set(cell.ID, cell)
			return err
		case kind == residencePrefix && len(suffix) == 9:
			return st.loadResidence(binary.BigEndian.Uint64(suffix[1:]), value)
		case kind == unpublishedPrefix && len(suffix) == 9 && len(value) == 8:
			st.cells.unpublished.Set(binary.BigEndian.Uint64(suffix[1:]), binary.BigEndian.Uint64(value))
		case kind == lostTenantPrefix && len(suffix) == 9 && len(value) == 8:
			st.cells.lost.Set(binary.BigEndian.Uint64(suffix[1:]), binary.BigEndian.Uint64(value))
		case kind != reservationPrefix && kind != copiedRecordPrefix && kind != sealedPrefix:
			return fields.Malformed("an unknown record %q about cells", suffix)
		}
		return nil
	})
}
