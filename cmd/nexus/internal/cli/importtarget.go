package cli

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/internal/scriptimport"
	"github.com/hivellm/nexus/tenancy"
)

// importDatabase is the database of an import. It is not safe for concurrent calls of IsNamed.
type importDatabase struct {
	*importer.Remote
	types.ImportTarget
	named map[string]bool // the answers of IsNamed, one for each name in the scripts
}

// findTarget connects to the cluster and identifies the import's database, once.
func (r *importRun) findTarget(ctx context.Context) (err error) {
	if r.target != nil {
		return nil
	}
	if r.remote.Client, err = r.client(); err != nil {
		return err
	}
	target, err := r.remote.Describe(ctx)
	if err != nil {
		return err
	}
	r.target = &importDatabase{Remote: &r.remote, ImportTarget: target, named: map[string]bool{}}
	return nil
}

// IsNamed reports whether a name in USE stands for the import's database. Only the cluster knows the home database of a key.
func (t *importDatabase) IsNamed(ctx context.Context, name string) (bool, error) {
	if own, known := t.named[name]; known || tenancy.CheckDatabaseName(name) != nil {
		return own, nil
	}
	other := importer.Remote{Client: t.Client, Database: name}
	target, err := other.Describe(ctx)
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != refusal.NotFound) {
		return false, err
	}
	t.named[name] = target.Identity == t.Identity || t.Lineage != "" && target.Lineage == t.Lineage
	return t.named[name], nil
}

// stateName returns the name of the database in the state of its imports: the lineage, which outlives a move or a recovery. An
// earlier release knows only the identity, so an import that has state under that name keeps it.
func (t *importDatabase) stateName(hasState func(name string) bool) string {
	if t.Lineage == "" || hasState(t.Identity) {
		return t.Identity
	}
	return t.Lineage
}

// stepJournal opens the journal of an import in steps. The cluster knows which steps its data has, whatever has happened to it.
func (r *importRun) stepJournal(files *importer.Files, restart bool) (*importer.Journal, error) {
	name := r.target.stateName(func(name string) bool {
		journal, err := importer.OpenJournal(r.stateDir, name, files, false)
		return err != nil || journal.Unfinished
	})
	return importer.OpenJournal(r.stateDir, name, files, restart)
}

// scriptJournal opens the journal of an import statement by statement.
func (r *importRun) scriptJournal(paths []string) (*scriptimport.Journal, error) {
	name := r.target.stateName(func(name string) bool {
		journal, err := scriptimport.OpenJournal(r.stateDir, name, paths, false)
		return err != nil || journal.Unfinished
	})
	journal, err := scriptimport.OpenJournal(r.stateDir, name, paths, r.restart)
	if err != nil {
		return nil, err
	}
	return journal, journal.Follow(r.target.ImportTarget)
}
