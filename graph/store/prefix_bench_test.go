package store

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// BenchmarkPrefix measures the cost of naming the tenant and database in every key. It runs the same code on the same
// records with the 13-byte prefix ("ns/with") and without it ("ns/without"), alternately, so that the machine's load
// affects both. "load" reads a whole database; "apply" commits a batch of writes.
func BenchmarkPrefix(b *testing.B) {
	b.Run("load", func(b *testing.B) {
		inTurn(b, func(db *pebble.DB, prefix []byte) func() {
			for from := uint64(0); from < recordsOfLoad; from += recordsOfApply {
				fill(b, db, prefix, from)
			}
			if err := db.Flush(); err != nil {
				b.Fatal(err)
			}
			return func() { readAll(b, db, prefix) }
		})
	})
	b.Run("apply", func(b *testing.B) {
		inTurn(b, func(db *pebble.DB, prefix []byte) func() {
			from := uint64(0)
			return func() {
				fill(b, db, prefix, from)
				from += recordsOfApply
			}
		})
	})
}

// inTurn times an operation alternately with and without the prefix.
func inTurn(b *testing.B, prepare func(db *pebble.DB, prefix []byte) func()) {
	space := spacePrefix(id(1), 0)
	sides := []struct {
		name string
		run  func()
		took time.Duration
	}{
		{name: "ns/with", run: prepare(openPlain(b), append(space[:], byte(Node)))},
		{name: "ns/without", run: prepare(openPlain(b), []byte{byte(Node)})},
	}
	turns := 0
	for ; b.Loop(); turns++ {
		for i := range sides {
			side := &sides[(turns+i)%2]
			began := time.Now()
			side.run()
			side.took += time.Since(began)
		}
	}
	for _, side := range sides {
		b.ReportMetric(float64(side.took)/float64(turns), side.name)
	}
}

const (
	recordsOfLoad  = 100_000
	recordsOfApply = 1_000
)

// recordBytes is the approximate size of a node with four properties.
var recordBytes = bytes.Repeat([]byte("nexus "), 16)

func readAll(b *testing.B, db *pebble.DB, prefix []byte) {
	b.Helper()
	found := 0
	err := scan(db, prefix, nil, func(_, _ []byte) error { found++; return nil })
	if err != nil || found != recordsOfLoad {
		b.Fatalf("%d records, %v", found, err)
	}
}

// openPlain opens the Pebble database of a store, with the store's own options.
func openPlain(b *testing.B) *pebble.DB {
	b.Helper()
	o := Options{}
	db, err := pebble.Open(b.TempDir(), pebbleOptions(o, newHealth(o)))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = db.Close() })
	return db
}

// fill commits a batch of new records to Pebble as the store would. A [Batch] takes no key without the prefix.
func fill(b *testing.B, db *pebble.DB, prefix []byte, from uint64) {
	b.Helper()
	batch := db.NewBatch()
	for at := from; at < from+recordsOfApply; at++ {
		if err := batch.Set(appendID(append(make([]byte, 0, len(prefix)+8), prefix...), at), recordBytes, nil); err != nil {
			b.Fatal(err)
		}
	}
	if err := errors.Join(batch.Commit(pebble.NoSync), batch.Close()); err != nil {
		b.Fatal(err)
	}
}
