package scriptimport

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/importer"
	"github.com/hivellm/nexus/cmd/nexus/shell"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// Watch notices that somebody else has replaced a database while a script wrote to it. The statements are ordinary queries, and go on
// in the new one. So it describes each database before the first write, again after the script's own replacement of it, and at the end.
//
// An example: a script replaces "checkpoint", and then fills "neo4j", which another client replaces meanwhile. Only the first has got
// a new description, so the second differs at the end.
type Watch struct {
	own     *importer.Target
	journal *Journal
	notes   io.Writer
	// seen has the descriptions by the names that the script uses. Two names have the same Lineage if they are one database.
	seen map[string]types.ImportTarget
}

// NewWatch begins with the import's own database.
func NewWatch(own *importer.Target, journal *Journal, notes io.Writer) *Watch {
	return &Watch{own, journal, notes, map[string]types.ImportTarget{own.Database: own.ImportTarget}}
}

// Around calls run, which sends a statement.
func (w *Watch) Around(ctx context.Context, q shell.Query, run func() error) error {
	query, err := cypher.Prepare(q.Text)
	if err != nil { // the cluster explains it
		return run()
	}
	if query.Kind() != cypher.KindDatabase {
		name, err := query.Database(q.Database, texts(q.Parameters))
		if _, seen := w.seen[name]; err == nil && !seen && query.Writes() {
			w.seen[name], _ = w.describe(ctx, name)
		}
		return run()
	}
	if err := run(); err != nil {
		return err
	}
	switch command, err := query.DatabaseCommand(texts(q.Parameters)); {
	case err != nil:
	case command.Replace:
		w.accept(ctx, command.Name)
	case command.Drop:
		delete(w.seen, command.Name)
	}
	return nil
}

// accept notes that the script itself has replaced a database.
func (w *Watch) accept(ctx context.Context, name string) {
	now, found := w.describe(ctx, name)
	if !found {
		return
	}
	for alias, was := range w.seen {
		if was.Lineage == now.Lineage {
			w.seen[alias] = now
		}
	}
	if w.journal.Database.Lineage == now.Lineage {
		w.journal.Database = now
	}
}

// Replaced returns a database that somebody else has replaced.
func (w *Watch) Replaced(ctx context.Context) (name string, replaced bool) {
	for _, name := range slices.Sorted(maps.Keys(w.seen)) {
		was := w.seen[name]
		if now, found := w.describe(ctx, name); found && now.Lineage == was.Lineage && now.Origin != was.Origin {
			return cmp.Or(name, "of the key"), true
		}
	}
	return "", false
}

func (w *Watch) describe(ctx context.Context, name string) (now types.ImportTarget, found bool) {
	now, err := (&importer.Remote{Client: w.own.Client, Database: name}).Describe(ctx)
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != refusal.NotFound) {
		fmt.Fprintln(w.notes, "note: could not check that the database is not replaced meanwhile:", err)
	}
	return now, err == nil
}

// texts returns the parameters that can name a database.
func texts(parameters map[string]json.RawMessage) *value.Map {
	var all value.MapBuilder
	for name, encoded := range parameters {
		var text string
		if json.Unmarshal(encoded, &text) == nil {
			all.Set(name, value.String(text))
		}
	}
	return all.Map()
}
