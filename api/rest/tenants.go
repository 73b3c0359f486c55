package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

func (s *Server) tenantRowOf(a tenancy.Account) types.Tenant {
	return types.Tenant{
		ID: a.ID.String(), Name: a.Name, UserID: orNull(a.UserID), Status: string(a.Status), Plan: a.Plan,
		Limits: limitsToWire(s.service.Components().Plans.LimitsOf(&a)), Overrides: limitsToWire(a.Explicit),
		LimitVersion: a.LimitVersion, CreatedAt: timestamp(a.CreatedAtMs), Cell: s.cellName(),
	}
}

func (s *Server) listTenants(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	name, err := c.query("name")
	if err != nil {
		return err
	}
	var accounts []tenancy.Account
	if name == "" {
		accounts, err = s.service.Tenants(c.context, c.principal)
	} else {
		accounts, err = s.service.TenantsNamed(c.context, c.principal, name)
	}
	if err != nil {
		return err
	}
	rows := make([]types.Tenant, 0, len(accounts))
	for _, a := range accounts {
		rows = append(rows, s.tenantRowOf(a))
	}
	list := types.TenantList{Tenants: rows}
	if name == "" {
		list.OtherCells = s.cells.Others()
	}
	return c.answer(http.StatusOK, list)
}

func tenantSpecOf(r types.TenantRequest) api.TenantSpec {
	return api.TenantSpec{Name: r.Name, UserID: r.UserID, Plan: r.Plan, Limits: limitsFromWire(r.Limits)}
}

func (s *Server) createTenant(c *call) error {
	var request types.TenantRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	account, err := s.service.CreateTenant(c.context, c.principal, tenantSpecOf(request))
	if err != nil {
		return err
	}
	a := lifecycleOf(c.echo)
	a.Object, a.TenantID = account.ID.String(), account.ID.String()
	return c.answer(http.StatusCreated, s.tenantRowOf(account))
}

func (s *Server) showTenant(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	account, err := s.service.Tenant(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, s.tenantRowOf(account))
}

func (s *Server) updateTenant(c *call) error {
	var request types.TenantChange
	if err := c.decode(&request); err != nil {
		return err
	}
	change := api.TenantChange{ID: c.parameter("id"), Name: request.Name, Plan: request.Plan, Status: (*tenancy.AccountStatus)(request.Status), ResetLimits: request.ResetLimits}
	if request.Limits != nil {
		change.Limits = new(limitsFromWire(*request.Limits))
	}
	return s.changeTenant(c, change)
}

func (s *Server) changeTenant(c *call, change api.TenantChange) error {
	account, err := s.service.UpdateTenant(c.context, c.principal, change)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, s.tenantRowOf(account))
}

func (s *Server) suspendTenant(c *call) error { return s.setStatus(c, tenancy.StatusSuspended) }

func (s *Server) resumeTenant(c *call) error { return s.setStatus(c, tenancy.StatusActive) }

func (s *Server) setStatus(c *call, status tenancy.AccountStatus) error {
	if err := c.noBody(); err != nil {
		return err
	}
	return s.changeTenant(c, api.TenantChange{ID: c.parameter("id"), Status: &status})
}

func (s *Server) deleteTenant(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	if err := s.service.DeleteTenant(c.context, c.principal, c.parameter("id")); err != nil {
		return err
	}
	return c.done()
}
