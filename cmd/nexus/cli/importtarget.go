package cli

import (
	"context"

	"github.com/hivellm/nexus/cmd/nexus/importer"
)

// findTarget connects to the cluster and identifies the import's database, once.
func (r *importRun) findTarget(ctx context.Context) (err error) {
	if r.target != nil {
		return nil
	}
	if r.remote.Client, err = r.client(); err != nil {
		return err
	}
	r.target, err = r.remote.Target(ctx)
	return err
}

// stateName returns the name of the database in the state of its imports: the lineage, which outlives a move or a recovery. An
// import whose stored state is under the identity keeps that name.
func stateName(t *importer.Target, hasState func(name string) bool) string {
	if hasState(t.Identity) {
		return t.Identity
	}
	return t.Lineage
}

// stepJournal opens the journal of an import in steps. The cluster knows which steps its data has, whatever has happened to it.
func (r *importRun) stepJournal(files *importer.Files, restart bool) (*importer.Journal, error) {
	name := stateName(r.target, func(name string) bool {
		journal, err := importer.OpenJournal(r.stateDir, name, files, false)
		return err != nil || journal.Unfinished
	})
	return importer.OpenJournal(r.stateDir, name, files, restart)
}

// scriptJournal opens the journal of an import statement by statement.
func (r *importRun) scriptJournal(paths []string) (*importer.ScriptJournal, error) {
	name := stateName(r.target, func(name string) bool {
		journal, err := importer.OpenScriptJournal(r.stateDir, name, paths, false)
		return err != nil || journal.Unfinished
	})
	journal, err := importer.OpenScriptJournal(r.stateDir, name, paths, r.restart)
	if err != nil {
		return nil, err
	}
	return journal, journal.Follow(r.target.ImportTarget)
}
