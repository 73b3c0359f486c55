package importer

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/shell"
)

// ScriptJournal says how far an import of scripts has come.
type ScriptJournal struct {
	// Done is the number of statements and commands that have ended, and Hash that of their texts.
	Done int    `json:"done"`
	Hash string `json:"hash"`
	// Parameters are those that were set then. Computing one again could give another value.
	Parameters *shell.Parameters `json:"parameters,omitempty"`
	// InDoubt is the place of the next statement if that may have had an effect, else "".
	InDoubt string `json:"in_doubt,omitempty"`
	// Database is the target as the last run found it.
	Database types.ImportTarget `json:"database,omitzero"`
	// Watched has the databases that the scripts have written to, by the names that they use.
	Watched map[string]types.ImportTarget `json:"watched,omitempty"`
	// FirstIDs are the lowest ids that the import's nodes and relationships can have. Written is set by a run that stops.
	FirstIDs [2]uint64   `json:"first_ids"`
	Written  *[2]Written `json:"written,omitempty"`
	// Unfinished is set if an earlier run has left the journal.
	Unfinished bool `json:"-"`
	path       string
}

// OpenScriptJournal returns the journal of these scripts and this database in a directory, "" for the user's own. With restart, one
// that an earlier run has left is ignored.
func OpenScriptJournal(dir, database string, paths []string, restart bool) (*ScriptJournal, error) {
	dir, err := StateFolder(dir)
	if err != nil {
		return nil, err
	}
	identity := database
	for _, path := range paths {
		absolute, err := filepath.Abs(path)
		if err != nil {
			return nil, err
		}
		identity += "\x00" + absolute
	}
	name := sha256.Sum256([]byte(identity))
	j := &ScriptJournal{path: filepath.Join(dir, fmt.Sprintf("script-%x.json", name[:16]))}
	text, err := os.ReadFile(j.path)
	if restart || errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err := cmp.Or(err, json.Unmarshal(text, j)); err != nil {
		return nil, fmt.Errorf("read the journal %s: %w", j.path, err)
	}
	j.Unfinished = true
	return j, nil
}

// Follow notes the database of this run. It returns an error if that may lack statements which the journal counts as done.
func (j *ScriptJournal) Follow(now types.ImportTarget) error {
	if !hasAllOf(now, j.Database) {
		return fmt.Errorf("the database was restored or recovered since an import of these scripts stopped after %d statements and commands: "+
			"check what it holds, then use --restart", j.Done)
	}
	j.Database = now
	if !j.Unfinished {
		j.FirstIDs = [2]uint64{now.NextNode, now.NextRelationship}
	}
	return nil
}

// hasAllOf reports whether a database still has what it had when it was described. Only a move changes the identity and keeps all data.
func hasAllOf(now, was types.ImportTarget) bool {
	moved := now.Epoch > was.Epoch && now.Origin == was.Origin
	return was.Identity == "" || was.Identity == now.Identity || moved
}

// save puts the journal on disk.
func (j *ScriptJournal) save() error { return SaveState(j.path, j) }

// Remove ends the journal: the next import of the scripts is a new one.
func (j *ScriptJournal) Remove() error { return os.RemoveAll(j.path) }
