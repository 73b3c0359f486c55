package logstore

import (
	"encoding/hex"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	hraft "github.com/hashicorp/raft"
)

// newClosed returns a closed log, with its stable values.
func newClosed(t *testing.T, content []*hraft.Log) (directory string, values map[string][]byte) {
	directory = t.TempDir()
	log := newSmall(t, directory, plainFiles)
	must(t, log.StoreLogs(content), log.Set([]byte("nexus/owner"), []byte("node-1")),
		log.SetUint64([]byte("LastVoteTerm"), 1), log.Set([]byte("LastVoteCand"), []byte("node-2")), log.Close())
	return directory, maps.Clone(log.folder.stable.values)
}

func TestStable_KeepsItsFormat(t *testing.T) {
	directory, _ := newClosed(t, entries(1, 5, 1, 10))
	var found contents
	must(t, inspect(filepath.Join(directory, FileName), found.load))
	if _, hasTerm := found.values[TermKey]; !hasTerm || found.first != signpostIndex {
		t.Errorf("a release without segments finds a log from %d on (with a term: %v), want one that it refuses", found.first, hasTerm)
	}
	if got, golden := hex.EncodeToString(found.values["checked/CurrentTerm"]), "0000000000000001e4258aa4"; got != golden {
		t.Errorf("term 1 is stored as %s, want %s", got, golden)
	}
	log := open(t, directory)
	defer log.Close()
	if _, err := log.Get([]byte("absent")); err == nil || err.Error() != "not found" {
		t.Errorf("a missing key: error %v, want the one that Raft knows", err)
	}
}

// TestStable_AFlippedByteIsDetectedOrHarmless: no value is ever wrong or missing.
func TestStable_AFlippedByteIsDetectedOrHarmless(t *testing.T) {
	t.Parallel()
	directory, want := newClosed(t, entries(1, 20, 1, 300))
	path := filepath.Join(directory, FileName)
	intact, err := os.ReadFile(path)
	must(t, err)
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	must(t, err)
	defer file.Close()
	outcomes := map[string]int{}
	for at := range intact {
		if in := at % os.Getpagesize(); in > 160 && (in%7 != 0 || intact[at] == 0) { // the headers, and samples of the rest
			continue
		}
		_, errAll := file.WriteAt(intact, 0)
		_, errOne := file.WriteAt([]byte{intact[at] ^ []byte{0x01, 0xff, 0x04, 0x80, 0x02}[at%5]}, int64(at))
		must(t, errAll, errOne)
		f := &folder{path: path, options: segmentOptions{boltFiles: new(fullDisk).files()}}
		err := f.openFile()
		if errors.Is(err, errDamaged) {
			outcomes["refused"]++
			continue
		}
		must(t, err)
		if !reflect.DeepEqual(f.stable.values, want) {
			t.Fatalf("byte %d: the file opens with other values", at)
		}
		outcomes["right"]++
		must(t, f.stable.Close())
	}
	if t.Log(outcomes); len(outcomes) != 2 {
		t.Error("the test does not reach both outcomes")
	}
}
