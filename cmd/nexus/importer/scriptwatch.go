package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/shell"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// Watch notices that somebody else has replaced a database which a script has written to. The statements are ordinary queries, and
// would go on in the new one. So the journal has a description of each such database, from before the first write or after the script's
// own replacement of it. Each write names the id in that description, and the cluster refuses it in any other database. All descriptions are
// compared when a run begins and ends, and before each command on databases, which may copy or drop one.
//
// An example: a script fills "staging", which another client replaces meanwhile. The import stops before the statement that would
// replace "neo4j" with a copy of it.
type Watch struct {
	cluster *client.Client
	journal *ScriptJournal
	notes   io.Writer
	// checked is the last transaction before whose first write the descriptions were compared.
	checked string
}

// SendScript sends a statement. Unless databaseID is empty, the statement must run in the database with that id.
type SendScript func(databaseID string) error

// ReplacedError names a database that has only what the later statements of an import wrote.
type ReplacedError struct{ Database string }

// Error implements error.
func (e *ReplacedError) Error() string {
	return fmt.Sprintf("the database %s was replaced or restored during the import: check what it holds, then use --restart", cmp.Or(e.Database, "of the key"))
}

// NewWatch begins with the import's own database.
func NewWatch(own *Target, journal *ScriptJournal, notes io.Writer) *Watch {
	if journal.Watched == nil {
		journal.Watched = map[string]types.ImportTarget{}
	}
	journal.Watched[own.Database] = own.ImportTarget // Journal.Follow has compared it
	return &Watch{cluster: own.Client, journal: journal, notes: notes}
}

// Around sends a statement, unless a database was replaced. transaction identifies its explicit transaction, if it has one.
func (w *Watch) Around(ctx context.Context, q shell.Query, transaction string, send SendScript) error {
	query, err := cypher.Prepare(q.Text)
	if err != nil { // the cluster explains it
		return send("")
	}
	if query.Kind() != cypher.KindDatabase {
		name, err := query.Database(q.Database, texts(q.Parameters))
		if err != nil || !query.Writes() {
			return send("")
		}
		return w.write(ctx, name, transaction, send)
	}
	if err := w.Check(ctx); err != nil {
		return err
	}
	if err := send(""); err != nil {
		return err
	}
	switch command, err := query.DatabaseCommand(texts(q.Parameters)); {
	case err != nil:
	case command.Drop:
		delete(w.journal.Watched, command.Name)
	case command.Replace, !command.Lenient && !query.AltersDatabase():
		w.note(ctx, command.Name)
	}
	if copies, _ := query.CopiesDatabase(); copies { // its source may have been replaced since the check
		return w.Check(ctx)
	}
	return nil
}

// write sends a statement that writes to a database.
func (w *Watch) write(ctx context.Context, name, transaction string, send SendScript) error {
	if _, watched := w.journal.Watched[name]; !watched {
		w.note(ctx, name)
		if err := w.journal.save(); err != nil {
			return err
		}
	}
	id := w.journal.Watched[name].DatabaseID
	if transaction != "" && transaction == w.checked { // it takes no id, but cannot commit after a replacement
		return send("")
	}
	if transaction != "" || id == "" { // a cluster has no ids until its upgrade is finalized
		if err := w.Check(ctx); err != nil {
			return err
		}
		w.checked = transaction
		return send("")
	}
	refused := send(id)
	if problem, ok := errors.AsType[*client.Problem](refused); !ok || problem.Code != apierror.Conflict {
		return refused
	}
	if err := w.Check(ctx); err != nil {
		return err
	}
	if moved := w.journal.Watched[name].DatabaseID; moved != id && !mayHaveWritten(refused) {
		return send(moved)
	}
	return refused
}

// note describes a database anew, under all its names.
func (w *Watch) note(ctx context.Context, name string) {
	now, found := w.describe(ctx, name)
	if !found {
		return
	}
	w.journal.Watched[name] = now
	for alias, was := range w.journal.Watched {
		if was.Lineage == now.Lineage {
			w.journal.Watched[alias] = now
		}
	}
	if w.journal.Database.Lineage == now.Lineage {
		w.journal.Database = now
	}
}

// Check returns a *ReplacedError if somebody else has replaced or restored a database, or has dropped it and created it again.
func (w *Watch) Check(ctx context.Context) error {
	for _, name := range slices.Sorted(maps.Keys(w.journal.Watched)) {
		now, found := w.describe(ctx, name)
		if !found {
			continue
		}
		if !hasAllOf(now, w.journal.Watched[name]) {
			return &ReplacedError{name}
		}
		w.journal.Watched[name] = now // a move changes the id
	}
	return nil
}

func (w *Watch) describe(ctx context.Context, name string) (now types.ImportTarget, found bool) {
	now, err := (&Remote{Client: w.cluster, Database: name}).Describe(ctx)
	if problem, ok := errors.AsType[*client.Problem](err); err != nil && (!ok || problem.Code != apierror.NotFound) {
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
