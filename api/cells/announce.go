package cells

import (
	"context"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// How the home takes the publications of its cells, and decides who has a name
// (docs/specs/cells.md#names-deletions-and-revocations). Apply gives a route to the first tenant that asks for it.

// announce is publish with facts.
var announce = method[announcement, struct{}]{name: "announce"}

type announcement struct {
	Command packed[*command.PublishTenants]
	// Restored says that the tenants are as a backup has them, and Complete that the cell publishes all of them to this history.
	Restored, Complete bool
	// Claim is a name that the one tenant is about to take. The tenant keeps its route until its next publication.
	Claim string
	// Statuses has the last stamps that the cell knows of these tenants. They count for a tenant whose record is not complete.
	Statuses []command.TenantStatus `msgpack:",omitempty"`
	// LastNames is the result of batch.lastNames, if Complete is set.
	LastNames []string `msgpack:",omitempty"`
}

// allNames is the weight of the whole of directory.naming.
const allNames = 1 << 30

// shareNames keeps the home's first tenants from being renamed, until release is called. Their names are in no route, so only the
// leader can see that one of them is taken.
func (d *directory) shareNames(ctx context.Context) (release func(), err error) {
	if err := d.naming.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	return func() { d.naming.Release(1) }, nil
}

// renameFirst runs rename, which renames one of the home's first tenants, unless another tenant has the name.
func (d *directory) renameFirst(ctx context.Context, id tenancy.ID, name string, rename func() error) error {
	if err := d.naming.Acquire(ctx, allNames); err != nil {
		return err
	}
	defer d.naming.Release(allNames)
	if err := d.checkFree(id, name); err != nil {
		return err
	}
	return rename()
}

func (d *directory) checkFree(id tenancy.ID, name string) error {
	if _, err := d.check(1); err != nil {
		return err
	}
	holder, err := d.machine.Directory().NameHolder(name)
	if err == nil && !holder.IsZero() && holder != id {
		return fsm.ErrTenantExists
	}
	return err
}

func (d *directory) announce(ctx context.Context, from tenancy.CellID, a announcement) (none struct{}, err error) {
	c, err := a.Command.unpack()
	switch {
	case err != nil:
		return none, err
	case c.Facts == nil || len(c.Facts.Tenants) != len(c.Publications) || a.Claim != "" && len(c.Publications) != 1:
		return none, apierror.New(apierror.BadRequest, "The facts or the claim of another cell do not match its publications")
	case a.Claim != "":
		return none, d.claim(ctx, &a, c)
	}
	if a.Complete {
		if err := d.checkKeepsRecords(from); err != nil {
			return none, err
		}
	}
	return none, d.record(ctx, &a, c)
}

// claim publishes a tenant with one more name, unless another tenant has that.
func (d *directory) claim(ctx context.Context, a *announcement, c *command.PublishTenants) error {
	release, err := d.shareNames(ctx)
	if err != nil {
		return err
	}
	defer release()
	news, route := &c.Publications[0], tenancy.RouteOfName(a.Claim)
	if err := d.checkFree(news.Tenant, a.Claim); err != nil {
		return err
	}
	news.Routes = append(news.Routes[:min(len(news.Routes), command.MaxRoutes-1)], route)
	if err := d.record(ctx, a, c); err != nil {
		return err
	}
	switch holder, err := d.machine.Directory().Tenant(route); {
	case err != nil, holder == news.Tenant:
		return err
	case holder.IsZero():
		return apierror.New(apierror.NotReady, "The directory has newer news of tenant %s than its cell: try again", news.Tenant)
	}
	return fsm.ErrTenantExists
}

// record proposes publications.
func (d *directory) record(ctx context.Context, a *announcement, c *command.PublishTenants) error {
	for i := range c.Publications {
		news := &c.Publications[i]
		p, err := d.machine.Directory().Placement(news.Tenant)
		if err != nil {
			return err
		}
		if a.Restored && p.Deleted() && news.Epoch == p.Epoch { // a deletion is final, whatever the clocks have said
			news.RevisionMs = min(news.RevisionMs, p.RevisionMs-1)
		}
	}
	if err := d.takeLastNames(ctx, a.LastNames, c.Publications); err != nil {
		return err
	}
	if err := d.proposePublications(ctx, c); err != nil {
		return err
	}
	return d.noteStatuses(ctx, a.Statuses)
}
