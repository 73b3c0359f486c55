package cells

import (
	"context"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// A cell with one of these labels gets a HiveHub user, or all new users of a plan.
const userLabel, planLabel = "user:", "plan:"

// Placer gives new tenants their cells. It is safe for concurrent use.
type Placer struct {
	*Config
	links     *links
	member    *member
	directory *directory
}

var _ hivehub.Placer = (*Placer)(nil)

// Newcomer is a tenant that needs a cell.
type Newcomer struct {
	// Name or User is set, or both.
	Name, User, Plan string
	// Label is one that the cell must have.
	Label string
}

// reservedAs returns the route under which a cell finds the tenant's number when it creates the tenant.
func (n Newcomer) reservedAs() tenancy.Route {
	if n.User != "" {
		return tenancy.RouteOfUser(n.User)
	}
	return tenancy.RouteOfName(n.Name)
}

var errAwaitsJoin = apierror.New(apierror.Conflict, `This cluster has cell.await_join, and creates no tenant until "nexus cell join"`)

// Locate returns the cell in which a tenant is to be created; zero in a single cluster. Errors are *apierror.Error.
func (p *Placer) Locate(ctx context.Context, n Newcomer) (at tenancy.Location, elsewhere bool, err error) {
	cells := p.cells()
	switch {
	case !cells.Member() && p.AwaitJoin:
		return at, false, errAwaitsJoin
	case !cells.Member() && n.Label != "":
		return at, false, errNoCells
	case !cells.Member():
		return at, false, nil
	}
	placed, err := place.callWithin(ctx, 2*callTimeout, p.links, tenancy.HomeCell, []Newcomer{n})
	if err != nil {
		return at, false, err
	}
	if isRemoved(p.cells(), placed[0].Cell) {
		return at, false, errLostHolder(placed[0].Tenant)
	}
	if cell, known := p.cells().Cell(placed[0].Cell); known && n.Label != "" && !cell.Has(n.Label) {
		return at, false, apierror.New(apierror.AlreadyExists, "Tenant %s in cell %s has that name or user", placed[0].Tenant, cell.Name)
	}
	return placed[0], placed[0].Cell != cells.Self, nil
}

func errLostHolder(id tenancy.ID) error {
	return apierror.New(apierror.AlreadyExists, `The lost tenant %s has that name or user: see "nexus doctor"`, id)
}

// Reserve lets this cell create a tenant, on its leader. Errors are *apierror.Error.
func (p *Placer) Reserve(ctx context.Context, n Newcomer) error {
	p.Publish(ctx) // the name may be that of a tenant that was just deleted
	at, elsewhere, err := p.Locate(ctx, n)
	if err != nil || at.Cell == 0 {
		return err
	}
	if elsewhere {
		return apierror.New(apierror.AlreadyExists, "Tenant %s in cell %s has that name or user", at.Tenant, p.nameOf(at.Cell))
	}
	if p.cells().LostAt(at.Tenant) != 0 {
		return errLostHolder(at.Tenant)
	}
	registry := p.Machine.Registry()
	if former := registry.TenantOfUser(n.User); former != at.Tenant && registry.CheckOwned(former) != nil {
		return apierror.New(apierror.NotReady, "This cell is still deleting its copy of the user's former tenant %s: try again", former)
	}
	_, err = p.propose(ctx, &command.NoteDirectory{Reservations: []command.Reservation{{Route: n.reservedAs(), Location: at}}})
	return err
}

// Publish tells the home of new keys, names and revocations now, on the leader, so that they work through every cell at once. If the home is
// away, it hears of them later.
func (p *Placer) Publish(ctx context.Context) { p.member.publishSoon(ctx) }

// placeUser returns the cell of a HiveHub user, and gives it one if it has none. A name other than the user's becomes an alias.
func (p *Placer) placeUser(ctx context.Context, userID string, name Name) (tenancy.Location, error) {
	if hivehub.CheckUserID(userID) != nil {
		return tenancy.Location{}, nil
	}
	found, err := locate.call(ctx, p.links, tenancy.HomeCell, []Name{{User: userID}})
	if err != nil {
		return tenancy.Location{}, err
	}
	at := found[0]
	user := Newcomer{User: userID}
	if at.Cell == 0 {
		if p.placesByPlan() {
			if user.Plan, err = p.Hub().PlanOf(ctx, userID); err != nil {
				return at, p.Explainer.Explain(err)
			}
		}
		if at, _, err = p.Locate(ctx, user); err != nil {
			return at, err
		}
	}
	if name.User == "" {
		_ = p.links.publish(ctx, &command.PublishTenants{Aliases: []command.Alias{{Route: name.route(), Tenant: at.Tenant}}}) // other nodes ask the hub then
	}
	return at, nil
}

func (p *Placer) placesByPlan() bool {
	return slices.ContainsFunc(p.cells().All(), func(c *tenancy.Cell) bool {
		return slices.ContainsFunc(c.Labels, func(label string) bool { return strings.HasPrefix(label, planLabel) })
	})
}

// Place implements hivehub.Placer. It runs on the leader.
func (p *Placer) Place(ctx context.Context, users []hivehub.UserRow) []hivehub.Host {
	hosts := make([]hivehub.Host, len(users))
	registry := p.Machine.Registry()
	if !registry.Cells().Member() && !p.AwaitJoin {
		return hosts
	}
	var unknown []int
	for i, user := range users {
		hosts[i] = p.hostOf(registry, user)
		if hosts[i] == hivehub.HostNone {
			unknown = append(unknown, i)
		}
	}
	var err error
	for some := range slices.Chunk(unknown, command.MaxPlacements) {
		if err == nil {
			err = p.placeAll(ctx, users, some, hosts)
		}
		for _, i := range some {
			if err != nil {
				hosts[i] = hivehub.HostUndecided
			}
		}
	}
	if err != nil && ctx.Err() == nil {
		p.Logger.Warn("the cells of HiveHub's users are not known yet", "users", len(unknown), "error", err)
	}
	return hosts
}

// hostOf returns HostNone if the home has to be asked.
func (p *Placer) hostOf(registry *fsm.Registry, user hivehub.UserRow) hivehub.Host {
	cells := registry.Cells()
	if cells.Unconfirmed || !cells.Member() && p.Machine.NextTenant() == 1 {
		return hivehub.HostUndecided
	}
	residence, known := registry.Residence(registry.TenantOfUser(user.UserID))
	_, followed := p.Machine.Hub().User(user.UserID)
	switch {
	case residence.Phase == tenancy.PhaseArriving:
		return hivehub.HostUndecided
	case residence.Phase == tenancy.PhaseDeparted:
		return hivehub.HostedElsewhere
	case known, followed && user.Status == tenancy.StatusDeleted:
		return hivehub.HostedHere
	case user.Status == tenancy.StatusDeleted, !cells.Member(), cells.Removed():
		return hivehub.HostedElsewhere // it gets no tenant
	}
	return hivehub.HostNone
}

// placeAll asks the home about the users at some positions, and reserves the tenants of those that are this cell's.
func (p *Placer) placeAll(ctx context.Context, users []hivehub.UserRow, positions []int, hosts []hivehub.Host) error {
	names := make([]Name, len(positions))
	for k, i := range positions {
		names[k].User = users[i].UserID
	}
	found, err := locate.call(ctx, p.links, tenancy.HomeCell, names)
	if err != nil {
		return err
	}
	var newcomers []Newcomer
	var theirs []int
	for k, i := range positions {
		if found[k].Cell == 0 && users[i].Status != "" {
			newcomers = append(newcomers, Newcomer{User: users[i].UserID, Plan: users[i].Plan})
			theirs = append(theirs, k)
		}
	}
	if len(newcomers) > 0 {
		placed, err := place.callWithin(ctx, 2*callTimeout, p.links, tenancy.HomeCell, newcomers)
		if err != nil {
			return err
		}
		for n, k := range theirs {
			found[k] = placed[n]
		}
	}
	note := &command.NoteDirectory{}
	registry := p.Machine.Registry()
	var reserved []userTenant
	for k, i := range positions {
		residence, known := registry.Residence(found[k].Tenant)
		switch {
		case found[k].Cell == 0:
		case found[k].Cell != registry.Cells().Self, registry.Cells().LostAt(found[k].Tenant) != 0,
			known && !residence.Phase.Owns() && residence.Epoch >= found[k].Epoch:
			hosts[i] = hivehub.HostedElsewhere
		case found[k].Cell == tenancy.HomeCell && found[k].Epoch > 1 && residence.Phase.Left(): // it has had data, and is about to be marked lost
			hosts[i] = hivehub.HostUndecided
		default:
			hosts[i] = hivehub.HostedHere
			note.Reservations = append(note.Reservations, command.Reservation{Route: names[k].route(), Location: found[k]})
			reserved = append(reserved, userTenant{users[i].UserID, found[k].Tenant})
		}
	}
	if len(note.Reservations) == 0 {
		return nil
	}
	if err := p.fetchInherited(ctx, note.Reservations); err != nil {
		return err
	}
	if err := p.inheritSuspensions(ctx, reserved); err != nil {
		return err
	}
	_, err = p.propose(ctx, note)
	return err
}

// userTenant is a HiveHub user, and the id of the tenant that it is about to get.
type userTenant struct {
	User   string
	Tenant tenancy.ID
}

// askBarred returns the ids for the users whose previous tenants the operator has suspended.
var askBarred = method[[]userTenant, []tenancy.ID]{name: "barred-users"}

func (c *Config) serveBarred(_ context.Context, _ tenancy.CellID, users []userTenant) (ids []tenancy.ID, _ error) {
	for _, u := range users {
		if barred, err := c.Machine.Directory().Barred(u.User, u.Tenant); err != nil {
			return nil, err
		} else if barred {
			ids = append(ids, u.Tenant)
		}
	}
	return ids, nil
}

// inheritSuspensions lets those tenants begin suspended. Giving a tenant up is no decision to resume its user.
func (p *Placer) inheritSuspensions(ctx context.Context, users []userTenant) error {
	ids, err := askBarred.call(ctx, p.links, tenancy.HomeCell, users)
	if apierror.CodeOf(err) == apierror.NotFound { // a home of release 0.23.0
		return nil
	} else if len(ids) == 0 {
		return err
	}
	c := &command.NoteStatuses{}
	for _, id := range ids {
		c.Statuses = append(c.Statuses, command.TenantStatus{Tenant: id, Status: tenancy.StatusSuspended, Chosen: true, RevisionMs: 1})
	}
	_, err = p.propose(ctx, c)
	return err
}
