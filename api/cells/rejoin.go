package cells

import (
	"context"
	"fmt"
	"slices"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// What the records of the cells need after a restore: the home learns of the cells that its backup lacks, and a cluster that
// another has replaced learns of that.

// recall gives the home the records of a cell that has published all its tenants.
var recall = method[packed[*command.SetCells], struct{}]{name: "recall"}

func (m *member) sendCells(ctx context.Context) error {
	request, err := pack(&command.SetCells{Cells: recordsSince(m.cells(), 0)})
	if err == nil {
		_, err = recall.call(ctx, m.links, tenancy.HomeCell, request)
	}
	return err
}

func (h *home) serveRecall(ctx context.Context, from tenancy.CellID, request packed[*command.SetCells]) (none struct{}, err error) {
	theirs, err := request.unpack()
	if err != nil {
		return none, err
	}
	return none, h.recall(ctx, from, theirs.Cells)
}

// recall adds the cells and the removals that the home lacks, and waits for those cells as after its restore. It also stores the
// caller's record again, so that every cell compares its tenants with what that one has published.
func (h *home) recall(ctx context.Context, from tenancy.CellID, records []tenancy.Cell) error {
	if err := h.checkHome(); err != nil {
		return err
	}
	if err := h.changing.enter(ctx); err != nil {
		return err
	}
	defer h.changing.leave()
	cells := h.cells()
	caller, _ := cells.Cell(from)
	c := &command.SetCells{Cells: []tenancy.Cell{*caller}}
	removed := map[tenancy.CellID]bool{}
	for _, cell := range records { // by number, so a name is freed before it is used again
		own, known := cells.Cell(cell.ID)
		removed[cell.ID] = cell.State == tenancy.CellRemoved
		if known && (!removed[cell.ID] || own.State == tenancy.CellRemoved) {
			continue
		}
		if !removed[cell.ID] {
			if other, err := cellNamed(cells, cell.Name); err == nil && !removed[other.ID] {
				cell.Name = fmt.Sprintf("%.50s-%d", cell.Name, cell.ID)
			}
			h.awaitCell(c, cell.Name)
		}
		c.Cells = append(c.Cells, cell)
	}
	_, err := h.propose(ctx, c)
	return err
}

// awaitCell makes the command that adds a cell which the home's backup lacks also unconfirm the home: that cell may know of later
// revocations and statuses of the home's own tenants.
func (h *home) awaitCell(c *command.SetCells, name string) {
	c.Membership = new(h.cells().Membership)
	c.Membership.Unconfirmed = true
	h.Logger.Warn("the home has learnt of a cell that its backup lacks, and waits for it", "cell", name)
}

// withoutRevived drops the records by which a restored home would undo a removal.
func (c *Config) withoutRevived(records []tenancy.Cell) []tenancy.Cell {
	return slices.DeleteFunc(records, func(cell tenancy.Cell) bool {
		return cell.State != tenancy.CellRemoved && isRemoved(c.cells(), cell.ID)
	})
}

var errReplaced = apierror.New(apierror.AlreadyExists, "Another cluster has taken the place of this cell")

// replaced reports whether an application without a ticket comes from a cluster that has been replaced in this history.
func (h *home) replaced(app *application) bool {
	cell, known := h.cells().Cell(app.Was.Self)
	return known && app.Ticket == [32]byte{} && app.Was.Generation == h.generation() && cell.ClusterID != app.ClusterID
}

// fenceIfReplaced asks a home that refuses this cluster's calls for the reason, as a stranger may.
func (m *member) fenceIfReplaced(ctx context.Context) error {
	cells := m.cells()
	home, known := cells.Cell(tenancy.HomeCell)
	if !known || cells.Self == tenancy.HomeCell || cells.Unconfirmed {
		return nil
	}
	request, err := msgpack.Marshal(&application{Authority: m.Node.Identity().Authority(), Was: cells.Membership})
	if err != nil {
		return err
	}
	asking, cancel := context.WithTimeout(ctx, beatEvery)
	defer cancel()
	answer, err := m.links.link.Join(asking, home, request)
	if err != nil || apierror.CodeOf(decodeAnswer(answer, new([]byte))) != errReplaced.Code {
		return nil
	}
	m.Logger.Error("another cluster has taken the place of this cell, which serves no tenant any more")
	fenced := cells.Membership
	fenced.Unconfirmed = true
	_, err = m.propose(ctx, &command.SetCells{Membership: &fenced})
	return err
}

// restoreRoutes gives a restored home's tenants the routes that they have published while a tenant of its backup still had them.
func (m *member) restoreRoutes(ctx context.Context) error {
	if cells := m.cells(); cells.Self != tenancy.HomeCell || !cells.Unconfirmed {
		return nil
	}
	directory := m.Machine.Directory()
	for after, more := uint64(0), true; more; {
		var page []command.Publication
		if err := directory.Scan(after, func(p *fsm.Placement) bool {
			page, after = append(page, p.Publication), p.Tenant.Number()
			return len(page) < command.MaxPlacements
		}); err != nil {
			return err
		}
		more = len(page) == command.MaxPlacements
		for _, p := range page {
			if err := m.restoreRoutesOf(ctx, p); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *member) restoreRoutesOf(ctx context.Context, p command.Publication) error {
	for _, route := range p.Routes {
		holder, err := m.Machine.Directory().Tenant(route)
		if err != nil {
			return err
		} else if holder == p.Tenant || isRemoved(m.cells(), p.Cell) {
			continue
		}
		if held, err := m.Machine.Directory().Placement(holder); err != nil {
			return err
		} else if holder.IsZero() || isRemoved(m.cells(), held.Cell) {
			_, err := m.propose(ctx, &command.PublishTenants{Publications: []command.Publication{p}})
			return err
		}
	}
	return nil
}
