package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/hivellm/nexus/api/types"
)

// Plans lists the plans with their numbers of tenants.
func (a Admin) Plans(ctx context.Context) (types.PlanList, error) {
	return get[types.PlanList](ctx, a.client, "/admin/plans")
}

// CreatePlan creates a plan.
func (a Admin) CreatePlan(ctx context.Context, request types.PlanRequest) (types.TenantPlan, error) {
	return post[types.TenantPlan](ctx, a.client, "/admin/plans", request)
}

// UpdatePlan changes limits of a plan, and so of its tenants.
func (a Admin) UpdatePlan(ctx context.Context, name string, change types.PlanChange) (types.TenantPlan, error) {
	return doJSON[types.TenantPlan](ctx, a.client, Request{Method: http.MethodPatch, Path: "/admin/plans/" + url.PathEscape(name)}, change)
}

// DeletePlan removes a plan that no tenant has.
func (a Admin) DeletePlan(ctx context.Context, name string) error {
	return a.client.delete(ctx, "/admin/plans/"+url.PathEscape(name))
}
