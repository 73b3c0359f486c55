package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// A standalone node runs the same code as a cluster node: it is a cluster of one with one tenant and no peer port. A
// request without a key is authenticated with a key of that tenant, which the node keeps in its folder.

const (
	// StandaloneTenant is the name of the only tenant.
	StandaloneTenant = "default"
	// standaloneTimeout is how long to wait for the node to become the leader.
	standaloneTimeout = 60 * time.Second
)

// checkMode returns an error if the folder belongs to the other mode. A folder never changes its mode.
func checkMode(c *config.Config) error {
	id, err := provision.StandaloneID(c.DataDir)
	if err != nil {
		return err
	}
	if c.Mode == config.ModeCluster {
		if id != "" {
			return fmt.Errorf("%s contains a standalone node, which cannot join a cluster: start it with --mode standalone, or copy its data to a tenant of a running cluster with \"nexus migrate --from %s --tenant TENANT\"", c.DataDir, c.DataDir)
		}
		return nil
	}
	err = provision.Standalone(c.DataDir)
	if errors.Is(err, provision.ErrCluster) {
		return fmt.Errorf("%s contains a cluster node, which cannot run standalone: start it with --mode cluster, or use another data_dir", c.DataDir)
	}
	return err
}

// standaloneFiles reads the files of a standalone node.
func standaloneFiles(c *config.Config) (files nodeFiles, err error) {
	if files.identity.ClusterID, err = provision.StandaloneID(c.DataDir); err != nil {
		return files, err
	}
	if files.identity.NodeID, err = provision.ReadNodeID(c.DataDir); err != nil {
		return files, err
	}
	if files.secret, err = provision.ReadSecret(filepath.Join(c.DataDir, provision.FileSecret)); err != nil {
		return files, err
	}
	files.operator, err = provision.ReadOperator(c.DataDir)
	return files, err
}

// prepareStandalone waits until the node leads, and finds or creates the tenant and its key.
func prepareStandalone(ctx context.Context, c *config.Config, service *api.Service) (rest.Open, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, standaloneTimeout, fmt.Errorf("the node has not become the leader after %v", standaloneTimeout))
	defer cancel()
	operator, err := standaloneOperator(ctx, c, service)
	if err != nil {
		return rest.Open{}, err
	}
	account, err := standaloneAccount(ctx, service, operator)
	if settings := c.TenantSettings(); err == nil && settings.Apply(account) != account {
		former := cmp.Or(string(account.Cypher), "nexus")
		account, err = service.Components().Tenants.Update(ctx, operator, tenants.Change{ID: account.ID.String(), Settings: settings})
		if err != nil {
			err = fmt.Errorf("apply the settings of [compatibility], or start with the stored compatibility.cypher = %q: %w", former, err)
		}
	}
	if err != nil {
		return rest.Open{}, err
	}
	path := filepath.Join(c.DataDir, provision.FileDefaultKey)
	key, err := provision.ReadKey(path)
	if err == nil {
		if _, err = service.Authenticate(key.Reveal()); err == nil {
			return rest.Open{Key: key, Everywhere: !c.AuthRequired}, nil
		}
	}
	var refused *apierror.Error
	if !errors.Is(err, fs.ErrNotExist) && !(errors.As(err, &refused) && refused.Code == apierror.InvalidToken) {
		return rest.Open{}, err
	}
	made, err := service.Components().Keys.Create(ctx, operator, keys.Spec{Tenant: account.ID.String(), Name: StandaloneTenant, Permissions: tenancy.EveryPermission()})
	if err != nil {
		return rest.Open{}, err
	}
	return rest.Open{Key: tenancy.NewSecret(made.Text), Everywhere: !c.AuthRequired}, provision.WriteKey(path, made.Text)
}

// standaloneOperator authenticates the operator once the node leads and is ready.
func standaloneOperator(ctx context.Context, c *config.Config, service *api.Service) (tenancy.Principal, error) {
	key, err := provision.ReadKey(filepath.Join(c.DataDir, provision.FileOperatorKey))
	if err != nil {
		return tenancy.Principal{}, err
	}
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		if readiness := service.Ready(); readiness.Leader && readiness.Ready {
			if operator, err := service.Authenticate(key.Reveal()); err == nil {
				return operator, nil
			}
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return tenancy.Principal{}, context.Cause(ctx)
		}
	}
}

func standaloneAccount(ctx context.Context, service *api.Service, operator tenancy.Principal) (tenancy.Account, error) {
	accounts, err := service.Components().Tenants.List(ctx, operator)
	if err != nil {
		return tenancy.Account{}, err
	}
	for _, a := range accounts {
		if a.Name == StandaloneTenant {
			return a, nil
		}
	}
	return service.Components().Tenants.Create(ctx, operator, tenants.Spec{Name: StandaloneTenant})
}
