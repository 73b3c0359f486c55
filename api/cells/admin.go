package cells

import (
	"context"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Admin is what operators do with cells. Its methods run on the leader, except where they say otherwise, and check no permission.
// It is safe for concurrent use.
type Admin struct {
	*Config
	links  *links
	home   *home
	member *member
	mover  *mover
}

// Overview describes the cells as one of them sees them.
type Overview struct {
	Service string
	Self    tenancy.CellID
	Cells   []Status
	// HomeError says why the cells have no reports; "" if the home has answered.
	HomeError string
	// Unconfirmed says that this cell was restored, and serves no tenant yet.
	Unconfirmed bool
	Removed     bool
}

// Overview lists the cells; none in a single cluster. Any node answers, also without the home.
func (a *Admin) Overview(ctx context.Context) Overview {
	cells := a.cells()
	o := Overview{Service: a.Machine.Service(), Self: cells.Self, Unconfirmed: cells.Unconfirmed, Removed: cells.Member() && cells.Removed()}
	if !cells.Member() {
		return o
	}
	var err error
	if o.Cells, err = surveyCells.call(ctx, a.links, tenancy.HomeCell, struct{}{}); err != nil {
		o.Cells, o.HomeError = nil, a.Explainer.Explain(err).Detail
		for _, cell := range cells.All() {
			if cell.State != tenancy.CellRemoved {
				o.Cells = append(o.Cells, Status{Cell: *cell})
			}
		}
	}
	return o
}

// Change holds the changes of a cell; nil fields stay as they are.
type Change struct {
	Name          string
	Draining      *bool
	Labels        *[]string
	Dedicated     *bool
	CapacityBytes *uint64
}

// Change changes a cell, at the home.
func (a *Admin) Change(ctx context.Context, change Change) (Status, error) {
	return a.replace(ctx, change.Name, func(s *Status) error {
		if change.Labels != nil {
			s.Labels = *change.Labels
		}
		if change.Dedicated != nil {
			s.Dedicated = *change.Dedicated
		}
		if change.CapacityBytes != nil {
			s.CapacityBytes = min(*change.CapacityBytes, tenancy.MaxLimit)
		}
		if err := tenancy.CheckCell(s.Name, s.Labels); err != nil {
			return apierror.New(apierror.BadRequest, "%s", apierror.Sentence(err.Error()))
		}
		if change.Draining == nil {
			return nil
		}
		if !*change.Draining {
			s.State = tenancy.CellOpen
			return nil
		}
		err := a.checkDrain(ctx, s)
		s.State = tenancy.CellDraining
		return err
	})
}

// Removal names a cell to remove. With Force its tenants are lost.
type Removal struct {
	Name  string
	Force bool
}

// Remove removes a cell, at the home.
func (a *Admin) Remove(ctx context.Context, r Removal) (Status, error) {
	return a.replace(ctx, r.Name, func(s *Status) error {
		switch {
		case s.ID == tenancy.HomeCell:
			return apierror.New(apierror.Conflict, "The home keeps the directory, and cannot be removed")
		case r.Force:
		case s.Report != nil && s.Report.LostCount+s.Report.DivergedCount > 0:
			return apierror.New(apierror.Conflict, `Cell %s has lost tenants or diverged copies: see "nexus doctor"`, s.Name)
		case s.Silent():
			return apierror.New(apierror.Conflict, "Cell %s does not report, so it may have tenants; with --force they are lost until you import them", s.Name)
		case s.State != tenancy.CellDraining || s.Report.Revision < s.Revision:
			return apierror.New(apierror.Conflict, `Cell %s takes tenants: run "nexus cell drain %[1]s" first`, s.Name)
		case s.Report.Retained > 0:
			return apierror.New(apierror.Conflict, `Cell %s is not empty yet: it retains the data of %d deleted users; see "nexus cell moves"`, s.Name, s.Report.Retained)
		case s.Report.Tenants+s.Report.Moving+s.Report.Unreported > 0:
			return apierror.New(apierror.Conflict, "Cell %s is not empty yet: %d tenants, %d moves and %d usage reports for HiveHub are left",
				s.Name, s.Report.Tenants, s.Report.Moving, s.Report.Unreported)
		}
		s.State = tenancy.CellRemoved
		return a.inheritAudit(ctx, s, r.Force)
	})
}

func (a *Admin) replace(ctx context.Context, name string, change func(*Status) error) (Status, error) {
	if cells := a.cells(); cells.Self == tenancy.HomeCell {
		a.home.rooms.awaitReports(ctx, cells)
	}
	if err := a.home.changing.enter(ctx); err != nil {
		return Status{}, err
	}
	defer a.home.changing.leave()
	if !a.cells().Member() {
		return Status{}, errNoCells
	}
	if err := a.home.checkHome(); err != nil {
		return Status{}, err
	}
	cell, err := cellNamed(a.cells(), name)
	if err != nil {
		return Status{}, err
	}
	s := Status{Cell: *cell}
	s.Report, s.Silence = a.home.rooms.last(cell.ID)
	if err := change(&s); err != nil {
		return Status{}, err
	}
	result, err := a.propose(ctx, &command.SetCells{Cells: []tenancy.Cell{s.Cell}})
	s.Revision = result.Index
	return s, err
}

// Leave makes this cluster independent. Unless it was removed or is the only cell, that needs force: its tenants may then also
// be served by another cell.
func (a *Admin) Leave(ctx context.Context, force bool) (struct{}, error) {
	cells := a.cells()
	if !cells.Member() {
		return struct{}{}, errNoCells
	}
	self, _ := cells.Cell(cells.Self)
	others := slices.ContainsFunc(cells.All(), func(c *tenancy.Cell) bool { return c != self && c.State != tenancy.CellRemoved })
	if !force && others && self.State != tenancy.CellRemoved {
		return struct{}{}, apierror.New(apierror.Conflict, "Cell %s is a part of its service: drain and remove it first, or use --force for a restored copy that must not join", self.Name)
	}
	if lost, _ := cells.Lost(1); !force && len(lost) > 0 {
		return struct{}{}, apierror.New(apierror.Conflict, "Cell %s has lost tenants, such as %s: restore them first, or give them up with --force", self.Name, lost[0])
	}
	if lost, _, err := a.Machine.Directory().Stranded(1); err != nil {
		return struct{}{}, err
	} else if !force && len(lost) > 0 {
		return struct{}{}, apierror.New(apierror.Conflict, "Removed cells have lost tenants, such as %s: restore them first, or give them up with --force", lost[0])
	}
	_, err := a.propose(ctx, &command.SetCells{Membership: &command.Membership{}})
	return struct{}{}, err
}
