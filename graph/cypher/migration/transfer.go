package migration

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// An export begins with a call of ExpectProcedure, and ends with one of SetProcedure. So its data is never mixed with the data of other
// migrations, and no migration runs on a part of it.
const (
	ExpectProcedure = "db.migrations.expect"
	SetProcedure    = "db.migrations.set"
)

const resumeHint = "resume that import with its --state-dir, or delete all nodes and import again"

// hashOf identifies the statements that the data has had.
func hashOf(entries []Entry) string {
	h := sha256.New()
	for _, e := range entries {
		fmt.Fprintf(h, "%q %d %s\n", e.Name, e.Applied, e.Checksum)
	}
	return hex.EncodeToString(h.Sum(nil)[:checksumBytes])
}

// StatementsProcedure returns Statements to a client that copies a database over Bolt.
const StatementsProcedure = "db.migrations.statements"

// Statements returns the first and the last statement of an export. Both are "" without a record, The last one is also "" during
// an import. Between the batches of a statement there is an error: an import gives other ids, so the statement could not go on.
func (r *Record) Statements() (first, last string, err error) {
	const expect = "CALL " + ExpectProcedure + "('%s')"
	if r.Cursor != nil {
		return "", "", &Error{OutOfOrder, r.Cursor.Script, r.Cursor.unfinished() + ", which an export cannot carry", "let the migration finish first; or use nexus tenant export, which carries it"}
	} else if !r.Exists() {
		return "", "", nil
	} else if r.Importing {
		return fmt.Sprintf(expect, r.state.Get(importRecord)), "", nil
	}
	text := []byte("CALL " + SetProcedure + "([")
	for i, e := range r.Entries {
		if i > 0 {
			text = append(text, ", "...)
		}
		text = fmt.Appendf(text, "{name: %s, applied: %d, statements: %d, checksum: '%s', time: %d, unordered: %t}",
			value.AppendJSONString(nil, e.Name), e.Applied, e.Statements, e.Checksum, e.TimeMs, e.Unordered)
	}
	return fmt.Sprintf(expect, hashOf(r.Entries)), string(text) + "])", nil
}

// Expect is ExpectProcedure on a version. set writes a state record.
func Expect(g *graph.Graph, hash string, set func(name, text string) error) error {
	r, err := RecordIn(graph.StateOf(g))
	const hint = "import it into an empty database, and then send the migrations. To add it to other data, export with --only schema,nodes,relationships; " +
		"scripts that this database has yet to run will then change it too"
	switch {
	case err != nil:
		return err
	case !isChecksum(hash):
		return &Error{Message: "the argument of " + ExpectProcedure + " is not that of an export"}
	case r.Importing && r.state.Get(importRecord) != hash:
		return &Error{NeedsBaseline, "", "the import of another export into this database has not ended", hint}
	case r.Importing && g.Meta().Nodes > 0:
		return &Error{NeedsBaseline, "", "an earlier import of this export has left a part of its data, which this one would double", resumeHint}
	case r.Importing:
	case r.Exists() && hashOf(r.Entries) != hash:
		return &Error{OutOfOrder, "", "the data of the export has had other migrations than this database", hint}
	case g.Meta().Nodes > 0: // also with an equal record: both would have what the scripts have created
		return &Error{NeedsBaseline, "", "the export has a record of migrations, and this database already has data", hint}
	}
	return set(importRecord, hash)
}

// Set is SetProcedure on a version. set writes a state record.
func Set(g *graph.Graph, list []value.Value, set func(name, text string) error) error {
	r, err := RecordIn(graph.StateOf(g))
	if err != nil {
		return err
	}
	entries, ok := entriesOf(list)
	switch {
	case !ok:
		return &Error{Message: "the argument of " + SetProcedure + " is not that of an export"}
	case r.state.Get(importRecord) != hashOf(entries):
		return &Error{NeedsBaseline, "", "the import has not begun with " + ExpectProcedure + " for these migrations, or a baseline has ended it", "import the whole export into an empty database"}
	}
	return write(r.replacing(entries, false), set)
}

func entriesOf(list []value.Value) (entries []Entry, ok bool) {
	seen := map[string]bool{}
	for i, item := range list {
		if item.Kind() != value.KindMap || i == MaxScripts {
			return nil, false
		}
		f := fields{of: func(key string) value.Value {
			v, _ := item.Map().Lookup(key)
			return v
		}}
		e := Entry{
			f.text("name"), i + 1, int(f.integer("applied")), int(f.integer("statements")), f.text("checksum"), f.integer("time"),
			f.get("unordered", value.KindBool, value.Bool(false)).Bool(),
		}
		if f.bad || checkName(e.Name) != nil || seen[e.Name] || e.Applied < 1 || e.Applied > e.Statements || !isChecksum(e.Checksum) {
			return nil, false
		}
		entries = append(entries, e)
		seen[e.Name] = true
	}
	return entries, len(entries) > 0
}

func isChecksum(text string) bool {
	decoded, err := hex.DecodeString(text)
	return err == nil && len(decoded) == checksumBytes
}
