package rest

import (
	"cmp"
	"math"
	"net/http"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/plans"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// tenantHandlers serves tenants and their usage.
type tenantHandlers struct {
	tenants *tenants.Admin
	plans   *plans.Admin
	router  *cells.Router
}

func (tenantHandlers) From(s *Server) tenantHandlers {
	return tenantHandlers{s.service.Components().Tenants, s.service.Components().Plans, s.cells}
}

func (h tenantHandlers) rowOf(a tenancy.Account) types.Tenant {
	return types.Tenant{
		ID: a.ID.String(), Name: a.Name, UserID: orNull(a.UserID), Status: string(a.Status), Plan: a.Plan,
		Limits: limitsToWire(h.plans.LimitsOf(&a)), Overrides: limitsToWire(a.Explicit),
		LimitVersion: a.LimitVersion, CreatedAt: timestamp(a.CreatedAtMs), Cell: cellName(h.router),
		Cypher: a.Cypher.String(), Isolation: a.Isolation.String(),
	}
}

func (h tenantHandlers) list(c *call) error {
	name := c.query("name")
	after, limit, err := c.tenantPage()
	var accounts []tenancy.Account
	more := false
	switch {
	case err != nil:
	case name == "":
		accounts, more, err = h.tenants.ListAfter(c.context, c.principal, after, cmp.Or(limit, math.MaxInt))
	case limit > 0 || !after.IsZero():
		err = apierror.New(apierror.BadRequest, `"name" finds one tenant, and cannot be combined with "limit" or "after"`)
	default:
		accounts, err = h.tenants.ListNamed(c.context, c.principal, name)
	}
	if err != nil {
		return err
	}
	rows := make([]types.Tenant, 0, len(accounts))
	for _, a := range accounts {
		rows = append(rows, h.rowOf(a))
	}
	list := types.TenantList{Tenants: rows}
	if name == "" {
		list.OtherCells = h.router.Others()
		if list.Lost, err = h.tenants.LostCount(); err != nil {
			return err
		}
	}
	if more {
		list.Next = rows[len(rows)-1].ID
	}
	if wanted, err := c.boolQuery("elsewhere"); err != nil {
		return err
	} else if wanted {
		for id, residence := range h.tenants.Elsewhere() {
			list.Elsewhere = append(list.Elsewhere, types.TenantElsewhere{ID: id.String(), Epoch: residence.Epoch, Moving: !residence.Phase.Left()})
		}
	}
	return c.answer(http.StatusOK, list)
}

// tenantPage returns the query parameters after and limit, zero if absent.
func (c *call) tenantPage() (after tenancy.ID, limit int, err error) {
	text := c.query("after")
	if text != "" {
		if after, err = tenancy.ParseID(text); err != nil {
			return after, 0, apierror.New(apierror.BadRequest, `"after" must be the id of a tenant, such as "next" of the page before`)
		}
	}
	limit, err = c.limit()
	return after, limit, err
}

func tenantSpecOf(r types.TenantRequest) (tenants.Spec, error) {
	settings, err := settingsFromWire(orNull(r.Cypher), orNull(r.Isolation))
	return tenants.Spec{Name: r.Name, UserID: r.UserID, Plan: r.Plan, Limits: limitsFromWire(r.Limits), Settings: settings, ReuseName: r.ReuseName}, err
}

func settingsFromWire(cypher, isolation *string) (s tenancy.Settings, err error) {
	if s.Cypher, err = settingFromWire(cypher, tenancy.ParseCypher); err == nil {
		s.Isolation, err = settingFromWire(isolation, tenancy.ParseIsolation)
	}
	return s, err
}

func settingFromWire[T any](text *string, parse func(string) (T, error)) (*T, error) {
	if text == nil {
		return nil, nil
	}
	setting, err := parse(*text)
	if err != nil {
		return nil, apierror.New(apierror.BadRequest, "%s", err)
	}
	return &setting, nil
}

func (h tenantHandlers) create(c *call) error {
	var request types.TenantRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	spec, err := tenantSpecOf(request)
	if err != nil {
		return err
	}
	account, err := h.tenants.Create(c.context, c.principal, spec)
	if err != nil {
		return err
	}
	a := lifecycleOf(c.echo)
	a.Object, a.TenantID = account.ID.String(), account.ID.String()
	return c.answer(http.StatusCreated, h.rowOf(account))
}

func (h tenantHandlers) show(c *call) error {
	get := h.tenants.Get
	if deleted, err := c.boolQuery("deleted"); err != nil {
		return err
	} else if deleted {
		get = h.tenants.GetFormer
	}
	account, err := get(c.context, c.principal, c.parameter("id"))
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, h.rowOf(account))
}

func (h tenantHandlers) update(c *call) error {
	var request types.TenantChange
	if err := c.decode(&request); err != nil {
		return err
	}
	if request.Plan != nil && *request.Plan == "" { // it would stand for the plan without limits
		return apierror.New(apierror.BadRequest, `"plan" is empty: give it a value, or leave it out`)
	}
	settings, err := settingsFromWire(request.Cypher, request.Isolation)
	if err != nil {
		return err
	}
	change := tenants.Change{
		ID: c.parameter("id"), Name: request.Name, Plan: request.Plan, Status: (*tenancy.AccountStatus)(request.Status), ResetLimits: request.ResetLimits, Settings: settings,
		ReuseName: request.ReuseName,
	}
	if request.Limits != nil {
		change.Limits = new(limitsFromWire(*request.Limits))
	}
	return h.change(c, change)
}

func (h tenantHandlers) change(c *call, change tenants.Change) error {
	account, err := h.tenants.Update(c.context, c.principal, change)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, h.rowOf(account))
}

func (h tenantHandlers) suspend(c *call) error { return h.setStatus(c, tenancy.StatusSuspended) }

func (h tenantHandlers) resume(c *call) error { return h.setStatus(c, tenancy.StatusActive) }

func (h tenantHandlers) setStatus(c *call, status tenancy.AccountStatus) error {
	return h.change(c, tenants.Change{ID: c.parameter("id"), Status: &status})
}

func (h tenantHandlers) remove(c *call) error {
	if err := h.tenants.Delete(c.context, c.principal, c.parameter("id")); err != nil {
		return err
	}
	return c.done()
}
