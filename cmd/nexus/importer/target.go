package importer

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// Target is a Remote whose database has been identified. It implements transfer.Target, and is not safe for concurrent calls of IsNamed.
type Target struct {
	*Remote
	types.ImportTarget
	named map[string]bool // the answers of IsNamed, one for each name in the scripts
}

// Target identifies the database.
func (r *Remote) Target(ctx context.Context) (*Target, error) {
	described, err := r.Describe(ctx)
	if err != nil {
		return nil, err
	}
	return &Target{Remote: r, ImportTarget: described, named: map[string]bool{}}, nil
}

// Inspect is Query for what the import asks by itself.
func (t *Target) Inspect(ctx context.Context, text string) ([]byte, error) {
	row, err := t.Query(ctx, text)
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		return nil, &apierror.Error{Code: problem.Code, Detail: problem.Detail, Hint: problem.Hint}
	}
	return row, err
}

// IsNamed reports whether a name in USE stands for the import's database. Only the cluster knows the home database of a key.
func (t *Target) IsNamed(ctx context.Context, name string) (bool, error) {
	if own, known := t.named[name]; known || tenancy.CheckDatabaseName(name) != nil {
		return own, nil
	}
	other := Remote{Client: t.Client, Database: name}
	target, err := other.Describe(ctx)
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != apierror.NotFound) {
		return false, err
	}
	t.named[name] = target.Identity == t.Identity || target.Lineage == t.Lineage
	return t.named[name], nil
}
