package bench

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// adminProvider creates tenants through /admin.
type adminProvider struct {
	operator *client.Client
	ids      []string
	// incomplete is set once a tenant may exist that ids lacks.
	incomplete atomic.Bool
}

func (a *adminProvider) create(ctx context.Context, names []string, plan string) ([]account, error) {
	accounts := make([]account, len(names))
	err := forEach(ctx, len(names), func(ctx context.Context, i int) (err error) {
		accounts[i], err = a.createOne(ctx, names[i], plan)
		return err
	})
	for _, created := range accounts {
		if created.tenantID != "" {
			a.ids = append(a.ids, created.tenantID)
		}
	}
	return accounts, err
}

// createOne returns the id of a tenant that it has created even with an error.
func (a *adminProvider) createOne(ctx context.Context, name, plan string) (account, error) {
	var tenant types.Tenant
	if err := a.operator.Into(ctx, http.MethodPost, "/admin/tenants", types.TenantRequest{Name: name, Plan: plan}, &tenant); err != nil {
		if outcomeUnknown(err) {
			a.incomplete.Store(true)
		}
		return account{}, err
	}
	var key types.Key
	err := a.operator.Into(ctx, http.MethodPost, "/admin/keys", types.KeyRequest{TenantID: tenant.ID, Name: "bench"}, &key)
	return account{tenantID: tenant.ID, keyID: key.KeyID, key: key.Key}, err
}

func (a *adminProvider) remove(ctx context.Context, prefix string) error {
	if a.incomplete.Load() {
		if err := complete(ctx, func(ctx context.Context) error { return a.find(ctx, prefix) }); err != nil {
			return err
		}
	}
	return forEach(ctx, len(a.ids), func(ctx context.Context, i int) error {
		err := retry(ctx, outcomeUnknown, func() error {
			_, err := a.operator.Do(ctx, http.MethodDelete, "/admin/tenants/"+a.ids[i], nil)
			return err
		})
		if hasCode(err, apierror.NotFound) {
			return nil
		}
		return err
	})
}

// find replaces ids with those of the cluster's tenants whose names begin with prefix.
func (a *adminProvider) find(ctx context.Context, prefix string) error {
	tenants, err := a.operator.Tenants(ctx)
	if err != nil {
		return err
	}
	a.ids = nil
	for _, t := range tenants {
		if strings.HasPrefix(t.Name, prefix) {
			a.ids = append(a.ids, t.ID)
		}
	}
	return nil
}
