package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
)

// The cells are asked one after another, so a tenant that moves meanwhile may be in no list: home is listed, the tenant moves from
// east to home, and east is listed. But then it has left some cell after the listing began, or was between two cells at its start.
// So each cell is asked before and afterwards which tenants it has passed on, and any that is new among those, or was moving, is
// looked up by its id.

const tenantsPath = "/admin/tenants"

// Tenants lists the tenants of all cells, as ListAll does.
func (c *Client) Tenants(ctx context.Context) ([]types.Tenant, error) {
	return ListAll(ctx, c, tenantsPath, "tenants", func(t types.Tenant) string { return t.ID })
}

// ListTenants is ListAll for tenants. It also returns how many the cells have lost in restores.
func ListTenants[T any](ctx context.Context, c *Client, id func(T) string) (tenants []T, lost int, err error) {
	before, others, badBefore := c.elsewhere(ctx)
	if badBefore != nil && others == nil {
		return nil, 0, badBefore
	}
	tenants, lost, unlisted := listCells(ctx, c, tenantsPath, "tenants", id)
	if tenants == nil || len(others) == 0 {
		return tenants, lost, unlisted
	}
	after, _, badAfter := c.elsewhere(ctx)
	listed := map[string]bool{}
	settled := map[types.TenantElsewhere]int{}
	for _, t := range tenants {
		listed[id(t)] = true
	}
	for _, t := range before {
		settled[t]++
	}
	for _, t := range after {
		settled[t]--
	}
	for _, t := range slices.Concat(before, after) {
		if listed[t.ID] || !t.Moving && settled[t] == 0 {
			continue
		}
		listed[t.ID] = true
		var moved T
		err := c.Into(ctx, http.MethodGet, tenantsPath+"/"+t.ID, nil, &moved)
		problem, refused := errors.AsType[*Problem](err)
		switch {
		case err == nil:
			tenants = append(tenants, moved)
		case !refused || problem.Code != apierror.NotFound: // otherwise it was deleted
			unlisted = cmp.Or(unlisted, fmt.Errorf("the list lacks tenant %s, which is moving: %w", t.ID, err))
		}
	}
	return tenants, lost, cmp.Or(unlisted, badBefore, badAfter)
}

// elsewhere returns what all cells say of the tenants that they do not own, and the names of the other cells, unless the client asks
// for one.
func (c *Client) elsewhere(ctx context.Context) (all []types.TenantElsewhere, others []string, err error) {
	if c.cell != "" {
		return nil, nil, nil
	}
	const path = tenantsPath + "?limit=1&elsewhere=true"
	var first types.TenantList
	if err := c.Into(ctx, http.MethodGet, path, nil, &first); err != nil {
		return nil, nil, err
	}
	all = first.Elsewhere
	for _, cell := range first.OtherCells {
		var list types.TenantList
		if failed := c.InCell(cell).Into(ctx, http.MethodGet, path, nil, &list); failed != nil && err == nil {
			err = fmt.Errorf("the list may lack tenants that have left cell %s: %w", cell, failed)
		}
		all = append(all, list.Elsewhere...)
	}
	return all, first.OtherCells, err
}
