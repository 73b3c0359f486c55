package cells

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The calls by which a cell compares itself with the directory.
var (
	// examine is placements, and also says whose user has another tenant, and compares names.
	examine = method[[]ownCopy, []placement]{name: "examine"}
	// holdings lists the tenants with data that the directory has in the calling cell, after a number.
	holdings = method[uint64, holdingsPage]{name: "holdings"}
	// reclaim grants a new epoch for a tenant that the directory has in the calling cell, or in a removed one.
	reclaim = method[tenancy.ID, uint64]{name: "reclaim"}
)

// holdingsScanned bounds the records that one call reads.
const holdingsScanned = 32_768

// ownCopy is a tenant that a cell has, with its HiveHub user.
type ownCopy struct {
	Tenant tenancy.ID
	User   string
	// Name is "" if the cell has no account of it. Routes and Revoked count what the cell would publish.
	Name            string
	Routes, Revoked int
	// Keys is sumOfKeys of those routes.
	Keys uint64 `msgpack:",omitempty"`
}

// sumOfKeys is a checksum of a publication's routes without the first, which is the route of the tenant's name.
func sumOfKeys(routes []tenancy.Route) (sum uint64) {
	for _, route := range routes[min(1, len(routes)):] {
		sum += binary.BigEndian.Uint64(route[:])
	}
	return sum
}

// naming compares the name of a copy with the directory.
type naming struct {
	// Rival is another tenant that has the name.
	Rival tenancy.ID
	// Changed says that the tenant's record lacks the name. Newest is then the one that it has instead, if the home knows it.
	Changed bool
	Newest  string
	// Outdated says that the record is not what the cell would publish.
	Outdated bool
}

// nameFor returns the name that a tenant from a backup must have.
func (p *placement) nameFor(id tenancy.ID, name string) string {
	switch n := p.Naming; {
	case n == nil, !n.Changed && n.Rival.IsZero():
		return name
	case n.Newest != "":
		return n.Newest
	}
	return fsm.Unnamed(id, name)
}

type holdingsPage struct {
	Tenants []placement
	// Deleted has the tenants that were deleted in the cell.
	Deleted []tenancy.Location `msgpack:",omitempty"`
	Last    uint64
	More    bool
}

func placementOf(p *fsm.Placement) placement {
	return placement{At: p.Location, Attempt: tenancy.Location{Tenant: p.Tenant, Cell: p.Target, Epoch: p.Move}, RevisionMs: p.RevisionMs, Named: len(p.Routes) > 0}
}

func hasData(p *fsm.Placement) bool {
	onlyPlaced := p.RevisionMs == 0 && len(p.Routes) > 0 && p.Epoch == 1 && p.Target == 0
	return !p.Deleted() && !onlyPlaced
}

// checkFor is check, except that a restored home may ask itself as soon as all cells have published.
func (d *directory) checkFor(from tenancy.CellID, tenants int) error {
	if _, err := d.check(tenants); err != nil && (err != errIncomplete || from != tenancy.HomeCell) {
		return err
	}
	return nil
}

func (d *directory) placements(ctx context.Context, from tenancy.CellID, ids []tenancy.ID) ([]placement, error) {
	copies := make([]ownCopy, len(ids))
	for i, id := range ids {
		copies[i].Tenant = id
	}
	return d.examine(ctx, from, copies)
}

func (d *directory) examine(_ context.Context, from tenancy.CellID, copies []ownCopy) ([]placement, error) {
	if err := d.checkFor(from, len(copies)); err != nil {
		return nil, err
	}
	list := make([]placement, len(copies))
	for i, c := range copies {
		p, err := d.machine.Directory().Placement(c.Tenant)
		if err != nil {
			return nil, err
		}
		list[i] = placementOf(&p)
		if list[i].Superseded, err = d.superseded(c); err != nil {
			return nil, err
		}
		if !list[i].Superseded {
			if list[i].Superseded, err = d.originalIsBack(c.Tenant, p.Routes); err != nil {
				return nil, err
			}
		}
		if list[i].Status, err = d.machine.Directory().Status(c.Tenant); err != nil {
			return nil, err
		}
		if list[i].GivenUp = list[i].Named && isRemoved(d.machine.Registry().Cells(), p.Cell); list[i].GivenUp {
			facts, err := d.machine.Directory().Facts(c.Tenant)
			if list[i].LastName = facts.Name; err != nil {
				return nil, err
			}
		}
		if c.Name != "" {
			if list[i].Naming, err = d.compareName(c, &p); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

func (d *directory) compareName(c ownCopy, p *fsm.Placement) (*naming, error) {
	route, directory := tenancy.RouteOfName(c.Name), d.machine.Directory()
	rivals, badRivals := d.rivals(c.Tenant, c.Name)
	holder, badHolder := directory.Tenant(route)
	facts, badFacts := directory.Facts(c.Tenant)
	n := &naming{Rival: cmp.Or(rivals...), Changed: p.RevisionMs != 0 && !slices.Contains(p.Routes, route)}
	n.Outdated = len(p.Routes) != c.Routes || c.Keys != sumOfKeys(p.Routes) || holder != c.Tenant && n.Rival.IsZero() ||
		facts.Name != c.Name || facts.Revoked != uint64(c.Revoked)
	if err := cmp.Or(badRivals, badHolder, badFacts); err != nil || !n.Changed || facts.Name == "" {
		return n, err
	}
	holder, err := directory.Tenant(tenancy.RouteOfName(facts.Name))
	if holder == c.Tenant {
		n.Newest = facts.Name
	}
	return n, err
}

// examine asks the home about copies.
func (m *member) examine(ctx context.Context, copies []ownCopy) ([]placement, error) {
	return examine.call(ctx, m.links, tenancy.HomeCell, copies)
}

// superseded reports whether the user of a copy has another tenant, which may be lost.
func (d *directory) superseded(c ownCopy) (bool, error) {
	if c.User == "" {
		return false, nil
	}
	holder, err := d.machine.Directory().Tenant(tenancy.RouteOfUser(c.User))
	if err != nil || holder.IsZero() || holder == c.Tenant {
		return false, err
	}
	p, err := d.machine.Directory().Placement(holder)
	return hasData(&p) && !isRemoved(d.machine.Registry().Cells(), p.Cell), err
}

func (d *directory) holdings(_ context.Context, from tenancy.CellID, after uint64) (page holdingsPage, err error) {
	if err := d.checkFor(from, 0); err != nil {
		return page, err
	}
	scanned := 0
	err = d.machine.Directory().Scan(after, func(p *fsm.Placement) bool {
		if scanned++; p.Cell == from && hasData(p) {
			page.Tenants = append(page.Tenants, placementOf(p))
		} else if p.Cell == from && p.Deleted() {
			page.Deleted = append(page.Deleted, p.Location)
		}
		page.Last, page.More = p.Tenant.Number(), scanned == holdingsScanned
		return !page.More
	})
	return page, err
}

func (d *directory) reclaim(ctx context.Context, from tenancy.CellID, id tenancy.ID) (uint64, error) {
	if err := d.checkFor(from, 1); err != nil {
		return 0, err
	}
	p, err := d.machine.Directory().Placement(id)
	if err != nil {
		return 0, err
	} else if p.Cell != from && !isRemoved(d.machine.Registry().Cells(), p.Cell) {
		return 0, fsm.ErrNotOwner
	}
	epoch, _, err := operation.Made[uint64](d.propose(ctx, &command.GrantMove{From: p.Location, Target: from}))
	return epoch, err
}
