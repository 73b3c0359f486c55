package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/hivellm/nexus/api/types"
)

// Admin manages tenants, API keys and backups, and needs an operator key. Its methods send no idempotency keys, so a
// change whose response is lost returns an [*UnknownOutcomeError] instead of being retried.
type Admin struct{ client *Client }

// Admin returns the operator's routes for tenants, keys and backups.
func (c *Client) Admin() Admin { return Admin{c} }

func tenantPath(id string) string { return "/admin/tenants/" + url.PathEscape(id) }
func keyPath(id string) string    { return "/admin/keys/" + url.PathEscape(id) }

// Tenants lists all tenants.
func (a Admin) Tenants(ctx context.Context) ([]types.Tenant, error) {
	list, err := get[types.TenantList](ctx, a.client, "/admin/tenants")
	return list.Tenants, err
}

// Tenant returns the tenant with an id.
func (a Admin) Tenant(ctx context.Context, id string) (types.Tenant, error) {
	return get[types.Tenant](ctx, a.client, tenantPath(id))
}

// TenantByName returns the tenant with a name, which is unique, or an error with the code [types.CodeNotFound].
func (a Admin) TenantByName(ctx context.Context, name string) (types.Tenant, error) {
	if name != "" { // an empty parameter would list all tenants
		list, err := get[types.TenantList](ctx, a.client, "/admin/tenants?name="+url.QueryEscape(name))
		if err != nil {
			return types.Tenant{}, err
		}
		if len(list.Tenants) > 0 {
			return list.Tenants[0], nil
		}
	}
	missing := types.Problem{Code: types.CodeNotFound, Status: http.StatusNotFound, Detail: fmt.Sprintf("There is no tenant named %q", name)}
	return types.Tenant{}, &Error{Problem: missing}
}

// CreateTenant creates a tenant with the database "default".
func (a Admin) CreateTenant(ctx context.Context, request types.TenantRequest) (types.Tenant, error) {
	return post[types.Tenant](ctx, a.client, "/admin/tenants", request)
}

// UpdateTenant changes a tenant's name, plan, limits or status.
func (a Admin) UpdateTenant(ctx context.Context, id string, change types.TenantChange) (types.Tenant, error) {
	return doJSON[types.Tenant](ctx, a.client, Request{Method: http.MethodPatch, Path: tenantPath(id)}, change)
}

// SuspendTenant makes the cluster reject all requests of a tenant.
func (a Admin) SuspendTenant(ctx context.Context, id string) (types.Tenant, error) {
	return post[types.Tenant](ctx, a.client, tenantPath(id)+"/suspend", nil)
}

// ResumeTenant reactivates a suspended tenant.
func (a Admin) ResumeTenant(ctx context.Context, id string) (types.Tenant, error) {
	return post[types.Tenant](ctx, a.client, tenantPath(id)+"/resume", nil)
}

// DeleteTenant deletes a tenant with all its data.
func (a Admin) DeleteTenant(ctx context.Context, id string) error {
	return a.client.delete(ctx, tenantPath(id))
}

// TenantUsage returns a tenant's limits and its usage by month.
func (a Admin) TenantUsage(ctx context.Context, id string) (types.UsageHistory, error) {
	return get[types.UsageHistory](ctx, a.client, tenantPath(id)+"/usage")
}

// Keys lists all API keys, without their secrets.
func (a Admin) Keys(ctx context.Context) ([]types.Key, error) {
	list, err := get[types.KeyList](ctx, a.client, "/admin/keys")
	return list.Keys, err
}

// Key returns an API key, without its secret.
func (a Admin) Key(ctx context.Context, id string) (types.Key, error) {
	return get[types.Key](ctx, a.client, keyPath(id))
}

// CreateKey creates an API key. Only this response contains its secret. Followers accept the key once they have applied
// it, usually within a heartbeat.
func (a Admin) CreateKey(ctx context.Context, request types.KeyRequest) (types.Key, error) {
	return post[types.Key](ctx, a.client, "/admin/keys", request)
}

// RevokeKey revokes an API key. force allows revoking the last operator key that can create keys.
func (a Admin) RevokeKey(ctx context.Context, id string, force bool) (types.Key, error) {
	return post[types.Key](ctx, a.client, fmt.Sprintf("%s/revoke?force=%t", keyPath(id), force), nil)
}

// RotateKey replaces an API key by a new one with the same permissions, and returns that with its secret.
func (a Admin) RotateKey(ctx context.Context, id string, request types.RotateRequest) (types.Key, error) {
	return post[types.Key](ctx, a.client, keyPath(id)+"/rotate", request)
}

// AuditHeads returns the latest audit record of each node that the cluster knows of.
func (a Admin) AuditHeads(ctx context.Context) (types.AuditHeadList, error) {
	return get[types.AuditHeadList](ctx, a.client, "/admin/audit/heads")
}

// Backup streams an unencrypted backup of the cluster. The caller closes it; after a read error it is incomplete.
func (a Admin) Backup(ctx context.Context) (io.ReadCloser, error) {
	return a.download(ctx, "/admin/backup")
}

// ExportTenant is like [Admin.Backup] for one tenant.
func (a Admin) ExportTenant(ctx context.Context, id string) (io.ReadCloser, error) {
	return a.download(ctx, tenantPath(id)+"/export")
}

func (a Admin) download(ctx context.Context, path string) (io.ReadCloser, error) {
	response, err := a.client.Open(ctx, Request{Method: http.MethodGet, Path: path, Header: http.Header{"Accept": {"*/*"}}})
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}
