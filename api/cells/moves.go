package cells

import (
	"context"
	"errors"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// listMoves asks a cell's own leader about the move of a tenant, or with the zero id about all.
var listMoves = method[tenancy.ID, []MoveStatus]{name: "moves"}

// Move asks for a tenant to be moved to a cell with a name or label; "" for the one with the most room among those like its own.
type Move struct {
	Tenant tenancy.ID
	Label  string
}

func isLeaving(r tenancy.Ownership) bool { return r.Phase.Owns() && r.Phase != tenancy.PhaseResident }

// Move begins a move, in the tenant's cell, unless no cell can take the tenant. Repeating it changes nothing.
func (a *Admin) Move(ctx context.Context, m Move) (none struct{}, err error) {
	registry := a.Machine.Registry()
	cells := registry.Cells()
	if !cells.Member() {
		return none, errNoCells
	}
	self, _ := cells.Cell(cells.Self)
	switch residence, _ := registry.Residence(m.Tenant); {
	case m.Label != "" && self.Has(m.Label) && residence.Phase == tenancy.PhaseResident:
		return none, apierror.New(apierror.AlreadyExists, "Tenant %s is in cell %s already", m.Tenant, self.Name)
	case isLeaving(residence) && residence.Wish == m.Label:
		return none, nil
	case isLeaving(residence):
		return none, apierror.New(apierror.Conflict, `Tenant %s is moving already: "nexus tenant move %[1]s --cancel" ends that move`, m.Tenant)
	}
	// A move waits for a home or a target that does not answer, and is checked again before each attempt.
	if _, err := a.mover.findTarget(ctx, a.Overview(ctx).Cells, m.Tenant, m.Label); err != nil && !transient(err) {
		return none, err
	}
	_, err = a.step(ctx, m.Tenant, tenancy.Step{Kind: tenancy.StepLeave, Text: m.Label})
	signal(a.mover.wakeup)
	return none, err
}

// CancelMove ends a move that the source's log has not decided. It needs neither the home nor the target.
func (a *Admin) CancelMove(ctx context.Context, id tenancy.ID) (struct{}, error) {
	if !a.cells().Member() {
		return struct{}{}, errNoCells
	}
	return struct{}{}, a.mover.cancel(ctx, id)
}

const reasonCanceled = "An operator has canceled the move"

func (m *mover) cancel(ctx context.Context, id tenancy.ID) (err error) {
	for range maxAttempts { // the step names an attempt, and the next one may come first
		registry := m.Machine.Registry()
		residence, _ := registry.Residence(id)
		switch {
		case residence.Phase == tenancy.PhaseResident && residence.Failure == reasonCanceled:
			return nil
		case !isLeaving(residence):
			return apierror.New(apierror.Conflict, "Tenant %s is not moving: it is in cell %s", id, m.nameOf(registry.Location(id).Cell))
		}
		if _, err = m.step(ctx, id, tenancy.Step{Kind: tenancy.StepGiveUp, Epoch: residence.Move, Text: reasonCanceled}); !errors.Is(err, tenancy.ErrStep) {
			break
		}
	}
	if err == nil { // the target discards its copy when it has asked for the verdict
		m.jobs.stop(ctx, id)
		m.nodes.release(ctx, id)
	}
	return err
}

// MoveStatus is a tenant's cell, and the state of its move.
type MoveStatus struct {
	tenancy.Ownership
	Tenant tenancy.ID
	// Cell names the cell that owns the tenant. TargetName names the cell to which the running attempt copies, or is "".
	Cell, TargetName string
	Progress         Progress
	// PausedDatabases counts the databases whose expiry is paused, if this cell serves the tenant.
	PausedDatabases int `msgpack:"-"`
}

// MoveStatus describes a tenant as a registry has it, with the progress that the leader knows. Any node answers.
func (a *Admin) Whereabouts(ctx context.Context, registry *fsm.Registry, id tenancy.ID) (MoveStatus, error) {
	if !registry.Cells().Member() {
		return MoveStatus{}, errNoCells
	}
	w := a.whereabouts(registry, id)
	for _, at := range a.Machine.Expiries().Paused() {
		if at.Tenant == id {
			w.PausedDatabases++
		}
	}
	if isLeaving(w.Ownership) || a.draining() {
		// The rest of the answer holds without the progress.
		if known, err := listMoves.callWithin(ctx, nodeTimeout, a.links, registry.Cells().Self, id); err == nil && len(known) == 1 {
			w.Progress = known[0].Progress
		}
	}
	return w, nil
}

func (c *Config) whereabouts(registry *fsm.Registry, id tenancy.ID) MoveStatus {
	w := MoveStatus{Tenant: id, Cell: c.nameOf(registry.Location(id).Cell)}
	w.Ownership, _ = registry.Residence(id)
	if w.Target != 0 {
		w.TargetName = c.nameOf(w.Target)
	}
	return w
}

// Moves lists the tenants that leave this cell, and then those that its drain cannot move; none in a single cluster. Any node answers.
func (a *Admin) Moves(ctx context.Context) ([]MoveStatus, error) {
	if !a.cells().Member() {
		return nil, nil
	}
	return listMoves.call(ctx, a.links, a.cells().Self, tenancy.ID{})
}

func (m *mover) list(_ context.Context, _ tenancy.CellID, only tenancy.ID) (list []MoveStatus, _ error) {
	registry := m.Machine.Registry()
	ids := []tenancy.ID{only}
	if only.IsZero() {
		ids = registry.Cells().Moving()
		ids = append(ids, slices.DeleteFunc(m.jobs.hindered(), func(id tenancy.ID) bool {
			residence, _ := registry.Residence(id)
			return residence.Phase != tenancy.PhaseResident
		})...)
	}
	for _, id := range ids {
		w := m.whereabouts(registry, id)
		w.Progress = m.jobs.progress(id)
		blocked := w.Progress.Stage == stageBlocked
		if isLeaving(w.Ownership) && (blocked || w.Progress.Stage == "") { // its job has not begun
			w.Progress = Progress{Stage: stageWaiting}
		}
		if (isLeaving(w.Ownership) || blocked && w.Phase.Owns()) && len(list) < maxListed {
			list = append(list, w)
		}
	}
	return list, nil
}
