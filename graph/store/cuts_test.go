package store

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/tenancy"
)

func TestCuts_SetOnlyBusyKindsApart(t *testing.T) {
	for _, c := range []struct{ tenants, tables uint64 }{{1, 3}, {100, 2}} {
		s, err := Open("/store", Options{}.WithFS(vfs.NewMem()))
		if err != nil {
			t.Fatal(err)
		}
		b := s.NewBatch()
		for id := range uint64(1000) {
			space := b.Space(tenancy.IDFromNumber(1+id*c.tenants/1000), 0)
			space.Set(Node, appendID(nil, id), make([]byte, 1000))
			space.Set(Meta, nil, nil)
		}
		if err := b.Commit(1, 1); err != nil {
			t.Fatal(err)
		}
		if err := s.Flush(); err != nil {
			t.Fatal(err)
		}
		if got := dbOf(s).Metrics().Levels[0].TablesFlushed; got != c.tables {
			t.Errorf("the writes of %d tenants make %d tables, want %d", c.tenants, got, c.tables)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestCuts_LeaveAnIdleTenantOutOfABulkWritesTables(t *testing.T) {
	s, err := Open("/store", Options{}.WithFS(vfs.NewMem()))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	idle := spacePrefix(tenancy.IDFromNumber(1), 0)
	b := s.NewBatch()
	space := b.Space(tenancy.IDFromNumber(2), 0)
	for id := range uint64(1000) {
		space.Set(Node, appendID(nil, id), make([]byte, 1000))
	}
	space.Set(Meta, nil, nil)
	if err := errors.Join(b.Commit(1, 1), s.Flush()); err != nil {
		t.Fatal(err)
	}
	tables, err := s.tables(false)
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range tables {
		if table.overlaps(keyRange{idle[:], after(idle[:])}) {
			t.Errorf("the table from %x to %x spans the idle tenant, whose records a compaction would rewrite", table.first, table.last)
		}
	}
}

func TestCuts_DoNotStallABriefStore(t *testing.T) {
	s, err := Open("/store", Options{Brief: true, MemTableBytes: 256 << 10}.WithFS(vfs.NewMem()))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for turn := range uint64(4 * stopSublevels) { // each table overlaps only the one before it
		b := s.NewBatch()
		for id := 300 * turn; id <= 300*(turn+1); id++ {
			b.Space(tenancy.IDFromNumber(1), 0).Set(Node, appendID(nil, id), make([]byte, 1000))
		}
		if err := errors.Join(b.Commit(turn+1, 1), s.Flush()); err != nil {
			t.Fatal(err)
		}
	}
}
