package cells

import (
	"context"
	"slices"

	"golang.org/x/sync/semaphore"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The calls of the directory. Lists are answered in their order.
var (
	locate     = method[[]Name, []tenancy.Location]{name: "locate", anyNode: true}
	place      = method[[]Newcomer, []tenancy.Location]{name: "place"}
	publish    = method[packed[*command.PublishTenants], struct{}]{name: "publish"}
	grant      = method[moveRequest, tenancy.Location]{name: "grant"}
	placements = method[[]tenancy.ID, []placement]{name: "placements"}
)

// moveRequest asks for the target and the epoch of an attempt.
type moveRequest struct {
	From  tenancy.Location
	After uint64
	Label string
	// Target is the cell that the source has checked, and Label its name.
	Target tenancy.CellID
}

// placement is a tenant's location, and the last attempt to move it.
type placement struct {
	At, Attempt tenancy.Location
	RevisionMs  int64
	// Named says that it has routes, and Superseded that its user or its identity has another tenant.
	Named, Superseded bool
	// Naming is nil unless the call has named the tenant.
	Naming *naming
	// Held says that a restored home has deleted its own copy, and so the tenant.
	Held bool `msgpack:",omitempty"`
	// Admitted is the epoch of its last import or move. Older copies are from earlier stays.
	Admitted uint64 `msgpack:",omitempty"`
	// Imported is the epoch of its last import. The data of older copies has not reached it.
	Imported uint64 `msgpack:",omitempty"`
	// Status is the latest stamp of its status, for cells of release 0.23.0.
	Status command.TenantStatus
}

func (p *placement) deleted() bool { return p.RevisionMs != 0 && !p.Named }

// directory serves the directory, at the home.
type directory struct {
	machine *fsm.StateMachine
	rooms   *rooms
	propose func(context.Context, command.Command) (fsm.Result, error)
	// catchUp waits until this node has applied all that was acknowledged.
	catchUp func(context.Context) error
	// naming is shared while routes are given out, and held whole while one of the home's first tenants is renamed.
	naming *semaphore.Weighted
}

func (d *directory) serve(l *links) {
	locate.serve(l, d.locate)
	place.serve(l, d.place)
	publish.serve(l, d.publish)
	announce.serve(l, d.announce)
	revoked.serve(l, d.revoked)
	grant.serve(l, d.grant)
	placements.serve(l, d.placements)
	examine.serve(l, d.examine)
	holdings.serve(l, d.holdings)
	reclaim.serve(l, d.reclaim)
	noteOrigins.serve(l, ignoreOrigins)
	copyRecords.serve(l, d.records)
	copyRevocations.serve(l, d.revocations)
}

var errIncomplete = apierror.New(apierror.NotReady, `The home was restored, and its directory is incomplete until every cell has reported: see "nexus cell ls"`)

// check returns the records of the cells if the directory can decide about a number of tenants.
func (d *directory) check(tenants int) (*fsm.Cells, error) {
	switch cells := d.machine.Registry().Cells(); {
	case cells.Self != tenancy.HomeCell:
		return nil, errNotHome
	case cells.Unconfirmed:
		return nil, errIncomplete
	case tenants > command.MaxPlacements:
		return nil, apierror.New(apierror.PayloadTooLarge, "A call of the directory may name %d tenants", command.MaxPlacements)
	default:
		return cells, nil
	}
}

// registered returns the tenant that has a name in the home's own registry, or zero. The home's first tenants are only there, until
// their first move is published. From then on a copy does not count: the owner may have renamed or deleted the tenant.
func (d *directory) registered(registry *fsm.Registry, name Name) (tenancy.ID, error) {
	id := name.local(registry)
	if name.Key != "" || registry.CheckOwned(id) == nil { // a key is created without the directory, so a copy may know it first
		return id, nil
	}
	if p, err := d.machine.Directory().Placement(id); err != nil || len(p.Routes) > 0 || p.Deleted() {
		return tenancy.ID{}, err
	}
	return id, nil
}

// find returns the location of a name, or zero. A tenant that was lost with a removed cell keeps its names, and is found there.
func (d *directory) find(name Name) (tenancy.Location, error) {
	registry := d.machine.Registry()
	id := name.Tenant
	var err error
	if id.IsZero() {
		id, err = d.registered(registry, name)
	}
	if id.IsZero() && err == nil {
		id, err = d.machine.Directory().Tenant(name.route())
	}
	if id.IsZero() && err == nil && name.Key != "" {
		id, err = d.machine.Directory().Tenant(tenancy.RouteOfKey(tenancy.KeyFamily(name.Key)))
	}
	if id.IsZero() || err != nil {
		return tenancy.Location{}, err
	}
	p, err := d.machine.Directory().Placement(id)
	at := p.Location
	if own := registry.Location(id); own.Cell != 0 && own.Epoch >= at.Epoch {
		at = own
	}
	if _, known := registry.Cells().Cell(at.Cell); !known || err != nil {
		return tenancy.Location{}, err
	}
	if isRemoved(registry.Cells(), at.Cell) {
		if s, err := d.machine.Directory().Standing(id); !s.Exists() {
			return tenancy.Location{}, err
		}
	}
	return at, err
}

// locate answers from what this node has applied: a cell corrects an old location. Only a miss needs a strong read.
func (d *directory) locate(ctx context.Context, _ tenancy.CellID, names []Name) ([]tenancy.Location, error) {
	_, undecided := d.check(len(names))
	if undecided != nil && undecided != errIncomplete {
		return nil, undecided
	}
	found := make([]tenancy.Location, len(names))
	strong := false
	for i := 0; i < len(names); i++ {
		var err error
		if found[i], err = d.find(names[i]); err != nil {
			return nil, err
		}
		if found[i].Cell != 0 || strong {
			continue
		}
		if undecided != nil {
			return nil, undecided
		}
		if err := d.catchUp(ctx); err != nil {
			return nil, err
		}
		strong, i = true, i-1
	}
	return found, nil
}

func (d *directory) place(ctx context.Context, _ tenancy.CellID, newcomers []Newcomer) ([]tenancy.Location, error) {
	cells, err := d.check(len(newcomers))
	if err != nil {
		return nil, err
	}
	d.rooms.awaitReports(ctx, cells)
	release, err := d.shareNames(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	found := make([]tenancy.Location, len(newcomers))
	chooser := d.rooms.chooser(cells)
	c := &command.PlaceTenants{}
	var positions []int
	for i, n := range newcomers {
		var routes []tenancy.Route
		for _, name := range []Name{{User: n.User}, {Account: n.Name}} {
			if name != (Name{}) && found[i].Cell == 0 && err == nil {
				found[i], err = d.find(name)
				routes = append(routes, name.route())
			}
		}
		if err != nil {
			return nil, err
		} else if found[i].Cell != 0 {
			continue
		}
		cell, err := chooser.choose(wish{required: n.Label, preferred: preferredBy(n.User, n.Plan)})
		if err != nil {
			return nil, err
		}
		c.Placements = append(c.Placements, command.NewPlacement{Cell: cell, Routes: routes})
		positions = append(positions, i)
	}
	if len(positions) == 0 {
		return found, nil
	}
	placed, _, err := operation.Made[[]tenancy.Location](d.propose(ctx, c))
	if err != nil {
		return nil, err
	}
	for k, i := range positions {
		found[i] = placed[k]
	}
	if slices.Contains(placed, tenancy.Location{}) {
		return nil, apierror.New(apierror.NotReady, "The chosen cell has begun to drain")
	}
	return found, nil
}

func (d *directory) publish(ctx context.Context, _ tenancy.CellID, request packed[*command.PublishTenants]) (none struct{}, err error) {
	c, err := request.unpack()
	if err != nil {
		return none, err
	}
	return none, d.proposePublications(ctx, c)
}

func (d *directory) proposePublications(ctx context.Context, c *command.PublishTenants) error {
	for i, news := range c.Publications {
		if news.RevisionMs == 0 && len(news.Routes) == 1 { // a former owner's one route must not replace all
			if p, err := d.machine.Directory().Placement(news.Tenant); err != nil {
				return err
			} else if len(p.Routes) > 0 || p.RevisionMs != 0 {
				c.Publications[i].Routes = nil
			}
		}
	}
	_, err := d.propose(ctx, c)
	return err
}

func (d *directory) grant(ctx context.Context, from tenancy.CellID, r moveRequest) (to tenancy.Location, err error) {
	cells, err := d.check(1)
	if err != nil {
		return to, err
	}
	d.rooms.awaitReports(ctx, cells)
	source, _ := cells.Cell(from)
	to.Tenant, r.From.Cell = r.From.Tenant, from
	if to.Cell, err = d.rooms.chooser(cells).choose(wish{required: r.Label, from: source, only: r.Target}); err != nil {
		return to, err
	}
	to.Epoch, _, err = operation.Made[uint64](d.propose(ctx, &command.GrantMove{From: r.From, After: r.After, Target: to.Cell}))
	return to, err
}
