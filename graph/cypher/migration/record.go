package migration

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
)

// The names of the state records (docs/specs/records.md#state-records).
const (
	entryPrefix = "migration/"
	// importRecord exists while an export is imported, and has the hash of that export's entries.
	importRecord = "migration-import"
)

// Entry says how much of a script is applied.
type Entry struct {
	Name string
	// Position counts the entries from 1, in the order in which they were begun.
	Position            int
	Applied, Statements int
	// Checksum covers the applied statements.
	Checksum string
	// TimeMs is the Unix time of the last statement. It is only shown.
	TimeMs int64
	// Unordered says that the script has run by itself, and need not be in a list.
	Unordered bool
}

// Complete reports whether all statements are applied.
func (e Entry) Complete() bool { return e.Applied == e.Statements }

const entryFormat = "%d %d %d %s %d %t"

func (e Entry) change() Change {
	return Change{entryPrefix + e.Name, fmt.Sprintf(entryFormat, e.Position, e.Applied, e.Statements, e.Checksum, e.TimeMs, e.Unordered)}
}

// Record is what a database says about its migrations.
type Record struct {
	// Entries are in the order of their positions.
	Entries []Entry
	// Importing says that the import of an export has begun and not ended.
	Importing bool
	// Cursor is nil unless a statement is between its batches.
	Cursor *Cursor

	state graph.State
	// These two count only if the state is empty.
	markers []marker
	hasData bool
}

// Exists reports whether the database has a record. Without one it may have markers.
func (r *Record) Exists() bool { return !r.state.Empty() }

// isOwn reports whether a state record is about migrations.
func isOwn(name string) bool {
	return strings.HasPrefix(name, entryPrefix) || name == importRecord || name == cursorRecord || name == idsRecord
}

// ownState returns the records of a database's state that are about migrations.
func ownState(state graph.State) graph.State {
	own := state
	for name := range state.All() {
		if !isOwn(name) {
			own = own.With(name, "")
		}
	}
	return own
}

// hasRecord is Exists for the record of a version, without reading it.
func hasRecord(g *graph.Graph) bool {
	for name := range graph.StateOf(g).All() {
		if isOwn(name) {
			return true
		}
	}
	return false
}

// RecordIn returns the record in a database's state. That is all there is to know, unless the state is empty and the database is not.
func RecordIn(state graph.State) (*Record, error) {
	state = ownState(state)
	r := &Record{state: state, Importing: state.Get(importRecord) != ""}
	var err error
	if r.Cursor, err = parseCursor(state.Get(cursorRecord)); err != nil {
		return nil, err
	}
	for name, text := range state.All() {
		if name, ok := strings.CutPrefix(name, entryPrefix); ok {
			e := Entry{Name: name}
			if _, err := fmt.Sscanf(text, entryFormat, &e.Position, &e.Applied, &e.Statements, &e.Checksum, &e.TimeMs, &e.Unordered); err != nil {
				return nil, fmt.Errorf("read the entry of the migration %q: %w", name, err)
			}
			r.Entries = append(r.Entries, e)
		}
	}
	slices.SortFunc(r.Entries, func(a, b Entry) int { return cmp.Compare(a.Position, b.Position) })
	return r, nil
}

// NewRecord returns the record with some entries, for a plan that is not carried out. Without any it describes an empty database.
func NewRecord(entries []Entry, importing bool) *Record {
	r := &Record{Entries: entries, Importing: importing}
	for _, e := range entries {
		c := e.change()
		r.state = r.state.With(c.Name, c.Text)
	}
	return r
}

// RecordOf returns the record of a version.
func RecordOf(g *graph.Graph) (*Record, error) {
	if hasRecord(g) {
		return RecordIn(graph.StateOf(g))
	}
	r := &Record{markers: markersOf(g)}
	r.hasData = g.Meta().Nodes > uint64(len(r.markers)) || len(g.Schema().Indexes())+len(g.Schema().Constraints()) > 0 || graph.HasRoles(graph.StateOf(g))
	return r, nil
}

// Version identifies all that a plan depends on.
type Version [16]byte

// Version returns the record's version.
func (r *Record) Version() Version {
	if r.Exists() {
		return Version(r.state.Digest())
	}
	h := sha256.New()
	fmt.Fprintf(h, "%t %#v", r.hasData, r.markers)
	return Version(h.Sum(nil))
}
