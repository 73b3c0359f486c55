package api

import (
	"context"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

// hubOfCells returns nil without a hub.
func (s *Service) hubOfCells() cells.Hub {
	if s.control == nil {
		return nil
	}
	return s.control
}

// Router returns what decides in which cell a request runs.
func (s *Service) Router() *cells.Router { return s.cells.Router }

// CellLink returns the connections to other cells.
func (s *Service) CellLink() *cells.Link { return s.cells.Link }

// LoadOf is Load for a message that is not authenticated yet. Only the cell that has the tenant bills it.
func (s *Service) LoadOf(ctx context.Context, tenant tenancy.ID) *running.Load {
	if tenant.IsZero() {
		return s.running.Load(ctx, running.Owner{Free: true})
	}
	return s.running.Load(ctx, running.Owner{Tenant: tenant, Job: running.RequestJob, Free: s.machine.Registry().CheckOwned(tenant) != nil})
}

// Retain accounts for memory that a connection holds for a tenant outside of any request here, as running.Table.Retain.
func (s *Service) Retain(tenant tenancy.ID, evict func()) *running.Retained {
	return s.running.Retain(tenant, evict)
}

func (s Metrics) cellFigures() []Figure {
	if !s.cells.Router.Active() {
		return nil
	}
	counts := s.cells.Counts()
	own := s.machine.Registry().Cells()
	return []Figure{
		{Name: "nexus_cell_moving_tenants", Help: "Tenants that arrive in this cell or leave it.", Value: float64(len(own.Moving()))},
		{Name: "nexus_cell_unconfirmed", Help: "1 while a restored cell serves no tenant.", Value: oneIf(own.Unconfirmed)},
		{Name: "nexus_cell_forwarded_total", Help: "Requests and Bolt sessions that this node sent to other cells.", Counter: true, Value: float64(counts.Forwarded)},
		{Name: "nexus_cell_lookups_total", Help: "Look-ups of this node at the home.", Counter: true, Value: float64(counts.Lookups)},
		{Name: "nexus_cell_held_total", Help: "Requests that waited on this node for a move.", Counter: true, Value: float64(counts.Held)},
		{Name: "nexus_cell_moves_total", Help: "Moves that this node completed as the source's leader.", Counter: true, Value: float64(counts.Moves)},
		{Name: "nexus_cell_rollbacks_total", Help: "Attempts to move that this node rolled back.", Counter: true, Value: float64(counts.RolledBack)},
	}
}
