package cli

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/tenancy"
)

// importDatabase is the database of an import. It is not safe for concurrent calls of IsNamed.
type importDatabase struct {
	*importer.Remote
	identity string
	named    map[string]bool // the answers of IsNamed, one for each name in the scripts
}

// findTarget connects to the cluster and identifies the import's database, once.
func (r *importRun) findTarget(ctx context.Context) (err error) {
	if r.target != nil {
		return nil
	}
	if r.remote.Client, err = r.client(); err != nil {
		return err
	}
	identity, err := r.remote.Check(ctx, tenancy.Usage{})
	if err != nil {
		return err
	}
	r.target = &importDatabase{Remote: &r.remote, identity: identity, named: map[string]bool{}}
	return nil
}

// IsNamed reports whether a name in USE stands for the import's database. Only the cluster knows the home database of a key.
func (t *importDatabase) IsNamed(ctx context.Context, name string) (bool, error) {
	if own, known := t.named[name]; known || tenancy.CheckDatabaseName(name) != nil {
		return own, nil
	}
	other := importer.Remote{Client: t.Client, Database: name}
	identity, err := other.Check(ctx, tenancy.Usage{})
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != refusal.NotFound) {
		return false, err
	}
	t.named[name] = identity == t.identity
	return t.named[name], nil
}
