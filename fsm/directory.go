package fsm

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// The directory says which cell owns each tenant. Only the home has it, and only in the store: it takes no memory for a tenant.

// Prefixes of the records of kind store.Directory: a tenant's placement, and the tenant of a route.
const (
	placementPrefix = "t"
	routePrefix     = "n"
)

// maxAliases bounds the aliases of a tenant. The oldest one makes room.
const maxAliases = 64

// ErrNotOwner says that the directory has a newer owner of a tenant than the cell that wants to move it.
var ErrNotOwner = apierror.Sentinel(apierror.Conflict, "the directory has a newer owner of the tenant")

// Placement is the directory's record of a tenant. A deleted tenant's record stays, without routes.
type Placement struct {
	command.Publication
	// Move is the last epoch that was given out, and Target where that attempt was to go.
	Move    uint64
	Target  tenancy.CellID
	aliases []tenancy.Route
}

// Deleted reports whether the tenant's owner has deleted it.
func (p *Placement) Deleted() bool { return p.RevisionMs != 0 && len(p.Routes) == 0 }

// HasData reports whether the tenant has been created in its cell, and was not deleted.
func (p *Placement) HasData() bool {
	onlyPlaced := p.RevisionMs == 0 && len(p.Routes) > 0 && p.Epoch == 1 && p.Target == 0
	return !p.Deleted() && !onlyPlaced
}

// Accepts reports whether a publication is not older than the record.
func (p *Placement) Accepts(news *command.Publication) bool {
	return news.Epoch > p.Epoch || news.Epoch == p.Epoch && news.RevisionMs >= p.RevisionMs
}

const placementFields = 8

func (p *Placement) fields(f *fields.Codec) {
	p.Publication.Fields(f)
	f.Uint(&p.Move)
	f.Uint32((*uint32)(&p.Target))
	command.Routes(f, &p.aliases)
}

func routeSuffix(route tenancy.Route) []byte { return append([]byte(routePrefix), route[:]...) }

func readPlacement(sys store.System, id tenancy.ID) (p Placement, err error) {
	raw, found, err := sys.Read(store.Directory, tenantKeyed(placementPrefix, id))
	if err == nil && found {
		err = decodeSystemRecord(raw, placementFields, p.fields)
	}
	return p, err
}

func readRoute(sys store.System, route tenancy.Route) (tenancy.ID, error) {
	raw, found, err := sys.Read(store.Directory, routeSuffix(route))
	if err != nil || !found {
		return tenancy.ID{}, err
	}
	if len(raw) != 8 {
		return tenancy.ID{}, fields.Malformed("a route of %d bytes", len(raw))
	}
	return tenancy.IDFromNumber(binary.BigEndian.Uint64(raw)), nil
}

// Directory reads the home's directory as of the last applied entry, and the tombstones of keys and statuses of tenants that every
// cluster keeps. It is safe for concurrent use.
type Directory struct{ machine *StateMachine }

// Directory returns a reader of the directory.
func (m *StateMachine) Directory() Directory { return Directory{m} }

func (d Directory) read(use func(store.System) error) error {
	d.machine.handles.RLock()
	defer d.machine.handles.RUnlock()
	if d.machine.store == nil {
		return errClosed
	}
	return use(d.machine.store.System())
}

// Placement returns a tenant's record; zero if there is none.
func (d Directory) Placement(id tenancy.ID) (p Placement, err error) {
	err = d.read(func(sys store.System) error {
		p, err = readPlacement(sys, id)
		return err
	})
	return p, err
}

// Tenant returns the tenant that a route names; zero if there is none.
func (d Directory) Tenant(route tenancy.Route) (id tenancy.ID, err error) {
	err = d.read(func(sys store.System) error {
		id, err = readRoute(sys, route)
		return err
	})
	return id, err
}

// Scan visits the records of the tenants after a number, until visit returns false.
func (d Directory) Scan(after uint64, visit func(*Placement) bool) error {
	err := d.read(func(sys store.System) error {
		return sys.Scan(store.Directory, tenantKeyed(placementPrefix, tenancy.IDFromNumber(after+1)), func(_, raw []byte) error {
			var p Placement // no other prefix sorts after that of placements
			if err := decodeSystemRecord(raw, placementFields, p.fields); err != nil || visit(&p) {
				return err
			}
			return errStopLoading
		})
	})
	if errors.Is(err, errStopLoading) {
		return nil
	}
	return err
}

// directoryBatch changes the home's directory.
type directoryBatch struct{ *batchContext }

func (b *directoryBatch) placement(id tenancy.ID) Placement {
	p, err := readPlacement(b.records.System().System, id)
	b.must(err)
	return p
}

// placementOf returns the record that a route names; zero if there is none, or if its cell was removed with the tenant.
func (b *directoryBatch) placementOf(route tenancy.Route) Placement {
	id, err := readRoute(b.records.System().System, route)
	b.must(err)
	if id.IsZero() {
		return Placement{}
	}
	if p := b.placement(id); b.cellExists(p.Cell) {
		return p
	}
	return Placement{}
}

// routeHolders returns a function that gives the location of placementOf. It decodes each tenant's record once, since that has all the
// tenant's routes. No such record may change while the function is in use.
func (b *directoryBatch) routeHolders() func(tenancy.Route) tenancy.Location {
	known := map[tenancy.ID]tenancy.Location{}
	return func(route tenancy.Route) tenancy.Location {
		id, err := readRoute(b.records.System().System, route)
		b.must(err)
		at, found := known[id]
		if !found {
			at = b.placementOf(route).Location
			known[id] = at
		}
		return at
	}
}

func (b *directoryBatch) cellExists(id tenancy.CellID) bool {
	cell, ok := b.state.cells.Cell(id)
	return ok && cell.State != tenancy.CellRemoved
}

func (b *directoryBatch) setPlacement(p *Placement) {
	b.records.System().Set(store.Directory, tenantKeyed(placementPrefix, p.Tenant), encodeSystemRecord(placementFields, p.fields))
	b.state.clock.nextTenant = max(b.state.clock.nextTenant, p.Tenant.Number()+1)
	b.markStranded(p)
}

func (b *directoryBatch) setRoute(route tenancy.Route, id tenancy.ID) {
	b.records.System().Set(store.Directory, routeSuffix(route), tenantSuffix(id))
}

// deleteRoute deletes a route unless it names another tenant by now.
func (b *directoryBatch) deleteRoute(route tenancy.Route, id tenancy.ID) {
	holder, err := readRoute(b.records.System().System, route)
	b.must(err)
	if holder == id {
		b.records.System().Delete(store.Directory, routeSuffix(route))
	}
}

var errNotHome = &command.InvalidError{Err: errors.New("only the home cell keeps the directory")}

func (b *directoryBatch) placeTenants(c *command.PlaceTenants) Result {
	if b.state.cells.Self != tenancy.HomeCell {
		return Result{Err: errNotHome}
	}
	locations := make([]tenancy.Location, len(c.Placements))
	for i := range c.Placements {
		locations[i] = b.place(&c.Placements[i])
	}
	return Result{Value: &locations}
}

// place returns the zero location if the cell takes no tenants.
func (b *directoryBatch) place(n *command.NewPlacement) tenancy.Location {
	for _, route := range n.Routes {
		if p := b.placementOf(route); p.Cell != 0 {
			return p.Location
		}
	}
	if cell, ok := b.state.cells.Cell(n.Cell); !ok || cell.State != tenancy.CellOpen {
		return tenancy.Location{}
	}
	id := tenancy.IDFromNumber(b.state.clock.nextTenant)
	if number := n.Tenant.Number(); number > id.Number() && number <= maxAdoptedNumber {
		id = n.Tenant
	}
	p := &Placement{Publication: command.Publication{Location: tenancy.Location{Tenant: id, Cell: n.Cell, Epoch: 1}, Routes: n.Routes}, Move: 1}
	for _, route := range n.Routes {
		b.setRoute(route, id)
	}
	b.setPlacement(p)
	return p.Location
}

func (b *directoryBatch) publishTenants(c *command.PublishTenants) Result {
	if b.state.cells.Self != tenancy.HomeCell {
		return Result{Err: errNotHome}
	}
	facts := make([]command.TenantFacts, len(c.Publications))
	if c.Facts != nil {
		facts = c.Facts.Tenants
		if len(facts) != len(c.Publications) {
			return Result{Err: &command.InvalidError{Err: errors.New("the facts do not match the publications")}}
		}
		b.forgetExpired()
	}
	for i := range c.Publications {
		b.publishTenant(&c.Publications[i], &facts[i])
		for _, revocation := range facts[i].Revoked {
			b.addRevocation(revocation)
		}
	}
	for _, alias := range c.Aliases {
		b.addAlias(alias)
	}
	b.state.clock.nextTenant = max(b.state.clock.nextTenant, min(c.NextTenant, 2*maxAdoptedNumber))
	return Result{}
}

func (b *directoryBatch) publishTenant(news *command.Publication, facts *command.TenantFacts) {
	p := b.placement(news.Tenant)
	if news.Tenant.IsZero() || !p.Accepts(news) {
		return
	}
	deleted := news.RevisionMs != 0 && len(news.Routes) == 0
	if len(news.Routes) == 0 && !deleted { // a former owner knows only where the tenant went
		news.Routes = p.Routes
	}
	had := routeSet(p.Routes)
	has := routeSet(news.Routes)
	if len(p.Routes) > 0 && !has[p.Routes[0]] {
		b.keepEarlierRecord(&p)
	}
	for _, route := range p.Routes {
		if !has[route] {
			b.deleteRoute(route, p.Tenant)
		}
		if deleted { // the route of a name or a user is never asked for
			b.retireKey(route, p.Tenant, true)
		}
	}
	if deleted && !p.Deleted() {
		status, err := readStatus(b.records.System().System, news.Tenant)
		b.must(err)
		b.retirePredecessor(status.Predecessor, news.Tenant)
		if news.Cell != b.state.cells.Self && b.mayBeStandIn(b.readRecord(news.Tenant)) {
			b.recordDeletion(news.Tenant)
		}
		b.passRoutesToElder(news.Tenant)
	}
	// In a restored home, a tenant of the backup may have had a route when another one first published it.
	again := b.state.cells.Unconfirmed && b.atLevel(command.LevelKeyOrigins)
	holderOf := b.routeHolders()
	for _, route := range news.Routes {
		if (!had[route] || again) && b.mayTake(&p, news, holderOf(route)) {
			b.setRoute(route, news.Tenant)
		}
	}
	b.suspendRival(&p, news)
	p.aliases = slices.DeleteFunc(p.aliases, func(route tenancy.Route) bool {
		if deleted {
			b.deleteRoute(route, p.Tenant)
		} else if has[route] { // a key is an alias first only if it comes from outside
			b.noteKeyOrigin(route, KeyOrigin{})
		}
		return deleted || has[route]
	})
	p.Publication, p.Move = *news, max(p.Move, news.Epoch)
	b.setPlacement(&p)
	if deleted && b.atLevel(command.LevelRestores) {
		b.records.System().Delete(store.Directory, tenantKeyed(factsPrefix, p.Tenant))
	} else if facts.Name != "" {
		b.setFacts(p.Tenant, facts)
		if b.placementOf(tenancy.RouteOfName(facts.Name)).Tenant != p.Tenant {
			b.routeName(facts.Name)
		}
	}
}

// mayTake reports whether a publication gets a route. It does if no tenant has the route. A tenant that a restored home had forgotten also
// takes it from one that the home has created in its place. before is the tenant's record so far.
func (b *directoryBatch) mayTake(before *Placement, news *command.Publication, holder tenancy.Location) bool {
	history := &b.state.cluster.history
	switch {
	case holder.Cell == 0:
		return true
	case !b.atLevel(command.LevelOneService) || before.RevisionMs != 0:
		return false
	case !b.atLevel(command.LevelIdentities):
		return history.Precedes(news.Tenant, holder.Tenant)
	}
	return history.precedesAtAnyFork(news.Tenant, holder.Tenant)
}

// passRoutesToElder follows the deletion or divergence of a stand-in. If it published before its elder, it has had their common routes.
func (b *directoryBatch) passRoutesToElder(standIn tenancy.ID) {
	elder := readRoster(b.batchContext, func(r *roster) tenancy.ID { return r.eldest(standIn) })
	if elder == standIn || !b.atLevel(command.LevelIdentities) {
		return
	}
	holderOf := b.routeHolders()
	for _, route := range b.placement(elder).Routes {
		if holderOf(route).Cell == 0 {
			b.setRoute(route, elder)
		}
	}
}

// suspendRival follows the publication of a forgotten tenant whose user, or whose first key, another tenant has kept. The home knew only
// one of the two, and nothing shows which has replaced the other. The forgotten one is fenced, so neither is served until the operator
// resumes the other.
func (b *directoryBatch) suspendRival(before *Placement, news *command.Publication) {
	forgotten := before.RevisionMs == 0 || before.Deleted()
	if len(news.Routes) < 2 || !forgotten || news.Tenant.Number() >= b.state.cluster.history.FirstTenant || !b.atLevel(command.LevelIdentities) {
		return
	}
	if rival := b.placementOf(news.Routes[1]); rival.Tenant != news.Tenant && slices.Index(rival.Routes, news.Routes[1]) == 1 && b.cellExists(rival.Cell) {
		record := b.readRecord(rival.Tenant)
		record.Add(tenancy.NewHold(tenancy.FactSuspension, "rival "+news.Tenant.String(), 1))
		b.putRecord(record)
	}
}

func routeSet(routes []tenancy.Route) map[tenancy.Route]bool {
	set := make(map[tenancy.Route]bool, len(routes))
	for _, route := range routes {
		set[route] = true
	}
	return set
}

func (b *directoryBatch) addAlias(alias command.Alias) {
	p := b.placement(alias.Tenant)
	if len(p.Routes) == 0 || b.placementOf(alias.Route).Cell != 0 {
		return
	}
	if len(p.aliases) == maxAliases {
		b.deleteRoute(p.aliases[0], p.Tenant)
		p.aliases = p.aliases[1:]
	}
	p.aliases = append(p.aliases, alias.Route)
	b.setRoute(alias.Route, p.Tenant)
	b.setPlacement(&p)
}

func (b *directoryBatch) grantMove(c *command.GrantMove) Result {
	if b.state.cells.Self != tenancy.HomeCell {
		return Result{Err: errNotHome}
	}
	p := b.placement(c.From.Tenant)
	if c.From.Tenant.IsZero() || c.From.Epoch < p.Epoch {
		return Result{Err: ErrNotOwner}
	}
	if c.From.Epoch > p.Epoch || p.Cell == 0 { // the owner's publication is yet to come
		p.Location, p.RevisionMs = c.From, 0
	}
	if b.atLevel(command.LevelOneService) {
		p.Move = max(p.Move, b.state.cluster.history.FirstEpoch)
	}
	p.Move = max(p.Move, p.Epoch, c.After) + 1
	p.Target = c.Target
	b.setPlacement(&p)
	return Result{Value: &p.Move}
}
