package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/internal/plans"
	"github.com/hivellm/nexus/api/types"
)

func planRowOf(r plans.Row) types.TenantPlan {
	return types.TenantPlan{Name: r.Name, Limits: limitsToWire(r.Limits), Default: r.Default, Tenants: r.Tenants}
}

func (s *Server) listPlans(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	overview, err := s.service.Components().Plans.List(c.context, c.principal)
	if err != nil {
		return err
	}
	list := types.PlanList{PendingTenants: overview.Pending, MissingCells: overview.MissingCells}
	for _, row := range overview.Plans {
		list.Plans = append(list.Plans, planRowOf(row))
	}
	for _, row := range overview.Unknown {
		list.UnknownPlans = append(list.UnknownPlans, types.UnknownPlan{Name: row.Name, Tenants: row.Tenants})
	}
	return c.answer(http.StatusOK, list)
}

func (s *Server) createPlan(c *call) error {
	var request types.PlanRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	row, err := s.service.Components().Plans.Create(c.context, c.principal, plans.Request{Name: request.Name, From: request.From, Limits: limitsFromWire(request.Limits)})
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = row.Name
	return c.answer(http.StatusCreated, planRowOf(row))
}

func (s *Server) changePlan(c *call) error {
	var request types.PlanChange
	if err := c.decode(&request); err != nil {
		return err
	}
	row, err := s.service.Components().Plans.Change(c.context, c.principal, plans.Request{Name: c.parameter("name"), Limits: limitsFromWire(request.Limits)})
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, planRowOf(row))
}

func (s *Server) removePlan(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	if err := s.service.Components().Plans.Remove(c.context, c.principal, c.parameter("name")); err != nil {
		return err
	}
	return c.done()
}
