package backup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm"
)

type records map[string]string

func numbered(count int) records {
	all := records{}
	for i := range count {
		all[fmt.Sprintf("key %08d", i)] = fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, i)))
	}
	return all
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// backUp returns a backup, an incremental one if there is a base.
func backUp(all records, base []byte) []byte {
	var full, stored bytes.Buffer
	must(0, write(&full, Header{ID: fmt.Sprint(len(all))}, func(visit fsm.VisitRecord) error {
		for _, key := range slices.Sorted(maps.Keys(all)) {
			must(0, visit([]byte(key), []byte(all[key])))
		}
		return nil
	}))
	var known *Contents
	if base != nil {
		known = must(must(NewReader(bytes.NewReader(base))).Contents())
	}
	must(0, Copy(&stored, must(NewReader(&full)), known))
	return stored.Bytes()
}

func restore(newestFirst ...[]byte) (records, error) {
	all := records{}
	s := Restore{Put: func(key, value []byte) error {
		all[string(key)] = string(value)
		return nil
	}}
	for _, file := range newestFirst {
		r, err := NewReader(bytes.NewReader(file))
		if err == nil {
			err = s.Read(r)
		}
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

func TestIncremental_HoldsOnlyWhatChanged(t *testing.T) {
	all := numbered(20_000)
	full := backUp(all, nil)
	delete(all, "key 00000007")
	second := backUp(all, full)
	all["key 00015000"], all["x"], all["y"] = "changed", "new", "new"
	third := backUp(all, second)
	if got := must(restore(third, second, full)); !maps.Equal(got, all) {
		t.Errorf("restored %d records that differ from the %d", len(got), len(all))
	}
	if len(second)+len(third) > len(full)/4 {
		t.Errorf("increments of %d and %d bytes, after %d", len(second), len(third), len(full))
	}
	if _, err := restore(third, full); !errors.Is(err, ErrDamaged) {
		t.Errorf("without the second backup: got %v", err)
	}
}

func TestRestore_FindsEveryChange(t *testing.T) {
	whole := backUp(numbered(10), nil)
	changes := [][]byte{append(slices.Clone(whole), 0)}
	for at := range whole {
		flipped := slices.Clone(whole)
		flipped[at] ^= 1 << (at % 8)
		changes = append(changes, flipped, whole[:at])
	}
	empty, end := backUp(nil, nil), framePrefix+sha256.Size+crc32.Size
	changes = append(changes, slices.Concat(empty[:len(empty)-end], whole[len(whole)-end:])) // whole frames are missing
	for i, changed := range changes {
		if _, err := restore(changed); !errors.Is(err, ErrDamaged) {
			t.Fatalf("change %d: got %v", i, err)
		}
	}
}

func TestRestore_ReadsFormatOne(t *testing.T) {
	if got := must(restore(must(os.ReadFile("testdata/format-1.nxb")))); !maps.Equal(got, numbered(3)) {
		t.Errorf("got %v", got)
	}
}

// FuzzChunk puts any bytes behind correct checksums.
func FuzzChunk(f *testing.F) {
	f.Add(appendPair(nil, []byte("key"), []byte("value")))
	f.Fuzz(func(t *testing.T, pairs []byte) {
		var file bytes.Buffer
		w := must(newWriter(&file, Header{}))
		w.chunk, w.records = pairs, 1
		must(0, w.end())
		if _, err := restore(file.Bytes()); err != nil && !errors.Is(err, ErrDamaged) {
			t.Fatal(err)
		}
	})
}
