package importer

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
)

// resumeWithin is a day less than the cluster remembers a step.
const resumeWithin = fsm.ImportLifeMs*time.Millisecond - 24*time.Hour

// Journal says that an import has begun and not ended.
type Journal struct {
	Key   string    `json:"key"`
	Began time.Time `json:"began"`
	// Unfinished is set if an earlier run has left it.
	Unfinished bool `json:"-"`
	path       string
}

// StateFolder returns the folder that remembers unfinished imports: the given one, or for "" the user's own.
func StateFolder(given string) (string, error) {
	if given != "" {
		return given, nil
	}
	state := os.Getenv("XDG_STATE_HOME")
	home, err := os.UserHomeDir()
	if state == "" && err != nil {
		return "", fmt.Errorf("%w: name a directory for the import's journal with --state-dir", err)
	}
	return filepath.Join(cmp.Or(state, filepath.Join(home, ".local", "state")), "nexus"), nil
}

// OpenJournal returns the journal of these files and this database in a folder, "" for the user's own. With restart, one that
// an earlier run has left is ignored.
func OpenJournal(folder, database string, files *Files, restart bool) (*Journal, error) {
	folder, err := StateFolder(folder)
	if err != nil {
		return nil, err
	}
	name := sha256.Sum256([]byte(database + "\x00" + strings.Join(slices.Sorted(slices.Values(files.identity)), "\x00")))
	j := &Journal{Key: "import-" + rand.Text(), Began: time.Now(), path: filepath.Join(folder, fmt.Sprintf("import-%x.json", name[:16]))}
	text, err := os.ReadFile(j.path)
	if restart || errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err := cmp.Or(err, json.Unmarshal(text, j)); err != nil {
		return nil, fmt.Errorf("read the journal %s: %w", j.path, err)
	}
	j.Unfinished = true
	if time.Since(j.Began) > resumeWithin {
		return nil, fmt.Errorf("an import of these files broke off on %s, too long ago to resume it: remove what it wrote, then use --restart", j.Began.Format(time.DateOnly))
	}
	return j, nil
}

// Begin puts the journal on disk.
func (j *Journal) Begin() error { return SaveState(j.path, j) }

// SaveState replaces a file in the state folder with a value as JSON, atomically and durably.
func SaveState(path string, state any) error {
	text, err := json.Marshal(state)
	if err = cmp.Or(err, os.MkdirAll(filepath.Dir(path), 0o700)); err == nil {
		err = provision.ReplaceFile(path, text, 0o600)
	}
	if err != nil {
		return fmt.Errorf("write the import's journal (--state-dir names another directory): %w", err)
	}
	return nil
}

// End removes the journal: the next import of the files is a new one.
func (j *Journal) End() error { return os.RemoveAll(j.path) }
