package cells

import (
	"context"

	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The calls by which a cell compares itself with the directory.
var (
	// examine is placements, and also says whose user has another tenant.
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
}

type holdingsPage struct {
	Tenants []placement
	Last    uint64
	More    bool
}

func placementOf(p *fsm.Placement) placement {
	return placement{At: p.Location, Attempt: tenancy.Location{Tenant: p.Tenant, Cell: p.Target, Epoch: p.Move}, RevisionMs: p.RevisionMs, Named: len(p.Routes) > 0}
}

func hasData(p *fsm.Placement) bool {
	deleted := p.RevisionMs != 0 && len(p.Routes) == 0
	onlyPlaced := p.RevisionMs == 0 && len(p.Routes) > 0 && p.Epoch == 1 && p.Target == 0
	return !deleted && !onlyPlaced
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
	}
	return list, nil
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
	if level := d.machine.FeatureLevel(); level < command.LevelOneService { // the route may be with the wrong one
		return false, &fsm.LevelError{What: "at the home, two tenants of one user", Needs: command.LevelOneService, Has: level}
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
	epoch, _, err := operation.Made[uint64](d.propose(ctx, &fsm.GrantMove{From: p.Location, Target: from}))
	return epoch, err
}
