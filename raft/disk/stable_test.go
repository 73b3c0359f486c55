package disk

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

// newConverted returns a closed log at feature level 9, with its stable values.
func newConverted(t *testing.T, content []*hraft.Log) (directory string, values map[string][]byte) {
	directory = t.TempDir()
	log := newSmall(t, directory, plainFiles)
	must(t, log.StoreLogs(content), log.Set([]byte("nexus/owner"), []byte("node-1")), log.ConvertStable(),
		log.SetUint64([]byte("LastVoteTerm"), 1), log.Set([]byte("LastVoteCand"), []byte("node-2")), log.Close())
	return directory, maps.Clone(log.folder.stable.(*stableStore).values)
}

func TestConvertStable_KeepsWhatIsWrittenMeanwhile(t *testing.T) {
	directory, want := t.TempDir(), entries(1, 30, 1, 300)
	log := newSmall(t, directory, plainFiles)
	converted := make(chan error)
	go func() { converted <- log.ConvertStable() }()
	for _, entry := range want {
		must(t, log.StoreLog(entry), log.SetUint64([]byte(TermKey), entry.Index))
	}
	must(t, <-converted)
	if _, err := Open(directory, nil); err == nil {
		t.Error("a second process opens the converted file")
	}
	must(t, log.Close())
	log = open(t, directory)
	defer log.Close()
	if holds(t, log, want, 30); !log.StableConverted() {
		t.Error("the file has the old format after a restart")
	}
	if _, err := log.Get([]byte("LastVoteCand")); err == nil || err.Error() != "not found" {
		t.Errorf("a missing key: error %v, want the one that Raft knows", err)
	}
}

func TestConvertStable_NeedsSegments(t *testing.T) {
	log := open(t, t.TempDir())
	defer log.Close()
	if err := log.ConvertStable(); err == nil || log.StableConverted() {
		t.Fatalf("a file with entries: error %v, want that it is not converted", err)
	}
}

// TestStable_AnEarlierReleaseFindsTheSignpostAndHarmsNothing opens the file as releases below level 9 do, which write to it
// before they refuse to start.
func TestStable_AnEarlierReleaseFindsTheSignpostAndHarmsNothing(t *testing.T) {
	want := entries(1, 5, 1, 10)
	directory, _ := newConverted(t, want)
	path, earlier := filepath.Join(directory, FileName), &sealed{stable: map[string][]byte{}}
	must(t, inspect(path, earlier.load), earlier.open(boltFiles{}, path))
	_, noTerm := earlier.Get([]byte(TermKey))
	first, err := earlier.FirstIndex()
	must(t, noTerm, err, earlier.Set([]byte("nexus/owner"), []byte("node-1")), earlier.Close())
	if first != signpostIndex {
		t.Errorf("an earlier release finds a log from %d on, want one that it refuses", first)
	}
	if got, golden := hex.EncodeToString(earlier.stable["checked/CurrentTerm"]), "0000000000000001e4258aa4"; got != golden {
		t.Errorf("term 1 is stored as %s, want %s", got, golden)
	}
	goesOn(t, directory, want)
}

// TestStable_AFlippedByteIsDetectedOrHarmless: no value is ever wrong or missing.
func TestStable_AFlippedByteIsDetectedOrHarmless(t *testing.T) {
	t.Parallel()
	directory, want := newConverted(t, entries(1, 20, 1, 300))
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
		if opened, converted := f.stable.(*stableStore); !converted || !reflect.DeepEqual(opened.values, want) {
			t.Fatalf("byte %d: the file opens with other values", at)
		}
		outcomes["right"]++
		must(t, f.Close())
	}
	if t.Log(outcomes); len(outcomes) != 2 {
		t.Error("the test does not reach both outcomes")
	}
}
