package rest

import (
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// cellHandlers serves cells, and moves between them.
type cellHandlers struct {
	cells  *cells.Operations
	router *cells.Router
}

func (cellHandlers) From(s *Server) cellHandlers {
	return cellHandlers{s.service.Components().Cells, s.cells}
}

func cellRowOf(s cells.Status, self tenancy.CellID) types.Cell {
	row := types.Cell{
		Name: s.Name, Self: s.ID == self, State: string(s.State), Labels: listOf(s.Labels), Dedicated: s.Dedicated, ClusterID: s.ClusterID,
		Peers: listOf(s.Addresses), CapacityBytes: s.Capacity(),
	}
	row.Condition, row.Next = s.Condition()
	if r := s.Report; r != nil {
		row.Lost = r.LostCount
		row.Diverged = r.DivergedCount
		row.StoredBytes = r.StoredBytes
		row.Tenants = r.Tenants
		row.Moving = r.Moving
		row.Unreported = r.Unreported
		row.Retained = r.Retained
		row.Blocked = r.Blocked
		row.Obstacle = r.Obstacle
		row.Version = r.Version
		row.FeatureLevel = r.Level
		row.Current = r.Revision >= s.Revision
	}
	return row
}

func (h cellHandlers) list(c *call) error {
	overview, err := h.cells.List(c.context, c.principal)
	if err != nil {
		return err
	}
	list := types.CellList{Cells: []types.Cell{}, Service: overview.Service, HomeError: overview.HomeError}
	for _, cell := range overview.Cells {
		row := cellRowOf(cell, overview.Self)
		if overview.HomeError != "" {
			row.Condition, row.Next = overview.ConditionWithoutHome(&cell.Cell)
		}
		list.Cells = append(list.Cells, row)
	}
	return c.answer(http.StatusOK, list)
}

func (h cellHandlers) invite(c *call) error {
	var r types.CellRequest
	if err := c.decode(&r); err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = fmt.Sprintf("%.64s", r.Name)
	token, err := h.cells.Invite(c.context, c.principal, cells.Invitation(r))
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.CellToken{Token: token.Text, ExpiresAt: timestamp(token.ExpiresMs)})
}

func (h cellHandlers) change(c *call) error {
	var r types.CellChange
	if err := c.decode(&r); err != nil {
		return err
	}
	change := cells.Change{Name: c.parameter("name"), Draining: r.Draining, Labels: r.Labels, Dedicated: r.Dedicated, CapacityBytes: r.CapacityBytes}
	status, err := h.cells.Change(c.context, c.principal, change)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, cellRowOf(status, tenancy.HomeCell))
}

func (h cellHandlers) remove(c *call) error {
	force, err := c.boolQuery("force")
	if err == nil {
		err = h.cells.Remove(c.context, c.principal, cells.Removal{Name: c.parameter("name"), Force: force})
	}
	if err != nil {
		return err
	}
	return c.done()
}

func (h cellHandlers) join(c *call) error {
	var r types.CellToken
	if err := c.decode(&r); err != nil {
		return err
	}
	status, err := h.cells.Join(c.context, c.principal, r.Token)
	if err != nil {
		return err
	}
	row := cellRowOf(status, status.ID)
	row.Condition = cells.ConditionUnknown
	row.Next = ""
	lifecycleOf(c.echo).Object = status.Name
	return c.answer(http.StatusOK, row)
}

func (h cellHandlers) resolveTenant(c *call) error {
	var r types.Resolution
	if err := c.decode(&r); err != nil {
		return err
	}
	id, err := tenancy.ParseID(c.parameter("id"))
	if err != nil {
		return apierror.New(apierror.NotFound, "There is no tenant %.80q", c.parameter("id"))
	}
	if r.Action != types.ResolveDiscard {
		return apierror.New(apierror.BadRequest, "The action must be discard")
	}
	if err := h.cells.Discard(c.context, c.principal, id); err != nil {
		return err
	}
	return c.done()
}

func (h cellHandlers) leave(c *call) error {
	force, err := c.boolQuery("force")
	if err == nil {
		err = h.cells.Leave(c.context, c.principal, force)
	}
	if err != nil {
		return err
	}
	return c.done()
}

func moveRowOf(w cells.MoveStatus) types.Move {
	row := types.Move{
		TenantID: w.Tenant.String(), Cell: w.Cell, Epoch: w.Epoch, Moving: w.Phase != tenancy.PhaseResident, To: w.TargetName,
		FailedAttempts: w.Attempts, Failure: w.Failure, PausedDatabases: w.PausedDatabases,
		Stage: w.Progress.Stage, CopiedBytes: w.Progress.CopiedBytes, TotalBytes: w.Progress.TotalBytes, Obstacle: w.Progress.Obstacle,
	}
	if row.Moving {
		row.Wanted = w.Wish
	}
	return row
}

func (h cellHandlers) moveTenant(c *call) error {
	var r types.MoveRequest
	if err := c.decodeOptional(&r); err != nil {
		return err
	}
	w, err := h.cells.Move(c.context, c.principal, c.parameter("id"), r.To)
	if err != nil {
		return err
	}
	return c.answer(http.StatusAccepted, moveRowOf(w))
}

func (h cellHandlers) showMove(c *call) error {
	w, err := h.cells.Whereabouts(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, moveRowOf(w))
}

func (h cellHandlers) cancelMove(c *call) error {
	w, err := h.cells.CancelMove(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, moveRowOf(w))
}

func (h cellHandlers) listMoves(c *call) error {
	moves, err := h.cells.Moves(c.context, c.principal)
	if err != nil {
		return err
	}
	list := types.MoveList{Moves: []types.Move{}, OtherCells: h.router.Others()}
	for _, w := range moves {
		list.Moves = append(list.Moves, moveRowOf(w))
	}
	return c.answer(http.StatusOK, list)
}

// cellName returns "" in a single cluster.
func cellName(router *cells.Router) string {
	if self := router.Self(); self != nil {
		return self.Name
	}
	return ""
}
