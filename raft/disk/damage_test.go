package disk

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	hraft "github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	"go.etcd.io/bbolt"
)

func entryOf(index, term uint64, sizeBytes int) *hraft.Log {
	return &hraft.Log{Index: index, Term: term, Type: hraft.LogCommand, AppendedAt: time.Unix(1_800_000_000, int64(index)),
		Data: bytes.Repeat([]byte{byte(index), byte(term), 'x'}, sizeBytes/3+1)}
}

func entries(from, to, term uint64, sizeBytes int) (made []*hraft.Log) {
	for index := from; index <= to; index++ {
		made = append(made, entryOf(index, term, sizeBytes))
	}
	return made
}

// openSealed opens a raft.db of the old format, without a watchdog.
func openSealed(path string) (*folder, error) {
	return openFolder(filepath.Dir(path), segmentOptions{})
}

// must fails the test on an error.
func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// holds checks the content of a store.
func holds(t *testing.T, store Store, want []*hraft.Log, term uint64) {
	t.Helper()
	first, errFirst := store.FirstIndex()
	last, errLast := store.LastIndex()
	must(t, errFirst, errLast)
	if first != want[0].Index || last != want[len(want)-1].Index {
		t.Fatalf("the log holds entries %d to %d, want %d to %d", first, last, want[0].Index, want[len(want)-1].Index)
	}
	for _, entry := range want {
		var got hraft.Log
		if err := store.GetLog(entry.Index, &got); err != nil || !same(&got, entry) {
			t.Fatalf("entry %d: got %+v, %v; want %+v", entry.Index, got, err, entry)
		}
	}
	if got, err := store.GetUint64([]byte("CurrentTerm")); err != nil || got != term {
		t.Fatalf("term %d, %v; want %d", got, err, term)
	}
}

func same(a, b *hraft.Log) bool {
	return a.AppendedAt.Equal(b.AppendedAt) && reflect.DeepEqual(
		[]any{a.Index, a.Term, a.Type, a.Data, len(a.Extensions)}, []any{b.Index, b.Term, b.Type, b.Data, len(b.Extensions)})
}

// TestSealed_PreviousReleaseCanUseTheFile writes the same file in turn with this package and with raft-boltdb, as the
// previous release does.
func TestSealed_PreviousReleaseCanUseTheFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), FileName)
	var want []*hraft.Log
	for round := uint64(1); round <= 4; round++ {
		var store interface {
			Store
			Close() error
		}
		var err error
		if round%2 == 1 {
			store, err = raftboltdb.New(raftboltdb.Options{Path: path, BoltOptions: boltOptions()})
		} else {
			store, err = openSealed(path)
		}
		must(t, err)
		if len(want) > 0 {
			holds(t, store, want, round-1)
			want = want[:len(want)-3] // a new leader overwrites the tail
			must(t, store.DeleteRange(want[len(want)-1].Index+1, want[len(want)-1].Index+3))
		}
		next := uint64(len(want)) + 1
		added := entries(next, next+20, round, 300)
		must(t, store.StoreLogs(added), store.SetUint64([]byte("CurrentTerm"), round), store.Set([]byte("LastVoteCand"), []byte("node")))
		want = append(want, added...)
		holds(t, store, want, round)
		must(t, store.Close())
	}
	log, err := openSealed(path)
	must(t, err)
	defer log.Close()
	if holds(t, log, want, 4); len(log.damages) > 0 {
		t.Fatalf("damaged entries %v, want none", log.damages)
	}
}

// TestOpen_AFlippedByteIsDetectedOrHarmless flips one byte at a time of a log with a history. Either the content is
// still right, or an error names the file or the entry.
func TestOpen_AFlippedByteIsDetectedOrHarmless(t *testing.T) {
	directory := t.TempDir()
	path := filepath.Join(directory, FileName)
	store, err := openSealed(path)
	must(t, err)
	must(t, store.StoreLogs(entries(1, 40, 1, 200)), store.SetUint64([]byte("CurrentTerm"), 1), store.StoreLogs(entries(41, 90, 1, 90)),
		store.DeleteRange(80, 90), store.StoreLogs(entries(80, 95, 3, 900)), store.DeleteRange(1, 9), store.StoreLogs(entries(96, 97, 3, 9000)),
		store.SetUint64([]byte("LastVoteTerm"), 3), store.Set([]byte("LastVoteCand"), []byte("node-2")), store.SetUint64([]byte("CurrentTerm"), 3))
	must(t, store.Close())
	want := append(append(append(entries(10, 40, 1, 200), entries(41, 79, 1, 90)...), entries(80, 95, 3, 900)...), entries(96, 97, 3, 9000)...)
	whole, err := os.ReadFile(path)
	must(t, err)
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	must(t, err)
	defer file.Close()
	put := func(at int, value byte) {
		_, err := file.WriteAt([]byte{value}, int64(at))
		must(t, err)
	}
	outcomes := map[string]int{}
	for at := 0; at < len(whole); at++ {
		if in := at % os.Getpagesize(); in > 64 && in%131 != 0 { // all of the page headers, samples of the rest
			continue
		}
		put(at, whole[at]^[]byte{0x01, 0xff, 0x04, 0x80, 0x10}[at%5])
		outcomes[judge(t, path, at, want)]++
		put(at, whole[at])
	}
	t.Logf("%v of %d bytes", outcomes, len(whole))
	if outcomes["refused"] == 0 || outcomes["entry"] == 0 || outcomes["right"] == 0 {
		t.Errorf("outcomes %v: the test does not reach all three", outcomes)
	}
}

// judge opens a damaged file and returns what happened.
func judge(t *testing.T, path string, at int, want []*hraft.Log) string {
	t.Helper()
	bolt := &sealed{stable: map[string][]byte{}}
	if err := inspect(path, bolt.load); err != nil { // what Open begins with
		if !strings.Contains(openError(path, err).Error(), path+" is damaged") {
			t.Fatalf("byte %d: error %v, want one that says that the file is damaged", at, err)
		}
		return "refused"
	}
	var err error
	bolt.db, err = bbolt.Open(path, 0o600, &bbolt.Options{ReadOnly: true, PreLoadFreelist: true}) // reads all pages, without a sync
	must(t, err)
	store := &folder{bolt: bolt, stable: bolt, damages: bolt.damages}
	defer store.Close()
	outcome := "right"
	for _, entry := range want {
		var got hraft.Log
		err := store.GetLog(entry.Index, &got)
		damage := (*Damage)(nil)
		switch {
		case errors.As(err, &damage) && damage.Term == entry.Term && reflect.DeepEqual(store.damages, []Damage{*damage}):
			outcome = "entry"
		case err != nil || !same(&got, entry):
			t.Fatalf("byte %d: entry %d is %+v, %v, want %+v; damage found by Open: %v", at, entry.Index, got, err, entry, store.damages)
		}
	}
	stable := ""
	for _, key := range []string{"CurrentTerm", "LastVoteTerm", "LastVoteCand"} {
		value, err := store.Get([]byte(key))
		must(t, err)
		stable += fmt.Sprintf("%x ", value)
	}
	if last, err := store.LastIndex(); err != nil || last != 97 || stable != fmt.Sprintf("%016x %016x %x ", 3, 3, "node-2") {
		t.Fatalf("byte %d: last entry %d, want 97; stable values %s; error %v", at, last, stable, err)
	}
	return outcome
}
