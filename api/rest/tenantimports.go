package rest

import (
	"net/http"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// aboutImport finds the cell of an import: that of the tenant which is to get its data, or the one that the home chooses.
func aboutImport(s *Server, c *call) (name cells.Name, to tenancy.Location, err error) {
	r, err := restores.DecodeTenantImport(c.body)
	if err != nil {
		return name, to, err
	}
	switch wanted := c.request.Header.Get(types.HeaderCell); {
	case r.DataOnly() && wanted != "":
		to.Cell, err = s.cells.OtherCell(wanted)
	case r.DataOnly() && !r.Into.IsZero():
		name.Tenant = r.Into
	default:
		to.Cell, err = s.service.Components().Restores.Locate(c.context, c.principal, r, wanted)
	}
	return name, to, err
}

// beginImport is POST /admin/imports.
func (h restoreHandlers) beginImport(c *call) error {
	r, err := restores.DecodeTenantImport(c.body)
	if err != nil {
		return err
	}
	begun, err := h.restores.BeginImport(c.context, c.principal, r)
	if err != nil {
		return err
	}
	c.auditRestore(begun.Info.Set.ID, "prepare")
	lifecycleOf(c.echo).TenantID = begun.Tenant.String()
	return c.answer(http.StatusCreated, types.TenantImport{TenantID: begun.Tenant.String(), Cell: cellName(h.tenants.router), Restore: restoreRowOf(begun.Info), Version: begun.Version})
}

// admit is POST /admin/tenants/{id}/restores/{restore}/admit.
func (h restoreHandlers) admit(c *call) error {
	id, err := c.restoreID("admit")
	if err != nil {
		return err
	}
	r, err := restores.DecodeTenantImport(c.body)
	if err != nil {
		return err
	}
	admitted, err := h.restores.Admit(c.context, c.principal, restores.Completion{Restore: id, Request: *r})
	if err != nil {
		return err
	}
	row := types.ImportedTenant{Tenant: h.tenants.rowOf(admitted.Account), Keys: []types.Key{}}
	if admitted.Replaced != nil {
		row.Replaced = new(restoreRowOf(*admitted.Replaced))
	}
	if !r.DataOnly() {
		for _, key := range h.restores.WorkingKeys(admitted.Account.ID) {
			row.Keys = append(row.Keys, keyRowOf(key))
		}
	}
	return c.answer(http.StatusOK, row)
}
