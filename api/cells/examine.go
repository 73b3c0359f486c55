package cells

import (
	"cmp"
	"context"
	"encoding/binary"

	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The calls by which a cell compares itself with the directory.
var (
	// examine is placements, and also says whose user has another tenant, and compares routes.
	examine = method[[]ownCopy, []placement]{name: "examine"}
	// holdings lists the tenants with data that the directory has in the calling cell, after a number.
	holdings = method[uint64, holdingsPage]{name: "holdings"}
	// reclaim grants a new epoch for a tenant that the directory has in the calling cell. A cell of release 0.23.0 also asks
	// for one in a removed cell.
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

// naming compares the routes of a copy with the directory.
type naming struct {
	// Outdated says that the directory lacks what the cell would publish.
	Outdated bool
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
		if list[i].Status, err = d.machine.Directory().Status(c.Tenant); err != nil {
			return nil, err
		}
		record, err := d.machine.Directory().Record(c.Tenant)
		if err != nil {
			return nil, err
		}
		list[i].Held, list[i].Admitted = record.Held(tenancy.FactDeletion), record.Admission().Epoch
		if list[i].Imported, err = d.machine.Directory().LastImport(c.Tenant); err != nil {
			return nil, err
		}
		if c.Name != "" {
			if list[i].Naming, err = d.compareRoutes(c, &p); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

func (d *directory) compareRoutes(c ownCopy, p *fsm.Placement) (*naming, error) {
	directory := d.machine.Directory()
	holder, badHolder := directory.Tenant(tenancy.RouteOfName(c.Name))
	facts, badFacts := directory.Facts(c.Tenant)
	outdated := len(p.Routes) != c.Routes || c.Keys != sumOfKeys(p.Routes) || holder != c.Tenant || facts.Name != c.Name || facts.Revoked != uint64(c.Revoked)
	return &naming{outdated}, cmp.Or(badHolder, badFacts)
}

// examine asks the home about copies.
func (m *member) examine(ctx context.Context, copies []ownCopy) ([]placement, error) {
	return examine.call(ctx, m.links, tenancy.HomeCell, copies)
}

// superseded reports whether the user or the identity of a copy has another tenant, which may be lost.
func (d *directory) superseded(c ownCopy) (bool, error) {
	if c.User == "" {
		return d.machine.Directory().HasElder(c.Tenant)
	}
	holder, err := d.machine.Directory().Tenant(tenancy.RouteOfUser(c.User))
	if err != nil || holder.IsZero() || holder == c.Tenant {
		return false, err
	}
	p, err := d.machine.Directory().Placement(holder)
	return p.HasData() && !isRemoved(d.machine.Registry().Cells(), p.Cell), err
}

func (d *directory) holdings(_ context.Context, from tenancy.CellID, after uint64) (page holdingsPage, err error) {
	if err := d.checkFor(from, 0); err != nil {
		return page, err
	}
	if report, _ := d.rooms.last(from); report == nil || report.Unconfirmed { // a restored cell of release 0.23.0 would serve after this call
		if err := d.checkKeepsRecords(from); err != nil {
			return page, err
		}
	}
	scanned := 0
	err = d.machine.Directory().Scan(after, func(p *fsm.Placement) bool {
		scanned++
		if p.Cell == from && p.HasData() {
			page.Tenants = append(page.Tenants, placementOf(p))
		} else if p.Cell == from && p.Deleted() {
			page.Deleted = append(page.Deleted, p.Location)
		}
		page.Last = p.Tenant.Number()
		page.More = scanned == holdingsScanned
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
