package rest

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"

	"github.com/hivellm/nexus/api/internal/cells"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

func cellRowOf(s cells.Status, self tenancy.CellID) types.Cell {
	row := types.Cell{
		Name: s.Name, Self: s.ID == self, State: string(s.State), Labels: listOf(s.Labels), Dedicated: s.Dedicated, ClusterID: s.ClusterID,
		Peers: listOf(s.Addresses), CapacityBytes: s.Capacity(),
	}
	row.Condition, row.Next = s.Condition()
	if r := s.Report; r != nil {
		row.Lost, row.Diverged = r.LostCount, r.DivergedCount
		row.StoredBytes, row.Tenants, row.Moving, row.Unreported = r.StoredBytes, r.Tenants, r.Moving, r.Unreported
		row.Retained, row.Blocked, row.Obstacle = r.Retained, r.Blocked, r.Obstacle
		row.Version, row.FeatureLevel, row.Current = r.Version, r.Level, r.Revision >= s.Revision
	}
	return row
}

func (s *Server) listCells(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	overview, err := s.service.Cells(c.context, c.principal)
	if err != nil {
		return err
	}
	list := types.CellList{Cells: []types.Cell{}, HomeError: overview.HomeError}
	for _, cell := range overview.Cells {
		row := cellRowOf(cell, overview.Self)
		if overview.HomeError != "" {
			row.Condition, row.Next = overview.ConditionWithoutHome(&cell.Cell)
		}
		list.Cells = append(list.Cells, row)
	}
	return c.answer(http.StatusOK, list)
}

func (s *Server) inviteCell(c *call) error {
	var r types.CellRequest
	if err := c.decode(&r); err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = fmt.Sprintf("%.64s", r.Name)
	token, err := s.service.InviteCell(c.context, c.principal, cells.Invitation(r))
	if err != nil {
		return err
	}
	return c.answer(http.StatusCreated, types.CellToken{Token: token.Text, ExpiresAt: timestamp(token.ExpiresMs)})
}

func (s *Server) changeCell(c *call) error {
	var r types.CellChange
	if err := c.decode(&r); err != nil {
		return err
	}
	change := cells.Change{Name: c.parameter("name"), Draining: r.Draining, Labels: r.Labels, Dedicated: r.Dedicated, CapacityBytes: r.CapacityBytes}
	status, err := s.service.ChangeCell(c.context, c.principal, change)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, cellRowOf(status, tenancy.HomeCell))
}

func (s *Server) removeCell(c *call) error {
	force, err := c.force()
	if err == nil {
		err = s.service.RemoveCell(c.context, c.principal, cells.Removal{Name: c.parameter("name"), Force: force})
	}
	if err != nil {
		return err
	}
	return c.done()
}

func (s *Server) joinCells(c *call) error {
	var r types.CellToken
	if err := c.decode(&r); err != nil {
		return err
	}
	status, err := s.service.JoinCells(c.context, c.principal, r.Token)
	if err != nil {
		return err
	}
	row := cellRowOf(status, status.ID)
	row.Condition, row.Next, lifecycleOf(c.echo).Object = cells.ConditionUnknown, "", status.Name
	return c.answer(http.StatusOK, row)
}

func (s *Server) resolveTenant(c *call) error {
	var r types.Resolution
	if err := c.decode(&r); err != nil {
		return err
	}
	id, err := tenancy.ParseID(c.parameter("id"))
	if err != nil {
		return refusal.New(refusal.NotFound, "There is no tenant %.80q", c.parameter("id"))
	}
	account, err := hex.DecodeString(r.Account)
	if err != nil {
		return refusal.New(refusal.BadRequest, "The account is not in hexadecimal")
	}
	if err := s.service.Components().Cells.Resolve(c.context, c.principal, cells.Resolution{Tenant: id, Action: r.Action, Account: account, Force: r.Force}); err != nil {
		return err
	}
	return c.done()
}

func (s *Server) leaveCells(c *call) error {
	force, err := c.force()
	if err == nil {
		err = s.service.LeaveCells(c.context, c.principal, force)
	}
	if err != nil {
		return err
	}
	return c.done()
}

func moveRowOf(w cells.Whereabouts) types.Move {
	row := types.Move{
		TenantID: w.Tenant.String(), Cell: w.Cell, Epoch: w.Epoch, Moving: w.Phase != tenancy.PhaseResident, To: w.TargetName,
		FailedAttempts: w.Attempts, Failure: w.Failure,
		Stage: w.Progress.Stage, CopiedBytes: w.Progress.CopiedBytes, TotalBytes: w.Progress.TotalBytes, Obstacle: w.Progress.Obstacle,
	}
	if row.Moving {
		row.Wanted = w.Wish
	}
	return row
}

func (s *Server) moveTenant(c *call) error {
	var r types.MoveRequest
	if err := c.decodeOptional(&r); err != nil {
		return err
	}
	w, err := s.service.MoveTenant(c.context, c.principal, c.parameter("id"), r.To)
	if err != nil {
		return err
	}
	return c.answer(http.StatusAccepted, moveRowOf(w))
}

func (s *Server) showMove(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	w, err := s.service.Whereabouts(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, moveRowOf(w))
}

func (s *Server) cancelMove(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	w, err := s.service.Components().Cells.CancelMove(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, moveRowOf(w))
}

func (s *Server) listMoves(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	moves, err := s.service.Components().Cells.Moves(c.context, c.principal)
	if err != nil {
		return err
	}
	list := types.MoveList{Moves: []types.Move{}, OtherCells: s.cells.Others()}
	for _, w := range moves {
		list.Moves = append(list.Moves, moveRowOf(w))
	}
	return c.answer(http.StatusOK, list)
}

// cellName returns "" in a single cluster.
func (s *Server) cellName() string {
	if self := s.cells.Self(); self != nil {
		return self.Name
	}
	return ""
}

// force returns the query parameter of that name, for a request without a body.
func (c *call) force() (bool, error) {
	text, err := c.query("force")
	if err == nil && text != "" && text != "true" && text != "false" {
		err = refusal.New(refusal.BadRequest, "The query parameter force must be true or false")
	}
	return text == "true", cmp.Or(err, c.noBody())
}
