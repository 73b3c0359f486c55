package api_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

// flip changes one byte in each chosen file of a stopped node's machine. A changed table also appears in the snapshot that
// links to it, as on a real disk.
func flip(t *testing.T, n *apitest.Node, chosen func(name string) bool, at func(size int) int) {
	t.Helper()
	var done []fs.FileInfo
	err := filepath.WalkDir(n.MachineDir(), func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || !chosen(entry.Name()) {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		for _, one := range done {
			if os.SameFile(one, info) {
				return nil
			}
		}
		done = append(done, info)
		file, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		defer file.Close()
		one, offset := make([]byte, 1), int64(at(int(info.Size())))
		if _, err := file.ReadAt(one, offset); err != nil {
			return err
		}
		one[0] ^= 0x20
		_, err = file.WriteAt(one, offset)
		return err
	})
	if err != nil || len(done) == 0 {
		t.Fatalf("changed %d files with error %v, want at least one", len(done), err)
	}
}

func named(prefix string) func(string) bool {
	return func(name string) bool { return strings.HasPrefix(name, prefix) }
}

func tables(name string) bool { return strings.HasSuffix(name, ".sst") }

// TestDigests_DamagedFilesAreMadeWhole: whichever file of a follower's machine is damaged, the node starts, and repairs its
// copy without help.
func TestDigests_DamagedFilesAreMadeWhole(t *testing.T) {
	c := newInfirmary(t, 0)
	for _, one := range []struct {
		name   string
		chosen func(string) bool
		at     func(size int) int
	}{
		{"the first block of every table", tables, func(int) int { return 10 }},
		{"the end of every table", tables, func(size int) int { return size - 20 }},
		{"the middle of every table", tables, func(size int) int { return size / 2 }},
		{"the lists of tables", named("MANIFEST"), func(size int) int { return 20 }},
		{"the file that names the store", named("CURRENT"), func(int) int { return 2 }},
		{"every snapshot's meta", named("meta.json"), func(size int) int { return size / 2 }},
	} {
		t.Run(one.name, func(t *testing.T) {
			n := c.Follower(t)
			apitest.WaitFor(t, "a snapshot", func() bool { return n.Raft.Compactor().Compact() == nil }) // one may be in progress
			n.Stop(t)
			flip(t, n, one.chosen, one.at)
			n.Restart(t)
			apitest.Authenticate(t, n, c.key)
			c.whole(t, n)
		})
	}
}
