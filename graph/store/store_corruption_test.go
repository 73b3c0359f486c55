package store

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestStore_FlippedByteIsErrCorrupt: readers of a damaged table get ErrCorrupt, and the process keeps running.
func TestStore_FlippedByteIsErrCorrupt(t *testing.T) {
	fs := vfs.NewMem()
	s := openOn(t, fs, "/s")
	b := s.NewBatch()
	for j := range uint64(3000) {
		b.Space(id(1), 1).Set(Node, appendID(nil, j), fmt.Appendf(nil, "%d-%d-some value that is not too short", j, j*7919))
	}
	if err := errors.Join(b.Commit(1, 1), s.Close()); err != nil {
		t.Fatal(err)
	}
	for _, name := range namesIn(t, fs, "/s") {
		if filepath.Ext(name) != ".sst" {
			continue
		}
		if raw := fileOn(t, fs, "/s/"+name); len(raw) > 10_000 { // not the table of the system's records, which Open reads
			flipOn(t, fs, "/s/"+name, raw, len(raw)/2)
		}
	}
	told := make(chan error, 1)
	s, err := Open("/s", Options{Damaged: func(err error) { told <- err }}.WithFS(fs))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for range 3 {
		if err := s.Space(id(1), 1).Scan(Node, nil, func(_, _ []byte) error { return nil }); !errors.Is(err, ErrCorrupt) {
			t.Fatalf("scan: error %v, want ErrCorrupt", err)
		}
	}
	if err := <-told; !errors.Is(err, ErrCorrupt) || !errors.Is(s.Damage(), ErrCorrupt) {
		t.Fatalf("Damaged was called with %v, Damage returns %v; want ErrCorrupt for both", err, s.Damage())
	}
}
