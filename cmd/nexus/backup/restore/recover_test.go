package restore

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"testing"
	"testing/fstest"
)

// TestFinishRecovery_FromAnyPoint interrupts the exchange after each of its moves.
func TestFinishRecovery_FromAnyPoint(t *testing.T) {
	const staged, kept = "recovered-20270131T120000.000Z/", "before-recovery-20270131T120000.000Z/"
	moves := [][2]string{
		{"machine", kept + "machine"}, {"spending", kept + "spending"}, {"wal", kept + "wal"}, {"raft.db", kept + "raft.db"},
		{staged + "machine", "machine"}, {staged + "wal", "wal"}, {staged + "raft.db", "raft.db"},
	}
	for done := range len(moves) + 1 {
		dir, files := t.TempDir(), fstest.MapFS{path.Clean(staged): {Mode: fs.ModeDir}}
		for i, move := range moves {
			at := move[0]
			if i < done {
				at = move[1]
			}
			files[at] = &fstest.MapFile{Data: []byte(move[0])}
		}
		if err := errors.Join(os.CopyFS(dir, files), FinishRecovery(dir)); err != nil {
			t.Fatal(err)
		}
		for _, move := range moves {
			if content, err := os.ReadFile(filepath.Join(dir, move[1])); string(content) != move[0] {
				t.Errorf("after %d moves, %s was %q: %v", done, move[1], content, err)
			}
		}
	}
}
