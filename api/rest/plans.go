package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/types"
)

// planHandlers serves plans.
type planHandlers struct{ plans *plans.Admin }

func (planHandlers) From(s *Server) planHandlers { return planHandlers{s.service.Components().Plans} }

func planRowOf(r plans.Row) types.TenantPlan {
	return types.TenantPlan{Name: r.Name, Limits: limitsToWire(r.Limits), Default: r.Default, Tenants: r.Tenants}
}

func (h planHandlers) list(c *call) error {
	overview, err := h.plans.List(c.context, c.principal)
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

func (h planHandlers) create(c *call) error {
	var request types.PlanRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	row, err := h.plans.Create(c.context, c.principal, plans.Request{Name: request.Name, From: request.From, Limits: limitsFromWire(request.Limits)})
	if err != nil {
		return err
	}
	lifecycleOf(c.echo).Object = row.Name
	return c.answer(http.StatusCreated, planRowOf(row))
}

func (h planHandlers) change(c *call) error {
	var request types.PlanChange
	if err := c.decode(&request); err != nil {
		return err
	}
	row, err := h.plans.Change(c.context, c.principal, plans.Request{Name: c.parameter("name"), Limits: limitsFromWire(request.Limits)})
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, planRowOf(row))
}

func (h planHandlers) remove(c *call) error {
	if err := h.plans.Remove(c.context, c.principal, c.parameter("name")); err != nil {
		return err
	}
	return c.done()
}
