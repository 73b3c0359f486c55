package client

import (
	"context"
	"fmt"

	"github.com/hivellm/nexus/api/types"
)

func restorePath(tenant string, id uint32) string {
	return fmt.Sprintf("%s/restores/%d", tenantPath(tenant), id)
}

// Restores lists what restores in place have prepared for a tenant or replaced in it, oldest first.
func (a Admin) Restores(ctx context.Context, tenant string) ([]types.Restore, error) {
	list, err := get[types.RestoreList](ctx, a.client, tenantPath(tenant)+"/restores")
	return list.Restores, err
}

// SwapRestore makes prepared or replaced databases the tenant's live ones, and returns those that they replace. Repeating
// the call has no further effect.
func (a Admin) SwapRestore(ctx context.Context, tenant string, id uint32, request types.SwapRequest) (types.Restore, error) {
	return post[types.Restore](ctx, a.client, restorePath(tenant, id)+"/swap", request)
}

// DiscardRestore deletes prepared or replaced databases.
func (a Admin) DiscardRestore(ctx context.Context, tenant string, id uint32) error {
	return a.client.delete(ctx, restorePath(tenant, id))
}
