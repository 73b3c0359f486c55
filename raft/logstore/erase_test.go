package logstore

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestErase_LeavesNoByteOfTheEntries(t *testing.T) {
	t.Parallel()
	all := entries(1, 8, 1, 150)
	for _, converted := range []bool{false, true} {
		for through := uint64(1); through < 8; through += 2 {
			directory := t.TempDir()
			if converted {
				writeOldLog(t, directory, sealedEntries, all[:2])
			}
			log := newSmall(t, directory, plainFiles)
			if !converted {
				must(t, log.StoreLogs(all[:2]))
			}
			must(t, log.StoreLogs(all[2:6]), log.StoreLogs(all[6:]), log.Erase(through))
			var content []byte
			must(t, filepath.WalkDir(directory, func(path string, entry fs.DirEntry, err error) error {
				if err != nil || entry.IsDir() {
					return err
				}
				raw, err := os.ReadFile(path)
				content = append(content, raw...)
				return err
			}))
			for _, entry := range all {
				if found := bytes.Contains(content, entry.Data[:30]); found != (entry.Index > through) {
					t.Errorf("converted: %v, erased up to %d: entry %d is in the files: %v", converted, through, entry.Index, found)
				}
			}
			if log.Erase(8) == nil {
				t.Error("the last entry was erased")
			}
			must(t, log.StoreLog(entryOf(9, 1, 150)), log.Close())
			goesOn(t, directory, entries(through+1, 9, 1, 150))
		}
	}
}

func TestErase_AKillAtAnyStepLosesNothing(t *testing.T) {
	t.Parallel()
	directory := t.TempDir()
	var left []string
	log := newSmall(t, directory, watchedFiles{step: func() error {
		left = append(left, copyOf(t, directory))
		return nil
	}})
	defer log.Close()
	all := entries(1, 8, 1, 150)
	must(t, log.StoreLogs(all[:6]), log.StoreLogs(all[6:]))
	for _, through := range []uint64{2, 7} { // in a full segment, and in the last
		settle(t, log)
		left = nil
		must(t, log.Erase(through))
		if len(left) == 0 {
			t.Fatal("no step was seen")
		}
		for _, killed := range left {
			goesOn(t, killed, all[through:])
		}
	}
}
